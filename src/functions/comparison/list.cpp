#include <cmath>
#include <functional>

#include "functions/families.h"
#include "functions/numeric/decimals.h"
#include "functions/operator_group.h"
#include "functions/spec.h"
#include "functions/typed_order.h"
#include "functions/vectorise.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/floating/floating.h"
#include "types/numeric/numeric.h"
#include "types/record/record.h"
#include "types/text/text.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

template <class Is, class L, class R>
bool order_integers(L left, R right) {
    using W = std::conditional_t<(sizeof(L) > sizeof(R)), L, R>;
    return Is::of(static_cast<W>(left), static_cast<W>(right));
}
template <class L, class R>
std::int32_t compare_integers(L left, R right) {
    return (left > right) - (left < right);
}
template <class L, class R>
constexpr ScalarKernel kCompareIntegers = vectorise_pure<compare_integers<L, R>>;

template <class Is>
bool order_oids(std::int32_t left, std::int32_t right) {
    return Is::of(static_cast<std::uint32_t>(left), static_cast<std::uint32_t>(right));
}

/// NaN equals NaN and is greater than every other value. Branch-free, so that the compiler can vectorize it.
template <class Is, class L, class R>
bool order_floats(L left, R right) {
    double l = left, r = right;
    bool left_nan = l != l, right_nan = r != r;
    if constexpr (std::is_same_v<Is, IsEqual>)
        return (l == r) | (left_nan & right_nan);
    else if constexpr (std::is_same_v<Is, IsNotEqual>)
        return !((l == r) | (left_nan & right_nan));
    else if constexpr (std::is_same_v<Is, IsLess>)
        return (l < r) | (!left_nan & right_nan);
    else if constexpr (std::is_same_v<Is, IsLessEqual>)
        return (l <= r) | right_nan;
    else if constexpr (std::is_same_v<Is, IsGreater>)
        return (l > r) | (left_nan & !right_nan);
    else
        return (l >= r) | left_nan;
}

template <class Is>
bool order_bytes(std::string_view left, std::string_view right) {
    if constexpr (std::is_same_v<Is, IsEqual>)
        return left == right;
    else if constexpr (std::is_same_v<Is, IsNotEqual>)
        return left != right;
    else
        return Is::of(compare_bytes(left, right), 0);
}

template <class Is>
bool order_padded(std::string_view left, std::string_view right) {
    return order_bytes<Is>(trim_padding(left), trim_padding(right));
}

template <class Is>
bool order_numerics(std::string_view left, std::string_view right) {
    return Is::of(compare_numeric_bytes(left, right), 0);
}
template <class Is>
Status order_all_numerics(EvalContext& context, std::span<const Vector> arguments,
                          std::size_t count, Vector& out) {
    const auto has_integers = [](const Vector& each) {
        return each.decimal_form() || each.wide_form();
    };
    if (std::ranges::any_of(arguments, has_integers)) {
        Vector differences({type_oid::kNumeric}, Physical::kBytes, count);
        if (subtract_decimals(arguments, count, differences)) {
            detail::propagate_nulls(arguments, count, out);
            const auto order = [&]<class Integer>(const Integer* difference) {
                std::transform(difference, difference + count, out.data<bool>(),
                               [](Integer each) { return Is::of((each > 0) - (each < 0), 0); });
            };
            if (differences.wide_form())
                order(&differences.wide_decimals().get_at<__int128>(0));
            else
                order(&differences.decimals().get_at<std::int64_t>(0));
            return {};
        }
    }
    return vectorise<order_numerics<Is>>(context, arguments, count, out);
}

// Dates and timestamps of different types are compared as local times, or in UTC if one of them has a time zone.
struct DateOperand {
    using Value = std::int32_t;
    static constexpr bool kHasZone = false;
    static std::int64_t local(std::int32_t date) {
        if (is_infinite_date(date)) return date < 0 ? kTimestampMinusInfinity : kTimestampInfinity;
        // Dates beyond every timestamp are still finite.
        return date >= kTimestampEnd / kMicrosPerDay ? kTimestampInfinity - 1
                                                     : date * kMicrosPerDay;
    }
};
struct TimestampOperand {
    using Value = std::int64_t;
    static constexpr bool kHasZone = false;
    static std::int64_t local(std::int64_t timestamp) { return timestamp; }
};
struct TimestamptzOperand {
    using Value = std::int64_t;
    static constexpr bool kHasZone = true;
    static std::int64_t local(std::int64_t timestamp) { return timestamp; }
};

