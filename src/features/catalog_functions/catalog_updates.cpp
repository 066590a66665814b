// Implements UPDATE for the columns of catalog/updatable_catalogs.h.
#include <cmath>

#include "catalog/updatable_catalogs.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_store.h"
#include "features/support/size_estimates.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

Status update_pg_database(Oid oid, std::string_view column, const Value& value,
                          StatementContext& session) {
    if (!session.catalog().databases().contains(oid)) return {};
    DatabaseDescriptor changed = *session.catalog().databases().at(oid);
    if (column == "datconnlimit")
        changed.connection_limit = value.as<std::int32_t>();
    else
        (column == "datallowconn" ? changed.allow_connections : changed.is_template) =
            value.as<bool>();
    if (changed.connection_limit < -1)
        return error(SqlState::kInvalidParameterValue, "invalid connection limit: {}",
                     changed.connection_limit);
    TRY(session.store().put(changed));
    return session.catalog_changed();
}

Status update_pg_class(Oid oid, std::string_view column, const Value& value,
                       StatementContext& session) {
    const RelationPtr table = session.catalog().relation(oid);
    if (!table || (!table->has_rows() && table->kind != RelationKind::kForeignTable))
        return not_supported(
            fmt::format("changing {} of a relation other than a user's table", column));
    const bool is_rows = column == "reltuples";
    const double number =
        is_rows ? static_cast<double>(value.as<float>()) : value.as<std::int32_t>();
    if (!std::isfinite(number) || number < -1)
        return error(SqlState::kInvalidParameterValue, "{} is out of range", column);
    TRY(session.transaction().lock_relation(oid, RelationLockMode::kShareUpdateExclusive));
    TRY(session.refresh_catalog());
    if (!session.catalog().relation(oid)) return {};
    return is_rows ? set_size_estimates(oid, number, {}, session)
                   : set_size_estimates(oid, {}, number, session);
}

/// Migrations clear indisready to speed up a bulk change, and then set it again and run REINDEX. An index that is
/// maintained throughout ends in the same state.
Status update_index_readiness(Oid oid, bool is_ready, StatementContext& session) {
    const Catalog::IndexLocation place = session.catalog().listed_index(oid);
    if (!place.index) return not_supported("changing indisready of a system index");
    if (!is_ready)
        session.notice(
            Severity::kWarning,
            fmt::format("clearing indisready has no effect: index \"{}\" is still maintained",
                        place.index->name));
    return {};
}

/// Rails clears convalidated and runs VALIDATE CONSTRAINT, to check the fixtures that it has loaded without foreign key
/// checks. Setting the column would make the planner trust rows that nothing has checked.
Status update_constraint_validity(Oid oid, bool is_valid, StatementContext& session) {
    const auto has_it = [&](const RelationDescriptor& table) {
        return std::ranges::count(table.constraints, oid, &ConstraintDescriptor::oid) > 0;
    };
    Oid owner = kInvalidOid;
    for (const auto& [table, relation] : session.catalog().relations())
        if (has_it(*relation)) owner = table;
    if (!owner) return not_supported("changing convalidated of a constraint without a table");
    const RelationPtr table =
        TRY(session.lock_latest(owner, RelationLockMode::kShareUpdateExclusive));
    if (!table || !has_it(*table)) return {};
    RelationDescriptor changed = *table;
    ConstraintDescriptor& constraint =
        *std::ranges::find(changed.constraints, oid, &ConstraintDescriptor::oid);
    if (constraint.validated == is_valid) return {};
    if (is_valid)
        return not_supported("setting convalidated")
            .hint("Use ALTER TABLE ... VALIDATE CONSTRAINT.");
    if (constraint.kind != 'f' && constraint.kind != 'c')
        return not_supported("clearing convalidated of this kind of constraint");
    constraint.validated = false;
    return session.save(changed);
}

Result<Value> update_catalog(StatementContext& session, const std::vector<Value>& arguments) {
    const UpdatableCatalogColumn& column =
        *std::ranges::find(kUpdatableCatalogColumns, arguments[0].as<std::string_view>(),
                           &UpdatableCatalogColumn::name);
    const Value& value = arguments[2];
    if (!authority_of(session).is_superuser(session.current_role()))
        return error(SqlState::kInsufficientPrivilege, "permission denied for table {}",
                     column.table);
    TRY(require_writable("UPDATE", session));
    if (value.is_null())
        return error(SqlState::kNotNullViolation,
                     "null value in column \"{}\" of relation \"{}\" violates not-null constraint",
                     column.name, column.table);
    const Oid oid = oid_at(arguments, 1);
    if (column.table == "pg_index")
        TRY(update_index_readiness(oid, value.as<bool>(), session));
    else if (column.table == "pg_constraint")
        TRY(update_constraint_validity(oid, value.as<bool>(), session));
    else
        TRY((column.table == "pg_class" ? update_pg_class : update_pg_database)(oid, column.name,
                                                                                value, session));
    return Value::boolean(true);
}

constexpr FunctionSpec kCatalogUpdateCalls[] = {
    on_null(in_turn(internal(15127, "aerolith.update_catalog(text, oid, anyelement) -> boolean",
                             session_kernel<update_catalog>,
                             "Implements UPDATE of a column of a system catalog."))),
};

}  // namespace

std::span<const FunctionSpec> catalog_update_calls() {
    return kCatalogUpdateCalls;
}

}  // namespace aerolith
