#include "features/logical_decoding/output/wal2json.h"

namespace aerolith {
namespace {

class Wal2JsonFormat1 final : public Wal2Json {
  public:
    using Wal2Json::Wal2Json;

    Status begin(const StreamTransaction& transaction) override {
        open_object();
        if (options_.xids) member("xid") += std::to_string(transaction.xid);
        if (options_.lsn) member("nextlsn") += json_string(lsn_text(end_lsn(transaction.commit)));
        if (options_.timestamp) member("timestamp") += json_string(commit_time_text(transaction));
        if (options_.origin) member("origin") += std::to_string(transaction.origin.id);
        open_changes(options_.in_chunks);
        return end_chunk(transaction);
    }

    Status commit(const StreamTransaction& transaction) override {
        --depth_;
        start_line();
        out_ += ']';
        close_object();
        return emit_commit(transaction);
    }

  private:
    using Kind = StreamChange::Kind;

    /// Starts an indented line under pretty-print. The start of a chunk counts as a line break.
    void start_line() {
        if (!options_.pretty) return;
        if (!out_.empty()) out_ += '\n';
        out_.append(depth_, '\t');
    }
    void open_object() {
        out_ += '{';
        ++depth_;
    }
    void close_object() {
        --depth_;
        start_line();
        out_ += '}';
    }
    /// Appends the name of a member, and returns the output for its value.
    std::string& member(std::string_view name) {
        if (out_.back() != '{') out_ += ',';
        start_line();
        out_ += '"';
        return out_.append(name).append(options_.pretty ? "\": " : "\":");
    }

    void open_changes(bool in_chunks) {
        member("change") += '[';
        ++depth_;
        has_changes_ = false;
        in_chunks_ = in_chunks;
    }
    void open_change(std::string_view kind) {
        start_line();
        if (std::exchange(has_changes_, true)) out_ += ',';
        open_object();
        member("kind").append("\"").append(kind).push_back('"');
    }
    Status end_chunk(const StreamTransaction& transaction) {
        return in_chunks_ ? emit_change(transaction) : Status();
    }

    /// Appends an array with a property of each column, or with its value in `row` if `property` is null. Omits the
    /// columns that are NULL in `row` if `skips_nulls` is true.
    void list(std::string_view name, const std::vector<Column>& columns,
              std::string Column::*property, const ChangeRow& row = {}, bool skips_nulls = false) {
        member(name) += '[';
        for (const Column& column : columns) {
            if (skips_nulls && row[column.position].is_null()) continue;
            if (out_.back() != '[') out_ += options_.pretty ? ", " : ",";
            if (property)
                out_ += column.*property;
            else
                append_value(column, row);
        }
        out_ += ']';
    }

    void append_new_row(const std::vector<Column>& columns, const ChangeRow& row) {
        list("columnnames", columns, &Column::name);
        if (options_.types) list("columntypes", columns, &Column::type_name);
        if (options_.type_oids) list("columntypeoids", columns, &Column::type_oid);
        if (options_.positions) list("columnpositions", columns, &Column::number);
        if (options_.not_null)
            list("columnoptionals", options_.types ? columns : no_columns_, &Column::optional);
        if (options_.defaults) list("columndefaults", columns, &Column::default_value);
        list("columnvalues", columns, nullptr, row);
    }

    void append_primary_key(const std::vector<Column>& columns) {
        member("pk");
        open_object();
        list("pknames", columns, &Column::name);
        list("pktypes", options_.types ? columns : no_columns_, &Column::type_name);
        close_object();
    }

    void append_old_keys(const std::vector<Column>& columns, const ChangeRow& row) {
        member("oldkeys");
        open_object();
        list("keynames", columns, &Column::name, row, true);
        if (options_.types) list("keytypes", columns, &Column::type_name, row, true);
        if (options_.type_oids) list("keytypeoids", columns, &Column::type_oid, row, true);
        list("keyvalues", columns, nullptr, row, true);
        close_object();
    }

    Status table_change(const StreamTransaction& transaction, const Table& table,
                        const StreamChange& change) override {
        if (change.kind == Kind::kTruncate) return {};  // this format cannot express it
        open_change(change.kind == Kind::kInsert   ? "insert"
                    : change.kind == Kind::kUpdate ? "update"
                                                   : "delete");
        if (options_.schemas) member("schema") += table.schema;
        member("table") += table.name;
        if (change.kind != Kind::kDelete) append_new_row(table.all, change.new_row);
        if (options_.primary_key && !table.primary_key.empty())
            append_primary_key(table.primary_key);
        if (change.kind != Kind::kInsert) append_old_keys(table.identity, change.old_row);
        close_object();
        return end_chunk(transaction);
    }

    Status message(const StreamTransaction& transaction, std::string_view prefix,
                   std::string_view content) override {
        if (!transaction.transactional) {
            open_object();
            open_changes(false);
        }
        open_change("message");
        member("transactional") += transaction.transactional ? "true" : "false";
        member("prefix") += prefix;
        member("content") += content;
        close_object();
        return transaction.transactional ? end_chunk(transaction) : commit(transaction);
    }

    const std::vector<Column> no_columns_;
    std::size_t depth_ = 0;
    bool has_changes_ = false, in_chunks_ = false;
};

}  // namespace

std::unique_ptr<OutputPlugin> make_wal2json_format1(Wal2JsonOptions options,
                                                    const OutputContext& context) {
    return std::make_unique<Wal2JsonFormat1>(std::move(options), context);
}

}  // namespace aerolith
