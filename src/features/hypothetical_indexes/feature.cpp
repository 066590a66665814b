// The extension hypopg: indexes that exist only for the EXPLAIN statements of one session.
#include "session/feature.h"

#include "catalog/inheritance.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "extensions/support/definitions.h"
#include "features/support/definitions.h"
#include "features/support/index_size.h"
#include "functions/set/value_rows.h"
#include "session/run/prepare.h"
#include "session/run/statement_runner.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

struct HypotheticalIndex {
    /// The index of the named table, followed by those of its partitions. Each has the table as it was at the time.
    std::vector<std::pair<RelationPtr, IndexDescriptor>> members;

    const RelationDescriptor& table() const { return *members[0].first; }
    const IndexDescriptor& index() const { return members[0].second; }
};

class HypotheticalIndexes final : public SessionHooks {
  public:
    HypotheticalIndexes(SessionContext& session, StatementRunner& runner)
        : session_(session), runner_(runner) {}

    bool has_state() const override { return !indexes.empty() || !hidden.empty(); }

    const HypotheticalIndex* find(Oid oid) const {
        const auto found = std::ranges::find(
            indexes, oid, [](const HypotheticalIndex& each) { return each.index().oid; });
        return found == indexes.end() ? nullptr : &*found;
    }
    /// Call after each change of the two lists.
    void inform_planner() {
        if (has_state())
            runner_.planner().assume_indexes(
                [this](const RelationPtr& table) { return assumed(table); });
        else
            runner_.planner().assume_indexes({});
    }

    std::vector<HypotheticalIndex> indexes;
    std::set<Oid> hidden;  // real or hypothetical

  private:
    /// ALTER TABLE invalidates a hypothetical index, unless it only adds or renames columns.
    static bool has_same_columns(const RelationDescriptor& then, const RelationDescriptor& now) {
        return std::ranges::mismatch(then.columns, now.columns,
                                     [](const ColumnDescriptor& a, const ColumnDescriptor& b) {
                                         return a.type == b.type && a.dropped == b.dropped;
                                     })
                   .in1 == then.columns.end();
    }

    RelationPtr assumed(const RelationPtr& table) const {
        if (!session_.settings().boolean("hypopg.enabled")) return table;
        auto changed = std::make_shared<RelationDescriptor>(*table);
        for (const HypotheticalIndex& each : indexes)
            for (const auto& [member, index] : each.members)
                if (member->oid == table->oid && has_same_columns(*member, *table) &&
                    !hidden.contains(each.index().oid))
                    changed->indexes.push_back(index);
        std::erase_if(changed->indexes,
                      [&](const IndexDescriptor& index) { return hidden.contains(index.oid); });
        return changed;
    }

    SessionContext& session_;
    StatementRunner& runner_;
};

Result<HypotheticalIndex> make_hypothetical_index(const ast::CreateIndexStatement& statement,
                                                  SessionContext& session) {
    const RelationPtr table =
        TRY(UtilityBinder(session.bind_environment()).find_relation(statement.relation));
    if (!table->has_rows() && !table->partition_key)
        return error(SqlState::kWrongObjectType, "\"{}\" is not a table or a materialized view",
                     table->name);
    std::vector<RelationPtr> members{table};
    if (table->partition_key)
        for (const RelationPtr& partition : descendants_of(table->oid, session.catalog()))
            if (partition->oid != table->oid && partition->has_rows()) members.push_back(partition);
    HypotheticalIndex made;
    for (const RelationPtr& member : members) {
        RelationDescriptor scratch = *member;
        IndexDescriptor index = TRY(TableBuilder(scratch, session).make_index(statement));
        index.name = fmt::format("<{}>{}_{}", made.members.empty() ? index.oid : made.index().oid,
                                 index.method, member->name);
        for (const IndexColumn& column : index.columns)
            index.name += "_" + (column.number > 0 ? member->column(column.number).name : "expr");
        made.members.emplace_back(member, std::move(index));
    }
    return made;
}

