#include "planner/bind/collation/keys.h"

#include "functions/registry.h"
#include "functions/text/collation_list.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/type_nesting.h"

namespace aerolith {
namespace {

ExprPtr collation_key_of(Oid function, ExprPtr value, std::string_view rule) {
    // The planner can fold, hash and prune by a list only while it is an array constructor.
    if (value->kind == ExprKind::kArray &&
        !takes_collation_tag(type_info(value->type.oid).element)) {
        for (ExprPtr& element : value->children)
            element = collation_key_of(function, std::move(element), rule);
    } else {
        value = call_collation_function(function, std::move(value), rule);
    }
    value->is_collated = true;
    value->collation = find_built_in_collation("C");
    return value;
}

}  // namespace

ExprPtr call_collation_function(Oid function, ExprPtr value, std::string_view rule) {
    const bool keeps_modifier =
        function == collation_function::kMark || function == collation_function::kOfKey;
    ExprPtr call = make_function_call({Registry::instance().scalar(function)},
                                      keeps_modifier ? value->type : Type{value->type.oid}, {},
                                      value->location);
    call->children.push_back(std::move(value));
    if (!rule.empty()) call->children.push_back(make_constant(Value::text(rule)));
    return call;
}

ExprPtr value_of_key(ExprPtr key) {
    key->is_collated = true;
    key->collation = find_built_in_collation("C");
    return call_collation_function(collation_function::kOfKey, std::move(key));
}

ExprPtr class_key_of(ExprPtr value, const Collation* collation) {
    ExprPtr key = call_collation_function(
        collation_function::kClassKey, std::move(value),
        collation ? std::string_view(collation->name) : kIndeterminateCollation);
    key->is_collated = true;
    key->collation = collation;
    return key;
}

Result<std::string> CollationKeys::rule(const DerivedCollation& derived, KeyUse use) const {
    if (derived.conflict)
        return Error(SqlState::kIndeterminateCollation,
                     "could not determine which collation to use for string comparison")
            .hint("Use the COLLATE clause to set the collation explicitly.");
    std::string text;
    if (derived.fields.empty()) {
        const Collation* collation = effective(derived);
        if (derived.strength != DerivedCollation::Strength::kNone && collation &&
            (use == KeyUse::kClass || (use == KeyUse::kEquality ? !collation->is_deterministic
                                                                : !collation->locale.empty())))
            text = collation->name;
        return text;
    }
    for (const DerivedCollation& field : derived.fields) {
        text += text.empty() ? '(' : ',';
        text += TRY(rule(field, use));
    }
    return text.size() == derived.fields.size() ? std::string() : text + ')';
}

Result<bool> CollationKeys::replace(std::span<ExprPtr> values, const DerivedCollation& derived,
                                    KeyUse use) const {
    const bool has_tags = std::ranges::any_of(
        values, [](const ExprPtr& each) { return contains_collation_tag(each->type.oid); });
    const std::string text = TRY(rule(derived, has_tags ? KeyUse::kClass : use));
    if (text.empty()) return false;
    const bool keeps_text =
        use == KeyUse::kExtreme || TRY(rule(derived, KeyUse::kEquality)).empty();
    const Oid function = keeps_text ? collation_function::kKey : collation_function::kComparisonKey;
    for (ExprPtr& value : values) {
        const Oid type = value->type.oid;
        // A function such as array_position() compares this value with tagged elements.
        if (has_tags && takes_collation_tag(type) && !contains_collation_tag(type))
            value = class_key_of(std::move(value), effective(derived));
        else if (has_collatable_values(type))
            value = collation_key_of(function, std::move(value), text);
    }
    return true;
}

Result<bool> CollationKeys::replace_key(ExprPtr& key, const DerivedCollation& derived,
                                        KeyUse use) const {
    TRY(derived.check_no_conflict(catalog_));
    if (!default_class_of(key->type.oid)) return replace({&key, 1}, derived, use);
    if (!derived.collation || !takes_collation_tag(key->type.oid)) return false;
    key = class_key_of(std::move(key), derived.collation);
    return true;
}

}  // namespace aerolith
