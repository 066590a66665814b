#include "parser/ast/trigger.h"

#include "catalog/exits.h"
#include "catalog/trigger_types.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/objects.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/version_columns.h"
#include "ddl/utility_binder.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

Result<Oid> trigger_function(const ast::ObjectName& name, StatementContext& context) {
    const Result<const ScalarFunction*> known = exact_function(QualifiedName(name), {}, context);
    if (known.ok() && !(*known)->routine) {
        if ((*known)->signature.result == kTriggerType) return (*known)->spec->oid;
        return error(SqlState::kInvalidObjectDefinition, "function {} must return type trigger",
                     name.base());
    }
    ast::ObjectReference reference;
    reference.name = name;
    reference.arguments_given = true;
    const RoutinePtr routine = TRY(find_routine(reference, ast::ObjectType::kFunction, context));
    if (routine->descriptor.result != kTriggerType)
        return error(SqlState::kInvalidObjectDefinition, "function {} must return type trigger",
                     routine->descriptor.name);
    return routine->descriptor.oid;
}

Status check_form(const ast::CreateTriggerStatement& statement, const RelationDescriptor& table) {
    const ast::TriggerEvents& events = statement.events;
    const bool instead = statement.timing == ast::TriggerTiming::kInsteadOf;
    auto wrong = [&](std::string_view what, std::string detail) {
        return error(SqlState::kWrongObjectType, "\"{}\" is a {}", table.name, what)
            .detail(std::move(detail));
    };
    if (table.kind == RelationKind::kTable && instead)
        return wrong("table", "Tables cannot have INSTEAD OF triggers.");
    if (table.kind == RelationKind::kView) {
        if (!instead && statement.each_row)
            return wrong("view", "Views cannot have row-level BEFORE or AFTER triggers.");
        if (events.truncate) return wrong("view", "Views cannot have TRUNCATE triggers.");
        if (!statement.old_table.empty() || !statement.new_table.empty())
            return wrong("view", "Triggers on views cannot have transition tables.");
        const char* fault = !statement.each_row          ? "must be FOR EACH ROW"
                            : statement.when             ? "cannot have WHEN conditions"
                            : !statement.columns.empty() ? "cannot have column lists"
                                                         : nullptr;
        return instead && fault
                   ? error(SqlState::kFeatureNotSupported, "INSTEAD OF triggers {}", fault)
                   : Status();
    }
    if (events.truncate && statement.each_row)
        return Error(SqlState::kFeatureNotSupported,
                     "TRUNCATE FOR EACH ROW triggers are not supported");
    if (table.server) {
        if (instead || statement.is_constraint)
            return wrong("foreign table", fmt::format("Foreign tables cannot have {} triggers.",
                                                      instead ? "INSTEAD OF" : "constraint"));
        if (statement.old_table.empty() && statement.new_table.empty()) return {};
        return wrong("foreign table", "Triggers on foreign tables cannot have transition tables.");
    }
    if (table.kind != RelationKind::kTable)
        return error(SqlState::kWrongObjectType, "relation \"{}\" cannot have triggers", table.name)
            .detail(fmt::format("This operation is not supported for {}s.",
                                relation_kind_name(table.kind)));
    if (!statement.old_table.empty() || !statement.new_table.empty()) {
        if (statement.each_row && table.partition_key)
            return error(SqlState::kFeatureNotSupported, "\"{}\" is a partitioned table",
                         table.name)
                .detail(
                    "ROW triggers with transition tables are not supported on partitioned tables.");
        if (statement.each_row && !table.parents.empty())
            return error(SqlState::kFeatureNotSupported,
                         "ROW triggers with transition tables are not supported on {}",
                         table.partition_bound ? "partitions" : "inheritance children");
        if (statement.timing != ast::TriggerTiming::kAfter)
            return Error(SqlState::kInvalidObjectDefinition,
                         "transition table name can only be specified for an AFTER trigger");
        if (events.truncate)
            return Error(SqlState::kInvalidObjectDefinition,
                         "TRUNCATE triggers with transition tables are not supported");
        if (events.insert + events.update + events.remove > 1)
            return Error(SqlState::kFeatureNotSupported,
                         "transition tables cannot be specified for triggers with more than one "
                         "event");
        if (!statement.columns.empty())
            return Error(SqlState::kFeatureNotSupported,
                         "transition tables cannot be specified for triggers with column lists");
        if (!statement.new_table.empty() && events.remove)
            return Error(SqlState::kInvalidObjectDefinition,
                         "NEW TABLE can only be specified for an INSERT or UPDATE trigger");
        if (!statement.old_table.empty() && events.insert)
            return Error(SqlState::kInvalidObjectDefinition,
                         "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
    }
    return {};
}

Result<StoredTree> stored_condition(const ast::CreateTriggerStatement& statement,
                                    const RelationDescriptor& table, StatementContext& context) {
    BindEnvironment environment = context.bind_environment(BindPurpose::kDescribe);
    const StoredTree tree = TRY(define_expression(
        *statement.when, BoundTree::Kind::kTriggerCondition, &table, environment));
    std::set<ColumnId> read;
    collect_columns(*TRY(UtilityBinder(environment).bind_stored(*tree, &table, {})), read);
    const bool reads_old = !read.empty() && *read.begin() < kNewRowOffset;
    const bool reads_new = !read.empty() && *read.rbegin() > kNewRowOffset;
    auto refused = [&](std::string_view why) {
        return error(SqlState::kInvalidObjectDefinition, "{}", why).at(statement.when->location);
    };
    if (!statement.each_row && (reads_old || reads_new))
        return refused("statement trigger's WHEN condition cannot reference column values");
    if (statement.events.insert && reads_old)
        return refused("INSERT trigger's WHEN condition cannot reference OLD values");
    if (statement.events.remove && reads_new)
        return refused("DELETE trigger's WHEN condition cannot reference NEW values");
    if (statement.timing == ast::TriggerTiming::kBefore && reads_new &&
        row_system_column(*read.rbegin()))
        return Error(SqlState::kFeatureNotSupported,
                     "BEFORE trigger's WHEN condition cannot reference NEW system columns")
            .at(statement.when->location);
    for (const ColumnDescriptor& column : table.columns)
        if (statement.timing == ast::TriggerTiming::kBefore && column.generated &&
            read.contains(kNewRowOffset + column.number))
            return refused("BEFORE trigger's WHEN condition cannot reference NEW generated columns")
                .detail(fmt::format("Column \"{}\" is a generated column.", column.name));
    warn_of_version_columns(*tree, context);
    if (const ColumnId ctid = row_system_id(system_column(kCtidColumn));
        read.contains(ctid) && read.contains(kNewRowOffset + ctid))
        context.notice(Severity::kWarning,
                       "system column \"ctid\" changes only if an update changes the row's key");
    return tree;
}

/// Removes the partitions' own triggers that CREATE OR REPLACE TRIGGER on their ancestor replaces.
Status drop_replaced_triggers(Oid table, std::string_view name, StatementContext& context) {
    for (const RelationPtr& partition :
         TRY(lock_descendants(table, RelationLockMode::kShareRowExclusive, context))) {
        RelationDescriptor changed = *partition;
        if (std::erase_if(changed.triggers, [&](const TriggerDescriptor& own) {
                return own.name == name && !own.parent && !own.constraint;
            }) > 0)
            TRY(context.store().put(changed));
    }
    return context.catalog_changed();
}

}  // namespace

