#include "catalog/spatial/extent.h"

#include <bit>

#include "catalog/spatial/operand_extent.h"
#include "common/bytes.h"
#include "types/geometry/shapes.h"
#include "types/network/network_address.h"
#include "types/range/bound_order.h"
#include "types/range/multirange.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

constexpr Oid kPointType = 600, kBoxType = 603, kPolygonType = 604, kCircleType = 718,
              kCidrType = 650, kInetType = 869;
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;
/// Two-dimensional coordinates have a resolution of 2^-23, below the geometric operators' tolerance, and a range of
/// +-2^40.
constexpr double kPlaneStepsPerUnit = 1 << 23;
constexpr Coordinate kToleranceSteps = 32;

Coordinate signed_coordinate(std::int64_t number) {
    return static_cast<std::uint64_t>(number) ^ kSignBit;
}

/// Maps a numeric through the nearest double, encoded to preserve order. NaN is the greatest value.
Coordinate numeric_coordinate(Datum value) {
    std::string text;
    type_info(type_oid::kNumeric).print(value, FormatSettings(), text);
    const double number = std::strtod(text.c_str(), nullptr);
    if (std::isnan(number)) return UINT64_MAX;
    const auto bits = std::bit_cast<std::uint64_t>(number == 0 ? 0 : number);
    return bits & kSignBit ? ~bits : bits | kSignBit;
}

/// Maps a value to the first bytes of its index key, which preserves order. Different values may share a coordinate.
Coordinate key_coordinate(const auto& order, Datum value) {
    std::string key;
    order.encode_key(value, key);
    key.resize(sizeof(std::uint64_t));
    return load_big<std::uint64_t>(key.data());
}

Coordinate element_coordinate(Oid type, Datum value) {
    using namespace type_oid;
    if (type == kNumeric) return numeric_coordinate(value);
    if (type != kInt4 && type != kInt8 && type != kDate && type != kTimestamp &&
        type != kTimestamptz)
        return key_coordinate(type_info(type), value);
    return signed_coordinate(physical_of_type(type) == Physical::kInt32 ? value.as<std::int32_t>()
                                                                        : value.as<std::int64_t>());
}

Coordinate bound_coordinate(const RangeTypeInfo& range, Datum value) {
    const BoundOrder order(range);
    if (order.ordering().is_user_defined) return kSignBit;  // a constant agrees with every order
    return order.collations().empty() ? element_coordinate(range.element, value)
                                      : key_coordinate(order, value);
}

Extent range_extent(std::string_view stored) {
    const Multirange all = ranges_of(stored);
    if (all.ranges.empty() || all.ranges.front().is_empty) return {.is_empty = true};
    const RangeBound &lower = all.ranges.front().lower, &upper = all.ranges.back().upper;
    return {.low = {lower.is_infinite ? 0 : bound_coordinate(*all.facts, lower.value)},
            .high = {upper.is_infinite ? UINT64_MAX : bound_coordinate(*all.facts, upper.value)}};
}

/// IPv6 addresses follow all IPv4 addresses, and lose their last bit.
Coordinate address_coordinate(const NetworkAddress& address) {
    Coordinate number = 0;
    for (std::size_t i = 0; i < address.size; ++i) number = number << 8 | address.bytes[i];
    return address.size == NetworkAddress::kIpv4 ? number : Coordinate{1} << 127 | number >> 1;
}

Extent network_extent(std::string_view stored) {
    const NetworkAddress address = load_network(stored);
    return {.low = {address_coordinate(address.with_host_bits(address.bits, false))},
            .high = {address_coordinate(address.with_host_bits(address.bits, true))}};
}

Coordinate plane_coordinate(double position) {
    const double steps = std::floor(position * kPlaneStepsPerUnit);
    if (steps >= 0x1p63) return UINT64_MAX;
    return steps < -0x1p63 ? 0 : signed_coordinate(static_cast<std::int64_t>(steps));
}

Extent points_extent(const std::vector<Point>& points) {
    Extent extent{.axes = 2, .low = {UINT64_MAX, UINT64_MAX}};
    for (const Point& point : points) {
        if (std::isnan(point.x) || std::isnan(point.y)) return Extent::everything(2);
        for (std::size_t axis = 0; axis < 2; ++axis) {
            const Coordinate at = plane_coordinate(axis == 0 ? point.x : point.y);
            extent.low[axis] = std::min(extent.low[axis], at);
            extent.high[axis] = std::max(extent.high[axis], at);
        }
    }
    return points.empty() ? Extent::everything(2) : extent;
}

Extent shape_extent(Oid type, std::string_view stored) {
    if (type == kPointType) return points_extent({load_shape<Point>(stored)});
    if (type == kPolygonType) return points_extent(load_shape<Polygon>(stored).points);
    if (type == kBoxType) {
        const auto [high, low] = load_shape<Box>(stored);
        return points_extent({high, low});
    }
    const auto [center, radius] = load_shape<Circle>(stored);
    // The operators of circles round their distances, which matters for large numbers.
    const double reach =
        std::fabs(radius) + (std::fabs(radius) + std::fabs(center.x) + std::fabs(center.y)) * 1e-15;
    return points_extent(
        {{center.x - reach, center.y - reach}, {center.x + reach, center.y + reach}});
}

