// The pgoutput plugin (PostgreSQL manual, "Logical Replication Message Formats").
#include <algorithm>

#include "common/bytes.h"
#include "ddl/statement_context.h"
#include "features/logical_decoding/output/output_options.h"
#include "features/logical_decoding/output/published_table.h"
#include "features/logical_decoding/sender/command_reader.h"
#include "session/settings/settings.h"
#include "types/text/wire_text.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

constexpr std::int64_t kMaxPgOutputVersion = 4;

Result<std::vector<std::string>> parse_publication_names(std::string_view text) {
    Error invalid(SqlState::kInvalidName, "invalid publication_names syntax");
    std::vector<std::string> names;
    if (text.empty()) return names;
    CommandReader reader(text);
    do {
        Result<std::string> name = reader.list_element();
        if (!name.ok()) return invalid;
        names.push_back(std::move(*name));
    } while (reader.accept(','));
    if (!reader.finish().ok()) return invalid;
    return names;
}

Result<bool> pgoutput_flag(const OutputOption& option) {
    Result<bool> truth = option.boolean();
    if (truth.ok()) return truth;
    return error(SqlState::kSyntaxError, "{} requires a Boolean value", option.name);
}

Status check_pgoutput_version(std::int64_t version, bool streams) {
    constexpr SqlState kState = SqlState::kFeatureNotSupported;
    if (version > kMaxPgOutputVersion)
        return error(kState,
                     "client sent proto_version={} but we only support protocol {} or lower",
                     version, kMaxPgOutputVersion);
    if (version < 1)
        return error(kState,
                     "client sent proto_version={} but we only support protocol 1 or higher",
                     version);
    if (streams && version < 2)
        return error(SqlState::kInvalidParameterValue,
                     "requested proto_version={} does not support streaming, need 2 or higher",
                     version);
    return {};
}

/// The options of the pgoutput plugin (PostgreSQL manual, "Logical Streaming Replication Parameters").
struct PgOutputOptions {
    /// Fails with 0A000 for two_phase. `streaming` only permits the server to send unfinished transactions, which it
    /// never does.
    static Result<PgOutputOptions> parse(const OutputOptions& options) {
        constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
        TRY(check_distinct_options(options));
        PgOutputOptions parsed;
        std::int64_t version = 0;
        bool streams = false;
        for (const OutputOption& option : options) {
            const std::string value = option.value.value_or("");
            if (option.name == "proto_version") {
                version = option.integer().value_or(-1);
                if (version < 0) return Error(kInvalid, "invalid proto_version");
            } else if (option.name == "publication_names") {
                parsed.publications = TRY(parse_publication_names(value));
            } else if (option.name == "binary") {
                parsed.binary = TRY(pgoutput_flag(option));
            } else if (option.name == "messages") {
                parsed.messages = TRY(pgoutput_flag(option));
            } else if (option.name == "streaming") {
                streams = same_setting_word(value, "parallel") || TRY(pgoutput_flag(option));
            } else if (option.name == "two_phase") {
                if (TRY(pgoutput_flag(option))) return not_supported("two-phase decoding");
            } else if (option.name == "origin") {
                parsed.only_local = same_setting_word(value, "none");
                if (!parsed.only_local && !same_setting_word(value, "any"))
                    return error(kInvalid, "unrecognized origin value: \"{}\"", value);
            } else {
                return error(kInvalid, "unrecognized pgoutput option: {}", option.name);
            }
        }
        TRY(check_pgoutput_version(version, streams));
        if (parsed.publications.empty())
            return Error(kInvalid, "publication_names parameter missing");
        return parsed;
    }

    std::vector<std::string> publications;
    bool binary = false;
    bool messages = false;
    bool only_local = false;  ///< origin = none
};

/// Returns the schema of a type for a Type message, in which an empty string means pg_catalog.
std::string published_type_schema(const TypeInfo& type, const Catalog& catalog) {
    const Oid oid = type.is_array() ? type.element : type.oid;
    if (const auto own = catalog.types().find(oid)) return output_schema_name(*own, catalog);
    const RelationPtr table = catalog.relation_of_type(oid);
    return table ? output_schema_name(*table, catalog) : "";
}

bool has_portable_binary_form(const TypeInfo& type) {
    constexpr Oid kAclItemType = 1033;  // PostgreSQL has no binary input function for it
    return type.send && type.oid != kAclItemType && type.element != kAclItemType;
}

