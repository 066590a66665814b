#include "ddl/access/check_access.h"

#include "catalog/built_in_access.h"
#include "catalog/exits.h"
#include "catalog/row_security.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

/// A table-level privilege covers all columns. Otherwise the role needs the privilege on every referenced column, or on
/// any one column if none is referenced.
bool has_for_columns(Oid role, const RelationDescriptor& relation, Privileges one,
                     const std::set<std::int16_t>& columns, const AccessChecker& authority) {
    if (authority.on(role, relation) & one) return true;
    if (relation.sequence) return false;
    auto has = [&](std::int16_t number) {
        return (authority.on_column(role, relation, number) & one) != 0;
    };
    if (!columns.empty()) return std::ranges::all_of(columns, has);
    return std::ranges::any_of(relation.columns, [&](const ColumnDescriptor& column) {
        return !column.dropped && has(column.number);
    });
}

bool is_allowed(Oid role, const RelationDescriptor& relation, const RelationAccess& access,
                const AccessChecker& authority) {
    bool reads = (access.needed & privilege::kSelect) || !access.selected.empty();
    if (reads && !has_for_columns(role, relation, privilege::kSelect, access.selected, authority))
        return false;
    bool inserts = access.needed & privilege::kInsert;
    if (inserts && !has_for_columns(role, relation, privilege::kInsert, access.inserted, authority))
        return false;
    bool updates = (access.needed & privilege::kUpdate) || !access.updated.empty();
    if (updates && !has_for_columns(role, relation, privilege::kUpdate, access.updated, authority))
        return false;
    return !(access.needed & privilege::kDelete) ||
           (authority.on(role, relation) & privilege::kDelete);
}

/// Unlike in PostgreSQL, ctid is computed from the row's key and xmin from the whole row, so they reveal those values.
/// A column privilege on them therefore also needs one on their sources, in `relation` and in its descendants.
Status check_revealed_columns(Oid role, const RelationDescriptor& relation,
                              const RelationAccess& access, const Catalog& catalog,
                              const AccessChecker& authority) {
    if (relation.oid < kFirstUserOid) return {};
    const bool reads_xmin = access.selected.contains(kXminColumn);
    if ((!reads_xmin && !access.selected.contains(kCtidColumn)) ||
        (authority.on(role, relation) & privilege::kSelect))
        return {};
    std::set<Oid> seen;
    for (std::vector<const RelationDescriptor*> open{&relation}; !open.empty();) {
        const RelationDescriptor& table = *open.back();
        open.pop_back();
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped ||
                (!reads_xmin && std::ranges::count(table.key_columns, column.number) == 0))
                continue;
            const ColumnDescriptor* own = relation.find_column(column.name);
            if (!own || !(authority.on_column(role, relation, own->number) & privilege::kSelect))
                return permission_denied(relation).detail(
                    reads_xmin ? "Reading xmin also requires SELECT on all columns."
                               : "Reading ctid also requires SELECT on the primary key.");
        }
        for (const Oid child : catalog.children(table.oid))
            if (seen.insert(child).second) open.push_back(catalog.relation(child).get());
    }
    return {};
}

Status check_relation(Oid role, const RelationAccess& access, const Catalog& catalog,
                      const AccessChecker& authority) {
    const auto check = [&](const RelationDescriptor& relation) -> Status {
        if (!is_allowed(role, relation, access, authority) && !skips_privilege_checks())
            return permission_denied(relation);
        return check_revealed_columns(role, relation, access, catalog, authority);
    };
    if (const RelationPtr relation = catalog.relation(access.relation)) return check(*relation);
    if (const VirtualTable* table = VirtualTables::find(access.relation))
        return check(system_relation(*table, catalog));
    return error(SqlState::kInsufficientPrivilege, "permission denied for relation with OID {}",
                 access.relation);
}

Error history_denied(const RelationDescriptor& table, std::string reason) {
    return error(SqlState::kInsufficientPrivilege,
                 "permission denied to read the history of table {}", table.name)
        .detail(std::move(reason));
}

bool contains_join(const LogicalOp& op) {
    return op.kind == LogicalKind::kJoin ||
           std::ranges::any_of(op.children,
                               [](const LogicalPtr& child) { return contains_join(*child); });
}