Result<std::string> execute_create_trigger(const ast::CreateTriggerStatement& statement,
                                           StatementContext& context) {
    const RelationPtr relation = TRY(find_relation(statement.table, context));
    TRY(check_form(statement, *relation));
    TRY(require_privilege(*relation, privilege::kTrigger, context));
    const auto lock = relation->server ? lock_table_or_foreign : lock_table_or_view;
    const RelationPtr table =
        TRY(lock(statement.table, RelationLockMode::kShareRowExclusive, context));
    if (table->partition_key && statement.each_row)
        for (const RelationPtr& partition : descendants_of(table->oid, context.catalog()))
            TRY(require_privilege(*partition, privilege::kTrigger, context));
    // The statements that fire the trigger record the disclosure.
    Disclosure rows{ValueExit::kFunction, table};
    const Oid creator = context.current_role();
    TRY(apply_masks(rows, {&creator, 1}, authority_of(context), "create a trigger on"));
    TriggerDescriptor trigger;
    trigger.name = statement.name;
    trigger.function = TRY(trigger_function(statement.function, context));
    TRY(authority_of(context).require(context.current_role(), AclKind::kFunction,
                                      trigger.function));
    trigger.timing = static_cast<char>(statement.timing);
    trigger.each_row = statement.each_row;
    trigger.events =
        static_cast<std::uint8_t>((statement.events.insert ? TriggerDescriptor::kInsert : 0) |
                                  (statement.events.update ? TriggerDescriptor::kUpdate : 0) |
                                  (statement.events.remove ? TriggerDescriptor::kDelete : 0) |
                                  (statement.events.truncate ? TriggerDescriptor::kTruncate : 0));
    for (const ast::Identifier& name : statement.columns) {
        const ColumnDescriptor* column = TRY(get_column(*table, name.name));
        if (std::ranges::find(trigger.columns, column->number) != trigger.columns.end())
            return repeated_column(name.name);
        trigger.columns.push_back(column->number);
    }
    if (statement.when) trigger.when = TRY(stored_condition(statement, *table, context));
    for (std::string_view argument : statement.arguments) trigger.arguments.emplace_back(argument);
    trigger.old_table = statement.old_table;
    trigger.new_table = statement.new_table;
    trigger.deferrable = statement.deferrable;
    trigger.deferred = statement.initially_deferred;
    if (!statement.referenced.name.empty()) {
        const RelationPtr referenced = TRY(find_relation(statement.referenced, context));
        TRY(require_privilege(*referenced, privilege::kTrigger, context));
        trigger.referenced_table = referenced->oid;
    }
    RelationDescriptor changed = *table;
    const auto known = std::ranges::find(changed.triggers, trigger.name, &TriggerDescriptor::name);
    if (known != changed.triggers.end()) {
        if (!statement.replace)
            return error(SqlState::kDuplicateObject,
                         "trigger \"{}\" for relation \"{}\" already exists", trigger.name,
                         table->name);
        if (known->parent)
            return error(SqlState::kDuplicateObject,
                         "trigger \"{}\" for relation \"{}\" is an internal or a child trigger",
                         trigger.name, table->name);
        trigger.oid = known->oid;
        trigger.constraint = known->constraint;
        *known = std::move(trigger);
    } else {
        trigger.oid = TRY(context.new_oid());
        if (statement.is_constraint) trigger.constraint = TRY(context.new_oid());
        changed.triggers.push_back(std::move(trigger));
    }
    std::ranges::sort(changed.triggers, {}, &TriggerDescriptor::name);
    TRY(context.save(changed));
    if (statement.replace && statement.each_row && changed.partition_key)
        TRY(drop_replaced_triggers(changed.oid, statement.name, context));
    TRY(TableAlteration::propagate_to_partitions(changed, RelationLockMode::kShareRowExclusive,
                                                 context));
    return std::string("CREATE TRIGGER");
}

}  // namespace aerolith
