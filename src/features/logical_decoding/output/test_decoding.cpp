// The output format of PostgreSQL's test_decoding module.
#include "ddl/statement_context.h"
#include "features/logical_decoding/output/output_plugin.h"
#include "features/logical_decoding/output/output_table.h"
#include "session/state/stored_text.h"

namespace aerolith {
namespace {

class TestDecoding final : public OutputPlugin {
  public:
    using OutputPlugin::OutputPlugin;

    Status set_option(const OutputOption& option) {
        // Transactions are always sent whole, which a consumer of streamed changes must also accept.
        bool streams = false, includes_rewrites = false;
        const std::map<std::string_view, bool*> flags = {
            {"include-xids", &includes_xids_},
            {"include-timestamp", &includes_timestamp_},
            {"force-binary", &is_binary_},
            {"skip-empty-xacts", &skips_empty_},
            {"only-local", &only_local_},
            {"stream-changes", &streams},
            {"include-rewrites", &includes_rewrites}};
        const auto flag = flags.find(option.name);
        if (flag == flags.end()) return option.unknown();
        *flag->second = TRY(option.boolean());
        if (includes_rewrites) return not_supported("the option include-rewrites");
        return {};
    }

    bool is_binary() const override { return is_binary_; }
    bool accepts(const ChangeOrigin& origin) const override {
        return !only_local_ || origin.name.empty();
    }
    void invalidate() override { tables_.clear(); }

    Status begin(const StreamTransaction& transaction) override {
        has_begun_ = false;
        return skips_empty_ ? Status() : emit_begin(transaction);
    }

    Status change(const StreamTransaction& transaction, const StreamChange& change) override {
        if (transaction.transactional && !has_begun_) TRY(emit_begin(transaction));
        if (change.kind == StreamChange::Kind::kMessage)
            out_ = fmt::format("message: transactional: {:d} prefix: {}, sz: {} content:{}",
                               transaction.transactional, change.prefix, change.content.size(),
                               change.content);
        else if (change.kind == StreamChange::Kind::kTruncate)
            append_truncate(change);
        else
            append_row_change(
                *TRY(tables_.get(change.table, [&] { return describe(*change.table); })), change);
        return emit_change(transaction);
    }

    Status commit(const StreamTransaction& transaction) override {
        if (!has_begun_) return {};
        append_boundary("COMMIT", transaction);
        if (includes_timestamp_) out_ += fmt::format(" (at {})", commit_time_text(transaction));
        return emit_commit(transaction);
    }

  private:
    struct Table : OutputTable {
        using OutputTable::OutputTable;
        std::string heading;
        std::vector<std::string> labels;  // " name[type]:" for each column
    };

    std::string qualified(const RelationDescriptor& table) const {
        const CatalogNames names = shown_names(context_.session);
        return fmt::format("{}.{}", names.quoted(output_schema_name(table, names.catalog)),
                           names.quoted(table.name));
    }

    Result<Table> describe(const RelationDescriptor& relation) const {
        const CatalogNames names = shown_names(context_.session);
        Table table(relation);
        table.heading = fmt::format("table {}: ", qualified(relation));
        for (const PluginColumn& column : table.columns)
            table.labels.push_back(fmt::format(" {}[{}]:", names.quoted(column.descriptor->name),
                                               names.type({column.type->oid})));
        return table;
    }

    void append_boundary(std::string_view word, const StreamTransaction& transaction) {
        out_ += word;
        if (includes_xids_) out_.append(" ").append(std::to_string(transaction.xid));
    }

    Status emit_begin(const StreamTransaction& transaction) {
        has_begun_ = true;
        append_boundary("BEGIN", transaction);
        return emit_change(transaction, skips_empty_);
    }

    void append_truncate(const StreamChange& change) {
        for (const RelationPtr& table : change.truncated) {
            out_ += out_.empty() ? "table " : ", ";
            out_ += qualified(*table);
        }
        out_ += ": TRUNCATE:";
        if (change.restart_identity) out_ += " restart_seqs";
        if (change.cascade) out_ += " cascade";
        if (!change.restart_identity && !change.cascade) out_ += " (no-flags)";
    }

    void append_row_change(const Table& table, const StreamChange& change) {
        out_ += table.heading;
        if (change.kind == StreamChange::Kind::kDelete) {
            out_ += table.has_identity ? "DELETE:" : "DELETE: (no-tuple-data)";
            append_row(table, change.old_row, true);
            return;
        }
        const bool is_update = change.kind == StreamChange::Kind::kUpdate;
        out_ += is_update ? "UPDATE:" : "INSERT:";
        if (is_update && table.needs_old_row(change)) {
            out_ += " old-key:";
            append_row(table, change.old_row, true);
            out_ += " new-tuple:";
        }
        append_row(table, change.new_row, false);
    }

    void append_row(const Table& table, const ChangeRow& row, bool only_identity) {
        for (std::size_t at = 0; at < table.columns.size(); ++at) {
            const PluginColumn& column = table.columns[at];
            const Value& value = row[column.position];
            if (only_identity && (!column.is_identity || value.is_null())) continue;
            out_ += table.labels[at];
            append_literal(*column.type, value);
        }
    }

    void append_literal(const TypeInfo& type, const Value& value) {
        if (value.is_null()) {
            out_ += "null";
        } else if (type.oid == type_oid::kBool) {
            out_ += value.as<bool>() ? "true" : "false";
        } else if (is_output_number(type.oid)) {
            type.print(value.datum(), format_, out_);
        } else {
            text_.clear();
            type.print(value.datum(), format_, text_);
            const bool is_bit_string = type.category == 'V' && type.kind == 'b';
            out_ += is_bit_string ? "B'" : "'";
            std::string_view rest = text_;
            for (std::size_t quote = 0; (quote = rest.find('\'')) != rest.npos;
                 rest.remove_prefix(quote + 1))
                out_.append(rest.substr(0, quote + 1)).push_back('\'');
            out_.append(rest).push_back('\'');
        }
    }

    const FormatSettings& format_ = context_.session.format();
    bool includes_xids_ = true, includes_timestamp_ = false, is_binary_ = false,
         skips_empty_ = false, only_local_ = false;
    bool has_begun_ = false;
    OutputTableCache<Table> tables_;
    std::string text_;
};

}  // namespace

Result<std::unique_ptr<OutputPlugin>> make_test_decoding(const OutputOptions& options,
                                                         const OutputContext& context) {
    auto plugin = std::make_unique<TestDecoding>(context);
    for (const OutputOption& option : options) TRY(plugin->set_option(option));
    return std::unique_ptr<OutputPlugin>(std::move(plugin));
}

}  // namespace aerolith
