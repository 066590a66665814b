#include "ddl/names.h"
#include <boost/algorithm/string/case_conv.hpp>

#include "catalog/toast_tables.h"
#include "common/clip_text.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/dependency_lock.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/utility_binder.h"
#include "executor/foreign_keys/foreign_keys.h"

namespace aerolith {
namespace {

struct RelationType {
    ast::ObjectType type;
    RelationKind kind;
    std::string_view name;
};
constexpr RelationType kRelationTypes[] = {
    {ast::ObjectType::kTable, RelationKind::kTable, "table"},
    {ast::ObjectType::kView, RelationKind::kView, "view"},
    {ast::ObjectType::kMaterializedView, RelationKind::kMaterializedView, "materialized view"},
    {ast::ObjectType::kSequence, RelationKind::kSequence, "sequence"},
    {ast::ObjectType::kForeignTable, RelationKind::kForeignTable, "foreign table"},
    {ast::ObjectType::kIndex, RelationKind::kIndex, "index"},
    {ast::ObjectType::kPropertyGraph, RelationKind::kView, "property graph"},
};

Error system_schema_denied(std::string_view schema, std::string_view name) {
    return error(SqlState::kInsufficientPrivilege, "permission denied to create \"{}.{}\"", schema,
                 name)
        .detail("System catalog modifications are currently disallowed.");
}

/// Returns whether the script of an extension in pg_catalog is running.
bool installs_in_catalog(StatementContext& context) {
    const ExtensionScript* script = context.extension_script();
    const ExtensionDescriptor* extension =
        script ? find_extension(script->extension, context) : nullptr;
    return extension && extension->schema == kPgCatalogSchema;
}

/// Keeps other transactions from dropping the schema. A statement that creates a relation may wait for locks and then
/// read a newer catalog, in which the relation must still have its schema.
Status hold_creation_schema(Oid schema, StatementContext& context) {
    TRY(lock_for_dependency(schema, false, context));
    const std::string key = context.store().descriptor_key(ObjectClass::kSchema, schema);
    RowBuffer row;
    if (TRY(context.transaction().latest(key, row)).exists()) return {};
    return Error(SqlState::kUndefinedObject, "referenced schema was concurrently dropped");
}

}  // namespace

Result<Oid> creation_schema(const ast::RelationName& name, StatementContext& context) {
    if ((name.schema.empty() || name.schema == "pg_catalog") && installs_in_catalog(context)) {
        TRY(require_create(kPgCatalogSchema, context));
        return kPgCatalogSchema;
    }
    if (name.schema == "pg_temp" || name.schema == context.temporary_schema_name())
        return context.temporary_schema();
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = context.catalog().find_schema(name.schema);
        if (!schema) return undefined_schema(name.schema).at(name.location);
        if (schema->oid == kPgCatalogSchema || schema->oid == kInformationSchema ||
            schema->oid == kAerolithSchema || schema->oid == kToastSchema) {
            return system_schema_denied(name.schema, name.name);
        }
        TRY(require_create(schema->oid, context));
        if (schema->name.starts_with(kTemporarySchema))
            return Error(SqlState::kInvalidTableDefinition,
                         "cannot create relations in temporary schemas of other sessions");
        return schema->oid;
    }
    // The resolved path has the temporary schema first even if the setting does not name it.
    const std::string path = TRY(context.eval().setting("search_path", false));
    if (const std::string first = path.substr(0, path.find_first_of(", "));
        first == "pg_temp" || first == "\"pg_temp\"")
        return context.temporary_schema();
    for (Oid schema : context.search_path()) {
        const SchemaDescriptor* known = context.catalog().schema(schema);
        if (schema == kPgCatalogSchema || !known || known->name.starts_with(kTemporarySchema))
            continue;
        TRY(require_create(schema, context));
        return schema;
    }
    return Error(SqlState::kInvalidSchemaName, "no schema has been selected to create in")
        .at(name.location);
}

Result<const SchemaDescriptor*> get_schema(std::string_view name, CatalogView& context) {
    if (const SchemaDescriptor* schema = context.catalog().find_schema(name)) return schema;
    return undefined_schema(name);
}

Result<const DatabaseDescriptor*> get_database(std::string_view name, CatalogView& context) {
    if (const DatabaseDescriptor* database = context.catalog().find_database(name)) return database;
    return undefined_database(name);
}

Result<const RoleDescriptor*> get_role(std::string_view name, CatalogView& context) {
    if (const RoleDescriptor* role = context.catalog().find_role(name)) return role;
    return undefined_object("role", name);
}

Result<const ColumnDescriptor*> get_column(const RelationDescriptor& table, std::string_view name) {
    if (const ColumnDescriptor* column = table.find_column(name)) return column;
    return undefined_column(name, table.name);
}