SetRows create_hypothetical_indexes(std::span<const Value> arguments, SessionContext& session,
                                    HypotheticalIndexes& state) {
    constexpr std::size_t kMaxIndexes = 1000;
    PendingRows rows;
    for (std::size_t number = 0;
         const RawStatement& raw : TRY(Parser().parse(arguments[0].as<std::string_view>()))) {
        ++number;
        const auto* statement = raw.statement->try_as<ast::CreateIndexStatement>();
        if (!statement) {
            session.notice(Severity::kWarning,
                           "statement {} is ignored, because it is not CREATE INDEX", number);
            continue;
        }
        if (state.indexes.size() >= kMaxIndexes)
            return error(SqlState::kProgramLimitExceeded,
                         "a session cannot have more than {} hypothetical indexes", kMaxIndexes)
                .hint("Call hypopg_reset().");
        const IndexDescriptor& index =
            state.indexes.emplace_back(TRY(make_hypothetical_index(*statement, session))).index();
        state.inform_planner();
        rows.push_back({oid_value(index.oid), Value::text(index.name)});
    }
    return listed_rows(std::move(rows), {"indexrelid", "indexname"});
}

SetRows list_hypothetical_indexes(std::span<const Value>, HypotheticalIndexes& state) {
    PendingRows rows;
    for (const HypotheticalIndex& each : state.indexes) {
        const IndexDescriptor& index = each.index();
        std::vector<std::int16_t> numbers;
        for (const IndexColumn& column : index.columns) numbers.push_back(column.number);
        rows.push_back(
            {Value::text(index.name), oid_value(index.oid), oid_value(each.table().oid),
             Value::int4(static_cast<std::int32_t>(numbers.size())), Value::boolean(index.unique),
             Value::text(fmt::to_string(fmt::join(numbers, " "))), Value::text(index.method)});
    }
    return listed_rows(std::move(rows), {"indexname", "indexrelid", "indrelid", "innatts",
                                         "indisunique", "indkey", "amname"});
}

SetRows list_hidden_indexes(std::span<const Value>, HypotheticalIndexes& state) {
    PendingRows rows;
    for (const Oid index : state.hidden) rows.push_back({oid_value(index)});
    return listed_rows(std::move(rows));
}

Result<Value> drop_hypothetical_index(const std::vector<Value>& arguments,
                                      HypotheticalIndexes& state) {
    const Oid oid = oid_at(arguments, 0);
    const bool existed = std::erase_if(state.indexes, [&](const HypotheticalIndex& each) {
                             return each.index().oid == oid;
                         }) > 0;
    if (existed) state.hidden.erase(oid);
    state.inform_planner();
    return Value::boolean(existed);
}

Result<Value> reset_hypothetical_indexes(HypotheticalIndexes& state) {
    for (const HypotheticalIndex& each : std::exchange(state.indexes, {}))
        state.hidden.erase(each.index().oid);
    state.inform_planner();
    return void_value();
}

Result<Value> hypothetical_index_size(const std::vector<Value>& arguments, SessionContext& session,
                                      HypotheticalIndexes& state) {
    const HypotheticalIndex* found = state.find(oid_at(arguments, 0));
    if (!found)
        return error(SqlState::kUndefinedObject, "OID {} is not a hypothetical index",
                     oid_at(arguments, 0));
    std::vector<std::int16_t> numbers = found->index().included;
    for (const IndexColumn& column : found->index().columns) numbers.push_back(column.number);
    return Value::int8(
        static_cast<std::int64_t>(estimated_index_bytes(found->table(), numbers, session)));
}

Result<Value> hypothetical_index_definition(const std::vector<Value>& arguments,
                                            SessionContext& session, HypotheticalIndexes& state) {
    const HypotheticalIndex* found = state.find(oid_at(arguments, 0));
    if (!found || !session.catalog().relation(found->table().oid)) return no_text();
    std::string sql = TRY(index_definition(session, found->table(), found->index(), false));
    const std::string name = shown_name(session, found->index().name) + " ";
    return Value::text(sql.erase(sql.find(name), name.size()));
}

Result<Value> hide_index(const std::vector<Value>& arguments, SessionContext& session,
                         HypotheticalIndexes& state) {
    const Oid oid = oid_at(arguments, 0);
    const IndexDescriptor* real = session.catalog().index(oid).index;
    if (real && real->primary)
        return not_supported("hiding a primary key")
            .detail("The rows of the table are stored in that index.");
    const bool is_new = (real || state.find(oid)) && state.hidden.insert(oid).second;
    state.inform_planner();
    return Value::boolean(is_new);
}

Result<Value> unhide_index(const std::vector<Value>& arguments, HypotheticalIndexes& state) {
    const bool was_hidden = state.hidden.erase(oid_at(arguments, 0)) > 0;
    state.inform_planner();
    return Value::boolean(was_hidden);
}

