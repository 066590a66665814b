#pragma once

#include <set>

#include "api/core/json.h"
#include "api/rest/query.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// An item of a generated FROM clause. It resolves field names against the model, so that a request cannot reach a
/// function outside the exposed schemas through SQL's attribute notation.
struct Source {
    /// Returns a source that reads `table`.
    static Source of(const schema::Table& table, std::string alias);

    std::string_view name;
    std::span<const schema::Column> columns;
    const schema::Table* table = nullptr;  ///< the table whose row type the rows have, if any
    std::string alias;
    Sql relation;  ///< the item without its alias
    bool is_derived =
        false;  ///< whether `relation` is a WITH query, whose rows are anonymous records
    Sql link;   ///< the condition that correlates an embedded resource with its parent
    std::set<const schema::Column*> used;  ///< the columns that generated expressions read

    /// Returns the item with its alias.
    Sql item() const { return Sql(relation).add(" AS ").name(alias); }
    /// Returns the type of a column or computed field, or null if there is none.
    const schema::DataType* type_of(std::string_view field) const;
    /// Returns a reference to one of `columns`.
    Sql column(const schema::Column& column);
    /// Returns a call of `function` with the whole row.
    Sql call(const schema::Function& function);
    /// Returns the value of `field`. Fails with 42703.
    Result<Sql> field(const Field& field);
    /// Returns the SQL for a condition that has a `comparison`, without its negation. Fails with 42703.
    Result<Sql> comparison(const Condition& condition);
};

/// Returns a call of `function` with `value`, or `value` if there is no function.
Sql converted(const std::optional<schema::FunctionName>& function, const Sql& value);
/// Returns the qualified name of `type`.
Sql type_sql(const schema::DataType& type);
/// Fails with 42704 if a cast of `selection` could reveal objects outside the exposed schema `profile`.
Status check_casts(const Selection& selection, const schema::Schema& profile);
/// Returns `value` cast to a type that a request named, or unchanged if `type` is empty.
Sql cast_sql(const Sql& value, std::string_view type);
/// Returns an expression for a value of a Payload, which may be null. The context must determine its type.
Sql value_sql(const Json* value, const schema::DataType& type, bool is_text);

}  // namespace aerolith::api::rest
