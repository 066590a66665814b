// Operators on arrays, on arrays as sets, and on objects.
#include <algorithm>

#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {
namespace {

FieldResult array_size(OperatorCall& call) {
    return call.values().integer(std::ssize(TRY(call.required(0, JsonKind::kArray))));
}

FieldResult element_at_index(OperatorCall& call) {
    const DocumentField array = TRY(call.value(0)), index = TRY(call.value(1));
    if (is_nullish(array) || is_nullish(index)) return null_value();
    TRY(call.expect(array, JsonKind::kArray));
    return array->find(TRY(call.integer(index)));
}

template <std::int64_t index>
FieldResult element_at_end(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    return array->find(index);
}

FieldResult reverse_array(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    Items items = items_of(*array);
    std::reverse(items.begin(), items.end());
    return call.values().array(items);
}

FieldResult slice_array(OperatorCall& call) {
    const DocumentField array = TRY(call.value(0)), second = TRY(call.value(1));
    if (is_nullish(array) || is_nullish(second)) return null_value();
    const std::int64_t size = std::ssize(TRY(call.expect(array, JsonKind::kArray)));
    const std::int64_t number = TRY(call.integer(second));
    std::int64_t start = number < 0 ? std::max<std::int64_t>(size + number, 0) : 0;
    std::int64_t count = std::abs(number);
    if (call.has(2)) {
        const DocumentField third = TRY(call.value(2));
        if (is_nullish(third)) return null_value();
        count = TRY(call.integer(third, 1));
        if (number >= 0) start = number;
    }
    Items items;
    for (std::int64_t at = start; at < std::min(start + count, size); ++at)
        items.push_back(*array->find(at));
    return call.values().array(items);
}

/// Returns the first index from `start` to before `end` at which `array` has `wanted`, or -1.
std::int64_t search_array(OperatorCall& call, JsonbView array, DocumentField wanted,
                          std::int64_t start, std::int64_t end) {
    for (std::int64_t at = start; at < std::min<std::int64_t>(end, std::ssize(array)); ++at)
        if (call.compare(array.find(at), wanted) == 0) return at;
    return -1;
}

FieldResult is_in_array(OperatorCall& call) {
    const DocumentField wanted = TRY(call.value(0));
    const JsonbView array = TRY(call.required(1, JsonKind::kArray));
    return boolean_value(search_array(call, array, wanted, 0, INT32_MAX) >= 0);
}

FieldResult index_of_element(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    const DocumentField wanted = TRY(call.value(1));
    std::int64_t bounds[] = {0, INT32_MAX};
    for (std::size_t at = 2; at < call.size(); ++at) {
        const DocumentField bound = TRY(call.value(at));
        bounds[at - 2] = TRY(call.integer(bound, 0));
    }
    return call.values().integer(search_array(call, *array, wanted, bounds[0], bounds[1]));
}

FieldResult integer_range(OperatorCall& call) {
    constexpr std::size_t kBytesPerItem = 32;  // while the array is built
    std::int64_t numbers[] = {0, 0, 1};
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField operand = TRY(call.value(at));
        numbers[at] = TRY(call.integer(operand));
    }
    const auto [start, end, step] = numbers;
    if (step == 0) return call.needs("a nonzero step");
    const auto count = static_cast<std::size_t>(std::max<std::int64_t>((end - start) / step, 0));
    TRY(check_value_size(count * kBytesPerItem));
    Items items;
    for (std::int64_t next = start; step > 0 ? next < end : next > end; next += step)
        items.push_back(call.values().integer(next));
    return call.values().array(items);
}

FieldResult map_array(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    Items items = items_of(*array);
    for (JsonbView& item : items) {
        const DocumentField variables[] = {item};
        item = TRY(call.value_with(1, variables, call.values())).value_or(null_value());
    }
    return call.values().array(items);
}

FieldResult filter_array(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    const DocumentField most = TRY(call.value(2));
    const std::int64_t limit = is_nullish(most) ? INT32_MAX : TRY(call.integer(most, 1));
    Items items;
    for (std::size_t at = 0; at < array->size() && std::ssize(items) < limit; ++at) {
        const DocumentField variables[] = {array->item(at)};
        if (is_truthy(TRY(call.value_with(1, variables, call.values()))))
            items.push_back(array->item(at));
    }
    return call.values().array(items);
}

/// Keeps only the latest intermediate value, because all of them together can have quadratic size.
FieldResult reduce_array(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    DocumentField value = TRY(call.value(1));
    ValueArena step;
    std::string latest;
    for (std::size_t at = 0; at < array->size(); ++at, step.clear()) {
        const DocumentField variables[] = {array->item(at), value};
        value = TRY(call.value_with(2, variables, step));
        if (!value) continue;
        latest = std::string(value->bytes());
        value = JsonbView(latest);
    }
    if (!value) return value;
    return call.values().copy(*value);
}

template <bool decisive>
FieldResult test_elements(OperatorCall& call) {
    for (const JsonbView item : items_of(TRY(call.required(0, JsonKind::kArray))))
        if (is_truthy(item) == decisive) return boolean_value(decisive);
    return boolean_value(!decisive);
}

struct ValueLess {
    OperatorCall* call;
    bool operator()(JsonbView left, JsonbView right) const {
        return call->compare(left, right) < 0;
    }
};
using ValueSet = std::set<JsonbView, ValueLess>;

