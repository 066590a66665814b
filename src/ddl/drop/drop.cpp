#include "parser/ast/drop.h"
#include "catalog/index_methods.h"
#include "catalog/object_parts.h"
#include "catalog/property_graph.h"
#include "catalog/user_index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/command_tag.h"
#include "ddl/dependency_lock.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/indexes/drop_index.h"
#include "ddl/names.h"
#include "ddl/objects/object_kind.h"
#include "planner/deparse/catalog_names.h"

namespace aerolith {
namespace {

/// Returns nullptr if the relation does not exist and IF EXISTS was specified.
Result<RelationPtr> find_dropped(const ast::ObjectReference& object, RelationKind kind,
                                 const ast::DropStatement& statement, StatementContext& context) {
    const bool is_graph = statement.object_type == ast::ObjectType::kPropertyGraph;
    const std::string_view word = is_graph ? "property graph" : relation_kind_name(kind);
    ast::RelationName name = relation_name(object.name);
    RelationPtr relation = TRY(find_relation(name, context, true));
    if (!relation) {
        if (!name.schema.empty() && !find_qualifier(name.schema, context)) {
            TRY(context.skip_or_fail(statement.if_exists, undefined_schema(name.schema)));
            return RelationPtr{};
        }
        if (find_index(name, context, true).value().index) {
            return wrong_object_type(name.name, word).hint("Use DROP INDEX to remove an index.");
        }
        TRY(context.skip_or_fail(
            statement.if_exists,
            error(SqlState::kUndefinedTable, "{} \"{}\" does not exist", word, name.name)));
        return RelationPtr{};
    }
    if (relation->kind != kind || (is_graph && !TRY(decode_property_graph(*relation)))) {
        return wrong_object_type(relation->name, word)
            .hint(fmt::format("Use DROP {} to remove a {}.", relation_kind_command(relation->kind),
                              relation_kind_name(relation->kind)));
    }
    const SchemaDescriptor* schema = context.catalog().schema(relation->schema);
    if (!acts_as_owner(schema->owner, context)) TRY(require_owner(*relation, context));
    // Lock the parent before the partition, in the same order as queries do.
    if (relation->partition_bound)
        TRY(context.transaction().lock_relation(relation->parents[0],
                                                RelationLockMode::kAccessExclusive));
    TRY(context.lock_latest(relation->oid, RelationLockMode::kAccessExclusive));
    // The relation may have been renamed or dropped while we waited for the lock.
    const RelationPtr locked = TRY(find_relation(name, context, true));
    if (locked && locked->oid == relation->oid) return locked;
    return find_dropped(object, kind, statement, context);
}

/// An identity sequence can be dropped only together with its column.
Status check_not_identity(const RelationDescriptor& sequence, StatementContext& context) {
    if (!sequence.sequence || !sequence.sequence->is_identity) return {};
    RelationPtr table = context.catalog().relation(sequence.sequence->owner_table);
    if (!table) return {};
    DropPlan plan(context);
    std::string column = fmt::format(
        "column {} of {}", quoted_name(table->column(sequence.sequence->owner_column).name),
        plan.describe(*table));
    return required_by(plan.describe(sequence), column);
}

Status drop_relations(RelationKind kind, const ast::DropStatement& statement,
                      StatementContext& context) {
    std::vector<RelationPtr> relations;
    for (const ast::ObjectReference& object : statement.objects) {
        if (RelationPtr relation = TRY(find_dropped(object, kind, statement, context)))
            relations.push_back(std::move(relation));
    }
    DropPlan plan(context);
    for (const RelationPtr& relation : relations) {
        TRY(check_not_identity(*relation, context));
        TRY(check_not_of_extension(relation->oid, plan.describe(*relation), context));
    }
    for (const RelationPtr& relation : relations) plan.add_relation(relation);
    std::string what = relations.size() == 1 ? plan.describe(*relations[0]) : std::string();
    TRY(plan.check_dependents(statement.behavior == ast::DropBehavior::kCascade, what));
    return plan.execute();
}

/// Returns null if the schema does not exist and IF EXISTS was specified.
Result<const SchemaDescriptor*> find_dropped_schema(const ast::ObjectReference& object,
                                                    const ast::DropStatement& statement,
                                                    StatementContext& context) {
    std::string_view name = object.name.base();
    const SchemaDescriptor* schema = context.catalog().find_schema(name);
    if (!schema) {
        TRY(context.skip_or_fail(statement.if_exists, undefined_schema(name)));
        return schema;
    }
    TRY(require_owner(*schema, context));
    if (schema->oid < kFirstUserOid && schema->oid != kPublicSchema)
        return required_by_system(fmt::format("schema {}", name));
    TRY(check_not_of_extension(schema->oid, "schema " + quoted_name(name), context));
    return schema;
}

Status drop_schemas(const ast::DropStatement& statement, StatementContext& context) {
    std::vector<SchemaDescriptor> schemas;
    for (const ast::ObjectReference& object : statement.objects)
        if (const SchemaDescriptor* schema = TRY(find_dropped_schema(object, statement, context)))
            schemas.push_back(*schema);
    if (schemas.empty()) return {};
    DropPlan plan(context);
    for (const SchemaDescriptor& schema : schemas) plan.add_schema(schema);
    TRY(plan.check_dependents(statement.behavior == ast::DropBehavior::kCascade,
                              schemas.size() == 1 ? "schema " + quoted_name(schemas[0].name) : ""));
    for (const SchemaDescriptor& schema : schemas)
        TRY(lock_for_dependency(schema.oid, true, context));
    TRY(plan.execute());
    for (const SchemaDescriptor& schema : schemas)
        if (context.catalog().schema(schema.oid)) TRY(erase_schema(schema, context));
    return {};
}

/// Like find_object(), but also locks the table of a trigger, policy or rule.
FoundObject find_dropped_object(const ObjectLookup& lookup) {
    const auto& [kind, reference, context] = lookup;
    for (Oid locked = kInvalidOid;;) {
        std::optional<SchemaObject> object = TRY(find_object(kind.type, reference, context));
        if (!object || !object->table || object->table->oid == locked) return object;
        TRY(require_owner(*object, context));
        locked = object->table->oid;
        TRY(context.lock_latest(locked, RelationLockMode::kAccessExclusive));
    }
}

Status drop_absent(const ObjectLookup& lookup, bool if_exists) {
    const auto& [kind, reference, context] = lookup;
    const auto is_missing = [&](std::string_view name) {
        return !name.empty() && !find_qualifier(name, lookup.context);
    };
    std::string_view schema =
        reference.name.qualified() ? relation_name(reference.name).schema : reference.on.schema;
    for (const ast::TypeName* type : reference.argument_types)
        if (type && !is_missing(schema)) schema = relation_name(type->name).schema;
    if (!reference.method.empty() &&
        !find_index_method(base_index_method(reference.method, context.catalog())))
        if_exists = false;
    if (!is_missing(schema)) return kind.drop_missing(lookup, if_exists);
    return report_missing(SqlState::kInvalidSchemaName, fmt::format("schema \"{}\"", schema),
                          if_exists, context);
}

Status drop_objects(const ObjectKind& kind, const ast::DropStatement& statement,
                    StatementContext& context) {
    std::vector<SchemaObject> found;
    for (const ast::ObjectReference& reference : statement.objects) {
        const ObjectLookup lookup{kind, reference, context};
        FoundObject object = find_dropped_object(lookup);
        if (!object.ok() &&
            (!statement.if_exists || object.error().state() != SqlState::kUndefinedObject))
            return object.take_error();
        if (!object.ok() || !*object) {
            TRY(drop_absent(lookup, statement.if_exists));
            continue;
        }
        if (const RoutinePtr routine = context.catalog().routines().find((*object)->head.oid);
            routine && routine->descriptor.aggregate &&
            statement.object_type == ast::ObjectType::kFunction)
            return error(SqlState::kWrongObjectType, "\"{}\" is an aggregate function",
                         written_name(reference.name))
                .hint("Use DROP AGGREGATE to drop aggregate functions.");
        const SchemaDescriptor* schema = context.catalog().schema((*object)->head.schema);
        if (!schema || !acts_as_owner(schema->owner, context))
            TRY(require_owner(**object, context));
        TRY(check_not_of_extension((*object)->head.oid, (*object)->text(), context));
        if (const TypePtr type = creating_type((*object)->head.oid, context.catalog()))
            return required_by((*object)->text(), object_of(*type, context).text());
        found.push_back(std::move(**object));
    }
    if (found.empty()) return {};
    DropPlan plan(context);
    for (const SchemaObject& object : found) plan.add_object(object);
    const std::string what = found.size() == 1 ? found[0].text() : std::string();
    TRY(plan.check_dependents(statement.behavior == ast::DropBehavior::kCascade, what));
    return plan.execute();
}

}  // namespace

Result<std::string> execute_drop(const ast::DropStatement& statement, StatementContext& context) {
    const ast::ObjectType type = statement.object_type;
    if (type == ast::ObjectType::kIndex)
        TRY(drop_indexes(statement, context));
    else if (const std::optional<RelationKind> relation_kind = relation_kind_of(type))
        TRY(drop_relations(*relation_kind, statement, context));
    else if (type == ast::ObjectType::kSchema)
        TRY(drop_schemas(statement, context));
    else if (type == ast::ObjectType::kExtension)
        TRY(drop_extensions(statement, context));
    else if (const ObjectKind* kind = find_object_kind(type))
        TRY(drop_objects(*kind, statement, context));
    else
        return not_supported("dropping this kind of object");
    return fmt::format("DROP {}", object_words(type));
}

}  // namespace aerolith