template <class Is, class Left, class Right>
bool compare_datetime_operands(EvalContext& context, typename Left::Value left,
                               typename Right::Value right) {
    std::int64_t l = Left::local(left), r = Right::local(right);
    if constexpr (Left::kHasZone != Right::kHasZone) {
        std::int64_t& without_zone = Left::kHasZone ? r : l;
        if (is_valid_timestamp(without_zone))
            without_zone = session_zone(context.format()).to_utc(without_zone);
    }
    return Is::of(l, r);
}

template <class Is, RecordComparison by>
Result<bool> order_records(std::string_view left, std::string_view right) {
    return Is::of(TRY(compare_records(left, right, by)), 0);
}

/// Equality also applies to records whose fields have no order.
template <class Is>
constexpr RecordComparison kByValues =
    kIsEquality<Is> ? RecordComparison::kEquality : RecordComparison::kValues;

/// The kernels of the operators `Is` for each kind of operands.
template <class... Is>
struct ComparisonKernels {
    using Kernels = std::array<ScalarKernel, sizeof...(Is)>;

    /// Also for the other types whose values sort like the integers that store them.
    template <class L, class R>
    static constexpr Kernels kIntegers = {vectorise_pure<order_integers<Is, L, R>>...};
    template <class L, class R>
    static constexpr Kernels kFloats = {vectorise_pure<order_floats<Is, L, R>>...};
    template <class L, class R>
    static constexpr Kernels kDatetimes = {vectorise<compare_datetime_operands<Is, L, R>>...};
    static constexpr Kernels kOids = {vectorise_pure<order_oids<Is>>...};
    static constexpr Kernels kBytes = {vectorise<order_bytes<Is>>...};
    static constexpr Kernels kPadded = {vectorise<order_padded<Is>>...};
    static constexpr Kernels kNumerics = {order_all_numerics<Is>...};
    static constexpr Kernels kRecords = {vectorise<order_records<Is, kByValues<Is>>>...};
    static constexpr Kernels kRecordImages = {
        vectorise<order_records<Is, RecordComparison::kImages>>...};
    static constexpr Kernels kTyped = {order_typed<Is>...};
};

using Order =
    ComparisonKernels<IsEqual, IsNotEqual, IsLess, IsLessEqual, IsGreater, IsGreaterEqual>;
constexpr std::string_view kComparisonNames[] = {"eq", "ne", "lt", "le", "gt", "ge"};
constexpr bool kInSessionZone = true;

