#include "api/graphql/sql/fragments.h"

#include "api/graphql/mapping/scalar_types.h"

namespace aerolith::api::graphql {
namespace {

/// Starts a parameter that names a variable. Input coercion rejects strings with this character.
constexpr char kVariableMark = '\0';

std::optional<std::string> parameter_text(const Value& value) {
    if (value.is_null()) return std::nullopt;
    if (value.kind == Value::Kind::kVariable) return kVariableMark + value.text;
    if (value.kind != Value::Kind::kList) return value.text;
    std::string array = "{";
    for (const Value& item : value.items) {
        if (array.size() > 1) array += ',';
        array += item.is_null() ? "NULL" : quoted_element(item.text);
    }
    return array + '}';
}

}  // namespace

Sql parameter_of(const Value& value) {
    return Sql().parameter(parameter_text(value));
}

Sql bind_variables(Sql statement, const Variables& variables) {
    for (std::size_t i = 0; i < statement.parameters().size(); ++i) {
        const std::optional<std::string>& text = statement.parameters()[i];
        if (text && text->starts_with(kVariableMark))
            statement.set_parameter(i, parameter_text(variables.at(text->substr(1))));
    }
    return statement;
}

Sql operator_for(const schema::Column& column, const Sql& symbol) {
    const schema::DataType& type = *column.type->underlying;
    if (!type.is_from_extension || !type.can_use_schema) return compose(" {} ", symbol);
    return compose(" OPERATOR({}.{}) ", Sql().name(type.schema), symbol);
}

Sql operand_for(const schema::Column& column, const Sql& operand, bool is_list) {
    // The operators of these types take record, oid or oid[], whose input functions reject the value.
    const schema::DataType& type = *column.type->underlying;
    const bool is_catalog_type =
        type.schema == "pg_catalog" &&
        (type.name.starts_with("reg") || (type.element && !maps_to_list(type)));
    if (type.kind != schema::DataType::Kind::kComposite && !is_catalog_type) return operand;
    return compose("{}::{}{}", operand, qualified(type), is_list ? Sql("[]") : Sql());
}

Sql null_test(const schema::Column& column, const Sql& value, bool is_null) {
    const bool is_row = column.type->kind == schema::DataType::Kind::kComposite;
    return compose("{}{} IS {}NULL", value, is_row ? Sql("::pg_catalog.text") : Sql(),
                   is_null ? Sql() : Sql("NOT "));
}

Sql tuple_of(std::span<const Sql> values) {
    Sql list;
    for (const Sql& value : values.first(std::min(values.size(), kTupleWidth)))
        list.separate(", ").add(value);
    if (values.size() > kTupleWidth) list.add(", ").add(tuple_of(values.subspan(kTupleWidth)));
    return compose("pg_catalog.json_build_array({})", list);
}

}  // namespace aerolith::api::graphql
