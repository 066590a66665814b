#include "functions/families.h"
#include "functions/json/schema/schema.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

Status each_matches_schema(EvalContext& context, std::span<const Vector> arguments,
                           std::size_t count, Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const char* checked = nullptr;
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const JsonbView schema(arguments[0].at(row).as<std::string_view>());
        if (std::exchange(checked, schema.bytes().data()) != schema.bytes().data())
            TRY(check_json_schema(schema));
        const JsonbView document(arguments[1].at(row).as<std::string_view>());
        out.data<bool>()[row] = TRY(matches_json_schema(schema, document, context));
    }
    return {};
}

Status schema_errors(EvalContext& context, std::string_view schema, std::string_view document,
                     std::string& out) {
    constexpr std::size_t kMax = 100;
    TRY(check_json_schema(JsonbView(schema)));
    ArrayBuilder array(type_oid::kText);
    for (const std::string& violation :
         TRY(json_schema_violations(JsonbView(schema), JsonbView(document), kMax, context)))
        array.add(Datum::of<std::string_view>(violation));
    array.finish(out);
    return {};
}

constexpr FunctionSpec kJsonSchemaFunctions[] = {
    function(kMatchesSchemaFunction, "jsonb_matches_schema(jsonb, jsonb) -> boolean",
             each_matches_schema,
             "Tests whether a document (the second argument) is valid against a JSON Schema (the "
             "first).",
             {R"(SELECT jsonb_matches_schema('{"required": ["a"]}', '{"a": 1}'))", "t"}),
    function(
        15421, "jsonb_schema_errors(jsonb, jsonb) -> text[]", vectorise<schema_errors>,
        "Lists up to 100 violations of a JSON Schema by a document, each with its path and reason.",
        {R"(SELECT (jsonb_schema_errors('{"items": {"minimum": 0}}', '[3, -1]'))[1])",
         "$[1]: -1 is less than 0"}),
};

}  // namespace

std::span<const FunctionSpec> json_schema_functions() {
    return kJsonSchemaFunctions;
}

}  // namespace aerolith
