// B-tree and GIN comparison functions for orders other than the default order of one type. User-defined operator
// classes can name them.
#include "functions/families.h"
#include "functions/registry.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

/// Derives -1, 0 or 1 from the built-in functions behind a pair of operators such as < and >.
template <Oid less, Oid greater>
Status three_way_of(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    const Registry& registry = Registry::instance();
    Vector is_less(Type{type_oid::kBool}, count), is_greater(Type{type_oid::kBool}, count);
    TRY(call_function(*registry.scalar(less), context, arguments, count, is_less));
    TRY(call_function(*registry.scalar(greater), context, arguments, count, is_greater));
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        out.data<std::int32_t>()[row] = is_greater.at(row).as<bool>() - is_less.at(row).as<bool>();
    }
    return {};
}

constexpr ScalarKernel kThreeWayBytes = three_way_of<2160, 2164>;

/// Maps a CompareType of PostgreSQL 18 (<, <=, =, >=, >, <>, &&, <@) to its R-tree strategy number, or to 0.
std::int16_t strategy_of_compare_type(std::int32_t type) {
    constexpr std::int16_t kStrategies[] = {0, 20, 21, 18, 23, 22, 0, 3, 8};
    return kStrategies[type > 0 && type < std::ssize(kStrategies) ? type : 0];
}

constexpr FunctionSpec kThreeWayFunctions[] = {
    internal(246, "btnametextcmp(name, text) -> integer", kThreeWayBytes),
    internal(253, "bttextnamecmp(text, name) -> integer", kThreeWayBytes),
    internal(2166, "bttext_pattern_cmp(text, text) -> integer", kThreeWayBytes),
    internal(3480, "gin_compare_jsonb(text, text) -> integer", kThreeWayBytes),
    internal(3724, "gin_cmp_tslexeme(text, text) -> integer", kThreeWayBytes),
    internal(2180, "btbpchar_pattern_cmp(character, character) -> integer",
             three_way_of<2174, 2178>),
    internal(2194, "btfloat48cmp(real, double precision) -> integer", three_way_of<301, 303>),
    internal(2195, "btfloat84cmp(double precision, real) -> integer", three_way_of<307, 309>),
    internal(3187, "btrecordimagecmp(record, record) -> integer", three_way_of<3183, 3184>),
    internal(2344, "date_cmp_timestamp(date, timestamp) -> integer", three_way_of<2338, 2341>),
    internal(2370, "timestamp_cmp_date(timestamp, date) -> integer", three_way_of<2364, 2367>),
    format_dependent(internal(2357, "date_cmp_timestamptz(date, timestamptz) -> integer",
                              three_way_of<2351, 2354>)),
    format_dependent(internal(2383, "timestamptz_cmp_date(timestamptz, date) -> integer",
                              three_way_of<2377, 2380>)),
    format_dependent(internal(2526, "timestamp_cmp_timestamptz(timestamp, timestamptz) -> integer",
                              three_way_of<2520, 2523>)),
    format_dependent(internal(2533, "timestamptz_cmp_timestamp(timestamptz, timestamp) -> integer",
                              three_way_of<2527, 2530>)),
    internal(6347, "gist_translate_cmptype_common(integer) -> smallint",
             vectorise<strategy_of_compare_type>),
};

}  // namespace

std::span<const FunctionSpec> three_way_functions() {
    return kThreeWayFunctions;
}

}  // namespace aerolith
