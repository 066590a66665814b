#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/json/to_json.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Error odd_arguments(std::string_view function) {
    return error(SqlState::kInvalidParameterValue,
                 "argument list must have even number of elements")
        .hint(fmt::format("The arguments of {}() must consist of alternating keys and values.",
                          function));
}

Status to_jsonb(const ArgumentRow& call, std::string& out) {
    encode_jsonb(TRY(tree_of(call.context.format(), call.vectors[0], call.row)), out);
    return {};
}
Status to_json(const ArgumentRow& call, std::string& out) {
    return json_text_of(call.context.format(), call.vectors[0], call.row, out);
}

Status build_jsonb_array(const ArgumentRow& call, std::string& out) {
    JsonTree tree = JsonTree::array();
    for (const Vector& argument : call.vectors)
        tree.items.push_back(TRY(tree_of(call.context.format(), argument, call.row)));
    encode_jsonb(tree, out);
    return {};
}
Status build_jsonb_object(const ArgumentRow& call, std::string& out) {
    if (call.size() % 2) return odd_arguments("jsonb_build_object");
    JsonTree tree = JsonTree::object();
    for (std::size_t at = 0; at < call.size(); at += 2) {
        if (call.is_null(at))
            return error(SqlState::kInvalidParameterValue, "argument {}: key must not be null",
                         at + 1);
        std::string key = TRY(object_key_of(call.context.format(), call.vectors[at], call.row));
        tree.members.emplace_back(
            std::move(key), TRY(tree_of(call.context.format(), call.vectors[at + 1], call.row)));
    }
    encode_jsonb(tree, out);
    return {};
}
Status build_json_array(const ArgumentRow& call, std::string& out) {
    out = "[";
    for (std::size_t at = 0; at < call.size(); ++at) {
        if (at) out += ", ";
        TRY(json_text_of(call.context.format(), call.vectors[at], call.row, out));
    }
    out += ']';
    return {};
}
Status build_json_object(const ArgumentRow& call, std::string& out) {
    if (call.size() % 2) return odd_arguments("json_build_object");
    out = "{";
    for (std::size_t at = 0; at < call.size(); at += 2) {
        if (call.is_null(at))
            return Error(SqlState::kNullValueNotAllowed, "null value not allowed for object key");
        if (at) out += ", ";
        append_json_string(TRY(object_key_of(call.context.format(), call.vectors[at], call.row)),
                           out);
        out += " : ";
        TRY(json_text_of(call.context.format(), call.vectors[at + 1], call.row, out));
    }
    out += '}';
    return {};
}

Status array_as_json(EvalContext& context, std::string_view array, bool pretty, std::string& out) {
    return append_array_json(context.format(), array, pretty, out);
}

constexpr FunctionSpec kBuildFunctions[] = {
    format_dependent(function(
        3154, "array_to_json(anyarray, boolean) -> json", vectorise<array_as_json>,
        "Converts an array to json, optionally with a line break between top-level elements.",
        {"SELECT array_to_json(ARRAY[1, 2], true)", "[1,\n 2]"})),
    format_dependent(
        function(3787, "to_jsonb(anyelement) -> jsonb", row_by_row<to_jsonb, 1>,
                 "Converts any SQL value to jsonb.",
                 {"SELECT to_jsonb('Fred said \"Hi.\"'::text)", "\"Fred said \\\"Hi.\\\"\""})),
    format_dependent(function(3176, "to_json(anyelement) -> json", row_by_row<to_json, 1>,
                              "Converts any SQL value to json.", {"SELECT to_json(1.50)", "1.50"})),
    format_dependent(
        function(3153, "array_to_json(anyarray) -> json", row_by_row<to_json, 1>,
                 "Converts an array to json.",
                 {"SELECT array_to_json('{{1,5},{99,100}}'::int[])", "[[1,5],[99,100]]"})),
    on_null(format_dependent(
        function(3271, "jsonb_build_array(variadic \"any\") -> jsonb",
                 row_by_row<build_jsonb_array>, "Builds a JSON array from the arguments.",
                 {"SELECT jsonb_build_array(1, 2, 'foo')", "[1, 2, \"foo\"]"}))),
    on_null(format_dependent(function(3272, "jsonb_build_array() -> jsonb",
                                      row_by_row<build_jsonb_array>, "Builds an empty JSON array.",
                                      {"SELECT jsonb_build_array()", "[]"}))),
    on_null(format_dependent(function(
        3273, "jsonb_build_object(variadic \"any\") -> jsonb", row_by_row<build_jsonb_object>,
        "Builds a JSON object from alternating keys and values.",
        {"SELECT jsonb_build_object('foo', 1, 'bar', 2)", "{\"bar\": 2, \"foo\": 1}"}))),
    on_null(format_dependent(
        function(3274, "jsonb_build_object() -> jsonb", row_by_row<build_jsonb_object>,
                 "Builds an empty JSON object.", {"SELECT jsonb_build_object()", "{}"}))),
    on_null(format_dependent(
        function(3198, "json_build_array(variadic \"any\") -> json", row_by_row<build_json_array>,
                 "Builds a JSON array from the arguments.",
                 {"SELECT json_build_array(1, 2, 'foo')", "[1, 2, \"foo\"]"}))),
    on_null(format_dependent(function(3199, "json_build_array() -> json",
                                      row_by_row<build_json_array>, "Builds an empty JSON array.",
                                      {"SELECT json_build_array()", "[]"}))),
    on_null(format_dependent(
        function(3200, "json_build_object(variadic \"any\") -> json", row_by_row<build_json_object>,
                 "Builds a JSON object from alternating keys and values.",
                 {"SELECT json_build_object('foo', 1, 'bar', 2)", "{\"foo\" : 1, \"bar\" : 2}"}))),
    on_null(format_dependent(function(3201, "json_build_object() -> json",
                                      row_by_row<build_json_object>, "Builds an empty JSON object.",
                                      {"SELECT json_build_object()", "{}"}))),
};

}  // namespace

std::span<const FunctionSpec> json_build_functions() {
    return kBuildFunctions;
}

}  // namespace aerolith