Result<RelationPtr> find_relation(const ast::RelationName& name, StatementContext& context,
                                  bool missing_ok) {
    // The owner of a dependent may have no USAGE on its schema, such as a temporary one.
    if (const SchemaDescriptor* schema = context.role_restriction() == kCascadedDrop
                                             ? context.catalog().find_schema(name.schema)
                                             : nullptr)
        if (RelationPtr relation = context.catalog().find_relation(schema->oid, name.name))
            return relation;
    ast::RelationName unplaced = name;  // utility statements report no position
    unplaced.location = -1;
    Result<RelationPtr> found =
        UtilityBinder(context.bind_environment()).find_relation(unplaced, missing_ok);
    if ((!found.ok() || !*found) && TRY(find_system_table(name, context)))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied: \"{}\" is a system catalog", name.name);
    return found;
}

Result<Oid> creation_schema(const ast::RelationName& name, ast::Persistence persistence,
                            StatementContext& context) {
    if (persistence != ast::Persistence::kTemporary) {
        const Oid schema = TRY(creation_schema(name, context));
        if (schema == kPgCatalogSchema) return system_schema_denied("pg_catalog", name.name);
        TRY(hold_creation_schema(schema, context));
        return schema;
    }
    if (!name.schema.empty() && name.schema != "pg_temp" &&
        name.schema != context.temporary_schema_name()) {
        return Error(SqlState::kInvalidTableDefinition,
                     "cannot create temporary relation in non-temporary schema")
            .at(name.location);
    }
    return context.temporary_schema();
}

Result<Catalog::IndexLocation> find_index(const ast::RelationName& name, StatementContext& context,
                                          bool missing_ok) {
    const Catalog& catalog = context.catalog();
    Catalog::IndexLocation place;
    if (!name.schema.empty()) {
        if (context.role_restriction() != kCascadedDrop)
            TRY(require_schema_usage(name.schema, context));
        const SchemaDescriptor* schema = find_qualifier(name.schema, context);
        if (schema) place = catalog.find_index(schema->oid, name.name);
    } else {
        for (Oid schema : context.search_path()) {
            place = catalog.find_index(schema, name.name);
            if (place.index) break;
        }
    }
    if (!place.index && !missing_ok) {
        return undefined_object("index", name.name);
    }
    return place;
}

TypePtr find_composite_type(const ast::RelationName& name, StatementContext& context) {
    std::vector<Oid> schemas = context.search_path();
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = find_qualifier(name.schema, context);
        if (!schema || !require_schema_usage(name.schema, context).ok()) return nullptr;
        schemas = {schema->oid};
    }
    for (const Oid schema : schemas)
        for (const TypePtr& type : context.catalog().types().named(schema, name.name))
            if (type->kind == 'c') return type;
    return nullptr;
}

std::optional<RelationKind> relation_kind_of(ast::ObjectType type) {
    for (const RelationType& each : kRelationTypes)
        if (each.type == type) return each.kind;
    return std::nullopt;
}

Result<RelationPtr> find_owned_relation(const ast::RelationName& name, RelationKind kind,
                                        StatementContext& context) {
    RelationPtr relation = TRY(find_relation(name, context));
    if (relation->kind != kind) return wrong_object_type(relation->name, relation_kind_name(kind));
    TRY(require_owner(*relation, context));
    return relation;
}

std::string relation_kind_command(RelationKind kind) {
    return boost::to_upper_copy(std::string(relation_kind_name(kind)));
}

std::string_view relation_kind_name(RelationKind kind) {
    for (const RelationType& each : kRelationTypes)
        if (each.kind == kind) return each.name;
    return "relation";
}

namespace {

/// Callers check the kind and their privileges before they wait for a lock. Fails unless every such check that passed
/// for `checked` also holds for `present`, which its name denotes after the wait.
Status check_same_access(const RelationDescriptor& checked, const RelationDescriptor& present,
                         StatementContext& context) {
    if (present.kind != checked.kind)
        return wrong_object_type(present.name, relation_kind_name(checked.kind));
    if (present.oid == checked.oid && present.owner == checked.owner) return {};
    const AccessChecker authority = authority_of(context);
    const Oid role = context.current_role();
    if (authority.owns(role, checked.owner)) return require_owner(present, context);
    if (authority.on(role, checked) & ~authority.on(role, present))
        return permission_denied(present);
    return {};
}

/// Looks the name up again after locking, because it may denote another relation after the wait.
Result<RelationPtr> lock_found(RelationPtr found, const ast::RelationName& name,
                               RelationLockMode mode, StatementContext& context, bool missing_ok) {
    for (;;) {
        TRY(context.lock_latest(found->oid, mode));
        RelationPtr present = TRY(find_relation(name, context, missing_ok));
        if (present) TRY(check_same_access(*found, *present, context));
        if (!present || present->oid == found->oid) return present;
        found = std::move(present);
    }
}

}  // namespace

Result<RelationPtr> lock_table(const ast::RelationName& name, RelationLockMode mode,
                               StatementContext& context, bool missing_ok) {
    const RelationPtr table = TRY(find_relation(name, context, missing_ok));
    if (!table) return table;
    if (table->kind != RelationKind::kTable) return wrong_object_type(table->name, "table");
    return lock_found(table, name, mode, context, missing_ok);
}