/// Returns whether `view` belongs to another role and has a join. The changes of a join pair old rows with new ones,
/// which the view has never shown together.
Result<bool> hides_joined_rows(const RelationDescriptor& view, CatalogView& context) {
    if (view.kind != RelationKind::kView ||
        authority_of(context).owns(context.current_role(), view.owner))
        return false;
    BindEnvironment environment = context.bind_environment();
    environment.purpose = BindPurpose::kDescribe;
    const BoundStatement query = TRY(bind_stored_statement(*view.query, environment));
    return deeper_than(*query.plan, kMaxPlanDepth) || contains_join(*query.plan);
}

}  // namespace

Status check_privileges(std::span<const RelationAccess> relations,
                        std::span<const ObjectAccess> objects, CatalogView& context) {
    const AccessChecker authority = authority_of(context);
    const Oid user = context.current_role();
    for (const RelationAccess& access : relations) {
        const Oid role = access.role != kInvalidOid ? access.role : user;
        if (!authority.is_superuser(role))
            TRY(check_relation(role, access, context.catalog(), authority));
        const RelationPtr table = context.catalog().relation(access.relation);
        if (table && table->has_rows() && is_of_another_session(*table, context))
            return Error(SqlState::kFeatureNotSupported,
                         "cannot access temporary tables of other sessions");
    }
    if (authority.is_superuser(user)) return {};
    for (const ObjectAccess& access : objects)
        TRY(authority.require(user, access.kind, access.object));
    return {};
}

Status check_history_access(std::span<const RelationAccess> relations, Oid reader,
                            CatalogView& context) {
    const AccessChecker authority = authority_of(context);
    if (authority.is_superuser(reader)) return {};
    for (const RelationAccess& access : relations) {
        const RelationPtr table = context.catalog().relation(access.relation);
        const VirtualTable* system = table ? nullptr : VirtualTables::find(access.relation);
        if (system && system->name == "pg_largeobject")
            return history_denied(system_relation(*system, context.catalog()),
                                  "Only superusers may read old versions of large objects.");
        if (!table || !table->has_rows()) continue;
        if (!authority.owns(reader, table->owner) && !authority.acts_as(reader, kReadHistoryRole))
            return history_denied(
                *table, "Only its owner and members of pg_read_history may read old versions.");
        if (!is_allowed(reader, *table, access, authority)) return permission_denied(*table);
        if (!table->temporary) TRY(authority.require(reader, AclKind::kSchema, table->schema));
        if (has_row_security(*table, reader, authority))
            return history_denied(*table, "Row-level security applies to the role.");
        Disclosure old_rows{ValueExit::kHistory, table};
        TRY(apply_masks(old_rows, {&reader, 1}, authority));
    }
    return {};
}

Status check_snapshot_access(std::span<const RelationAccess> relations, Timestamp snapshot,
                             StatementContext& context) {
    for (Oid reader : context.history_readers(snapshot))
        TRY(check_history_access(relations, reader, context));
    return {};
}

Status check_incremental_sources(const BoundStatement& query, CatalogView& context) {
    const AccessChecker authority = authority_of(context);
    std::vector<Oid> readers{context.current_role()};
    bool has_hidden_table = false;
    for (const RelationAccess& access : query.accesses) {
        if (access.role == kInvalidOid) continue;
        readers.push_back(access.role);
        const RelationPtr table = context.catalog().relation(access.relation);
        has_hidden_table |= table && (!is_allowed(readers[0], *table, access, authority) ||
                                      has_row_security(*table, readers[0], authority));
    }
    for (const TableUse& use : query.tables) {
        Disclosure changes{ValueExit::kIncrementalView, use.table};
        TRY(apply_masks(changes, readers, authority));
        const bool is_barrier = !use.table->option("security_barrier").empty();
        if (has_hidden_table && (is_barrier || !query.routines.empty()) &&
            TRY(hides_joined_rows(*use.table, context)))
            return error(SqlState::kFeatureNotSupported,
                         "an incremental materialized view cannot use view \"{}\"", use.table->name)
                .detail(
                    "The view joins tables that the materialized view's owner may not read, and "
                    "the maintenance would evaluate rows that it hides.")
                .hint(
                    "Use a materialized view that is not incremental, or grant SELECT on the "
                    "tables.");
    }
    return {};
}

Status check_access(const BoundStatement& statement, StatementContext& context) {
    ASSERT(statement.is_executable);
    Status allowed = check_privileges(statement.accesses, statement.objects, context);
    const std::optional<Timestamp> snapshot = context.transaction().fixed_snapshot();
    if (allowed.ok() && snapshot)
        allowed = check_snapshot_access(statement.accesses, *snapshot, context);
    return context.report_access(statement.accesses, std::move(allowed));
}

}  // namespace aerolith
