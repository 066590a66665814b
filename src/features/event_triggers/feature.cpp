#include "session/feature.h"

#include <functional>
#include <set>

#include "common/metered.h"
#include "common/result.h"
#include "ddl/command_tag.h"
#include "ddl/names.h"
#include "features/event_triggers/event_rows.h"
#include "functions/set/value_rows.h"
#include "parser/ast/alter_table.h"
#include "parser/ast/user_type.h"
#include "session/routines/routine_calls.h"
#include "session/session_function.h"

namespace aerolith {
namespace {

/// Fires the matching triggers in order of their names.
Status fire_event(const DdlEvent& event, SessionContext& session, RoutineCalls& routines) {
    if (!session.settings().boolean("event_triggers")) return {};
    const char role = session.settings().value("session_replication_role") == "replica" ? 'R' : 'O';
    std::map<std::string, RoutinePtr> functions;
    for (const auto& [oid, trigger] : session.catalog().objects<EventTriggerDescriptor>())
        if (trigger->event == event.name && (trigger->enabled == 'A' || trigger->enabled == role) &&
            (trigger->tags.empty() || std::ranges::count(trigger->tags, event.tag) > 0))
            functions[trigger->name] = session.catalog().routines().find(trigger->function);
    const SessionEval::Away away = session.away();
    for (const auto& [name, function] : functions) {
        const FunctionSql::OwnSnapshot snapshot(routines.sql(), true);
        if (function) TRY(routines.fire(*function, event));
    }
    return {};
}

bool has_event_triggers(std::string_view event, const Catalog& catalog) {
    for (const auto& [oid, trigger] : catalog.objects<EventTriggerDescriptor>())
        if (trigger->event == event) return true;
    return false;
}

Result<bool> may_rewrite_tables(const ast::Statement& statement) {
    if (const auto* type = statement.try_as<ast::AlterTypeStatement>())
        return std::ranges::count(type->actions, ast::AlterTypeKind::kChangeAttribute,
                                  &ast::AlterTypeAction::kind) > 0;
    const auto* table = statement.try_as<ast::AlterTableStatement>();
    const auto has = [&](auto... kinds) {
        return (std::ranges::count(table->commands, kinds, &ast::AlterTableCommand::kind) + ...) >
               0;
    };
    using enum ast::AlterTableKind;
    if (!table || !has(kAddColumn, kAlterColumnType, kSetExpression)) return false;
    if (!has(kSplitAt, kSplitInto, kMergeInto, kAttachPartition)) return true;
    return not_supported(
        "changing columns together with shards or partitions while a table_rewrite trigger exists");
}

/// Finds the rewrites by a dry run, so that a trigger never sees a table whose rows do not match its definition.
Status fire_rewrite_events(const ast::Statement& statement, std::string_view tag,
                           SessionContext& session, RoutineCalls& routines,
                           const std::function<Result<std::string>()>& run) {
    if (!has_event_triggers("table_rewrite", session.catalog()) ||
        !TRY(may_rewrite_tables(statement)))
        return {};
    StatementContext::PlannedRewrites planned;
    TRY(session.dry_run([&]() -> Status {
        const ScopedValue planning(session.planned_rewrites(), &planned);
        TRY(run());
        return {};
    }));
    for (const auto& [table, reason] : planned) {
        const EventRows rows{{oid_value(table), Value::int4(reason)}};
        TRY(fire_event({"table_rewrite", tag, rows}, session, routines));
    }
    return {};
}

template <std::size_t column>
Result<Value> rewrite_event_value(RoutineCalls& routines) {
    const DdlEvent* event = routines.event();
    if (event && event->name == "table_rewrite") return event->rows[0][column];
    return error(SqlState::kEventTriggerProtocolViolated,
                 "pg_event_trigger_table_rewrite_{}() can only be called in a table_rewrite event "
                 "trigger function",
                 column == 0 ? "oid" : "reason");
}

/// Returns the distinct objects in `keys`, in order of first appearance.
std::vector<Oid> written_at(std::span<const std::string> keys, const CatalogStore& store) {
    std::vector<Oid> objects;
    std::set<Oid> seen;
    for (const std::string& key : keys)
        for (Oid oid : store.objects_at({&key, 1}))
            if (seen.insert(oid).second) objects.push_back(oid);
    return objects;
}

Oid relation_altered_by(const ast::Statement& statement, StatementContext& session) {
    const auto* alter = statement.try_as<ast::AlterTableStatement>();
    if (!alter || !alter->all_in_tablespace.empty()) return kInvalidOid;
    // The name may also be that of an index or a composite type.
    const Result<RelationPtr> relation = find_relation(alter->relation, session, true);
    return relation.ok() && *relation ? (*relation)->oid : kInvalidOid;
}

SetRows dropped_object_rows(RoutineCalls& routines) {
    const DdlEvent* event = routines.event();
    if (!event || event->name != "sql_drop")
        return Error(SqlState::kEventTriggerProtocolViolated,
                     "pg_event_trigger_dropped_objects() can only be called in a sql_drop "
                     "event trigger function");
    return listed_rows(PendingRows(event->rows.begin(), event->rows.end()));
}

SetRows ddl_command_rows(RoutineCalls& routines) {
    const DdlEvent* event = routines.event();
    if (!event)
        return Error(
            SqlState::kEventTriggerProtocolViolated,
            "pg_event_trigger_ddl_commands() can only be called in an event trigger function");
    if (event->name != "ddl_command_end") return listed_rows({});
    return listed_rows(PendingRows(event->rows.begin(), event->rows.end()));
}

constexpr SetColumn kDroppedColumns[] = {{"classid", type_oid::kOid},
                                         {"objid", type_oid::kOid},
                                         {"objsubid", type_oid::kInt4},
                                         {"original", type_oid::kBool},
                                         {"normal", type_oid::kBool},
                                         {"is_temporary", type_oid::kBool},
                                         {"object_type", type_oid::kText},
                                         {"schema_name", type_oid::kText},
                                         {"object_name", type_oid::kText},
                                         {"object_identity", type_oid::kText},
                                         {"address_names", type_oid::kTextArray},
                                         {"address_args", type_oid::kTextArray}};

constexpr SetColumn kCommandColumns[] = {
    {"classid", type_oid::kOid},          {"objid", type_oid::kOid},
    {"objsubid", type_oid::kInt4},        {"command_tag", type_oid::kText},
    {"object_type", type_oid::kText},     {"schema_name", type_oid::kText},
    {"object_identity", type_oid::kText}, {"in_extension", type_oid::kBool}};

constexpr FunctionSpec kEventCalls[] = {
    stable_call<rewrite_event_value<0>>(
        4566, "pg_event_trigger_table_rewrite_oid() -> oid",
        "Table that is about to be rewritten, in a table_rewrite event trigger."),
    stable_call<rewrite_event_value<1>>(
        4567, "pg_event_trigger_table_rewrite_reason() -> integer",
        "Reasons for a table rewrite: 2 for a new column, plus 4 for a changed column."),
};

constexpr SetFunctionSpec kEventTriggerSets[] = {
    session_set<dropped_object_rows>(
        3566, "pg_event_trigger_dropped_objects() -> setof record",
        "Lists the objects dropped by the current command, in a sql_drop event trigger.",
        kDroppedColumns, Volatility::kStable),
    session_set<ddl_command_rows>(
        4568, "pg_event_trigger_ddl_commands() -> setof record",
        "Lists the objects created or changed by the current command, in a ddl_command_end "
        "event trigger.",
        kCommandColumns, Volatility::kStable),
};

/// Calls `run` to execute a DDL statement, and fires the event triggers around it. Returns the result of `run`.
Result<std::string> with_event_triggers(const ast::Statement& statement, SessionContext& session,
                                        SessionTransaction& transaction, RoutineCalls& routines,
                                        const std::function<Result<std::string>()>& run) {
    if (session.catalog().objects<EventTriggerDescriptor>().empty()) return run();
    // The statement that runs an extension's script reports all its objects.
    if (session.extension_script()) return run();
    const std::string tag = event_tag(statement);
    if (tag.empty()) return run();
    TRY(session.transaction().begin_statement());
    TRY(fire_event({"ddl_command_start", tag, {}}, session, routines));
    TRY(fire_rewrite_events(statement, tag, session, routines, run));
    const Catalog before = session.catalog();
    const std::uint64_t first_transaction = transaction.count();
    const std::size_t known = session.store().changes().size();
    std::string result = TRY(run());
    const std::size_t first = first_transaction == transaction.count() ? known : 0;
    std::vector<std::string> keys = transaction.committed_steps;
    std::ranges::copy(session.store().changes().subspan(first), std::back_inserter(keys));
    const CatalogDifference difference{statement,
                                       tag,
                                       before,
                                       session.catalog(),
                                       written_at(keys, session.store()),
                                       session.database(),
                                       relation_altered_by(statement, session)};
    const EventRows dropped = dropped_objects(difference), commands = ddl_commands(difference);
    if (!dropped.empty()) TRY(fire_event({"sql_drop", tag, dropped}, session, routines));
    TRY(fire_event({"ddl_command_end", tag, commands}, session, routines));
    return result;
}

/// Fires the login triggers of a new session, if its database has any, in a transaction of their own.
Status fire_login_triggers(SessionContext& session, SessionTransaction& transaction,
                           RoutineCalls& routines) {
    const CatalogPtr catalog = TRY(session.parts().catalog(session.database()));
    if (!has_event_triggers("login", *catalog) || !session.settings().boolean("event_triggers"))
        return {};
    return metered(session.process().meter, [&]() -> Status {
        const ScopedValue frame(session.frame(), StatementFrame{.is_multi_statement = true});
        TRY(transaction.ensure());
        TRY(session.transaction().begin_statement());
        TRY(session.refresh_catalog());
        session.eval().set_statement_time(session.eval().clock_time());
        TRY(fire_event({"login", "LOGIN", {}}, session, routines));
        return transaction.commit();
    });
}

class EventTriggerHooks final : public SessionHooks {
  public:
    explicit EventTriggerHooks(SessionContext& session, SessionTransaction& transaction,
                               RoutineCalls& routines)
        : session_(session), transaction_(transaction), routines_(routines) {}
    Status start(bool has_client) override {
        return has_client ? fire_login_triggers(session_, transaction_, routines_) : Status();
    }
    Result<std::string> around_ddl(const ast::Statement& statement, std::string_view,
                                   const Next& next) override {
        return with_event_triggers(statement, session_, transaction_, routines_, next);
    }

  private:
    SessionContext& session_;
    SessionTransaction& transaction_;
    RoutineCalls& routines_;
};

}  // namespace

Feature event_triggers_feature() {
    return {.functions = {kEventCalls},
            .set_functions = {kEventTriggerSets},
            .session_hooks = make_session_hooks<EventTriggerHooks, SessionContext,
                                                SessionTransaction, RoutineCalls>};
}

}  // namespace aerolith
