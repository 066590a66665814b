// Operators on arrays and on objects.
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

FieldResult is_in_array(OperatorCall& call) {
    const DocumentField wanted = TRY(call.value(0));
    const JsonbView array = TRY(call.required(1, JsonKind::kArray));
    for (std::size_t at = 0; at < array.size(); ++at)
        if (call.compare(array.item(at), wanted) == 0) return boolean_value(true);
    return boolean_value(false);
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
    Items items;
    for (const JsonbView item : items_of(*array)) {
        const DocumentField variables[] = {item};
        if (is_truthy(TRY(call.value_with(1, variables, call.values())))) items.push_back(item);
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

template <bool is_union>
FieldResult join_arrays(OperatorCall& call) {
    Items all;
    for (std::size_t at = 0; at < call.size(); ++at) {
        const DocumentField array = TRY(call.nullable(at, JsonKind::kArray));
        if (!array) return null_value();
        TRY(check_value_size((all.size() + array->size()) * sizeof(JsonbView)));
        for (const JsonbView item : items_of(*array)) all.push_back(item);
    }
    if (is_union) sort_distinct(all);
    return call.values().array(all);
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
    {"$slice", slice_array, 2, 3},
    {"$in", is_in_array, 2, 2},
    {"$map", map_array, 2, 0, {"input", "in", "as"}, 1},
    {"$filter", filter_array, 2, 0, {"input", "cond", "as"}, 1},
    {"$reduce", reduce_array, 3, 0, {"input", "initialValue", "in"}, 2},
    {"$concatArrays", join_arrays<false>, 0, OperatorDefinition::kMany},
    {"$setUnion", join_arrays<true>, 0, OperatorDefinition::kMany},
    {"$mergeObjects", merge_operands, 0, OperatorDefinition::kMany},
    {"$objectToArray", object_to_array},
    {"$arrayToObject", array_to_object},
};

}  // namespace

std::span<const OperatorDefinition> array_operators() {
    return kArrayOperators;
}

}  // namespace aerolith::pipelines