constexpr OperatorGroup<6> kComparisonGroups[] = {
    {"int2{}(smallint, smallint) -> boolean",
     {63, 145, 64, 148, 146, 151},
     Order::kIntegers<std::int16_t, std::int16_t>},
    {"int4{}(integer, integer) -> boolean",
     {65, 144, 66, 149, 147, 150},
     Order::kIntegers<std::int32_t, std::int32_t>},
    {"int8{}(bigint, bigint) -> boolean",
     {467, 468, 469, 471, 470, 472},
     Order::kIntegers<std::int64_t, std::int64_t>},
    {"int24{}(smallint, integer) -> boolean",
     {158, 164, 160, 166, 162, 168},
     Order::kIntegers<std::int16_t, std::int32_t>},
    {"int42{}(integer, smallint) -> boolean",
     {159, 165, 161, 167, 163, 169},
     Order::kIntegers<std::int32_t, std::int16_t>},
    {"int48{}(integer, bigint) -> boolean",
     {852, 853, 854, 856, 855, 857},
     Order::kIntegers<std::int32_t, std::int64_t>},
    {"int84{}(bigint, integer) -> boolean",
     {474, 475, 476, 478, 477, 479},
     Order::kIntegers<std::int64_t, std::int32_t>},
    {"int28{}(smallint, bigint) -> boolean",
     {1850, 1851, 1852, 1854, 1853, 1855},
     Order::kIntegers<std::int16_t, std::int64_t>},
    {"int82{}(bigint, smallint) -> boolean",
     {1856, 1857, 1858, 1860, 1859, 1861},
     Order::kIntegers<std::int64_t, std::int16_t>},
    {"float4{}(real, real) -> boolean",
     {287, 288, 289, 290, 291, 292},
     Order::kFloats<float, float>},
    {"float8{}(double precision, double precision) -> boolean",
     {293, 294, 295, 296, 297, 298},
     Order::kFloats<double, double>},
    {"float48{}(real, double precision) -> boolean",
     {299, 300, 301, 302, 303, 304},
     Order::kFloats<float, double>},
    {"float84{}(double precision, real) -> boolean",
     {305, 306, 307, 308, 309, 310},
     Order::kFloats<double, float>},
    {"bool{}(boolean, boolean) -> boolean",
     {60, 84, 56, 1691, 57, 1692},
     Order::kIntegers<bool, bool>},
    {"oid{}(oid, oid) -> boolean", {184, 185, 716, 717, 1638, 1639}, Order::kOids},
    {"bpchar{}(character, character) -> boolean",
     {1048, 1053, 1049, 1050, 1051, 1052},
     Order::kPadded},
    {"bytea{}(bytea, bytea) -> boolean", {1948, 1953, 1949, 1950, 1951, 1952}, Order::kBytes},
    {"name{}(name, name) -> boolean", {62, 659, 655, 656, 657, 658}, Order::kBytes},
    {"char{}(\"char\", \"char\") -> boolean", {61, 70, 1246, 72, 73, 74}, Order::kBytes},
    {"name{}text(name, text) -> boolean", {240, 245, 241, 242, 244, 243}, Order::kBytes},
    {"text{}name(text, name) -> boolean", {247, 252, 248, 249, 251, 250}, Order::kBytes},
    {"uuid_{}(uuid, uuid) -> boolean", {2956, 2959, 2954, 2955, 2958, 2957}, Order::kTyped},
    {"pg_lsn_{}(pg_lsn, pg_lsn) -> boolean", {3233, 3236, 3231, 3232, 3235, 3234}, Order::kTyped},
    {"xid8{}(xid8, xid8) -> boolean", {5084, 5085, 5034, 5036, 5035, 5037}, Order::kTyped},
    {"tid{}(tid, tid) -> boolean", {1292, 1265, 2791, 2793, 2790, 2792}, Order::kTyped},
    {"numeric_{}(numeric, numeric) -> boolean",
     {1718, 1719, 1722, 1723, 1720, 1721},
     Order::kNumerics},
    {"date_{}(date, date) -> boolean",
     {1086, 1091, 1087, 1088, 1089, 1090},
     Order::kIntegers<std::int32_t, std::int32_t>},
    {"time_{}(time, time) -> boolean",
     {1145, 1106, 1102, 1103, 1104, 1105},
     Order::kIntegers<std::int64_t, std::int64_t>},
    {"timetz_{}(timetz, timetz) -> boolean", {1352, 1353, 1354, 1355, 1357, 1356}, Order::kTyped},
    {"timestamp_{}(timestamp, timestamp) -> boolean",
     {2052, 2053, 2054, 2055, 2057, 2056},
     Order::kIntegers<std::int64_t, std::int64_t>},
    {"timestamptz_{}(timestamptz, timestamptz) -> boolean",
     {1152, 1153, 1154, 1155, 1157, 1156},
     Order::kIntegers<std::int64_t, std::int64_t>},
    {"interval_{}(interval, interval) -> boolean",
     {1162, 1163, 1164, 1165, 1167, 1166},
     Order::kTyped},
    {"date_{}_timestamp(date, timestamp) -> boolean",
     {2340, 2343, 2338, 2339, 2341, 2342},
     Order::kDatetimes<DateOperand, TimestampOperand>},
    {"date_{}_timestamptz(date, timestamptz) -> boolean",
     {2353, 2356, 2351, 2352, 2354, 2355},
     Order::kDatetimes<DateOperand, TimestamptzOperand>,
     kInSessionZone},
    {"timestamp_{}_date(timestamp, date) -> boolean",
     {2366, 2369, 2364, 2365, 2367, 2368},
     Order::kDatetimes<TimestampOperand, DateOperand>},
    {"timestamp_{}_timestamptz(timestamp, timestamptz) -> boolean",
     {2522, 2525, 2520, 2521, 2523, 2524},
     Order::kDatetimes<TimestampOperand, TimestamptzOperand>,
     kInSessionZone},
    {"timestamptz_{}_date(timestamptz, date) -> boolean",
     {2379, 2382, 2377, 2378, 2380, 2381},
     Order::kDatetimes<TimestamptzOperand, DateOperand>,
     kInSessionZone},
    {"timestamptz_{}_timestamp(timestamptz, timestamp) -> boolean",
     {2529, 2532, 2527, 2528, 2530, 2531},
     Order::kDatetimes<TimestamptzOperand, TimestampOperand>,
     kInSessionZone},
    {"array_{}(anyarray, anyarray) -> boolean", {744, 390, 391, 393, 392, 396}, Order::kTyped},
    {"oidvector{}(oidvector, oidvector) -> boolean", {679, 619, 677, 678, 681, 680}, Order::kTyped},
    {"bit{}(bit, bit) -> boolean", {1581, 1582, 1595, 1594, 1593, 1592}, Order::kTyped},
    {"varbit{}(bit varying, bit varying) -> boolean",
     {1666, 1667, 1671, 1670, 1669, 1668},
     Order::kTyped},
    {"enum_{}(anyenum, anyenum) -> boolean", {3508, 3509, 3510, 3512, 3511, 3513}, Order::kTyped},
    {"cash_{}(money, money) -> boolean", {888, 889, 890, 891, 892, 893}, Order::kTyped},
    {"network_{}(inet, inet) -> boolean", {920, 925, 921, 922, 923, 924}, Order::kTyped},
    {"macaddr_{}(macaddr, macaddr) -> boolean", {830, 835, 831, 832, 833, 834}, Order::kTyped},
    {"macaddr8_{}(macaddr8, macaddr8) -> boolean",
     {4113, 4118, 4114, 4115, 4116, 4117},
     Order::kTyped},
    {"range_{}(anyrange, anyrange) -> boolean",
     {3855, 3856, 3871, 3872, 3874, 3873},
     Order::kTyped},
    {"multirange_{}(anymultirange, anymultirange) -> boolean",
     {4244, 4245, 4274, 4275, 4277, 4276},
     Order::kTyped},
    {"record_{}(record, record) -> boolean", {2981, 2982, 2983, 2985, 2984, 2986}, Order::kRecords},
    {"record_image_{}(record, record) -> boolean",
     {3181, 3182, 3183, 3185, 3184, 3186},
     Order::kRecordImages},
    {"jsonb_{}(jsonb, jsonb) -> boolean", {4043, 4038, 4039, 4041, 4040, 4042}, Order::kTyped},
    {"tsquery_{}(tsquery, tsquery) -> boolean",
     {3664, 3665, 3662, 3663, 3667, 3666},
     Order::kTyped},
    {"tsvector_{}(tsvector, tsvector) -> boolean",
     {3618, 3619, 3616, 3617, 3621, 3620},
     Order::kTyped},
};