struct OperatorTests {
    std::string_view name;
    SpatialTest on_left, on_right;  // by the side of the indexed value
};

using enum SpatialTest;
constexpr OperatorTests kRangeAndShapeOperators[] = {
    {"&&", kOverlaps, kOverlaps}, {"-|-", kOverlaps, kOverlaps}, {"~=", kWithin, kWithin},
    {"@>", kContains, kWithin},   {"<@", kWithin, kContains},    {"<<", kLeft, kRight},
    {"&<", kLeft, kRight},        {">>", kRight, kLeft},         {"&>", kRight, kLeft},
    {"<<|", kBelow, kAbove},      {"&<|", kBelow, kAbove},       {"<^", kBelow, kAbove},
    {"|>>", kAbove, kBelow},      {"|&>", kAbove, kBelow},       {">^", kAbove, kBelow}};
constexpr OperatorTests kNetworkOperators[] = {{"&&", kOverlaps, kOverlaps},
                                               {">>", kContains, kWithin},
                                               {">>=", kContains, kWithin},
                                               {"<<", kWithin, kContains},
                                               {"<<=", kWithin, kContains}};

}  // namespace

Extent Extent::everything(int axes) {
    return axes == 1 ? Extent{.high = {~Coordinate{0}}}
                     : Extent{.axes = 2, .high = {UINT64_MAX, UINT64_MAX}};
}

std::optional<SpatialFamily> spatial_family(Oid type) {
    type = base_type({type}).oid;
    if (find_range_type(type)) return SpatialFamily::kRange;
    if (type == kInetType || type == kCidrType) return SpatialFamily::kNetwork;
    if (type == kPointType || type == kBoxType || type == kPolygonType || type == kCircleType)
        return SpatialFamily::kShape;
    return std::nullopt;
}

Extent extent_of(Oid type, Datum value) {
    type = base_type({type}).oid;
    const std::optional<SpatialFamily> family = spatial_family(type);
    if (!family) {
        if (!type_info(type).encode_key) return Extent::everything(1);
        const Coordinate at = element_coordinate(type, value);
        return {.low = {at}, .high = {at}};
    }
    const auto stored = value.as<std::string_view>();
    return family == SpatialFamily::kRange     ? range_extent(stored)
           : family == SpatialFamily::kNetwork ? network_extent(stored)
                                               : shape_extent(type, stored);
}

Extent operand_extent(Oid indexed, Oid type, Datum value) {
    const RangeTypeInfo* range = find_range_type(base_type({indexed}).oid);
    if (!range || spatial_family(type)) return extent_of(type, value);
    const Coordinate at = bound_coordinate(*range, value);
    return {.low = {at}, .high = {at}};
}

double plane_position(Coordinate coordinate) {
    if (coordinate == 0) return -HUGE_VAL;
    const auto steps = static_cast<std::int64_t>(static_cast<std::uint64_t>(coordinate) ^ kSignBit);
    return std::nextafter(static_cast<double>(steps), -HUGE_VAL) / kPlaneStepsPerUnit;
}

std::optional<SpatialTest> spatial_test(std::string_view name, std::size_t side, Oid indexed,
                                        Oid operand) {
    const std::optional<SpatialFamily> family = spatial_family(indexed);
    const RangeTypeInfo* range = find_range_type(base_type({indexed}).oid);
    if (!family || (spatial_family(operand) != family &&
                    !(range && range->element == base_type({operand}).oid)))
        return std::nullopt;
    // extent_of() would not map such an operand as a bound of the range.
    if (range && range->element == base_type({operand}).oid && spatial_family(operand))
        return std::nullopt;
    // For shapes, = compares areas.
    if (name == "=") return family == SpatialFamily::kShape ? std::nullopt : std::optional(kWithin);
    const auto operators = family == SpatialFamily::kNetwork
                               ? std::span<const OperatorTests>(kNetworkOperators)
                               : kRangeAndShapeOperators;
    const auto found = std::ranges::find(operators, name, &OperatorTests::name);
    if (found == operators.end()) return std::nullopt;
    return side == 0 ? found->on_left : found->on_right;
}

SpatialQuery spatial_query(SpatialTest test, const Extent& operand) {
    const Extent all = Extent::everything(operand.axes);
    if (operand.is_empty)
        return {test == kContains ? std::optional(all) : std::nullopt,
                test == kContains || test == kWithin};
    Extent window = operand;
    if (test == kContains && operand.axes == 1) window.high = window.low;
    if (test >= kLeft) {
        const std::size_t axis = test >= kBelow;
        window = all;
        if (test == kLeft || test == kBelow)
            window.high[axis] = operand.high[axis];
        else
            window.low[axis] = operand.low[axis];
    }
    for (std::size_t axis = 0; operand.axes == 2 && axis < 2; ++axis) {
        window.low[axis] -= std::min(window.low[axis], kToleranceSteps);
        window.high[axis] = std::min(window.high[axis] + kToleranceSteps, all.high[axis]);
    }
    return {window, test == kWithin};
}

}  // namespace aerolith
