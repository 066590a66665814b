#include "features/logical_decoding/output/wal2json.h"

namespace aerolith {
namespace {

class Wal2JsonFormat2 final : public Wal2Json {
  public:
    using Wal2Json::Wal2Json;

    Status begin(const StreamTransaction& transaction) override {
        describe_transaction(transaction);
        if (!options_.transaction) return {};
        append_boundary('B', transaction);
        return emit_change(transaction);
    }

    Status commit(const StreamTransaction& transaction) override {
        if (!options_.transaction) return {};
        append_boundary('C', transaction);
        return emit_commit(transaction);
    }

  private:
    using Kind = StreamChange::Kind;

    /// Appends the name of a member other than the first, and returns the output for its value.
    std::string& member(std::string_view name) {
        return out_.append(",\"").append(name).append("\":");
    }

    void describe_transaction(const StreamTransaction& transaction) {
        const bool is_known = transaction.transactional;
        if (options_.xids) member("xid") += is_known ? std::to_string(transaction.xid) : "null";
        if (options_.timestamp)
            member("timestamp") += is_known ? json_string(commit_time_text(transaction)) : "null";
        if (options_.origin)
            member("origin") += is_known ? std::to_string(transaction.origin.id) : "null";
        transaction_members_ = out_;
        out_.clear();
    }

    void open_action(char action, Lsn position) {
        out_.append(R"({"action":")").append({action, '"'}).append(transaction_members_);
        if (options_.lsn) member("lsn") += json_string(lsn_text(position));
    }

    void append_boundary(char action, const StreamTransaction& transaction) {
        open_action(action, commit_lsn(transaction.commit));
        if (options_.lsn) member("nextlsn") += json_string(lsn_text(end_lsn(transaction.commit)));
        out_ += '}';
    }

    /// Appends an array with one object per column. Omits the values if `row` is null.
    void list(std::string_view name, const std::vector<Column>& columns, const ChangeRow* row,
              bool is_new_row) {
        member(name) += '[';
        for (const Column& column : columns) {
            if (&column != columns.data()) out_ += ',';
            out_.append(R"({"name":)").append(column.name);
            if (options_.types) member("type") += column.type_name;
            if (options_.type_oids) member("typeoid") += column.type_oid;
            if (row) {
                member("value");
                append_value(column, *row);
            }
            if (is_new_row && options_.not_null) member("optional") += column.optional;
            if (is_new_row && options_.positions) member("position") += column.number;
            if (is_new_row && options_.defaults) member("default") += column.default_value;
            out_ += '}';
        }
        out_ += ']';
    }

    Status table_change(const StreamTransaction& transaction, const Table& table,
                        const StreamChange& change) override {
        const bool has_new = change.kind == Kind::kInsert || change.kind == Kind::kUpdate;
        const bool has_old = change.kind == Kind::kDelete || change.kind == Kind::kUpdate;
        open_action(has_new ? (has_old ? 'U' : 'I') : (has_old ? 'D' : 'T'),
                    change_position(transaction));
        if (options_.schemas) member("schema") += table.schema;
        member("table") += table.name;
        if (has_new) list("columns", table.all, &change.new_row, true);
        if (has_old) list("identity", table.identity, &change.old_row, false);
        if (options_.primary_key && change.kind != Kind::kTruncate)
            list("pk", table.primary_key, nullptr, false);
        out_ += '}';
        return emit_change(transaction);
    }

    Status message(const StreamTransaction& transaction, std::string_view prefix,
                   std::string_view content) override {
        if (!transaction.transactional) describe_transaction(transaction);
        open_action('M', change_position(transaction));
        member("transactional") += transaction.transactional ? "true" : "false";
        member("prefix") += prefix;
        member("content").append(content).push_back('}');
        return emit_change(transaction);
    }

    std::string transaction_members_;  // repeated in every object of the transaction
};

}  // namespace

std::unique_ptr<OutputPlugin> make_wal2json_format2(Wal2JsonOptions options,
                                                    const OutputContext& context) {
    return std::make_unique<Wal2JsonFormat2>(std::move(options), context);
}

}  // namespace aerolith
