#include "ddl/tables/table_parts.h"

#include "catalog/table_objects.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/drop/drop_plan.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace {

Oid table_object_named(const RelationDescriptor& table, std::string_view kind,
                       std::string_view name) {
    Oid found = kInvalidOid;
    for_each_table_object(table, [&](const auto& each) {
        if (each.kWords == kind && each.name == name) found = each.oid;
    });
    return found;
}

/// Returns the parent from which a partition inherits the trigger, or null if `object` is not an inherited trigger.
RelationPtr trigger_parent_of(const RelationDescriptor& table, Oid object, const Catalog& catalog) {
    const auto trigger = std::ranges::find(table.triggers, object, &TriggerDescriptor::oid);
    return trigger != table.triggers.end() && trigger->parent ? catalog.relation(table.parents[0])
                                                              : nullptr;
}

FoundObject find_table_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    const RelationPtr table = TRY(find_relation(reference.on, context, true));
    const Oid oid =
        table ? table_object_named(*table, kind.words, reference.name.base()) : kInvalidOid;
    return oid != kInvalidOid ? std::optional(table_object(table, oid, context)) : std::nullopt;
}

Error missing_table_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    if (Result<RelationPtr> table = find_relation(reference.on, context); !table.ok())
        return table.take_error();
    return error(SqlState::kUndefinedObject, "{} \"{}\" for {} \"{}\" does not exist", kind.words,
                 reference.name.base(), kind.type == ast::ObjectType::kRule ? "relation" : "table",
                 reference.on.name);
}

Status drop_missing_table_object(const ObjectLookup& lookup, bool if_exists) {
    const auto& [kind, reference, context] = lookup;
    const std::string table = fmt::format("relation \"{}\"", display_name(reference.on));
    if (!TRY(find_relation(reference.on, context, true)))
        return report_missing(SqlState::kUndefinedTable, table, if_exists, context);
    if (const RelationPtr view = TRY(find_relation(reference.on, context));
        kind.type == ast::ObjectType::kRule && view->has_query() &&
        reference.name.base() == "_RETURN") {
        const std::string name = DropPlan(context).describe(*view);
        return required_by("rule _RETURN on " + name, name);
    }
    if (!if_exists) return missing_table_object(lookup);
    return report_missing(SqlState::kUndefinedObject,
                          fmt::format("{} \"{}\" for {}", kind.words, reference.name.base(), table),
                          true, context);
}

}  // namespace

std::vector<ObjectKind> table_object_kinds() {
    const auto kind = [](ast::ObjectType type, std::string_view keywords, std::string_view words) {
        return ObjectKind{type,
                          keywords,
                          words,
                          find_table_object,
                          missing_table_object,
                          drop_missing_table_object};
    };
    return {kind(ast::ObjectType::kTrigger, "TRIGGER", TriggerDescriptor::kWords),
            kind(ast::ObjectType::kPolicy, "POLICY", PolicyDescriptor::kWords),
            kind(ast::ObjectType::kRule, "RULE", RuleDescriptor::kWords)};
}

SchemaObject table_object(const RelationPtr& table, Oid oid, StatementContext& context) {
    SchemaObject object;
    for_each_table_object(*table, [&](const auto& each) {
        if (each.oid != oid) return;
        object.head = {oid, kInvalidOid, each.name, table->owner, std::nullopt, each.comment};
        object.kind = each.kWords;
    });
    object.name = quoted_name(object.head.name) + " on " + DropPlan(context).describe(*table);
    object.table = table;
    return object;
}

Status change_table_object(const SchemaObject& object,
                           const std::function<void(ObjectHead&)>& change,
                           StatementContext& context) {
    ObjectHead head = object.head;
    change(head);
    RelationDescriptor changed = *object.table;
    for_each_object_list(changed, [&]<class Descriptor>(std::vector<Descriptor>& list) {
        const auto found = std::ranges::find(list, head.oid, &Descriptor::oid);
        if (found == list.end()) return;
        found->name = head.name;
        found->comment = head.comment;
        std::ranges::sort(list, {}, &Descriptor::name);
    });
    return context.save(changed);
}

Status rename_table_object(const SchemaObject& object, std::string_view name,
                           StatementContext& context) {
    const RelationDescriptor& table = *object.table;
    if (const RelationPtr parent = trigger_parent_of(table, object.head.oid, context.catalog()))
        return error(SqlState::kFeatureNotSupported, "cannot rename trigger \"{}\" on table \"{}\"",
                     object.head.name, table.name)
            .hint(fmt::format("Rename the trigger on the partitioned table \"{}\" instead.",
                              parent->name));
    if (object.kind == RuleDescriptor::kWords) TRY(check_rule_name(table, name));
    if (table_object_named(table, object.kind, name) != kInvalidOid)
        return error(SqlState::kDuplicateObject, "{} \"{}\" for {} \"{}\" already exists",
                     object.kind, name,
                     object.kind == PolicyDescriptor::kWords ? "table" : "relation", table.name);
    TRY(change_table_object(
        object, [&](ObjectHead& head) { head.name = name; }, context));
    return TableAlteration::propagate_to_partitions(table, RelationLockMode::kAccessExclusive,
                                                    context);
}

Status erase_table_object(const SchemaObject& object, StatementContext& context) {
    constexpr auto kMode = RelationLockMode::kAccessExclusive;
    const RelationPtr table = TRY(context.lock_latest(object.table->oid, kMode));
    if (!table) return {};
    if (const RelationPtr parent = trigger_parent_of(*table, object.head.oid, context.catalog()))
        return required_by(fmt::format("trigger {} on table {}", object.head.name, table->name),
                           fmt::format("trigger {} on table {}", object.head.name, parent->name));
    RelationDescriptor changed = *table;
    for_each_object_list(changed, [&](auto& list) {
        std::erase_if(list, [&](const auto& each) { return each.oid == object.head.oid; });
    });
    TRY(context.save(changed));
    return TableAlteration::propagate_to_partitions(changed, kMode, context);
}

Status check_rule_name(const RelationDescriptor& table, std::string_view name) {
    if (name != "_RETURN") return {};
    if (table.has_query())
        return error(SqlState::kDuplicateObject,
                     "rule \"_RETURN\" for relation \"{}\" already exists", table.name);
    return error(SqlState::kInvalidObjectDefinition,
                 "non-view rule for \"{}\" must not be named \"_RETURN\"", table.name);
}

}  // namespace aerolith
