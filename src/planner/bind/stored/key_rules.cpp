#include "planner/bind/stored/key_rules.h"

#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {

Result<KeyRules> bind_key_rules(const IndexColumn& column, const RelationDescriptor& table,
                                BindEnvironment& environment) {
    if (!has_collatable_values(column.type.oid)) return KeyRules();
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    const std::vector<ScanColumn> row = numbered_row(table);
    ExprPtr key = column.expression
                      ? TRY(bind_stored(context, *column.expression, &table, row))
                      : make_column(static_cast<ColumnId>(column.number), column.type);
    if (const Collation* named = find_collation(column.collation))
        key = with_collation(std::move(key), *named);
    Collations collations(context);
    collations.learn(table, row);
    return collations.key_rules(std::move(key));
}

}  // namespace aerolith