bool is_of_another_session(const RelationDescriptor& relation, CatalogView& context) {
    return relation.temporary &&
           context.catalog().schema(relation.schema)->name != context.temporary_schema_name();
}

Status require_unused(const RelationDescriptor& table, std::string_view command,
                      StatementContext& context) {
    // DROP ... CASCADE may remove parts of any table, also despite its pending trigger events.
    const bool is_cascaded = context.role_restriction() == kCascadedDrop;
    if (!is_cascaded && is_of_another_session(table, context))
        return Error(SqlState::kFeatureNotSupported,
                     "cannot alter temporary tables of other sessions");
    if (!is_cascaded && context.internal_queries().has_deferred_events(table.oid))
        return error(SqlState::kObjectInUse,
                     "cannot {} \"{}\" because it has pending trigger events", command, table.name);
    if (context.claim_table_for_ddl(table.oid)) return {};
    return error(SqlState::kObjectInUse,
                 "cannot {} \"{}\" because it is being used by active queries in this session",
                 command, table.name);
}

Result<RelationPtr> lock_indexed(const ast::RelationName& name, RelationLockMode mode,
                                 StatementContext& context) {
    const RelationPtr relation = TRY(find_relation(name, context));
    if (!relation->has_rows()) {
        return error(SqlState::kWrongObjectType, "cannot create index on relation \"{}\"",
                     relation->name)
            .detail(fmt::format("This operation is not supported for {}s.",
                                relation_kind_name(relation->kind)));
    }
    TRY(require_owner(*relation, context));  // before a lock request can block others
    return lock_found(relation, name, mode, context, false);
}

Result<RelationPtr> lock_other_table(const ast::RelationName& name, RelationLockMode mode,
                                     StatementContext& context, bool may_be_foreign) {
    const std::uint64_t read_at = context.catalog().read_at();
    RelationPtr table = TRY(may_be_foreign ? lock_table_or_foreign(name, mode, context)
                                           : lock_table(name, mode, context));
    context.store().set_read_at(read_at);
    return table;
}

Result<RelationPtr> lock_table_or_foreign(const ast::RelationName& name, RelationLockMode mode,
                                          StatementContext& context) {
    const RelationPtr table = TRY(find_relation(name, context));
    return table->server ? lock_found(table, name, mode, context, false)
                         : lock_table(name, mode, context);
}

ast::RelationName relation_name(const ast::ObjectName& name) {
    ast::RelationName relation;
    relation.location = name.location;
    relation.name = name.base();
    if (name.parts.size() >= 2) relation.schema = name.parts[name.parts.size() - 2];
    if (name.parts.size() >= 3) relation.database = name.parts[name.parts.size() - 3];
    return relation;
}

namespace {

/// Cuts the two parts evenly so that the whole fits a name (PostgreSQL's makeObjectName).
std::string make_object_name(std::string_view first, std::string_view second,
                             std::string_view label) {
    constexpr std::size_t kNameMax = 63;
    std::size_t overhead = label.empty() ? 0 : label.size() + 1;
    if (!second.empty()) ++overhead;
    std::size_t available = kNameMax - overhead;
    std::size_t first_size = first.size(), second_size = second.size();
    while (first_size + second_size > available) {
        if (first_size > second_size)
            --first_size;
        else
            --second_size;
    }
    std::string name(clip_text(first, first_size));
    if (!second.empty()) name.append("_").append(clip_text(second, second_size));
    if (!label.empty()) name.append("_").append(label);
    return name;
}

}  // namespace

std::string choose_name(std::string_view first, std::string_view second, std::string_view label,
                        Oid schema, StatementContext& context,
                        const std::vector<std::string>& also_taken) {
    for (int pass = 0;; ++pass) {
        std::string modified(label);
        if (pass > 0) modified += std::to_string(pass);
        std::string name = make_object_name(first, second, modified);
        bool taken = context.catalog().find_relation(schema, name) ||
                     context.catalog().find_index(schema, name).index ||
                     std::ranges::find(also_taken, name) != also_taken.end();
        if (!taken) return name;
    }
}

Status claim_relation_name(Oid schema, std::string_view name, Oid oid, StatementContext& context) {
    if (TRY(context.store().claim_name(ObjectClass::kRelation, schema, name, oid))) return {};
    return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", name);
}

std::string display_name(const ast::RelationName& name) {
    return name.schema.empty() ? std::string(name.name)
                               : fmt::format("{}.{}", name.schema, name.name);
}

void skip_notice(std::string_view word, std::string_view name, StatementContext& context) {
    context.notice(Severity::kNotice, "{} \"{}\" does not exist, skipping", word, name);
}

Result<RelationPtr> lock_table_or_view(const ast::RelationName& name, RelationLockMode mode,
                                       StatementContext& context) {
    const RelationPtr view = TRY(find_relation(name, context));
    return view->kind == RelationKind::kView ? lock_found(view, name, mode, context, false)
                                             : lock_table(name, mode, context);
}

}  // namespace aerolith
