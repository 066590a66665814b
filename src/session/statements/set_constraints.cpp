#include "ddl/catalog/schema_lookup.h"
#include "parser/ast/transaction.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"

namespace aerolith {

namespace {

/// Returns all constraints named `name` in the first schema that has any, and whether each is deferrable.
Result<std::map<Oid, bool>> constraints_called(const ast::RelationName& name,
                                               CatalogView& session) {
    const Catalog& catalog = session.catalog();
    std::vector<Oid> schemas = session.search_path();
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = find_qualifier(name.schema, session);
        if (!schema)
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", name.schema);
        schemas = {schema->oid};
    }
    std::map<Oid, std::map<Oid, bool>> by_schema;
    for (const auto& [oid, relation] : catalog.relations()) {
        if (const ConstraintDescriptor* constraint = relation->find_constraint(name.name))
            by_schema[relation->schema][constraint->oid] = constraint->deferrable;
        for (const TriggerDescriptor& trigger : relation->triggers) {
            if (trigger.constraint != kInvalidOid && trigger.name == name.name)
                by_schema[relation->schema][trigger.constraint] = trigger.deferrable;
        }
    }
    for (const Oid schema : schemas) {
        if (by_schema.contains(schema)) return by_schema[schema];
    }
    return error(SqlState::kUndefinedObject, "constraint \"{}\" does not exist", name.name);
}

/// Adds the partitions' copies of the constraints, which have other names or schemas.
void add_partition_copies(std::map<Oid, bool>& constraints, const Catalog& catalog) {
    for (std::size_t known = 0; known < constraints.size();) {
        known = constraints.size();
        for (const auto& [oid, table] : catalog.relations())
            for (const ConstraintDescriptor& each : table->constraints)
                if (constraints.contains(each.parent)) constraints[each.oid] = each.deferrable;
    }
}

Status set_constraints(const ast::SetConstraintsStatement& statement, CatalogView& session,
                       SessionConstraints& constraints) {
    if (statement.constraints.empty()) {
        constraints.deferred().modes() = {{}, statement.deferred};
        return statement.deferred ? Status() : constraints.settle_deferred(false);
    }
    for (const ast::RelationName& name : statement.constraints) {
        std::map<Oid, bool> found = TRY(constraints_called(name, session));
        add_partition_copies(found, session.catalog());
        for (const auto& [oid, deferrable] : found) {
            if (deferrable)
                constraints.deferred().modes().deferred[oid] = statement.deferred;
            else if (statement.deferred)
                return error(SqlState::kWrongObjectType, "constraint \"{}\" is not deferrable",
                             name.name);
        }
    }
    return statement.deferred ? Status() : constraints.settle_deferred(false);
}

}  // namespace

Result<std::string> execute_set_constraints(const ast::Statement& syntax, StatementContext& session,
                                            SessionTransaction& transaction) {
    const auto& statement = syntax.as<ast::SetConstraintsStatement>();
    if (!session.in_transaction_block())
        warn(Error(SqlState::kNoActiveSqlTransaction,
                   "SET CONSTRAINTS can only be used in transaction blocks"),
             session);
    TRY(set_constraints(statement, session, transaction.constraints()));
    return std::string("SET CONSTRAINTS");
}

}  // namespace aerolith
