#pragma once

#include <span>

#include "api/core/sql.h"
#include "api/graphql/language/coercion.h"
#include "api/schema/model.h"

namespace aerolith::api::graphql {

/// Returns a placeholder for a coerced value. For a Value::Kind::kVariable, bind_variables() supplies the value later.
Sql parameter_of(const Value& value);
/// Returns `statement` with the values of its variables.
Sql bind_variables(Sql statement, const Variables& variables);

/// Returns the operator `symbol` of the type of `column`, between spaces. That of an extension is qualified if the role
/// may use its schema: outside the search path, citext would silently be compared as text.
Sql operator_for(const schema::Column& column, const Sql& symbol);
/// Returns the parameter `operand` for a comparison with `column`, with a cast if its type cannot be inferred.
Sql operand_for(const schema::Column& column, const Sql& operand, bool is_list = false);
/// Returns a test for null. Unlike IS NULL, it does not look at the fields of a composite value.
Sql null_test(const schema::Column& column, const Sql& value, bool is_null);

/// A function takes at most 100 arguments. A tuple with more values than this ends with a tuple of the others.
inline constexpr std::size_t kTupleWidth = 99;
/// Returns an expression for a JSON array of `values`.
Sql tuple_of(std::span<const Sql> values);

}  // namespace aerolith::api::graphql
