// Implements the JSON Schema keywords. To add one, write its function and add an entry to kKeywords.
#include <ranges>

#include "common/stop_point.h"
#include "functions/json/schema/validation.h"
#include "functions/regex/regex.h"
#include "types/numeric/numeric.h"

namespace aerolith {
namespace schema_keywords {
namespace {

using Use = const KeywordUse&;

/// Returns true if `holds(i)` is true for every i below `count`. Continues after a failure only while more violations
/// are wanted.
Result<bool> all_hold(Use use, std::size_t count, const auto& holds) {
    bool all = true;
    for (std::size_t i = 0; i < count && (all || use.run.wants_more()); ++i) all &= TRY(holds(i));
    return all;
}

std::size_t count_in(std::optional<JsonbView> number, std::size_t otherwise) {
    if (!number) return otherwise;
    return static_cast<std::size_t>(numeric_to_int64(jsonb_number(*number)).value_or(INT64_MAX));
}

Result<bool> has_pattern(std::string_view text, std::string_view pattern, Use use) {
    return TRY(Regex::compile(pattern))->matches(use.run.context, text);
}

bool is_of_type(JsonbView value, std::string_view type) {
    if (type != "integer") return json_kind_name(value.kind()) == type;
    if (value.kind() != JsonKind::kNumber) return false;
    const std::string_view digits = value.text();
    const std::size_t point = digits.find('.');
    return point == digits.npos || digits.find_first_not_of('0', point + 1) == digits.npos;
}

// --- Any value

Result<bool> type(Use use) {
    const JsonbView value = use.instance.value;
    bool is = use.value.is_scalar() && is_of_type(value, use.value.text());
    for (std::size_t i = 0; use.value.is_array() && i < use.value.size(); ++i)
        is |= is_of_type(value, use.value.item(i).text());
    return is || use.run.refuse(use.instance, "{} is not of type {}", value, use.value);
}

Result<bool> constant(Use use) {
    return compare_jsonb(use.value, use.instance.value) == 0 ||
           use.run.refuse(use.instance, "{} is not {}", use.instance.value, use.value);
}

Result<bool> enumeration(Use use) {
    for (std::size_t i = 0; i < use.value.size(); ++i)
        if (compare_jsonb(use.value.item(i), use.instance.value) == 0) return true;
    return use.run.refuse(use.instance, "{} is not one of {}", use.instance.value, use.value);
}

Result<bool> reference(Use use) {
    return use.run.follow(use.value.text(), use.instance);
}

Result<bool> all_of(Use use) {
    return all_hold(use, use.value.size(),
                    [&](std::size_t i) { return use.run.apply(use.value.item(i), use.instance); });
}

template <bool only_one>
Result<bool> any_of(Use use) {
    std::size_t fitting = 0;
    for (std::size_t i = 0; i < use.value.size() && fitting <= only_one; ++i)
        fitting += TRY(use.run.holds(use.value.item(i), use.instance));
    return fitting == 1 || use.run.refuse(use.instance, "{} matches {} of the schemas of \"{}\"",
                                          use.instance.value, fitting ? "more than one" : "none",
                                          only_one ? "oneOf" : "anyOf");
}

Result<bool> negation(Use use) {
    return !TRY(use.run.holds(use.value, use.instance)) ||
           use.run.refuse(use.instance, "{} must not match {}", use.instance.value, use.value);
}

Result<bool> condition(Use use) {
    const auto branch =
        use.schema.find(TRY(use.run.holds(use.value, use.instance)) ? "then" : "else");
    return branch ? use.run.apply(*branch, use.instance) : true;
}

// --- Numbers, strings and sizes

/// `side` is 1 if the number must be above the bound and -1 if it must be below.
template <int side, bool may_be_equal>
Result<bool> bound(Use use) {
    const int order = compare_json_numbers(use.instance.value, use.value) * side;
    return order > 0 || (may_be_equal && order == 0) ||
           use.run.refuse(use.instance, "{} is {}{} than {}", use.instance.value,
                          may_be_equal ? "" : "not ",
                          (side > 0) == may_be_equal ? "less" : "greater", use.value);
}

Result<bool> multiple_of(Use use) {
    const Numeric number = jsonb_number(use.instance.value), factor = jsonb_number(use.value);
    const int scale = std::max(number.scale, factor.scale);
    auto scaled = [&](const Numeric& one) -> BigInteger {
        return one.magnitude() * big_power_of_ten(scale - one.scale);
    };
    return scaled(number) % scaled(factor) == 0 ||
           use.run.refuse(use.instance, "{} is not a multiple of {}", use.instance.value, use.value);
}

template <bool is_least>
Result<bool> size(Use use) {
    const JsonbView value = use.instance.value;
    const std::size_t count = value.is_scalar() ? count_characters(value.text()) : value.size();
    const std::size_t limit = count_in(use.value, 0);
    return (is_least ? count >= limit : count <= limit) ||
           use.run.refuse(use.instance, "has {} {} than {}", is_least ? "fewer" : "more",
                          value.is_scalar()  ? "characters"
                          : value.is_array() ? "items"
                                             : "properties",
                          limit);
}

Result<bool> pattern(Use use) {
    return TRY(has_pattern(use.instance.value.text(), use.value.text(), use)) ||
           use.run.refuse(use.instance, "{} does not match {}", use.instance.value, use.value);
}

// --- Arrays

Result<bool> first_items(Use use) {
    return all_hold(use, std::min(use.value.size(), use.instance.value.size()), [&](std::size_t i) {
        return use.run.apply(use.value.item(i), use.instance.item(i));
    });
}

Result<bool> items_behind(Use use, std::size_t first) {
    const std::size_t count = use.instance.value.size();
    return all_hold(use, count - std::min(first, count), [&](std::size_t i) {
        return use.run.apply(use.value, use.instance.item(first + i));
    });
}

Result<bool> items(Use use) {
    if (use.value.is_array()) return first_items(use);
    const std::optional<JsonbView> first = use.schema.find("prefixItems");
    return items_behind(use, first ? first->size() : 0);
}

Result<bool> additional_items(Use use) {
    const std::optional<JsonbView> first = use.schema.find("items");
    return first && first->is_array() ? items_behind(use, first->size()) : true;
}

Result<bool> contains(Use use) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < use.instance.value.size(); ++i)
        count += TRY(use.run.holds(use.value, use.instance.item(i)));
    const bool are_few = count < count_in(use.schema.find("minContains"), 1);
    return (!are_few && count <= count_in(use.schema.find("maxContains"), SIZE_MAX)) ||
           use.run.refuse(use.instance, "has too {} items that match {}", are_few ? "few" : "many",
                          use.value);
}

Result<bool> unique_items(Use use) {
    if (use.value.kind() == JsonKind::kFalse) return true;
    std::vector<JsonbView> all;
    all.reserve(use.instance.value.size());
    for (std::size_t i = 0; i < use.instance.value.size(); ++i)
        all.push_back(use.instance.value.item(i));
    auto is_before = [](JsonbView left, JsonbView right) {
        return stop_point(), compare_jsonb(left, right) < 0;
    };
    std::ranges::sort(all, is_before);
    const auto twice = std::ranges::adjacent_find(all, std::not_fn(is_before));
    return twice == all.end() || use.run.refuse(use.instance, "has {} more than once", *twice);
}

// --- Objects

Result<bool> has_all(Use use, JsonbView names) {
    return all_hold(use, names.size(), [&](std::size_t i) -> Result<bool> {
        return use.instance.value.find(names.item(i).text()) ||
               use.run.refuse(use.instance, "{} is missing", names.item(i));
    });
}

Result<bool> required(Use use) {
    return has_all(use, use.value);
}

Result<bool> dependencies(Use use) {
    return all_hold(use, use.value.size(), [&](std::size_t i) -> Result<bool> {
        if (!use.instance.value.find(use.value.key(i))) return true;
        const JsonbView needed = use.value.member(i);
        return needed.is_array() ? has_all(use, needed) : use.run.apply(needed, use.instance);
    });
}

Result<bool> properties(Use use) {
    return all_hold(use, use.value.size(), [&](std::size_t i) -> Result<bool> {
        const std::optional<JsonbView> member = use.instance.value.find(use.value.key(i));
        if (!member) return true;
        return use.run.apply(use.value.member(i), {*member, &use.instance, use.value.key(i)});
    });
}

Result<bool> pattern_properties(Use use) {
    return all_hold(use, use.instance.value.size(), [&](std::size_t at) {
        const SchemaInstance member = use.instance.member(at);
        return all_hold(use, use.value.size(), [&](std::size_t i) -> Result<bool> {
            if (!TRY(has_pattern(member.key, use.value.key(i), use))) return true;
            return use.run.apply(use.value.member(i), member);
        });
    });
}

Result<bool> additional_properties(Use use) {
    const auto named = use.schema.find("properties"),
               patterns = use.schema.find("patternProperties");
    return all_hold(use, use.instance.value.size(), [&](std::size_t at) -> Result<bool> {
        const SchemaInstance member = use.instance.member(at);
        if (named && named->find(member.key)) return true;
        for (std::size_t i = 0; patterns && i < patterns->size(); ++i)
            if (TRY(has_pattern(member.key, patterns->key(i), use))) return true;
        return use.run.apply(use.value, member);
    });
}

Result<bool> property_names(Use use) {
    return all_hold(use, use.instance.value.size(), [&](std::size_t at) {
        const std::string_view key = use.instance.value.key(at);
        const std::string name = static_cast<char>(JsonKind::kString) + std::string(key);
        return use.run.apply(use.value, {JsonbView(name), &use.instance, key});
    });
}

using Takes = SchemaKeyword::Takes;
using enum JsonKind;

/// Sorted by name.
constexpr SchemaKeyword kKeywords[] = {
    {"$defs", Takes::kSchemasByName},
    {"$dynamicRef", Takes::kRefused},
    {"$recursiveRef", Takes::kRefused},
    {"$ref", Takes::kReference, {}, reference},
    {"additionalItems", Takes::kSchema, kArray, additional_items},
    {"additionalProperties", Takes::kSchema, kObject, additional_properties},
    {"allOf", Takes::kSchemas, {}, all_of},
    {"anyOf", Takes::kSchemas, {}, any_of<false>},
    {"const", Takes::kAnything, {}, constant},
    {"contains", Takes::kSchema, kArray, contains},
    {"definitions", Takes::kSchemasByName},
    {"dependencies", Takes::kDependencies, kObject, dependencies},
    {"dependentRequired", Takes::kDependencies, kObject, dependencies},
    {"dependentSchemas", Takes::kSchemasByName, kObject, dependencies},
    {"else", Takes::kSchema},
    {"enum", Takes::kArray, {}, enumeration},
    {"exclusiveMaximum", Takes::kNumber, kNumber, bound<-1, false>},
    {"exclusiveMinimum", Takes::kNumber, kNumber, bound<1, false>},
    {"if", Takes::kSchema, {}, condition},
    {"items", Takes::kSchemaOrSchemas, kArray, items},
    {"maxContains", Takes::kCount},
    {"maxItems", Takes::kCount, kArray, size<false>},
    {"maxLength", Takes::kCount, kString, size<false>},
    {"maxProperties", Takes::kCount, kObject, size<false>},
    {"maximum", Takes::kNumber, kNumber, bound<-1, true>},
    {"minContains", Takes::kCount},
    {"minItems", Takes::kCount, kArray, size<true>},
    {"minLength", Takes::kCount, kString, size<true>},
    {"minProperties", Takes::kCount, kObject, size<true>},
    {"minimum", Takes::kNumber, kNumber, bound<1, true>},
    {"multipleOf", Takes::kPositiveNumber, kNumber, multiple_of},
    {"not", Takes::kSchema, {}, negation},
    {"oneOf", Takes::kSchemas, {}, any_of<true>},
    {"pattern", Takes::kPattern, kString, pattern},
    {"patternProperties", Takes::kSchemasByPattern, kObject, pattern_properties},
    {"prefixItems", Takes::kSchemas, kArray, first_items},
    {"properties", Takes::kSchemasByName, kObject, properties},
    {"propertyNames", Takes::kSchema, kObject, property_names},
    {"required", Takes::kNames, kObject, required},
    {"then", Takes::kSchema},
    {"type", Takes::kTypes, {}, type},
    {"unevaluatedItems", Takes::kRefused},
    {"unevaluatedProperties", Takes::kRefused},
    {"uniqueItems", Takes::kBoolean, kArray, unique_items},
};
static_assert(std::ranges::is_sorted(kKeywords, {}, &SchemaKeyword::name));

}  // namespace
}  // namespace schema_keywords

const SchemaKeyword* find_schema_keyword(std::string_view name) {
    using schema_keywords::kKeywords;
    const auto* found = std::ranges::lower_bound(kKeywords, name, {}, &SchemaKeyword::name);
    return found != std::end(kKeywords) && found->name == name ? found : nullptr;
}

}  // namespace aerolith
