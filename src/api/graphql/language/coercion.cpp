#include "api/graphql/language/coercion.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <span>

#include "common/clip_text.h"

namespace aerolith::api::graphql {
namespace {

Error type_mismatch(const Value& value, const TypeRef& type) {
    return error(SqlState::kInvalidParameterValue, "Expected value of type \"{}\", found {}.",
                 type.text(), clip_text(canonical_text(value), 100))
        .at(value.position);
}

Result<std::optional<Value>> substitute(const InputCoercion& coercion, const Value& variable,
                                        const TypeRef* type, bool is_parameter) {
    if (!coercion.lookup)
        return error(SqlState::kSyntaxError, "Unexpected variable \"${}\" in a constant value.",
                     variable.text)
            .at(variable.position);
    TRY(coercion.budget.charge_value(variable.text.size()));
    std::optional<Value> value = TRY(coercion.lookup(variable, type, is_parameter));
    if (type && type->is_non_null() && (!value || value->is_null()))
        return type_mismatch({.position = variable.position}, *type);
    if (value) value->position = variable.position;
    return value;
}

Status serialize_json(const InputCoercion& coercion, const Value& value, std::string& out) {
    using enum Value::Kind;
    TRY(coercion.budget.charge_value(value.name.size() + value.text.size()));
    if (value.kind == kVariable) {
        const Value found = TRY(substitute(coercion, value, nullptr, false)).value_or(Value());
        // The validator leaves variables in place.
        if (found.kind != kVariable) TRY(serialize_json(coercion, found, out));
    } else if (value.kind == kList || value.kind == kObject) {
        out += value.kind == kList ? '[' : '{';
        for (const Value& item : value.items) {
            if (&item != value.items.data()) out += ',';
            if (value.kind == kObject) {
                append_json_string(item.name, out);
                out += ':';
            }
            TRY(serialize_json(coercion, item, out));
        }
        out += value.kind == kList ? ']' : '}';
    } else if (value.kind == kString || value.kind == kEnum) {
        append_json_string(value.text, out);
    } else {
        out += value.is_null() ? "null" : value.text;
    }
    return {};
}

bool is_valid_scalar(const Value& value, NamedType::Format format) {
    using enum Value::Kind;
    const bool is_number = value.kind == kInt || value.kind == kFloat;
    const bool is_string = value.kind == kString && value.text.find('\0') == std::string::npos;
    std::int32_t integer = 0;
    switch (format) {
        case NamedType::Format::kString:
            return is_string;
        case NamedType::Format::kBoolean:
            return value.kind == kBoolean;
        case NamedType::Format::kInt:
            return value.kind == kInt &&
                   std::from_chars(value.text.data(), value.text.data() + value.text.size(),
                                   integer)
                           .ec == std::errc();
        case NamedType::Format::kFloat:
            return is_number && std::isfinite(std::strtod(value.text.c_str(), nullptr));
        case NamedType::Format::kNumericString:
            return is_number || is_string;
        case NamedType::Format::kJson:
            break;
    }
    return true;
}

Result<Value> coerce_leaf(const InputCoercion& coercion, const Value& value, const TypeRef& type) {
    using enum Value::Kind;
    Value leaf{.kind = kJson, .position = value.position};
    if (type.named->format == NamedType::Format::kJson) {
        TRY(serialize_json(coercion, value, leaf.text));
        return leaf;
    }
    leaf.kind = value.kind;
    leaf.text = value.text;
    // JSON does not distinguish 1.0 from 1.
    if (coercion.is_from_json && leaf.kind == kFloat &&
        type.named->format == NamedType::Format::kInt &&
        leaf.text.find_last_not_of('0') == leaf.text.find('.')) {
        leaf.kind = kInt;
        leaf.text.resize(leaf.text.find('.'));
    }
    const bool is_valid =
        type.named->kind == NamedType::Kind::kEnum
            ? leaf.kind == (coercion.is_from_json ? kString : kEnum) && type.named->find(leaf.text)
            : is_valid_scalar(leaf, type.named->format);
    if (!is_valid) return type_mismatch(value, type);
    return leaf;
}

Result<Value> value_from_json(const JsonTree& json, int position, int depth, WorkBudget& budget) {
    using enum Value::Kind;
    TRY(check_nesting(depth, position));
    TRY(budget.charge_value(json.text.size()));
    // In the order of JsonKind.
    constexpr Value::Kind kKinds[] = {kNull, kBoolean, kBoolean, kInt, kString, kList, kObject};
    Value value{.kind = kKinds[static_cast<std::size_t>(json.kind)],
                .text = json.text,
                .position = position};
    if (value.kind == kBoolean) value.text = fmt::to_string(json.kind == JsonKind::kTrue);
    if (value.kind == kInt && json.text.find_first_of(".eE") != std::string::npos)
        value.kind = kFloat;
    for (const JsonTree& item : json.items)
        value.items.push_back(TRY(value_from_json(item, position, depth + 1, budget)));
    for (const JsonMember& member : json.members) {
        value.items.push_back(TRY(value_from_json(member.second, position, depth + 1, budget)));
        value.items.back().name = member.first;
    }
    return value;
}

}  // namespace

Result<Value> InputCoercion::coerce(const Value& value, const TypeRef& type) const {
    using enum Value::Kind;
    TRY(budget.charge_value(value.text.size()));
    if (value.kind == kVariable)
        return TRY(substitute(*this, value, &type, false)).value_or(Value());
    if (value.is_null() && type.is_non_null()) return type_mismatch(value, type);
    if (value.is_null()) return value;
    if (type.is_list()) {
        Value list{.kind = kList, .position = value.position};
        for (const Value& item :
             value.kind == kList ? std::span(value.items) : std::span(&value, 1))
            list.items.push_back(TRY(coerce(item, type.element())));
        return list;
    }
    if (type.named->kind != NamedType::Kind::kInputObject) return coerce_leaf(*this, value, type);
    if (value.kind != kObject) return type_mismatch(value, type);
    return coerce_members(value, type.named, type.named->name);
}

Result<Value> InputCoercion::coerce_members(const Value& object, const NamedType* type,
                                            std::string_view owner) const {
    const auto rejected = [&](std::string_view problem, std::string_view name, int position) {
        return error(SqlState::kInvalidParameterValue, "{} {} \"{}\" of \"{}\".", problem,
                     type && !type->name.empty() ? "field" : "argument", name, owner)
            .at(position);
    };
    Value coerced{.kind = Value::Kind::kObject, .position = object.position};
    for (const Value& member : object.items) {
        const Field* field = type ? type->find(member.name) : nullptr;
        if (!field) return rejected("Unknown", member.name, member.position);
        if (is_from_json && coerced.find(member.name))
            return rejected("Duplicate", member.name, member.position);
        std::optional<Value> value;
        if (member.kind == Value::Kind::kVariable)
            value = TRY(substitute(*this, member, &field->type, field->is_parameter));
        else
            value = TRY(coerce(member, field->type));
        if (value) coerced.items.emplace_back(std::move(*value)).name = member.name;
    }
    if (!type) return coerced;
    TRY(budget.charge_value(type->fields.size()));
    for (const Field& field : type->fields) {
        if (field.type.is_non_null() && !coerced.find(field.name))
            return rejected("Missing required", field.name, object.position);
    }
    return coerced;
}

Result<Variables> coerce_variables(const TypeSystem& types, const Operation& operation,
                                   const JsonTree& provided) {
    std::map<std::string_view, const JsonTree*> given;
    for (const JsonMember& member : provided.members) given[member.first] = &member.second;
    WorkBudget budget, conversion_budget;
    Variables variables;
    for (const auto& [name, definition] : operation.variables) {
        const TypeRef type = types.ref(definition.type);
        if (const auto found = given.find(name); found != given.end()) {
            const Value input =
                TRY(value_from_json(*found->second, definition.position, 0, conversion_budget));
            Result<Value> value = InputCoercion{budget, {}, true}.coerce(input, type);
            if (!value.ok())
                return error(value.error().state(), "Variable \"${}\" has an invalid value: {}",
                             name, value.error().message())
                    .at(definition.position);
            variables[name] = std::move(*value);
        } else if (definition.default_value) {
            variables[name] = TRY(InputCoercion{budget}.coerce(*definition.default_value, type));
        } else if (type.is_non_null()) {
            return error(SqlState::kInvalidParameterValue,
                         "Variable \"${}\" of required type \"{}\" was not provided.", name,
                         definition.type)
                .at(definition.position);
        }
    }
    return variables;
}

std::string canonical_text(const Value& value) {
    using enum Value::Kind;
    if (value.is_null()) return "null";
    if (value.kind == kVariable) return '$' + value.text;
    if (value.kind == kString) {
        std::string quoted;
        append_json_string(value.text, quoted);
        return quoted;
    }
    if (value.kind != kList && value.kind != kObject) return value.text;
    std::vector<std::string> parts;
    for (const Value& item : value.items)
        parts.push_back((value.kind == kObject ? item.name + ": " : "") + canonical_text(item));
    if (value.kind == kList) return fmt::format("[{}]", fmt::join(parts, ", "));
    std::sort(parts.begin(), parts.end());
    return fmt::format("{{{}}}", fmt::join(parts, ", "));
}

}  // namespace aerolith::api::graphql
