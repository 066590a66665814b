#include "functions/array/null_elements.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/json/jsonb.h"

// json_object and jsonb_object, which build objects from text arrays.
namespace aerolith {
namespace {

using Bytes = std::string_view;

Error wrong_array(std::string_view message) {
    return Error(SqlState::kArraySubscriptError, std::string(message));
}

Result<JsonTree> object_of(const std::vector<NullableBytes>& keys,
                           const std::vector<NullableBytes>& values) {
    JsonTree tree = JsonTree::object();
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (!keys[i])
            return Error(SqlState::kNullValueNotAllowed, "null value not allowed for object key");
        tree.members.emplace_back(
            std::string(*keys[i]),
            values[i] ? JsonTree::string(std::string(*values[i])) : JsonTree::null());
    }
    return tree;
}

/// {key, value, key, value ...} or {{key, value}, ...}
Result<JsonTree> object_of_pairs(Bytes array) {
    ArrayView view(array);
    std::vector<NullableBytes> texts = byte_elements(array), keys, values;
    if (view.dimension_count() > 2) return wrong_array("wrong number of array subscripts");
    if (view.dimension_count() == 2 && view.dimension(1).size != 2)
        return wrong_array("array must have two columns");
    if (texts.size() % 2) return wrong_array("array must have even number of elements");
    for (std::size_t i = 0; i < texts.size(); i += 2) {
        keys.push_back(texts[i]);
        values.push_back(texts[i + 1]);
    }
    return object_of(keys, values);
}

Result<JsonTree> object_of_lists(Bytes keys, Bytes values) {
    if (ArrayView(keys).dimension_count() > 1 || ArrayView(values).dimension_count() > 1)
        return wrong_array("wrong number of array subscripts");
    std::vector<NullableBytes> names = byte_elements(keys), texts = byte_elements(values);
    if (names.size() != texts.size()) return wrong_array("mismatched array dimensions");
    return object_of(names, texts);
}

void write_json(const JsonTree& tree, std::string& out) {
    out += '{';
    for (const JsonMember& member : tree.members) {
        if (&member != &tree.members.front()) out += ", ";
        append_json_string(member.first, out);
        out += " : ";
        if (member.second.kind == JsonKind::kNull)
            out += "null";
        else
            append_json_string(member.second.text, out);
    }
    out += '}';
}

template <bool binary>
Status pairs(Bytes array, std::string& out) {
    JsonTree tree = TRY(object_of_pairs(array));
    binary ? encode_jsonb(tree, out) : write_json(tree, out);
    return {};
}
template <bool binary>
Status lists(Bytes keys, Bytes values, std::string& out) {
    JsonTree tree = TRY(object_of_lists(keys, values));
    binary ? encode_jsonb(tree, out) : write_json(tree, out);
    return {};
}

constexpr FunctionSpec kPairFunctions[] = {
    function(3202, "json_object(text[]) -> json", vectorise<pairs<false>>,
             "Builds a JSON object from a text array of alternating keys and values.",
             {"SELECT json_object('{a, 1, b, 2}')", "{\"a\" : \"1\", \"b\" : \"2\"}"}),
    function(3203, "json_object(text[], text[]) -> json", vectorise<lists<false>>,
             "Builds a JSON object from an array of keys and an array of values.",
             {"SELECT json_object('{a, b}', '{1, 2}')", "{\"a\" : \"1\", \"b\" : \"2\"}"}),
    function(3263, "jsonb_object(text[]) -> jsonb", vectorise<pairs<true>>,
             "Builds a JSON object from a text array of alternating keys and values.",
             {"SELECT jsonb_object('{a, 1, b, 2}')", "{\"a\": \"1\", \"b\": \"2\"}"}),
    function(3264, "jsonb_object(text[], text[]) -> jsonb", vectorise<lists<true>>,
             "Builds a JSON object from an array of keys and an array of values.",
             {"SELECT jsonb_object('{a, b}', '{1, 2}')", "{\"a\": \"1\", \"b\": \"2\"}"}),
};

}  // namespace

std::span<const FunctionSpec> json_pair_functions() {
    return kPairFunctions;
}

}  // namespace aerolith