class PgOutputPlugin final : public OutputPlugin {
  public:
    PgOutputPlugin(PgOutputOptions options, const OutputContext& context)
        : OutputPlugin(context), options_(std::move(options)) {}

    bool is_binary() const override { return true; }
    bool accepts(const ChangeOrigin& origin) const override {
        return !options_.only_local || origin.name.empty();
    }
    void invalidate() override {
        last_partitions_.clear();
        tables_.clear();
    }

    /// Begin is delayed until the first published change, so that empty transactions are omitted.
    Status begin(const StreamTransaction&) override {
        has_begun_ = false;
        return {};
    }

    Status change(const StreamTransaction& transaction, const StreamChange& change) override {
        if (change.kind == Kind::kMessage) return send_message(transaction, change);
        if (change.kind == Kind::kTruncate) return send_truncate(transaction, change);
        return send_row(transaction, change);
    }

    Status commit(const StreamTransaction& transaction) override {
        if (!has_begun_) return {};
        put('C', '\0', commit_lsn(transaction.commit), end_lsn(transaction.commit),
            commit_time(transaction));
        return emit_commit(transaction);
    }

  private:
    using Kind = StreamChange::Kind;

    /// Appends integers in network byte order, each with the size of its type.
    void put(auto... numbers) {
        char bytes[(sizeof(numbers) + ...)];
        char* at = bytes;
        ((store_little(at, byte_swap(numbers)), at += sizeof(numbers)), ...);
        out_.append(bytes, sizeof(bytes));
    }

    Status put_name(std::string_view name) {
        TRY(encode_text(context_.client_encoding, name, out_));
        out_ += '\0';
        return {};
    }

    Result<PublishedTable*> published(const RelationPtr& table) {
        return tables_.get(
            table, [&] { return PublishedTable::resolve(table, options_.publications, context_); });
    }

    Status ensure_begun(const StreamTransaction& transaction) {
        if (std::exchange(has_begun_, true)) return {};
        const bool has_origin = !transaction.origin.name.empty();
        put('B', commit_lsn(transaction.commit), commit_time(transaction), transaction.xid);
        TRY(emit_change(transaction, has_origin));
        if (!has_origin) return {};
        put('O', transaction.origin.lsn);
        TRY(put_name(transaction.origin.name));
        return emit_change(transaction);
    }

    /// Sends Begin and the definition of `relation`, unless the consumer has them.
    Status introduce(const StreamTransaction& transaction, const RelationDescriptor& relation,
                     PublishedTable& table) {
        TRY(ensure_begun(transaction));
        const bool is_new = !std::exchange(table.is_described, true);
        if (table.target().oid == relation.oid)
            return is_new
                       ? send_relation(transaction, relation, table.identity_kind(), table.columns)
                       : Status();
        // Partitions can differ in their identities, and the consumer keeps one definition of their ancestor.
        const OutputTable* const previous =
            std::exchange(last_partitions_[table.target().oid], &table);
        if (is_new || (previous != &table && !same_layout(*previous, table)))
            TRY(send_relation(transaction, table.target(), table.identity_kind(), table.columns));
        if (!is_new) return {};
        std::vector<PluginColumn> own = table.columns;
        std::ranges::sort(own, {}, &PluginColumn::position);
        return send_relation(transaction, relation, table.identity_kind(), own);
    }

    static bool same_layout(const OutputTable& one, const OutputTable& other) {
        return one.is_full == other.is_full &&
               std::ranges::equal(one.columns, other.columns, {}, &PluginColumn::is_identity,
                                  &PluginColumn::is_identity);
    }

    Status send_relation(const StreamTransaction& transaction, const RelationDescriptor& relation,
                         char identity, const std::vector<PluginColumn>& columns) {
        constexpr Oid kFirstUnstableOid = 10000;  // lower type OIDs are the same on every server
        const Catalog& catalog = context_.session.catalog();
        for (const PluginColumn& column : columns) {
            if (column.type->oid < kFirstUnstableOid) continue;
            const TypeInfo& base = type_info(base_type({column.type->oid}).oid);
            put('Y', column.type->oid);
            TRY(put_name(published_type_schema(base, catalog)));
            TRY(put_name(base.name));
            TRY(emit_change(transaction, true));
        }
        put('R', relation.oid);
        TRY(put_name(output_schema_name(relation, catalog)));
        TRY(put_name(relation.name));
        put(identity, static_cast<std::uint16_t>(columns.size()));
        for (const PluginColumn& column : columns) {
            put(static_cast<char>(column.is_identity));
            TRY(put_name(column.descriptor->name));
            put(column.type->oid, column.descriptor->type.typmod);
        }
        return emit_change(transaction, true);
    }

