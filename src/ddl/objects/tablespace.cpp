#include "ddl/objects/tablespace.h"

#include "catalog/tablespaces.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/handlers.h"
#include "ddl/objects/object_kind.h"
#include "ddl/tables/storage_clauses.h"
#include "parser/ast/tablespace.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

FoundObject find_tablespace_object(const ObjectLookup& lookup) {
    const Oid oid = find_tablespace(lookup.reference.name.base(), lookup.context.catalog());
    if (oid == kDefaultTablespace || oid == kGlobalTablespace)
        return not_supported("changing a built-in tablespace");
    return find_in_database<TablespaceDescriptor>(lookup);
}

Status check_tablespace_name(std::string_view name, StatementContext&) {
    if (!name.starts_with("pg_")) return {};
    return error(SqlState::kReservedName, "unacceptable tablespace name \"{}\"", name)
        .detail("The prefix \"pg_\" is reserved for system tablespaces.");
}

bool uses_tablespace(const RelationDescriptor& table, Oid tablespace) {
    return table.tablespace == tablespace ||
           std::ranges::count(table.indexes, tablespace, &IndexDescriptor::tablespace) > 0;
}

Status check_tablespace_empty(Oid tablespace, StatementContext& context) {
    TRY(outside_block("DROP TABLESPACE", context));
    TRY(lock_shared_object_for_drop(ObjectClass::kTablespace, tablespace, context));
    const std::string name =
        context.catalog().objects<TablespaceDescriptor>().find(tablespace)->name;
    const Timestamp now = context.storage().transactions().visible();
    const CatalogPtr newest =
        TRY(CatalogStore(context.transaction(), context.database()).load(now));
    bool is_used = false;
    for (const auto& [oid, database] : newest->databases()) {
        is_used |= database->tablespace == tablespace;
        const CatalogPtr catalog = TRY(CatalogStore(context.transaction(), oid).load(now));
        for (const auto& [table_oid, table] : catalog->relations()) {
            if (!uses_tablespace(*table, tablespace)) continue;
            // PostgreSQL reports relations without storage as dependents.
            if (table->partition_key)
                return error(
                    SqlState::kDependentObjectsStillExist,
                    "tablespace \"{}\" cannot be dropped because some objects depend on it", name);
            is_used = true;
        }
    }
    if (is_used)
        return error(SqlState::kObjectNotInPrerequisiteState, "tablespace \"{}\" is not empty",
                     name);
    return {};
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<TablespaceDescriptor>) {
    return {{.type = ast::ObjectType::kTablespace,
             .keywords = "TABLESPACE",
             .words = TablespaceDescriptor::kWords,
             .find = find_tablespace_object,
             .before_drop = check_tablespace_empty,
             .check_new_name = check_tablespace_name}};
}

Result<Oid> usable_tablespace(std::string_view name, StatementContext& context) {
    constexpr AclKind kKind = AclKind::kTablespace;
    const Catalog& catalog = context.catalog();
    const Oid oid = find_tablespace(name, catalog);
    if (oid == kInvalidOid) return undefined_object("tablespace", name);
    if (oid == database_tablespace(context.database(), catalog)) return oid;
    const auto own = catalog.objects<TablespaceDescriptor>().find(oid);
    const Acl acl =
        own ? effective_acl(own->acl, kKind, own->owner) : default_acl(kKind, kBootstrapRole);
    if (!authority_of(context).granted(context.current_role(), acl, kKind))
        return permission_denied("tablespace", name);
    if (oid == kGlobalTablespace)
        return Error(SqlState::kInvalidParameterValue,
                     "only shared relations can be placed in pg_global tablespace");
    TRY(hold_shared_object(oid, catalog, context));
    return oid;
}

Result<Oid> choose_tablespace(std::string_view name, StatementContext& context) {
    const std::string chosen =
        name.empty() ? TRY(context.eval().setting("default_tablespace", false)) : std::string(name);
    // The default may have been dropped since it was set.
    if (name.empty() && !find_tablespace(chosen, context.catalog())) return kInvalidOid;
    const Oid oid = TRY(usable_tablespace(chosen, context));
    return oid == database_tablespace(context.database(), context.catalog()) ? kInvalidOid : oid;
}

Result<Oid> initial_tablespace(std::string_view name, bool is_partitioned,
                               StatementContext& context) {
    const std::string chosen =
        name.empty() ? TRY(context.eval().setting("default_tablespace", false)) : std::string(name);
    if (is_partitioned && find_tablespace(chosen, context.catalog()) ==
                              database_tablespace(context.database(), context.catalog()))
        return Error(SqlState::kFeatureNotSupported,
                     "cannot specify default tablespace for partitioned relations");
    return choose_tablespace(name, context);
}

Result<std::string> execute_create_tablespace(const ast::CreateTablespaceStatement& statement,
                                              StatementContext& context) {
    TRY(outside_block("CREATE TABLESPACE", context));
    TRY(require_superuser("create", "tablespace", statement.name, context));
    TablespaceDescriptor tablespace;
    tablespace.name = statement.name;
    tablespace.owner =
        statement.owner ? TRY(role_of(*statement.owner, context))->oid : context.current_role();
    tablespace.location = statement.directory;
    // pg_dumpall writes an empty location for a tablespace inside the data directory.
    if (!tablespace.location.empty() && !tablespace.location.starts_with('/'))
        return Error(SqlState::kInvalidObjectDefinition,
                     "tablespace location must be an absolute path");
    TRY(check_tablespace_name(tablespace.name, context));
    tablespace.options = TRY(tablespace_options(statement.options, context));
    if (!TRY(put_new_object(tablespace, context)))
        return duplicate_object(tablespace.kWords, tablespace.name);
    if (!tablespace.location.empty())
        context.notice(Severity::kWarning,
                       "LOCATION has no effect: all tablespaces are stored in the data directory");
    return std::string("CREATE TABLESPACE");
}

Result<std::string> execute_alter_tablespace(const ast::AlterTablespaceStatement& statement,
                                             StatementContext& context) {
    auto changed = TRY(get_owned<TablespaceDescriptor>(ast::ObjectType::kTablespace,
                                                       statement.tablespace, context));
    for (const ast::Option& option : statement.options) erase_option(changed.options, option.name);
    if (statement.resets)
        TRY(check_reset(statement.options));
    else
        std::ranges::move(TRY(tablespace_options(statement.options, context)),
                          std::back_inserter(changed.options));
    TRY(context.save(changed));
    return std::string("ALTER TABLESPACE");
}

}  // namespace aerolith