/// An operator class names this support function to declare that its equal values are identical.
bool equal_image(std::int32_t) {
    return true;
}
/// For strings, the answer depends on the collation of an index, which a call from SQL does not have.
Result<bool> string_equal_image(std::int32_t) {
    return Error(SqlState::kIndeterminateCollation,
                 "could not determine which collation to use for string comparison")
        .hint("Use the COLLATE clause to set the collation explicitly.");
}

constexpr FunctionSpec kComparisons[] = {
    internal(67, "texteq(text, text) -> boolean", vectorise<order_bytes<IsEqual>>),
    internal(157, "textne(text, text) -> boolean", vectorise<order_bytes<IsNotEqual>>),
    internal(740, "text_lt(text, text) -> boolean", vectorise<order_bytes<IsLess>>),
    internal(741, "text_le(text, text) -> boolean", vectorise<order_bytes<IsLessEqual>>),
    internal(742, "text_gt(text, text) -> boolean", vectorise<order_bytes<IsGreater>>),
    internal(743, "text_ge(text, text) -> boolean", vectorise<order_bytes<IsGreaterEqual>>),
    internal(2174, "bpchar_pattern_lt(character, character) -> boolean",
             vectorise<order_padded<IsLess>>),
    internal(2175, "bpchar_pattern_le(character, character) -> boolean",
             vectorise<order_padded<IsLessEqual>>),
    internal(2177, "bpchar_pattern_ge(character, character) -> boolean",
             vectorise<order_padded<IsGreaterEqual>>),
    internal(2178, "bpchar_pattern_gt(character, character) -> boolean",
             vectorise<order_padded<IsGreater>>),
    internal(2160, "text_pattern_lt(text, text) -> boolean", vectorise<order_bytes<IsLess>>),
    internal(2161, "text_pattern_le(text, text) -> boolean", vectorise<order_bytes<IsLessEqual>>),
    internal(2163, "text_pattern_ge(text, text) -> boolean",
             vectorise<order_bytes<IsGreaterEqual>>),
    internal(2164, "text_pattern_gt(text, text) -> boolean", vectorise<order_bytes<IsGreater>>),
    internal(68, "xideq(xid, xid) -> boolean", vectorise_pure<order_oids<IsEqual>>),
    internal(69, "cideq(cid, cid) -> boolean", vectorise_pure<order_oids<IsEqual>>),
    internal(1319, "xideqint4(xid, integer) -> boolean", vectorise_pure<order_oids<IsEqual>>),
    internal(3308, "xidneq(xid, xid) -> boolean", vectorise_pure<order_oids<IsNotEqual>>),
    internal(3309, "xidneqint4(xid, integer) -> boolean", vectorise_pure<order_oids<IsNotEqual>>),
    internal(350, "btint2cmp(smallint, smallint) -> integer", compare_typed),
    internal(351, "btint4cmp(integer, integer) -> integer", compare_typed),
    internal(842, "btint8cmp(bigint, bigint) -> integer", compare_typed),
    internal(2188, "btint48cmp(integer, bigint) -> integer",
             kCompareIntegers<std::int32_t, std::int64_t>),
    internal(2189, "btint84cmp(bigint, integer) -> integer",
             kCompareIntegers<std::int64_t, std::int32_t>),
    internal(2190, "btint24cmp(smallint, integer) -> integer",
             kCompareIntegers<std::int16_t, std::int32_t>),
    internal(2191, "btint42cmp(integer, smallint) -> integer",
             kCompareIntegers<std::int32_t, std::int16_t>),
    internal(2192, "btint28cmp(smallint, bigint) -> integer",
             kCompareIntegers<std::int16_t, std::int64_t>),
    internal(2193, "btint82cmp(bigint, smallint) -> integer",
             kCompareIntegers<std::int64_t, std::int16_t>),
    internal(354, "btfloat4cmp(real, real) -> integer", compare_typed),
    internal(355, "btfloat8cmp(double precision, double precision) -> integer", compare_typed),
    internal(360, "bttextcmp(text, text) -> integer", compare_typed),
    internal(1769, "numeric_cmp(numeric, numeric) -> integer", compare_typed),
    internal(1078, "bpcharcmp(character, character) -> integer", compare_typed),
    internal(1954, "byteacmp(bytea, bytea) -> integer", compare_typed),
    internal(2960, "uuid_cmp(uuid, uuid) -> integer", compare_typed),
    internal(356, "btoidcmp(oid, oid) -> integer", compare_typed),
    internal(1693, "btboolcmp(boolean, boolean) -> integer", compare_typed),
    internal(359, "btnamecmp(name, name) -> integer", compare_typed),
    internal(358, "btcharcmp(\"char\", \"char\") -> integer", compare_typed),
    internal(2794, "bttidcmp(tid, tid) -> integer", compare_typed),
    internal(1092, "date_cmp(date, date) -> integer", compare_typed),
    internal(1107, "time_cmp(time, time) -> integer", compare_typed),
    internal(1358, "timetz_cmp(timetz, timetz) -> integer", compare_typed),
    internal(2045, "timestamp_cmp(timestamp, timestamp) -> integer", compare_typed),
    internal(1314, "timestamptz_cmp(timestamptz, timestamptz) -> integer", compare_typed),
    internal(1315, "interval_cmp(interval, interval) -> integer", compare_typed),
    internal(382, "btarraycmp(anyarray, anyarray) -> integer", compare_typed),
    internal(404, "btoidvectorcmp(oidvector, oidvector) -> integer", compare_typed),
    internal(1596, "bitcmp(bit, bit) -> integer", compare_typed),
    internal(1672, "varbitcmp(bit varying, bit varying) -> integer", compare_typed),
    internal(3514, "enum_cmp(anyenum, anyenum) -> integer", compare_typed),
    internal(377, "cash_cmp(money, money) -> integer", compare_typed),
    internal(926, "network_cmp(inet, inet) -> integer", compare_typed),
    internal(836, "macaddr_cmp(macaddr, macaddr) -> integer", compare_typed),
    internal(4119, "macaddr8_cmp(macaddr8, macaddr8) -> integer", compare_typed),
    internal(3870, "range_cmp(anyrange, anyrange) -> integer", compare_typed),
    internal(4273, "multirange_cmp(anymultirange, anymultirange) -> integer", compare_typed),
    internal(4044, "jsonb_cmp(jsonb, jsonb) -> integer", compare_typed),
    internal(3668, "tsquery_cmp(tsquery, tsquery) -> integer", compare_typed),
    internal(3622, "tsvector_cmp(tsvector, tsvector) -> integer", compare_typed),
    internal(5050, "btvarstrequalimage(oid) -> boolean", vectorise<string_equal_image>),
    internal(5051, "btequalimage(oid) -> boolean", vectorise<equal_image>),
};

}  // namespace

std::span<const FunctionSpec> comparison_functions() {
    static const auto* const all =
        new ExpandedGroups(kComparisonNames, kComparisonGroups, kComparisons);
    return all->specs();
}

}  // namespace aerolith
