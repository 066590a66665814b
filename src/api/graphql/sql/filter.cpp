#include "api/graphql/sql/filter.h"

#include <algorithm>

#include "api/graphql/sql/operators.h"
#include "types/type.h"

namespace aerolith::api::graphql {
namespace {

Sql comparison(const schema::Column& column, const Value& operand, RowScope& rows) {
    Sql value = rows.column(column);
    if (operand.name == "isNull") return null_test(column, value, operand.text == "true");
    if (column.type->base == type_oid::kJson) value.add("::pg_catalog.jsonb");
    const FilterOperator& known =
        *std::ranges::find(kFilterOperators, std::string_view(operand.name), &FilterOperator::name);
    const bool is_list = known.operand == FilterOperator::kList;
    Sql right = operand_for(column, parameter_of(operand), is_list);
    if (is_list) right = compose("{} ({})", known.name == "in" ? Sql("ANY") : Sql("ALL"), right);
    return value.add(operator_for(column, Sql(known.symbol))).add(right);
}

struct FilterCompiler {
    ScopeFactory& scopes;
    bool is_write;

    /// Compiles the filter of a row, or that of `column` if it is set.
    Result<Sql> all_of(const Value& object, const NamedType& type, RowScope& rows,
                       const schema::Column* column = nullptr) const {
        // A missing variable removes its member, which must not turn {id: {eq: $id}} into a write of all rows.
        if (is_write && object.items.empty())
            return Error(SqlState::kInvalidParameterValue,
                         "The filter of an update or delete cannot have an empty object.")
                .hint("Provide all variables. To match all rows, use {and: []}.")
                .at(object.position);
        Sql all;
        for (const Value& member : object.items) {
            if (member.is_null())
                return error(SqlState::kInvalidParameterValue,
                             "Filter field \"{}\" cannot be null.", member.name)
                    .hint("Omit the field, or use isNull.")
                    .at(member.position);
            all.separate(" AND ");
            if (column)
                all.add(comparison(*column, member, rows));
            else
                all.add(TRY(condition(member, *type.find(member.name), rows)));
        }
        return all.empty() ? Sql("true") : all;
    }

    Result<Sql> condition(const Value& value, const Field& field, RowScope& rows) const {
        const NamedType& type = *field.type.named;
        if (field.column) return all_of(value, type, rows, field.column);
        if (field.relationship) {
            RowScope related = TRY(scopes.open(rows, field.table, 1, value.position));
            const Sql matches = TRY(all_of(value, type, related));
            return compose("EXISTS (SELECT FROM {} {} WHERE {} AND {})", qualified(*field.table),
                           related.alias, join_condition(*field.relationship, rows, related),
                           matches);
        }
        if (field.name == "not") return compose("NOT ({})", TRY(all_of(value, type, rows)));
        const bool is_and = field.name == "and";
        if (value.items.empty()) return is_and ? Sql("true") : Sql("false");
        Sql list;
        for (const Value& item : value.items)
            (is_and ? list.separate(" AND ") : list.separate(" OR "))
                .add(TRY(all_of(item, type, rows)));
        return compose("({})", list);
    }
};

}  // namespace

Result<Sql> filter_condition(const SelectedField& selected, RowScope& rows, ScopeFactory& scopes) {
    const Value* filter = selected.arguments.non_null("filter");
    if (!filter) return Sql();
    const Field& field = *selected.field;
    const FilterCompiler compiler{
        scopes, field.source == Source::kUpdate || field.source == Source::kDelete};
    return compiler.all_of(*filter, *field.arguments->find("filter")->type.named, rows);
}

Sql join_condition(const schema::Relationship& link, RowScope& source, RowScope& target) {
    Sql all;
    for (std::size_t i = 0; i < link.columns.size(); ++i)
        all.separate(" AND ")
            .add(target.column(*link.target_columns[i]))
            .add(link.columns[i]->type->base == link.target_columns[i]->type->base
                     ? operator_for(*link.columns[i], Sql("="))
                     : Sql(" = "))
            .add(source.column(*link.columns[i]));
    return all;
}

}  // namespace aerolith::api::graphql
