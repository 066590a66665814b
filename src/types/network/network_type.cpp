#include "types/behaviours.h"
#include "types/network/network_address.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr char kWireIpv4 = 2, kWireIpv6 = 3;

NetworkAddress address_of(Datum value) {
    return load_network(value.as<std::string_view>());
}

template <bool is_cidr>
Result<Datum> parse_network_datum(std::string_view text, std::int32_t, const FormatSettings&,
                                  std::string& bytes) {
    store_network(TRY(parse_network(text, is_cidr)), bytes);
    return Datum();
}

template <bool is_cidr>
void print_network_datum(Datum value, const FormatSettings&, std::string& out) {
    const NetworkAddress address = address_of(value);
    print_host(address, out);
    if (is_cidr || address.bits != address.max_bits())
        fmt::format_to(std::back_inserter(out), "/{}", address.bits);
}

/// Wire format: address family, prefix length, cidr flag, address size, address.
template <bool is_cidr>
void send_network_datum(Datum value, std::string& out) {
    const NetworkAddress address = address_of(value);
    out += address.size == NetworkAddress::kIpv4 ? kWireIpv4 : kWireIpv6;
    out += static_cast<char>(address.bits);
    out += static_cast<char>(is_cidr);
    out += static_cast<char>(address.size);
    out.append(reinterpret_cast<const char*>(address.bytes.data()), address.size);
}

template <bool is_cidr>
Result<Datum> receive_network_datum(std::string_view wire, std::int32_t, std::string& bytes) {
    constexpr std::size_t kHeader = 4;
    constexpr std::string_view kType = is_cidr ? "cidr" : "inet";
    if (wire.size() < kHeader) return truncated_binary();
    auto refused = [&](std::string_view what) {
        return error(SqlState::kInvalidBinaryRepresentation, "invalid {} in external \"{}\" value",
                     what, kType);
    };
    NetworkAddress address;
    if (wire[0] != kWireIpv4 && wire[0] != kWireIpv6) return refused("address family");
    address.size = wire[0] == kWireIpv4 ? NetworkAddress::kIpv4 : NetworkAddress::kIpv6;
    address.bits = static_cast<std::uint8_t>(wire[1]);
    if (address.bits > address.max_bits()) return refused("bits");
    if (static_cast<std::uint8_t>(wire[3]) != address.size) return refused("length");
    TRY(check_binary_size(wire.substr(kHeader), address.size));
    std::copy_n(wire.begin() + kHeader, address.size, address.bytes.begin());
    if (is_cidr && !check_cidr(address, {}).ok()) {
        return Error(SqlState::kInvalidBinaryRepresentation, "invalid external \"cidr\" value")
            .detail("Value has bits set to right of mask.");
    }
    store_network(address, bytes);
    return Datum();
}

int compare_network_datum(Datum left, Datum right) {
    return compare_networks(address_of(left), address_of(right));
}

std::uint64_t hash_network_datum(Datum value) {
    return hash_bytes(value.as<std::string_view>());
}

/// Key order: address size, network, prefix length, full address.
void encode_network_key(Datum value, std::string& out) {
    const NetworkAddress address = address_of(value);
    auto append = [&](const NetworkAddress& part) {
        out.append(reinterpret_cast<const char*>(part.bytes.data()), part.size);
    };
    out += static_cast<char>(address.size);
    append(address.with_host_bits(address.bits, false));
    out += static_cast<char>(address.bits);
    append(address);
}

template <bool is_cidr>
void describe_network(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse_network_datum<is_cidr>;
    type.print = print_network_datum<is_cidr>;
    type.receive = receive_network_datum<is_cidr>;
    type.send = send_network_datum<is_cidr>;
    type.compare = compare_network_datum;
    type.hash = hash_network_datum;
    type.encode_key = encode_network_key;
}

}  // namespace

void describe_inet(TypeInfo& type) {
    describe_network<false>(type);
}
void describe_cidr(TypeInfo& type) {
    describe_network<true>(type);
}

}  // namespace aerolith
