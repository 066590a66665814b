#include <numeric>

#include "functions/arithmetic/integer_arithmetic.h"
#include "functions/families.h"
#include "functions/operator_group.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

template <auto fn>
constexpr ScalarKernel kChecked =
    vectorise_checked<fn, integer_out_of_range<typename detail::Plain<decltype(fn)>::Return>>;
template <class L, class R>
constexpr std::array<ScalarKernel, 4> kIntegerOperators = {
    kChecked<add<L, R>>, kChecked<subtract<L, R>>, kChecked<multiply<L, R>>,
    vectorise<divide<L, R>>};

template <class T>
T bit_and(T left, T right) {
    return left & right;
}
template <class T>
T bit_or(T left, T right) {
    return left | right;
}
template <class T>
T bit_xor(T left, T right) {
    return left ^ right;
}
template <class T>
T bit_not(T value) {
    return static_cast<T>(~value);
}

// As on x86, and therefore in PostgreSQL, the shift count is taken modulo the width of the promoted operand.
template <class T>
T shift_left(T value, std::int32_t count) {
    constexpr int kMask = sizeof(T) == 8 ? 63 : 31;
    using U = std::conditional_t<sizeof(T) == 8, std::uint64_t, std::uint32_t>;
    return static_cast<T>(static_cast<U>(value) << (count & kMask));
}
template <class T>
T shift_right(T value, std::int32_t count) {
    constexpr int kMask = sizeof(T) == 8 ? 63 : 31;
    return static_cast<T>(value >> (count & kMask));
}

template <class T>
Result<T> greatest_divisor(T left, T right) {
    using U = std::make_unsigned_t<T>;
    U a = left < 0 ? U{0} - static_cast<U>(left) : static_cast<U>(left);
    U b = right < 0 ? U{0} - static_cast<U>(right) : static_cast<U>(right);
    const U divisor = std::gcd(a, b);
    if (divisor > static_cast<U>(std::numeric_limits<T>::max())) return integer_out_of_range<T>();
    return static_cast<T>(divisor);
}

template <class T>
Result<T> min_multiple(T left, T right) {
    if (left == 0 || right == 0) return T{0};
    T divisor = TRY(greatest_divisor(left, right));
    T multiple;
    if (__builtin_mul_overflow(static_cast<T>(left / divisor), right, &multiple))
        return integer_out_of_range<T>();
    return absolute(multiple);
}

constexpr OperatorGroup<4> kIntegerGroups[] = {
    {"int2{}(smallint, smallint) -> smallint",
     {176, 180, 152, 153},
     kIntegerOperators<std::int16_t, std::int16_t>},
    {"int4{}(integer, integer) -> integer",
     {177, 181, 141, 154},
     kIntegerOperators<std::int32_t, std::int32_t>},
    {"int8{}(bigint, bigint) -> bigint",
     {463, 464, 465, 466},
     kIntegerOperators<std::int64_t, std::int64_t>},
    {"int24{}(smallint, integer) -> integer",
     {178, 182, 170, 172},
     kIntegerOperators<std::int16_t, std::int32_t>},
    {"int42{}(integer, smallint) -> integer",
     {179, 183, 171, 173},
     kIntegerOperators<std::int32_t, std::int16_t>},
    {"int48{}(integer, bigint) -> bigint",
     {1278, 1279, 1280, 1281},
     kIntegerOperators<std::int32_t, std::int64_t>},
    {"int84{}(bigint, integer) -> bigint",
     {1274, 1275, 1276, 1277},
     kIntegerOperators<std::int64_t, std::int32_t>},
    {"int28{}(smallint, bigint) -> bigint",
     {841, 942, 943, 948},
     kIntegerOperators<std::int16_t, std::int64_t>},
    {"int82{}(bigint, smallint) -> bigint",
     {837, 838, 839, 840},
     kIntegerOperators<std::int64_t, std::int16_t>},
};

