#include "planner/deparse/body_uses.h"

#include "planner/bind/argument_names.h"
#include "planner/deparse/catalog_names.h"
#include "planner/deparse/stored_sql.h"

namespace aerolith {
namespace {

/// There is no printing of changes, which would tell all that they name.
void add_uses_of_change(const ast::Statement& change, BindEnvironment& environment,
                        std::set<ObjectUse>& uses) {
    ParameterTypes parameters(environment.variables->parameter_types(), false);
    Binder binder(environment, parameters);
    if (!binder.bind(change).ok()) return;
    for (const RelationAccess& access : binder.accesses()) {
        if (access.role != kInvalidOid) continue;
        uses.insert({access.relation, 0});
        for (const auto* columns : {&access.selected, &access.inserted, &access.updated})
            for (std::int16_t column : *columns) uses.insert({access.relation, column});
    }
}

}  // namespace

Result<std::set<ObjectUse>> uses_of_body(const FunctionDescriptor& function,
                                         BindEnvironment environment) {
    ArgumentNames arguments(function);
    environment.variables = &arguments;
    environment.ignores_policies = true;
    const CatalogNames names{environment.catalog, {}};
    const FormatSettings format;
    std::set<ObjectUse> uses;
    for (const RawStatement& raw : TRY(Parser().parse(function.body))) {
        if (const auto* query = raw.statement->try_as<ast::SelectStatement>()) {
            Result<StoredSql> stored = print_query(*query, nullptr, environment, {names, format});
            if (stored.ok()) uses.merge(stored->uses);
        } else if (raw.kind == ast::StatementKind::kInsert ||
                   raw.kind == ast::StatementKind::kUpdate ||
                   raw.kind == ast::StatementKind::kDelete ||
                   raw.kind == ast::StatementKind::kMerge) {
            add_uses_of_change(*raw.statement, environment, uses);
        } else {
            return Error(SqlState::kFeatureNotSupported,
                         "this statement is not yet supported in unquoted SQL function body");
        }
    }
    std::erase_if(uses, [](const ObjectUse& use) { return use.relation < kFirstUserOid; });
    return uses;
}

}  // namespace aerolith