Result<Value> unhide_all_indexes(HypotheticalIndexes& state) {
    state.hidden.clear();
    state.inform_planner();
    return void_value();
}

BuiltInExtension hypopg_extension() {
    constexpr unsigned kVolatile = NativeFunction::kVolatile;
    BuiltInExtension extension{"hypopg", "1.4.1", "hypothetical indexes for EXPLAIN"};
    extension.functions = {
        set_function("hypopg_create_index(sql_order text, OUT indexrelid oid, OUT indexname text) "
                     "-> setof record",
                     open_in_session<create_hypothetical_indexes>, kVolatile),
        set_function("hypopg_indexes(OUT indexname text, OUT indexrelid oid, OUT indrelid oid, OUT "
                     "innatts int4, OUT indisunique bool, OUT indkey text, "
                     "OUT amname text) -> setof record",
                     open_in_session<list_hypothetical_indexes>, kVolatile),
        set_function("hypopg_hidden_indexes(OUT indexid oid) -> setof oid",
                     open_in_session<list_hidden_indexes>, kVolatile),
        extension_call<drop_hypothetical_index>("hypopg_drop_index(indexid oid) -> bool"),
        extension_call<reset_hypothetical_indexes>("hypopg_reset() -> void"),
        extension_call<reset_hypothetical_indexes>("hypopg_reset_index() -> void"),
        extension_call<hypothetical_index_size>("hypopg_relation_size(indexid oid) -> int8"),
        extension_call<hypothetical_index_definition>("hypopg_get_indexdef(indexid oid) -> text"),
        extension_call<hide_index>("hypopg_hide_index(indexid oid) -> bool"),
        extension_call<unhide_index>("hypopg_unhide_index(indexid oid) -> bool"),
        extension_call<unhide_all_indexes>("hypopg_unhide_all_indexes() -> void")};
    extension.script = R"(
        CREATE FUNCTION hypopg(OUT indexname text, OUT indexrelid oid, OUT indrelid oid, OUT innatts integer, OUT indisunique boolean,
                               OUT indkey int2vector, OUT amid oid) RETURNS SETOF record
        BEGIN ATOMIC
            SELECT h.indexname, h.indexrelid, h.indrelid, h.innatts, h.indisunique, h.indkey::int2vector, a.oid
            FROM hypopg_indexes() h JOIN pg_catalog.pg_am a ON a.amname::text OPERATOR(pg_catalog.=) h.amname;
        END;
        CREATE VIEW hypopg_list_indexes AS
        SELECT h.indexrelid, h.indexname AS index_name, n.nspname AS schema_name, coalesce(c.relname, '<dropped>') AS table_name, h.amname::name AS am_name
        FROM hypopg_indexes() h LEFT JOIN pg_catalog.pg_class c ON c.oid OPERATOR(pg_catalog.=) h.indrelid
             LEFT JOIN pg_catalog.pg_namespace n ON n.oid OPERATOR(pg_catalog.=) c.relnamespace;
        CREATE VIEW hypopg_hidden_indexes AS
        SELECT c.oid AS indexrelid, c.relname AS index_name, n.nspname AS schema_name, t.relname AS table_name, a.amname AS am_name, false AS is_hypo
        FROM hypopg_hidden_indexes() h JOIN pg_catalog.pg_index i ON i.indexrelid OPERATOR(pg_catalog.=) h.indexid
             JOIN pg_catalog.pg_class c ON c.oid OPERATOR(pg_catalog.=) i.indexrelid JOIN pg_catalog.pg_class t ON t.oid OPERATOR(pg_catalog.=) i.indrelid
             JOIN pg_catalog.pg_namespace n ON n.oid OPERATOR(pg_catalog.=) c.relnamespace JOIN pg_catalog.pg_am a ON a.oid OPERATOR(pg_catalog.=) c.relam
        UNION ALL
        SELECT l.indexrelid, l.index_name::name, l.schema_name, l.table_name, l.am_name, true
        FROM hypopg_hidden_indexes() h JOIN hypopg_list_indexes l ON l.indexrelid OPERATOR(pg_catalog.=) h.indexid;
        GRANT SELECT ON hypopg_list_indexes, hypopg_hidden_indexes TO PUBLIC;)";
    return extension;
}

}  // namespace

Feature hypothetical_indexes_feature() {
    return {
        .extensions = {hypopg_extension},
        .session_hooks = make_session_hooks<HypotheticalIndexes, SessionContext, StatementRunner>};
}

}  // namespace aerolith
