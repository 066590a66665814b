#include <array>

#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/network/network_address.h"

namespace aerolith {
namespace {

void broadcast(std::string_view value, std::string& out) {
    const NetworkAddress address = load_network(value);
    store_network(address.with_host_bits(address.bits, true), out);
}

void network(std::string_view value, std::string& out) {
    const NetworkAddress address = load_network(value);
    store_network(address.with_host_bits(address.bits, false), out);
}

/// Computes the netmask or, if `of_host` is true, the host mask.
template <bool of_host>
void mask(std::string_view value, std::string& out) {
    NetworkAddress address = load_network(value);
    const int bits = address.bits;
    address.bits = address.max_bits();
    address = address.with_host_bits(0, !of_host).with_host_bits(bits, of_host);
    store_network(address, out);
}
std::int32_t address_family(std::string_view value) {
    return load_network(value).size == NetworkAddress::kIpv4 ? 4 : 6;
}
std::int32_t mask_length(std::string_view value) {
    return load_network(value).bits;
}

void host(std::string_view value, std::string& out) {
    print_host(load_network(value), out);
}
void network_text(std::string_view value, std::string& out) {
    const NetworkAddress address = load_network(value);
    print_host(address, out);
    fmt::format_to(std::back_inserter(out), "/{}", address.bits);
}
void abbreviate_inet(std::string_view value, std::string& out) {
    const NetworkAddress address = load_network(value);
    print_host(address, out);
    if (address.bits != address.max_bits())
        fmt::format_to(std::back_inserter(out), "/{}", address.bits);
}

/// Prints the 16-bit groups of the network prefix, omitting the longest run of zeros.
void abbreviate_ipv6(const NetworkAddress& address, std::string& out) {
    const int words = std::max(2, (address.bits + 15) / 16);
    auto word = [&](int at) {
        const auto byte = static_cast<std::size_t>(at) * 2;
        return address.bytes[byte] << 8 | address.bytes[byte + 1];
    };
    int zeros_at = 0, zeros = 0;
    for (int at = 0, run = 0; at < words; ++at) {
        run = word(at) ? 0 : run + 1;
        if (run <= zeros) continue;
        zeros = run;
        zeros_at = at + 1 - run;
    }
    for (int at = 0; at < words; ++at) {
        if (zeros && at == zeros_at) {
            at += zeros - 1;
            out += at == words - 1 ? "::" : ":";
            continue;
        }
        if (at) out += ':';
        fmt::format_to(std::back_inserter(out), "{:x}", word(at));
    }
}

void abbreviate_cidr(std::string_view value, std::string& out) {
    const NetworkAddress address = load_network(value);
    if (address.size == NetworkAddress::kIpv6) {
        abbreviate_ipv6(address, out);
    } else {
        const int octets = std::max(1, (address.bits + 7) / 8);
        for (int at = 0; at < octets; ++at) {
            if (at) out += '.';
            out += std::to_string(address.bytes[static_cast<std::size_t>(at)]);
        }
    }
    fmt::format_to(std::back_inserter(out), "/{}", address.bits);
}

Result<NetworkAddress> with_mask(std::string_view value, std::int32_t bits) {
    NetworkAddress address = load_network(value);
    if (bits == -1) bits = address.max_bits();
    if (bits < 0 || bits > address.max_bits())
        return error(SqlState::kInvalidParameterValue, "invalid mask length: {}", bits);
    address.bits = bits;
    return address;
}
Status set_inet_mask(std::string_view value, std::int32_t bits, std::string& out) {
    store_network(TRY(with_mask(value, bits)), out);
    return {};
}
Status set_cidr_mask(std::string_view value, std::int32_t bits, std::string& out) {
    const NetworkAddress address = TRY(with_mask(value, bits));
    store_network(address.with_host_bits(address.bits, false), out);
    return {};
}

bool same_family(std::string_view left, std::string_view right) {
    return left.size() == right.size();
}

Status merge(std::string_view left, std::string_view right, std::string& out) {
    if (!same_family(left, right))
        return Error(SqlState::kInvalidParameterValue,
                     "cannot merge addresses from different families");
    NetworkAddress merged = load_network(left);
    const NetworkAddress other = load_network(right);
    int bits = std::min(merged.bits, other.bits);
    while (!same_bits(merged, other, bits)) --bits;
    merged.bits = bits;
    store_network(merged.with_host_bits(bits, false), out);
    return {};
}

/// Returns true if the left network contains the right one and, if `strictly` is true, is larger.
template <bool strictly>
bool contains_network(std::string_view left, std::string_view right) {
    if (!same_family(left, right)) return false;
    const NetworkAddress outer = load_network(left), inner = load_network(right);
    const bool fits = strictly ? outer.bits < inner.bits : outer.bits <= inner.bits;
    return fits && same_bits(outer, inner, outer.bits);
}
bool networks_overlap(std::string_view left, std::string_view right) {
    return contains_network<false>(left, right) || contains_network<false>(right, left);
}

void invert(std::string_view value, std::string& out) {
    NetworkAddress address = load_network(value);
    for (std::size_t i = 0; i < address.size; ++i)
        address.bytes[i] = static_cast<std::uint8_t>(~address.bytes[i]);
    store_network(address, out);
}

template <bool is_and>
Status combine_bits(std::string_view left, std::string_view right, std::string& out) {
    if (!same_family(left, right))
        return error(SqlState::kInvalidParameterValue, "cannot {} inet values of different sizes",
                     is_and ? "AND" : "OR");
    NetworkAddress address = load_network(left);
    const NetworkAddress other = load_network(right);
    for (std::size_t i = 0; i < address.size; ++i) {
        const int a = address.bytes[i], b = other.bytes[i];
        address.bytes[i] = static_cast<std::uint8_t>(is_and ? a & b : a | b);
    }
    address.bits = std::max(address.bits, other.bits);
    store_network(address, out);
    return {};
}

Error out_of_range() {
    return Error(SqlState::kNumericValueOutOfRange, "result is out of range");
}

using Wide = unsigned __int128;

Wide number_of(const NetworkAddress& address) {
    Wide number = 0;
    for (std::size_t i = 0; i < address.size; ++i) number = number << 8 | address.bytes[i];
    return number;
}

Status move_address(std::string_view value, std::int64_t distance, bool back, std::string& out) {
    NetworkAddress address = load_network(value);
    const Wide from = number_of(address);
    const bool is_less = (distance < 0) != back;
    const Wide size =
        distance < 0 ? Wide{0} - static_cast<Wide>(distance) : static_cast<Wide>(distance);
    Wide to = is_less ? from - size : from + size;
    const bool wraps = is_less ? size > from : to < from;
    const bool is_too_large = address.size == NetworkAddress::kIpv4 && to >> 32 != 0;
    if (wraps || is_too_large) return out_of_range();
    for (std::size_t i = address.size; i-- > 0; to >>= 8)
        address.bytes[i] = static_cast<std::uint8_t>(to);
    store_network(address, out);
    return {};
}
Status add_distance(std::string_view value, std::int64_t distance, std::string& out) {
    return move_address(value, distance, false, out);
}
Status add_to_distance(std::int64_t distance, std::string_view value, std::string& out) {
    return move_address(value, distance, false, out);
}
Status subtract_distance(std::string_view value, std::int64_t distance, std::string& out) {
    // PostgreSQL negates the distance, which leaves the smallest one as it is.
    return move_address(value, distance, distance != std::numeric_limits<std::int64_t>::min(), out);
}

Result<std::int64_t> network_distance(std::string_view left, std::string_view right) {
    if (!same_family(left, right))
        return Error(SqlState::kInvalidParameterValue,
                     "cannot subtract inet values of different sizes");
    const Wide from = number_of(load_network(right)), to = number_of(load_network(left));
    constexpr Wide kMax = std::numeric_limits<std::int64_t>::max();
    // As in PostgreSQL, the difference of IPv6 addresses wraps around.
    if (to - from > kMax && from - to > kMax + 1) return out_of_range();
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(to - from));
}

constexpr std::string_view kGreaterOf = "The greater of two network addresses.",
                           kLesserOf = "The lesser of two network addresses.";

template <bool greater>
std::string_view choose(std::string_view left, std::string_view right) {
    const int order = compare_networks(load_network(left), load_network(right));
    return (greater ? order > 0 : order < 0) ? left : right;
}

constexpr FunctionSpec kInetFunctions[] = {
    function(598, "abbrev(inet) -> text", vectorise<abbreviate_inet>,
             "Abbreviated text form of a network address.",
             {"SELECT abbrev('10.1.0.0/32'::inet)", "10.1.0.0"}),
    function(599, "abbrev(cidr) -> text", vectorise<abbreviate_cidr>,
             "Abbreviated text form of a network address.",
             {"SELECT abbrev('10.1.0.0/16'::cidr)", "10.1/16"}),
    function(698, "broadcast(inet) -> inet", vectorise<broadcast>,
             "Broadcast address of the address's network.",
             {"SELECT broadcast('192.168.1.5/24')", "192.168.1.255/24"}),
    function(711, "family(inet) -> integer", vectorise<address_family>,
             "Address family: 4 for IPv4 or 6 for IPv6.", {"SELECT family('::1')", "6"}),
    function(699, "host(inet) -> text", vectorise<host>, "IP address as text, without the netmask.",
             {"SELECT host('192.168.1.0/24')", "192.168.1.0"}),
    function(1362, "hostmask(inet) -> inet", vectorise<mask<true>>,
             "Host mask of the address's network.",
             {"SELECT hostmask('192.168.23.20/30')", "0.0.0.3"}),
    function(4063, "inet_merge(inet, inet) -> cidr", vectorise<merge>,
             "Smallest network that contains both given networks.",
             {"SELECT inet_merge('192.168.1.5/24', '192.168.2.5/24')", "192.168.0.0/22"}),
    function(4071, "inet_same_family(inet, inet) -> boolean", vectorise<same_family>,
             "Tests whether two addresses belong to the same IP family.",
             {"SELECT inet_same_family('192.168.1.5/24', '::1')", "f"}),
    function(697, "masklen(inet) -> integer", vectorise<mask_length>, "Netmask length in bits.",
             {"SELECT masklen('192.168.1.5/24')", "24"}),
    function(696, "netmask(inet) -> inet", vectorise<mask<false>>,
             "Netmask of the address's network.",
             {"SELECT netmask('192.168.1.5/24')", "255.255.255.0"}),
    function(683, "network(inet) -> cidr", vectorise<network>,
             "Network part of an address, with the host bits set to zero.",
             {"SELECT network('192.168.1.5/24')", "192.168.1.0/24"}),
    function(605, "set_masklen(inet, integer) -> inet", vectorise<set_inet_mask>,
             "Sets the netmask length of an address.",
             {"SELECT set_masklen('192.168.1.5/24'::inet, 16)", "192.168.1.5/16"}),
    function(635, "set_masklen(cidr, integer) -> cidr", vectorise<set_cidr_mask>,
             "Sets the netmask length of a network and clears the bits after it.",
             {"SELECT set_masklen('192.168.1.0/24'::cidr, 16)", "192.168.0.0/16"}),
    function(730, "text(inet) -> text", vectorise<network_text>,
             "IP address and netmask length as text.",
             {"SELECT text('192.168.1.5'::inet)", "192.168.1.5/32"}),
    internal(1715, "cidr(inet) -> cidr", vectorise<network>),
    internal(2627, "inetnot(inet) -> inet", vectorise<invert>),
    internal(2628, "inetand(inet, inet) -> inet", vectorise<combine_bits<true>>),
    internal(2629, "inetor(inet, inet) -> inet", vectorise<combine_bits<false>>),
    internal(2630, "inetpl(inet, bigint) -> inet", vectorise<add_distance>),
    internal(2631, "int8pl_inet(bigint, inet) -> inet", vectorise<add_to_distance>),
    internal(2632, "inetmi_int8(inet, bigint) -> inet", vectorise<subtract_distance>),
    internal(2633, "inetmi(inet, inet) -> bigint", vectorise<network_distance>),
    internal(927, "network_sub(inet, inet) -> boolean", vectorise<swapped<contains_network<true>>>),
    internal(928, "network_subeq(inet, inet) -> boolean",
             vectorise<swapped<contains_network<false>>>),
    internal(929, "network_sup(inet, inet) -> boolean", vectorise<contains_network<true>>),
    internal(930, "network_supeq(inet, inet) -> boolean", vectorise<contains_network<false>>),
    internal(3551, "network_overlap(inet, inet) -> boolean", vectorise<networks_overlap>),
    internal(3562, "network_larger(inet, inet) -> inet", vectorise<choose<true>>, kGreaterOf),
    internal(3563, "network_smaller(inet, inet) -> inet", vectorise<choose<false>>, kLesserOf),
};

}  // namespace

std::span<const FunctionSpec> inet_functions() {
    return kInetFunctions;
}

}  // namespace aerolith
