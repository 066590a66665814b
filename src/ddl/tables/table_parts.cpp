#include "ddl/tables/table_parts.h"

#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/drop/drop_absent.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"

namespace aerolith {
namespace {

struct TriggerParts {
    static constexpr auto kList = &RelationDescriptor::triggers;
    static constexpr std::string_view kWord = "trigger", kOwner = "relation";
};
struct PolicyParts {
    static constexpr auto kList = &RelationDescriptor::policies;
    static constexpr std::string_view kWord = "policy", kOwner = "table";
};
struct RuleParts {
    static constexpr auto kList = &RelationDescriptor::rules;
    static constexpr std::string_view kWord = "rule", kOwner = "relation";
};

auto with_kind(ast::ObjectType type, const auto& change) {
    if (type == ast::ObjectType::kRule) return change(RuleParts());
    return type == ast::ObjectType::kTrigger ? change(TriggerParts()) : change(PolicyParts());
}

auto find_part(auto& parts, std::string_view name) {
    return std::ranges::find_if(parts, [&](const auto& part) { return part.name == name; });
}

/// Returns the parent from which a partition inherits the trigger, or nullptr if the object is not inherited.
RelationPtr trigger_parent_of(ast::ObjectType type, const RelationDescriptor& table,
                              std::string_view name, const Catalog& catalog) {
    const auto trigger = find_part(table.triggers, name);
    const bool is_copy =
        type == ast::ObjectType::kTrigger && trigger != table.triggers.end() && trigger->parent;
    return is_copy ? catalog.relation(table.parents[0]) : nullptr;
}

/// Applies `change` to a trigger, policy or rule. The current role must own the table.
Status change_part(ast::ObjectType type, const ast::ObjectReference& reference,
                   StatementContext& context, const auto& change) {
    const RelationPtr table = TRY(find_relation(reference.on, context));
    TRY(require_owner(*table, context));
    RelationDescriptor changed = *table;
    TRY(with_kind(type, [&](auto kind) -> Status {
        auto& parts = changed.*kind.kList;
        const auto part = find_part(parts, reference.name.base());
        if (part == parts.end())
            return error(SqlState::kUndefinedObject, "{} \"{}\" for table \"{}\" does not exist",
                         kind.kWord, reference.name.base(), table->name);
        return change(kind, parts, *part);
    }));
    TRY(context.store().put(changed));
    return context.catalog_changed();
}

}  // namespace

bool is_table_scoped_object(ast::ObjectType type) {
    return type == ast::ObjectType::kTrigger || type == ast::ObjectType::kPolicy ||
           type == ast::ObjectType::kRule;
}

Result<std::string> drop_table_part(const ast::DropStatement& statement,
                                    StatementContext& context) {
    const ast::ObjectReference& reference = statement.objects[0];
    const std::string_view name = reference.name.base();
    const RelationPtr table = TRY(find_relation(reference.on, context, true));
    const bool exists =
        table && with_kind(statement.object_type, [&](auto kind) {
            return find_part(*table.*kind.kList, name) != (*table.*kind.kList).end();
        });
    if (!exists) return drop_absent(statement, statement.objects, context);
    TRY(require_owner(*table, context));
    TRY(context.transaction().lock_relation(table->oid, RelationLockMode::kAccessExclusive));
    TRY(context.refresh_catalog());
    RelationDescriptor changed = *TRY(find_relation(reference.on, context));
    if (const RelationPtr giver =
            trigger_parent_of(statement.object_type, changed, name, context.catalog()))
        return error(SqlState::kDependentObjectsStillExist,
                     "cannot drop trigger {0} on table {1} because trigger {0} on table {2} "
                     "requires it",
                     name, changed.name, giver->name)
            .hint(fmt::format("You can drop trigger {} on table {} instead.", name, giver->name));
    with_kind(statement.object_type, [&](auto kind) {
        return std::erase_if(changed.*kind.kList,
                             [&](const auto& part) { return part.name == name; });
    });
    TRY(context.store().put(changed));
    TRY(context.catalog_changed());
    TRY(TableAlteration::propagate_to_partitions(changed, RelationLockMode::kAccessExclusive,
                                                 context));
    if (statement.object_type == ast::ObjectType::kRule) return std::string("DROP RULE");
    return std::string(statement.object_type == ast::ObjectType::kTrigger ? "DROP TRIGGER"
                                                                          : "DROP POLICY");
}

Status rename_table_part(const ast::RenameStatement& statement, StatementContext& context) {
    const RelationPtr table = TRY(find_relation(statement.object.on, context));
    const std::string_view name = statement.object.name.base();
    if (const RelationPtr giver =
            trigger_parent_of(statement.object_type, *table, name, context.catalog()))
        return error(SqlState::kFeatureNotSupported, "cannot rename trigger \"{}\" on table \"{}\"",
                     name, table->name)
            .hint(fmt::format("Rename the trigger on the partitioned table \"{}\" instead.",
                              giver->name));
    TRY(change_part(statement.object_type, statement.object, context,
                    [&](auto kind, auto& parts, auto& part) -> Status {
                        if (find_part(parts, statement.new_name) != parts.end())
                            return error(SqlState::kDuplicateObject,
                                         "{} \"{}\" for {} \"{}\" already exists", kind.kWord,
                                         statement.new_name, kind.kOwner, statement.object.on.name);
                        part.name = statement.new_name;
                        std::ranges::sort(parts, {}, [](const auto& each) { return each.name; });
                        return {};
                    }));
    return TableAlteration::propagate_to_partitions(*table, RelationLockMode::kAccessExclusive,
                                                    context);
}

Status comment_on_table_part(const ast::CommentStatement& statement, std::string text,
                             StatementContext& context) {
    return change_part(statement.object_type, statement.object, context,
                       [&](auto, auto&, auto& part) -> Status {
                           part.comment = text;
                           return {};
                       });
}

}  // namespace aerolith
