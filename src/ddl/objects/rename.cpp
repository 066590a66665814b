#include "catalog/property_graph.h"
#include "catalog/system_columns.h"
#include "catalog/toast_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/extensions/extension.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/database.h"
#include "ddl/objects/object_kind.h"
#include "ddl/subscriptions/conflict_functions.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/table_builder.h"
#include "parser/ast/alter_object.h"

namespace aerolith {
namespace {

/// Returns the names of the relation and of its indexes.
std::vector<std::string> names_of(const RelationDescriptor& relation) {
    std::vector<std::string> names{relation.name};
    for (const IndexDescriptor& index : relation.indexes) names.push_back(index.name);
    return names;
}

Status rename_relation(const RelationPtr& relation, std::string_view new_name,
                       StatementContext& context) {
    TRY(claim_relation_name(relation->schema, new_name, relation->oid, context));
    TRY(context.store().release_name(ObjectClass::kRelation, relation->schema, relation->name));
    RelationDescriptor changed = *relation;
    changed.name = new_name;
    return context.save(changed);
}

Status rename_index(const Catalog::IndexLocation& place, std::string_view new_name,
                    StatementContext& context) {
    RelationDescriptor changed = *place.table;
    Oid oid = place.index->oid;
    std::string old_name = place.index->name;
    TRY(claim_relation_name(changed.schema, new_name, oid, context));
    TRY(context.store().release_name(ObjectClass::kRelation, changed.schema, old_name));
    changed.index(oid).name = new_name;
    for (ConstraintDescriptor& constraint : changed.constraints) {
        if (constraint.index != oid) continue;
        if (place.table->find_constraint(new_name))
            return duplicate_constraint(new_name, changed.name);
        constraint.name = new_name;
    }
    return context.save(changed);
}

Status rename_column(const RelationPtr& relation, const ast::RenameStatement& statement,
                     StatementContext& context) {
    RelationDescriptor changed = *relation;
    if (!changed.find_column(statement.old_name)) return undefined_column(statement.old_name);
    if (changed.kind != RelationKind::kView && find_system_column(statement.new_name)) {
        return error(SqlState::kDuplicateColumn,
                     "column name \"{}\" conflicts with a system column name", statement.new_name);
    }
    if (changed.find_column(statement.new_name)) {
        return duplicate_column(statement.new_name, changed.name);
    }
    for (ColumnDescriptor& column : changed.columns) {
        if (!column.dropped && column.name == statement.old_name) column.name = statement.new_name;
    }
    return context.save(changed);
}

Status rename_constraint(const RelationPtr& relation, const ast::RenameStatement& statement,
                         StatementContext& context) {
    const ConstraintDescriptor* constraint = relation->find_constraint(statement.old_name);
    if (!constraint)
        return error(SqlState::kUndefinedObject,
                     "constraint \"{}\" for table \"{}\" does not exist", statement.old_name,
                     relation->name);
    if (constraint->index != kInvalidOid)
        return rename_index(context.catalog().index(constraint->index), statement.new_name,
                            context);
    if (relation->find_constraint(statement.new_name))
        return duplicate_constraint(statement.new_name, relation->name);
    RelationDescriptor changed = *relation;
    for (ConstraintDescriptor& candidate : changed.constraints) {
        if (candidate.name == statement.old_name) candidate.name = statement.new_name;
    }
    return context.save(changed);
}

/// Renames a column or constraint in a table and in all descendants that inherit it.
Status rename_with_descendants(const RelationPtr& relation, const ast::RenameStatement& statement,
                               StatementContext& context) {
    const bool is_column = statement.object_type == ast::ObjectType::kColumn;
    const std::string_view word = is_column ? "column" : "constraint";
    if (is_column && relation->of_type)
        return Error(SqlState::kWrongObjectType, "cannot rename column of typed table");
    const auto passes_on = [&](const RelationDescriptor& table) {
        const ConstraintDescriptor* constraint = table.find_constraint(statement.old_name);
        return is_column ? table.find_column(statement.old_name) != nullptr
                         : constraint && constraint->is_inheritable();
    };
    std::vector<Oid> family{relation->oid};
    if (passes_on(*relation)) {
        for (const RelationPtr& table :
             TRY(lock_descendants(relation->oid, RelationLockMode::kAccessExclusive, context)))
            family.push_back(table->oid);
    }
    if (statement.only && family.size() > 1)
        return error(SqlState::kInvalidTableDefinition,
                     "inherited {} \"{}\" must be renamed in child tables too", word,
                     statement.old_name);
    for (Oid oid : family) {
        const RelationPtr table = context.catalog().relation(oid);
        TRY(require_owner(*table, context));
        // Parents within the hierarchy are already renamed, so a match is a parent outside it.
        for (Oid parent : table->parents)
            if (passes_on(*context.catalog().relation(parent)))
                return error(SqlState::kInvalidTableDefinition, "cannot rename inherited {} \"{}\"",
                             word, statement.old_name);
        TRY((is_column ? rename_column : rename_constraint)(table, statement, context));
    }
    return {};
}

/// Checks ownership of a relation and locks it exclusively. If it does not exist and `if_exists` is true, sends a
/// NOTICE and returns nullptr.
Result<RelationPtr> lock_owned(const ast::RelationName& name, bool if_exists,
                               StatementContext& context) {
    for (Oid locked = kInvalidOid;;) {
        RelationPtr relation = TRY(find_relation(name, context, if_exists));
        if (!relation) {
            skip_notice("relation", name.name, context);
            return relation;
        }
        TRY(require_owner(*relation, context));
        if (std::exchange(locked, relation->oid) == relation->oid) return relation;
        TRY(context.lock_latest(locked, RelationLockMode::kAccessExclusive));
    }
}

Status rename_schema(const ast::RenameStatement& statement, StatementContext& context) {
    const SchemaDescriptor* schema = TRY(get_schema(statement.object.name.base(), context));
    TRY(require_owner(*schema, context));
    TRY(require_create_in_database(context));
    if (schema->oid == kToastSchema) return not_supported("renaming the schema pg_toast");
    if (statement.new_name.starts_with("pg_"))
        return error(SqlState::kReservedName, "unacceptable schema name \"{}\"", statement.new_name)
            .detail("The prefix \"pg_\" is reserved for system schemas.");
    if (context.catalog().find_schema(statement.new_name))
        return error(SqlState::kDuplicateSchema, "schema \"{}\" already exists",
                     statement.new_name);
    SchemaDescriptor changed = *schema;
    TRY(context.store().release_name(ObjectClass::kSchema, kInvalidOid, changed.name));
    if (!TRY(context.store().claim_name(ObjectClass::kSchema, kInvalidOid, statement.new_name,
                                        changed.oid))) {
        return error(SqlState::kDuplicateSchema, "schema \"{}\" already exists",
                     statement.new_name);
    }
    changed.name = statement.new_name;
    return context.save(changed);
}

}  // namespace

Result<std::string> execute_rename(const ast::RenameStatement& statement,
                                   StatementContext& context) {
    if (statement.object_type == ast::ObjectType::kSchema) {
        TRY(rename_with_conflict_functions([&] { return rename_schema(statement, context); },
                                           context));
        return alter_tag(statement.object_type);
    }
    if (statement.object_type == ast::ObjectType::kDatabase) {
        TRY(rename_database(statement.object.name.base(), statement.new_name, context));
        return std::string("ALTER DATABASE");
    }
    if (statement.object_type == ast::ObjectType::kSubscription) {
        TRY(rename_subscription(statement.object.name.base(), statement.new_name, context));
        return alter_tag(statement.object_type);
    }
    if (statement.object_type == ast::ObjectType::kRole) {
        TRY(rename_role(statement.object.name.base(), statement.new_name, context));
        return std::string("ALTER ROLE");
    }
    if (is_schema_object(statement.object_type)) {
        const SchemaObject object =
            TRY(get_owned_object(statement.object_type, statement.object, context));
        if (!object.table && object.object_class != ObjectClass::kType)
            TRY(require_create(object.head.schema, context));
        if (const auto check = find_object_kind(statement.object_type)->check_new_name)
            TRY(check(statement.new_name, context));
        TRY(rename_object(object, statement.new_name, context));
        return alter_tag(statement.object_type);
    }
    bool of_relation = statement.object_type == ast::ObjectType::kColumn ||
                       statement.object_type == ast::ObjectType::kTableConstraint;
    const bool is_relation = relation_kind_of(statement.object_type).has_value();
    if (!of_relation && !is_relation) return not_supported("renaming this kind of object");
    if (statement.object_type == ast::ObjectType::kIndex ||
        (is_relation && !TRY(find_relation(statement.relation, context, true)))) {
        Catalog::IndexLocation place = TRY(find_index(statement.relation, context, true));
        if (place.index && statement.object_type != ast::ObjectType::kPropertyGraph) {
            TRY(require_owner(place, context));
            TRY(require_create(place.table->schema, context));
            TRY(context.transaction().lock_relation(place.table->oid,
                                                    RelationLockMode::kShareUpdateExclusive));
            TRY(rename_index(place, statement.new_name, context));
            return alter_tag(statement.object_type);
        }
    }
    const RelationPtr relation = TRY(lock_owned(statement.relation, statement.if_exists, context));
    if (!relation) return alter_tag(statement.object_type);
    if (statement.object_type == ast::ObjectType::kPropertyGraph)
        TRY(require_property_graph(*relation));
    if (!of_relation) TRY(require_create(relation->schema, context));
    if (of_relation)
        TRY(rename_with_descendants(relation, statement, context));
    else
        TRY(rename_relation(relation, statement.new_name, context));
    return alter_tag(of_relation ? ast::ObjectType::kTable : statement.object_type);
}

Status move_relation(Oid relation, Oid target, StatementContext& context) {
    std::vector<Oid> moved{relation};
    for (const auto& [oid, other] : context.catalog().relations())
        if (other->sequence && other->sequence->owner_table == relation) moved.push_back(oid);
    for (Oid oid : moved) {
        RelationDescriptor changed = *context.catalog().relation(oid);
        for (const std::string& name : names_of(changed)) {
            TRY(context.store().release_name(ObjectClass::kRelation, changed.schema, name));
            if (!TRY(context.store().claim_name(ObjectClass::kRelation, target, name, oid)))
                return error(SqlState::kDuplicateTable,
                             "relation \"{}\" already exists in schema \"{}\"", name,
                             context.catalog().schema(target)->name);
        }
        changed.schema = target;
        TRY(context.save(changed));
    }
    return {};
}

/// ALTER ... SET SCHEMA
Result<std::string> execute_alter_object_schema(const ast::AlterObjectSchemaStatement& statement,
                                                StatementContext& context) {
    if (statement.if_exists && !statement.relation.name.empty() &&
        !TRY(lock_owned(statement.relation, true, context)))
        return alter_tag(statement.object_type);
    const SchemaDescriptor* destination = find_qualifier(statement.new_schema, context);
    if (!destination) return undefined_schema(statement.new_schema);
    const Oid target = destination->oid;
    if (target == kToastSchema)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot move objects into or out of TOAST schema");
    TRY(require_create(target, context));
    const auto check_permanent = [&](Oid moved_schema) -> Status {
        if (!context.catalog().schema(moved_schema)->name.starts_with(kTemporarySchema)) return {};
        return Error(SqlState::kFeatureNotSupported,
                     "cannot move objects into or out of temporary schemas");
    };
    TRY(check_permanent(target));
    if (statement.object_type == ast::ObjectType::kExtension) {
        TRY(move_extension(statement.object.name.base(), target, context));
        return alter_tag(statement.object_type);
    }
    if (is_schema_object(statement.object_type)) {
        const SchemaObject object =
            TRY(get_owned_object(statement.object_type, statement.object, context));
        TRY(check_permanent(object.head.schema));
        TRY(move_object(object, target, context));
        return alter_tag(statement.object_type);
    }
    const RelationPtr relation = TRY(lock_owned(statement.relation, statement.if_exists, context));
    if (!relation) return alter_tag(statement.object_type);
    if (statement.object_type == ast::ObjectType::kPropertyGraph)
        TRY(require_property_graph(*relation));
    if (const RelationPtr owner = relation->sequence
                                      ? context.catalog().relation(relation->sequence->owner_table)
                                      : nullptr)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot move an owned sequence into another schema")
            .detail(fmt::format("Sequence \"{}\" is linked to table \"{}\".", relation->name,
                                owner->name));
    TRY(check_permanent(relation->schema));
    TRY(move_relation(relation->oid, target, context));
    return alter_tag(statement.object_type);
}

}  // namespace aerolith
