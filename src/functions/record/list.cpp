#include "types/record/record.h"

#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/json/to_json.h"
#include "functions/misc/planned_calls.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/text/collation.h"
#include "types/user_defined/class_calls.h"

namespace aerolith {
namespace {

Result<std::int32_t> compare_record_values(std::string_view left, std::string_view right) {
    return compare_records(left, right);
}

Status row_to_json(const ArgumentRow& call, std::string& out) {
    const bool pretty = call.size() > 1 && call.datum(1).as<bool>();
    return append_record_json(call.context.format(), call.type(0), call.bytes(0), pretty, out);
}

Status reject_order_call(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return Error(SqlState::kFeatureNotSupported,
                 "the functions of ORDER BY ... USING cannot be called directly");
}

/// Takes two values, their user-defined B-tree class and the name of their collation.
Status compare_by_class(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const std::shared_ptr<ClassCalls> calls = TRY(class_calls_for(arguments[0].type().oid));
    for (std::size_t row = 0; row < count; ++row) {
        out.data<std::int32_t>()[row] = 0;
        if (out.is_null(row)) continue;
        out.data<std::int32_t>()[row] = TRY(calls->compare(
            static_cast<Oid>(arguments[2].at(row).as<std::int32_t>()), arguments[0].type().oid,
            find_collation(arguments[3].at(row).as<std::string_view>()), arguments[0].at(row),
            arguments[1].at(row)));
    }
    return {};
}

constexpr FunctionSpec kRecordFunctions[] = {
    stable(internal(15992, "aerolith_compare_by_class(\"any\", \"any\", oid, text) -> integer",
                    compare_by_class)),
    volatile_(on_null(internal(
        kOrderKeyFunction, "aerolith_order_key(anyelement, boolean) -> bytea", reject_order_call))),
    volatile_(on_null(internal(kOrderOperandFunction,
                               "aerolith_order_operand(anyelement, integer) -> anyelement",
                               reject_order_call))),
    internal(2987, "btrecordcmp(record, record) -> integer", vectorise<compare_record_values>),
    format_dependent(function(3155, "row_to_json(record) -> json", row_by_row<row_to_json, 2>,
                              "Converts a row to a JSON object.",
                              {"SELECT row_to_json(row(1, 'foo'))", "{\"f1\":1,\"f2\":\"foo\"}"})),
    format_dependent(function(
        3156, "row_to_json(record, boolean) -> json", row_by_row<row_to_json, 2>,
        "Converts a row to a JSON object, optionally with a line break between top-level fields.",
        {"SELECT row_to_json(row(1), false)", "{\"f1\":1}"})),
};

}  // namespace

std::span<const FunctionSpec> record_functions() {
    return kRecordFunctions;
}

}  // namespace aerolith