ValueSet value_set(OperatorCall& call, const Items& items) {
    return ValueSet(items.begin(), items.end(), ValueLess{&call});
}

enum class ArrayJoin : std::uint8_t { kConcatenation, kUnion, kIntersection };

template <ArrayJoin join>
FieldResult join_arrays(OperatorCall& call) {
    Items all;
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField array = TRY(call.nullable(at, JsonKind::kArray));
        if (!array) return null_value();
        const Items items = items_of(*array);
        if (join == ArrayJoin::kIntersection && at > 0) {
            const ValueSet others = value_set(call, items);
            std::erase_if(all, [&](JsonbView item) { return !others.contains(item); });
        } else {
            TRY(check_value_size((all.size() + items.size()) * sizeof(JsonbView)));
            all.insert(all.end(), items.begin(), items.end());
        }
    }
    if (join == ArrayJoin::kConcatenation) return call.values().array(all);
    const ValueSet distinct = value_set(call, all);
    return call.values().array(Items(distinct.begin(), distinct.end()));
}

FieldResult difference_of_sets(OperatorCall& call) {
    const DocumentField left = TRY(call.value(0)), right = TRY(call.value(1));
    if (is_nullish(left) || is_nullish(right)) return null_value();
    ValueSet seen = value_set(call, items_of(TRY(call.expect(right, JsonKind::kArray))));
    Items items;
    for (const JsonbView item : items_of(TRY(call.expect(left, JsonKind::kArray))))
        if (seen.insert(item).second) items.push_back(item);
    return call.values().array(items);
}

FieldResult is_subset(OperatorCall& call) {
    const Items items = items_of(TRY(call.required(0, JsonKind::kArray)));
    const ValueSet others = value_set(call, items_of(TRY(call.required(1, JsonKind::kArray))));
    return boolean_value(
        std::ranges::all_of(items, [&](JsonbView item) { return others.contains(item); }));
}

FieldResult merge_operands(OperatorCall& call) {
    Members members;
    for (const JsonbView object : TRY(call.spread_operands())) {
        if (is_nullish(object)) continue;
        TRY(call.expect(object, JsonKind::kObject));
        for (std::size_t at = 0; at < object.size(); ++at)
            members.emplace_back(object.key(at), object.member(at));
    }
    return call.values().object(members);
}

FieldResult object_to_array(OperatorCall& call) {
    const DocumentField object = TRY(call.nullable(0, JsonKind::kObject));
    if (!object) return null_value();
    Items items;
    for (std::size_t at = 0; at < object->size(); ++at) {
        const JsonbView name = *TRY(call.values().string(object->key(at)));
        Members pair = {{"k", name}, {"v", object->member(at)}};
        items.push_back(*TRY(call.values().object(pair)));
    }
    return call.values().array(items);
}

FieldResult array_to_object(OperatorCall& call) {
    const DocumentField array = TRY(call.nullable(0, JsonKind::kArray));
    if (!array) return null_value();
    Members members;
    for (const JsonbView pair : items_of(*array)) {
        const DocumentField name = pair.is_array() ? pair.find(std::int64_t{0}) : pair.find("k");
        const DocumentField value = pair.is_array() ? pair.find(std::int64_t{1}) : pair.find("v");
        if (!has_kind(name, JsonKind::kString) || !value || pair.size() != 2 ||
            pair.kind() != array->item(0).kind())
            return call.needs(R"(only pairs [name, value], or only objects with "k" and "v")");
        members.emplace_back(name->text(), *value);
    }
    return call.values().object(members);
}

constexpr OperatorDefinition kArrayOperators[] = {
    {"$size", array_size},
    {"$arrayElemAt", element_at_index, 2, 2},
    {"$first", element_at_end<0>},
    {"$last", element_at_end<-1>},
    {"$reverseArray", reverse_array},
    {"$slice", slice_array, 2, 3},
    {"$in", is_in_array, 2, 2},
    {"$indexOfArray", index_of_element, 2, 4},
    {"$range", integer_range, 2, 3},
    {"$map", map_array, 2, 0, {"input", "in", "as"}, 1},
    {"$filter", filter_array, 2, 0, {"input", "cond", "limit", "as"}, 1},
    {"$reduce", reduce_array, 3, 0, {"input", "initialValue", "in"}, 2},
    {"$anyElementTrue", test_elements<true>},
    {"$allElementsTrue", test_elements<false>},
    {"$concatArrays", join_arrays<ArrayJoin::kConcatenation>, 0, OperatorDefinition::kMany},
    {"$setUnion", join_arrays<ArrayJoin::kUnion>, 0, OperatorDefinition::kMany},
    {"$setIntersection", join_arrays<ArrayJoin::kIntersection>, 0, OperatorDefinition::kMany},
    {"$setDifference", difference_of_sets, 2, 2},
    {"$setIsSubset", is_subset, 2, 2},
    {"$mergeObjects", merge_operands, 0, OperatorDefinition::kMany},
    {"$objectToArray", object_to_array},
    {"$arrayToObject", array_to_object},
};

}  // namespace

std::span<const OperatorDefinition> array_operators() {
    return kArrayOperators;
}

}  // namespace aerolith::pipelines