    Status send_row(const StreamTransaction& transaction, const StreamChange& change) {
        PublishedTable& table = *TRY(published(change.table));
        const std::optional<Kind> kind = TRY(table.classify(change));
        if (!kind) return {};
        TRY(introduce(transaction, *change.table, table));
        put(kind == Kind::kInsert ? 'I' : kind == Kind::kUpdate ? 'U' : 'D', table.target().oid);
        if (kind == Kind::kDelete || (kind == Kind::kUpdate && table.needs_old_row(change)))
            TRY(put_tuple(table.is_full ? 'O' : 'K', table, change.old_row));
        if (kind != Kind::kDelete) TRY(put_tuple('N', table, change.new_row));
        return emit_change(transaction);
    }

    Status put_tuple(char tag, const PublishedTable& table, const ChangeRow& row) {
        put(tag, static_cast<std::uint16_t>(table.columns.size()));
        for (const PluginColumn& column : table.columns) {
            const Value& value = row[column.position];
            if (value.is_null() || (tag == 'K' && !column.is_identity))
                out_ += 'n';
            else
                TRY(put_value(*column.type, value.datum()));
        }
        return {};
    }

    Status put_value(const TypeInfo& type, Datum value) {
        const bool binary = options_.binary && has_portable_binary_form(type);
        put(binary ? 'b' : 't', std::uint32_t{0});
        const std::size_t start = out_.size();
        if (binary)
            type.send(value, out_);
        else
            type.print(value, format_, out_);
        if (const Encoding& encoding = context_.client_encoding; !encoding.is_utf8()) {
            const std::string original = out_.substr(start);
            out_.resize(start);
            TRY(binary ? convert_wire_value(encode_text, encoding, type, original, out_)
                       : encode_text(encoding, original, out_));
        }
        const auto length = static_cast<std::uint32_t>(out_.size() - start);
        store_little(out_.data() + start - sizeof(length), byte_swap(length));
        return {};
    }

    Status send_truncate(const StreamTransaction& transaction, const StreamChange& change) {
        std::vector<Oid> oids;
        for (const RelationPtr& relation : change.truncated) {
            PublishedTable& table = *TRY(published(relation));
            if (!table.publishes_truncate()) continue;
            if (!table.is_described) last_partitions_[relation->oid] = &table;
            TRY(introduce(transaction, *relation, table));
            oids.push_back(relation->oid);
        }
        if (oids.empty()) return {};
        put('T', static_cast<std::uint32_t>(oids.size()),
            static_cast<char>((change.cascade ? 1 : 0) | (change.restart_identity ? 2 : 0)));
        for (const Oid oid : oids) put(oid);
        return emit_change(transaction);
    }

    Status send_message(const StreamTransaction& transaction, const StreamChange& change) {
        if (!options_.messages) return {};
        if (transaction.transactional) TRY(ensure_begun(transaction));
        put('M', static_cast<char>(transaction.transactional), change_position(transaction));
        TRY(put_name(change.prefix));
        put(static_cast<std::uint32_t>(change.content.size()));
        out_ += change.content;
        return emit_change(transaction);
    }

    const PgOutputOptions options_;
    const FormatSettings& format_ = context_.session.format();
    OutputTableCache<PublishedTable> tables_;
    /// For each partitioned table, the entry of `tables_` whose layout the consumer has received last.
    std::unordered_map<Oid, const OutputTable*> last_partitions_;
    bool has_begun_ = false;
};

}  // namespace

Result<std::unique_ptr<OutputPlugin>> make_pgoutput(const OutputOptions& options,
                                                    const OutputContext& context) {
    return std::unique_ptr<OutputPlugin>(
        std::make_unique<PgOutputPlugin>(TRY(PgOutputOptions::parse(options)), context));
}

}  // namespace aerolith