constexpr FunctionSpec kIntegerArithmetic[] = {
    internal(155, "int2mod(smallint, smallint) -> smallint", vectorise<modulo<std::int16_t>>),
    internal(213, "int2um(smallint) -> smallint", vectorise<negate<std::int16_t>>),
    internal(1911, "int2up(smallint) -> smallint", vectorise<unchanged<std::int16_t>>),
    internal(1253, "int2abs(smallint) -> smallint", vectorise<absolute<std::int16_t>>),
    internal(1892, "int2and(smallint, smallint) -> smallint",
             vectorise_pure<bit_and<std::int16_t>>),
    internal(1893, "int2or(smallint, smallint) -> smallint", vectorise_pure<bit_or<std::int16_t>>),
    internal(1894, "int2xor(smallint, smallint) -> smallint",
             vectorise_pure<bit_xor<std::int16_t>>),
    internal(1895, "int2not(smallint) -> smallint", vectorise<bit_not<std::int16_t>>),
    internal(1896, "int2shl(smallint, integer) -> smallint",
             vectorise_pure<shift_left<std::int16_t>>),
    internal(1897, "int2shr(smallint, integer) -> smallint",
             vectorise_pure<shift_right<std::int16_t>>),
    function(940, "mod(smallint, smallint) -> smallint", vectorise<modulo<std::int16_t>>,
             "Remainder of a division; it has the sign of the dividend.",
             {"SELECT mod(-7::smallint, 3::smallint)", "-1"}),
    function(1398, "abs(smallint) -> smallint", vectorise<absolute<std::int16_t>>,
             "Absolute value.", {"SELECT abs((-7)::smallint)", "7"}),
    internal(156, "int4mod(integer, integer) -> integer", vectorise<modulo<std::int32_t>>),
    internal(212, "int4um(integer) -> integer", vectorise<negate<std::int32_t>>),
    internal(1912, "int4up(integer) -> integer", vectorise<unchanged<std::int32_t>>),
    internal(1251, "int4abs(integer) -> integer", vectorise<absolute<std::int32_t>>),
    internal(1898, "int4and(integer, integer) -> integer", vectorise_pure<bit_and<std::int32_t>>),
    internal(1899, "int4or(integer, integer) -> integer", vectorise_pure<bit_or<std::int32_t>>),
    internal(1900, "int4xor(integer, integer) -> integer", vectorise_pure<bit_xor<std::int32_t>>),
    internal(1901, "int4not(integer) -> integer", vectorise<bit_not<std::int32_t>>),
    internal(1902, "int4shl(integer, integer) -> integer",
             vectorise_pure<shift_left<std::int32_t>>),
    internal(1903, "int4shr(integer, integer) -> integer",
             vectorise_pure<shift_right<std::int32_t>>),
    function(941, "mod(integer, integer) -> integer", vectorise<modulo<std::int32_t>>,
             "Remainder of a division; it has the sign of the dividend.",
             {"SELECT mod(-7::integer, 3::integer)", "-1"}),
    function(1397, "abs(integer) -> integer", vectorise<absolute<std::int32_t>>, "Absolute value.",
             {"SELECT abs((-7)::integer)", "7"}),
    function(5044, "gcd(integer, integer) -> integer", vectorise<greatest_divisor<std::int32_t>>,
             "Greatest common divisor.", {"SELECT gcd(12::integer, 18::integer)", "6"}),
    function(5046, "lcm(integer, integer) -> integer", vectorise<min_multiple<std::int32_t>>,
             "Least common multiple.", {"SELECT lcm(4::integer, 6::integer)", "12"}),
    internal(945, "int8mod(bigint, bigint) -> bigint", vectorise<modulo<std::int64_t>>),
    internal(462, "int8um(bigint) -> bigint", vectorise<negate<std::int64_t>>),
    internal(1910, "int8up(bigint) -> bigint", vectorise<unchanged<std::int64_t>>),
    internal(1230, "int8abs(bigint) -> bigint", vectorise<absolute<std::int64_t>>),
    internal(1904, "int8and(bigint, bigint) -> bigint", vectorise_pure<bit_and<std::int64_t>>),
    internal(1905, "int8or(bigint, bigint) -> bigint", vectorise_pure<bit_or<std::int64_t>>),
    internal(1906, "int8xor(bigint, bigint) -> bigint", vectorise_pure<bit_xor<std::int64_t>>),
    internal(1907, "int8not(bigint) -> bigint", vectorise<bit_not<std::int64_t>>),
    internal(1908, "int8shl(bigint, integer) -> bigint", vectorise_pure<shift_left<std::int64_t>>),
    internal(1909, "int8shr(bigint, integer) -> bigint", vectorise_pure<shift_right<std::int64_t>>),
    function(947, "mod(bigint, bigint) -> bigint", vectorise<modulo<std::int64_t>>,
             "Remainder of a division; it has the sign of the dividend.",
             {"SELECT mod(-7::bigint, 3::bigint)", "-1"}),
    function(1396, "abs(bigint) -> bigint", vectorise<absolute<std::int64_t>>, "Absolute value.",
             {"SELECT abs((-7)::bigint)", "7"}),
    function(5045, "gcd(bigint, bigint) -> bigint", vectorise<greatest_divisor<std::int64_t>>,
             "Greatest common divisor.", {"SELECT gcd(12::bigint, 18::bigint)", "6"}),
    function(5047, "lcm(bigint, bigint) -> bigint", vectorise<min_multiple<std::int64_t>>,
             "Least common multiple.", {"SELECT lcm(4::bigint, 6::bigint)", "12"}),
};

}  // namespace

std::span<const FunctionSpec> integer_arithmetic_functions() {
    static const auto* const all =
        new ExpandedGroups(kArithmeticNames, kIntegerGroups, kIntegerArithmetic);
    return all->specs();
}

}  // namespace aerolith
