#include "api/rest/expressions.h"

#include <algorithm>

#include "api/rest/text.h"
#include "types/type_info.h"

namespace aerolith::api::rest {
namespace {

using TypeKind = schema::DataType::Kind;

/// The type names that are keywords of SQL, and therefore cannot be quoted.
constexpr SqlText kKeywordTypes[] = {"bigint",
                                     "bit",
                                     "bit varying",
                                     "boolean",
                                     "char",
                                     "character",
                                     "character varying",
                                     "dec",
                                     "decimal",
                                     "double precision",
                                     "float",
                                     "int",
                                     "integer",
                                     "real",
                                     "smallint",
                                     "time with time zone",
                                     "time without time zone",
                                     "timestamp with time zone",
                                     "timestamp without time zone"};

const schema::Function* find_computed_field(const schema::Table* table, std::string_view name) {
    if (!table) return nullptr;
    const schema::Function* found = nullptr;
    for (const schema::Function* function : table->computed)
        if (function->name == name && !function->returns_set &&
            (!found || function->schema == table->schema))
            found = function;
    return found;
}

/// Returns whether the text form of a built-in type contains names from the catalog.
bool reads_catalog(const TypeInfo& type) {
    const std::string_view name = std::string_view(type.name).substr(type.name[0] == '_');
    return name.starts_with("reg") || name == "aclitem";
}

bool is_cast_target(const std::string& name, const schema::Schema& profile) {
    if (std::ranges::count(kKeywordTypes, std::string_view(name), &SqlText::text) > 0) return true;
    if (const TypeInfo* type = find_type_by_name(name)) return !reads_catalog(*type);
    for (const auto& [table_name, table] : profile.tables)
        for (const schema::Column& column : table.columns)
            if (const schema::DataType& type = *column.type; type.name == name) {
                const TypeInfo* base = find_type(type.base);
                return base && !reads_catalog(*base) && type.kind != TypeKind::kComposite &&
                       type.kind != TypeKind::kArray;
            }
    return false;
}

Sql operand_sql(const Condition& condition, const schema::DataType& type) {
    Sql value = Sql().parameter(condition.value);
    const FilterOperator::Kind kind = condition.comparison->kind;
    const bool is_pattern =
        kind == FilterOperator::Kind::kLike || condition.comparison->name.ends_with("match");
    if (!type.from_text || !condition.field.path.empty() || is_pattern) return value;
    if (kind != FilterOperator::Kind::kIn && condition.modifier.empty())
        return converted(type.from_text, value.add("::text"));
    return compose("SELECT {} FROM pg_catalog.unnest({}::text[]) AS item",
                   converted(type.from_text, Sql("item")), value);
}

Sql text_search_sql(Sql document, bool is_vector, const Condition& condition) {
    // The configuration is a constant so that the expression can match an index.
    Sql configuration;
    if (!condition.modifier.empty()) configuration.literal(condition.modifier).add(", ");
    if (!is_vector)
        document = Sql("pg_catalog.to_tsvector(").add(configuration).add(document).add(")");
    return compose("{} @@ {}({}{})", document, Sql(condition.comparison->sql), configuration,
                   Sql().parameter(condition.value));
}

}  // namespace

Source Source::of(const schema::Table& table, std::string alias) {
    return {table.name, table.columns, &table, std::move(alias), qualified(table)};
}

const schema::DataType* Source::type_of(std::string_view field) const {
    const auto found = std::ranges::find(columns, field, &schema::Column::name);
    if (found != columns.end()) return found->type;
    const schema::Function* function = find_computed_field(table, field);
    return function ? function->result : nullptr;
}

Sql Source::column(const schema::Column& column) {
    used.insert(&column);
    return Sql().name(alias, column.name);
}

Sql Source::call(const schema::Function& function) {
    for (const schema::Column& each : columns) used.insert(&each);
    Sql row = Sql().name(alias).add(".*");
    if (is_derived) row = Sql("ROW(").add(row).add(")::").name(table->schema, table->name);
    return Sql().name(function.schema, function.name).add("(").add(row).add(")");
}

Result<Sql> Source::field(const Field& field) {
    const schema::DataType* type = type_of(field.name);
    if (!type)
        return error(SqlState::kUndefinedColumn, "column {}.{} does not exist", name, field.name);
    const auto found = std::ranges::find(columns, field.name, &schema::Column::name);
    Sql value =
        found != columns.end() ? column(*found) : call(*find_computed_field(table, field.name));
    if (field.path.empty()) return value;
    if (type->kind != TypeKind::kJson) value = Sql("pg_catalog.to_jsonb(").add(value).add(")");
    for (const PathStep& step : field.path) {
        value.add(step.as_text ? SqlText(" ->> ") : SqlText(" -> "));
        if (step.index)
            value.number(*step.index);
        else
            value.literal(step.key);
    }
    return Sql("(").add(value).add(")");
}

Result<Sql> Source::comparison(const Condition& condition) {
    constexpr Oid kTsvector = 3614;
    Sql sql = TRY(field(condition.field));
    const FilterOperator::Kind kind = condition.comparison->kind;
    if (kind == FilterOperator::Kind::kTextSearch)
        return text_search_sql(std::move(sql), type_of(condition.field.name)->base == kTsvector,
                               condition);
    sql.add(condition.comparison->sql);
    if (kind == FilterOperator::Kind::kIs) return sql;
    if (condition.modifier == "any") sql.add("ANY ");
    if (condition.modifier == "all") sql.add("ALL ");
    return sql.add("(").add(operand_sql(condition, *type_of(condition.field.name))).add(")");
}

Sql converted(const std::optional<schema::FunctionName>& function, const Sql& value) {
    if (!function) return value;
    return Sql().name(function->schema, function->name).add("(").add(value).add(")");
}

Sql type_sql(const schema::DataType& type) {
    if (type.element && type.oid == type.base) return type_sql(*type.element).add("[]");
    return Sql().name(type.schema, type.name);
}

Status check_casts(const Selection& selection, const schema::Schema& profile) {
    for (const SelectItem& item : selection.items) {
        for (const std::string* type : {&item.cast, &item.aggregate_cast})
            if (!type->empty() && !is_cast_target(with_ascii_lower(*type), profile))
                return error(SqlState::kUndefinedObject, "type \"{}\" is not available for casts",
                             *type)
                    .hint(
                        "Use a built-in type that is not an OID alias, or the scalar type of a "
                        "column in the exposed schema.");
        TRY(check_casts(item.selection, profile));
    }
    return {};
}

Sql cast_sql(const Sql& value, std::string_view type) {
    if (type.empty()) return value;
    const std::string name = with_ascii_lower(type);
    const SqlText* keyword =
        std::ranges::find(kKeywordTypes, std::string_view(name), &SqlText::text);
    return compose("CAST({} AS {})", value,
                   keyword == std::end(kKeywordTypes) ? Sql().name(name) : Sql(*keyword));
}

Sql value_sql(const Json* value, const schema::DataType& type, bool is_text) {
    if (!value || value->kind == JsonKind::kNull) return Sql().parameter(std::nullopt);
    if (value->kind == JsonKind::kString && (is_text || type.kind != TypeKind::kJson))
        return Sql().parameter(value->text);
    if (type.kind != TypeKind::kArray && type.kind != TypeKind::kComposite)
        return Sql().parameter(json_text(*value));
    return compose("(SELECT j.value FROM pg_catalog.json_to_record({}) AS j(value {}))",
                   Sql().parameter("{\"value\":" + json_text(*value) + "}"), type_sql(type));
}

}  // namespace aerolith::api::rest
