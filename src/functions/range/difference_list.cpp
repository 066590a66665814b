#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/calendar.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

/// The subtype difference functions of the built-in range types.
template <class T>
double difference(T left, T right) {
    return static_cast<double>(left) - static_cast<double>(right);
}
double seconds_between(std::int64_t left, std::int64_t right) {
    return difference(left, right) / kMicrosPerSecond;
}
Result<double> numeric_difference(std::string_view left, std::string_view right) {
    return numeric_to_double(TRY(subtract_numerics(decode_numeric(left), decode_numeric(right))));
}

constexpr FunctionSpec kRangeDifferences[] = {
    internal(3922, "int4range_subdiff(integer, integer) -> double precision",
             vectorise<difference<std::int32_t>>),
    internal(3923, "int8range_subdiff(bigint, bigint) -> double precision",
             vectorise<difference<std::int64_t>>),
    internal(3924, "numrange_subdiff(numeric, numeric) -> double precision",
             vectorise<numeric_difference>),
    internal(3925, "daterange_subdiff(date, date) -> double precision",
             vectorise<difference<std::int32_t>>),
    internal(3929,
             "tsrange_subdiff(timestamp without time zone, timestamp without time zone) -> double "
             "precision",
             vectorise<seconds_between>),
    internal(3930,
             "tstzrange_subdiff(timestamp with time zone, timestamp with time zone) -> double "
             "precision",
             vectorise<seconds_between>),
};

}  // namespace

std::span<const FunctionSpec> range_difference_functions() {
    return kRangeDifferences;
}

}  // namespace aerolith
