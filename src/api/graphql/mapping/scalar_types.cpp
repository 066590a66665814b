#include "api/graphql/mapping/scalar_types.h"

#include <algorithm>

#include "api/graphql/sql/operators.h"
#include "types/type.h"

namespace aerolith::api::graphql {

bool maps_to_list(const schema::DataType& type) {
    constexpr Oid kBox = 603;
    return type.element && type.element->base != kBox && type.base != type_oid::kInt2Vector &&
           type.base != type_oid::kOidVector;
}

ScalarTypes::ScalarTypes(TypeSystem& types) : types_(types) {
    using enum NamedType::Format;
    types.add_scalar("BigInt", kNumericString, "A 64-bit integer, returned as a string.");
    types.add_scalar("Decimal", kNumericString, "An exact number, returned as a string.");
    types.add_scalar("JSON", kJson, "Any JSON value.");
    types.add_scalar("Opaque", kString, "A value in the text format of its SQL type.");
    by_oid_[type_oid::kUuid] =
        &types.add_scalar("UUID", kString, "A universally unique identifier.");
    by_oid_[type_oid::kDate] = &types.add_scalar("Date", kString, "A date in ISO 8601 format.");
    const NamedType* timestamp =
        &types.add_scalar("Datetime", kString, "A timestamp in ISO 8601 format.");
    by_oid_[type_oid::kTimestamp] = timestamp;
    by_oid_[type_oid::kTimestamptz] = timestamp;
}

const NamedType* ScalarTypes::enum_type(const schema::DataType& type) {
    const auto is_enum_value = [](const std::string& label) {
        return is_valid_name(label) && label != "true" && label != "false" && label != "null";
    };
    if (type.labels.empty() || !std::ranges::all_of(type.labels, is_enum_value))
        return types_.find("Opaque");
    NamedType& made = types_.add(NamedType::Kind::kEnum, type.name, type.comment);
    for (const std::string& label : type.labels) made.add({label});
    return by_oid_[type.base] = &made;
}

const NamedType* ScalarTypes::named_type(const schema::DataType& type) {
    using Kind = schema::DataType::Kind;
    if (const auto known = by_oid_.find(type.base); known != by_oid_.end()) return known->second;
    if (type.kind == Kind::kEnum) return enum_type(type);
    constexpr std::pair<Kind, std::string_view> kScalars[] = {
        {Kind::kVoid, "Boolean"},  {Kind::kBoolean, "Boolean"}, {Kind::kInteger, "Int"},
        {Kind::kBigInt, "BigInt"}, {Kind::kFloat, "Float"},     {Kind::kNumeric, "Decimal"},
        {Kind::kText, "String"},   {Kind::kJson, "JSON"}};
    for (const auto& [kind, name] : kScalars)
        if (kind == type.kind) return types_.find(name);
    return types_.find("Opaque");
}

TypeRef ScalarTypes::type_of(const schema::DataType& type) {
    return maps_to_list(type) ? TypeRef{named_type(*type.element), "["} : TypeRef{named_type(type)};
}

TypeRef ScalarTypes::filter_of(const schema::DataType& type) {
    const TypeRef value = type_of(type);
    const bool is_json = type.kind == schema::DataType::Kind::kJson;
    const bool has_operators = type.is_ordered || is_json;
    const std::string name = has_operators
                                 ? value.named->name + (value.is_list() ? "ListFilter" : "Filter")
                                 : "NullFilter";
    const NamedType*& known = filters_[name];
    if (known) return {known};
    NamedType& filter =
        types_.add(NamedType::Kind::kInputObject, name, "Conditions that must all be true.");
    known = &filter;
    filter.add({"isNull", types_.ref("Boolean")});
    if (!has_operators) return {known};
    const unsigned family = is_json                                      ? FilterOperator::kJson
                            : value.is_list()                            ? FilterOperator::kArray
                            : type.kind == schema::DataType::Kind::kText ? FilterOperator::kText
                                                                         : FilterOperator::kOther;
    for (const FilterOperator& each : kFilterOperators) {
        if ((each.families & family) == 0) continue;
        const TypeRef operand = each.operand == FilterOperator::kList ? TypeRef{value.named, "[!"}
                                : each.operand == FilterOperator::kString ? types_.ref("String")
                                                                          : value;
        filter.add({.name = std::string(each.name), .type = operand, .is_parameter = true});
    }
    return {known};
}

}  // namespace aerolith::api::graphql
