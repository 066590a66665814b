#include "catalog/spatial/spatial_class.h"

#include <bit>

#include "catalog/native_code.h"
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

/// Maps a numeric through the nearest double, encoded to preserve order. NaN is the greatest value.
Coordinate numeric_coordinate(Datum value) {
    std::string text = printed_text(type_oid::kNumeric, value, FormatSettings());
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

Extent range_extent(Oid, std::string_view stored) {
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

Extent network_extent(Oid, std::string_view stored) {
    const NetworkAddress address = load_network(stored);
    return {.low = {address_coordinate(address.with_host_bits(address.bits, false))},
            .high = {address_coordinate(address.with_host_bits(address.bits, true))}};
}

Extent shape_extent(Oid type, std::string_view stored) {
    if (type == kPointType) return points_extent(std::array{load_shape<Point>(stored)});
    if (type == kPolygonType) return points_extent(load_shape<Polygon>(stored).points);
    if (type == kBoxType) {
        const auto [high, low] = load_shape<Box>(stored);
        return points_extent(std::array{high, low});
    }
    const auto [center, radius] = load_shape<Circle>(stored);
    // The operators of circles round their distances, which matters for large numbers.
    const double reach =
        std::fabs(radius) + (std::fabs(radius) + std::fabs(center.x) + std::fabs(center.y)) * 1e-15;
    return points_extent(std::array{Point{center.x - reach, center.y - reach},
                                    Point{center.x + reach, center.y + reach}});
}

using enum SpatialTest;
constexpr SpatialCall kRangeCalls[] = {{"=", kWithin, kWithin},
                                       {"&&", kOverlaps, kOverlaps},
                                       {"-|-", kOverlaps, kOverlaps},
                                       {"~=", kWithin, kWithin},
                                       {"@>", kContains, kWithin},
                                       {"<@", kWithin, kContains},
                                       {"<<", kStrictlyLeft, kStrictlyRight},
                                       {"&<", kLeft, kRight},
                                       {">>", kStrictlyRight, kStrictlyLeft},
                                       {"&>", kRight, kLeft},
                                       {"<<|", kBelow, kAbove},
                                       {"&<|", kBelow, kAbove},
                                       {"<^", kBelow, kAbove},
                                       {"|>>", kAbove, kBelow},
                                       {"|&>", kAbove, kBelow},
                                       {">^", kAbove, kBelow}};
constexpr SpatialCall kNetworkCalls[] = {{"=", kWithin, kWithin},    {"&&", kOverlaps, kOverlaps},
                                         {">>", kContains, kWithin}, {">>=", kContains, kWithin},
                                         {"<<", kWithin, kContains}, {"<<=", kWithin, kContains}};

constexpr SpatialClass kRangeClass{range_extent, kRangeCalls, false};
constexpr SpatialClass kNetworkClass{network_extent, kNetworkCalls, false};
/// Shapes have the operators of ranges except =, which compares areas.
constexpr SpatialClass kShapeClass{.extent = shape_extent,
                                   .calls = std::span(kRangeCalls).subspan(1),
                                   .same = "~=",
                                   .distance = "<->"};

}  // namespace

const SpatialClass* spatial_class_of(Oid type) {
    type = base_type({type}).oid;
    if (find_range_type(type)) return &kRangeClass;
    if (type == kInetType || type == kCidrType) return &kNetworkClass;
    if (type == kPointType || type == kBoxType || type == kPolygonType || type == kCircleType)
        return &kShapeClass;
    const NativeType* native = type >= kFirstUserOid ? native_type_of(type_info(type)) : nullptr;
    return native ? native->spatial : nullptr;
}

bool is_spatial_operand(Oid indexed, Oid operand) {
    const SpatialClass* spatial = spatial_class_of(indexed);
    if (!spatial) return false;
    const RangeTypeInfo* range = find_range_type(base_type({indexed}).oid);
    // ExtentReader would not map an element with a class of its own as a bound of the range.
    const bool is_element = range && range->element == base_type({operand}).oid;
    return spatial_class_of(operand) == (is_element ? nullptr : spatial);
}

const SpatialCall* find_spatial_call(std::string_view name, Oid indexed, Oid operand) {
    if (!is_spatial_operand(indexed, operand)) return nullptr;
    const std::span<const SpatialCall> calls = spatial_class_of(indexed)->calls;
    const auto found = std::ranges::find(calls, name, &SpatialCall::name);
    return found == calls.end() ? nullptr : &*found;
}

Extent extent_of(Oid type, Datum value) {
    return ExtentReader(type)(value);
}

ExtentReader::ExtentReader(Oid type) : type_(base_type({type}).oid) {
    if (const SpatialClass* spatial = spatial_class_of(type_)) extent_ = spatial->extent;
}

ExtentReader::ExtentReader(Oid type, Oid indexed) : ExtentReader(type) {
    const SpatialClass* spatial = spatial_class_of(type_);
    if (!spatial) range_ = find_range_type(base_type({indexed}).oid);
    if (spatial && spatial->operand_extent) extent_ = spatial->operand_extent;
}

Extent ExtentReader::operator()(Datum value) const {
    if (extent_) return extent_(type_, value.as<std::string_view>());
    if (!range_ && !type_info(type_).encode_key) return Extent::everything(1);
    const Coordinate at =
        range_ ? bound_coordinate(*range_, value) : element_coordinate(type_, value);
    return {.low = {at}, .high = {at}};
}

}  // namespace aerolith
