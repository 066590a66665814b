#include "types/network/network_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <cstring>

#include "common/assert.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Consumes a decimal number. Returns -1 if there is none or it exceeds `limit`.
int read_number(std::string_view& text, int limit) {
    int value = 0;
    std::size_t digits = 0;
    for (; digits < text.size() && text[digits] >= '0' && text[digits] <= '9'; ++digits) {
        value = value * 10 + (text[digits] - '0');
        if (value > limit) return -1;
    }
    text.remove_prefix(digits);
    return digits ? value : -1;
}

bool read_hexadecimal(std::string_view digits, NetworkAddress& address, std::size_t& octets) {
    if (digits.empty() || digits.size() > 2 * NetworkAddress::kIpv4) return false;
    for (; !digits.empty(); digits.remove_prefix(std::min<std::size_t>(digits.size(), 2))) {
        const std::string_view pair = digits.substr(0, 2);
        unsigned value = 0;
        const char* end = std::from_chars(pair.data(), pair.data() + pair.size(), value, 16).ptr;
        if (end != pair.data() + pair.size()) return false;
        if (pair.size() == 1) value <<= 4;
        address.bytes[octets++] = static_cast<std::uint8_t>(value);
    }
    return true;
}

bool read_octets(std::string_view text, NetworkAddress& address, std::size_t& octets) {
    for (;;) {
        const int octet = read_number(text, 255);
        if (octet < 0 || octets == NetworkAddress::kIpv4) return false;
        address.bytes[octets++] = static_cast<std::uint8_t>(octet);
        if (text.empty()) return true;
        if (text[0] != '.') return false;
        text.remove_prefix(1);
    }
}

/// Returns the classful prefix length implied by the first byte, widened to cover all octets that were written.
int bits_by_class(std::uint8_t first, std::size_t octets) {
    constexpr std::uint8_t kB = 128, kC = 192, kMulticast = 224, kReserved = 240;
    int bits = first >= kReserved    ? 32
               : first >= kMulticast ? 8
               : first >= kC         ? 24
               : first >= kB         ? 16
                                     : 8;
    bits = std::max(bits, static_cast<int>(octets * 8));
    return bits == 8 && first == kMulticast ? 4 : bits;
}

bool read_ipv4(std::string_view text, int bits, bool is_cidr, NetworkAddress& address) {
    std::size_t octets = 0;
    const bool is_hexadecimal = is_cidr && (text.starts_with("0x") || text.starts_with("0X"));
    const bool is_read = is_hexadecimal ? read_hexadecimal(text.substr(2), address, octets)
                                        : read_octets(text, address, octets);
    if (!is_read || bits > address.max_bits()) return false;
    if (bits < 0 && octets == NetworkAddress::kIpv4)
        bits = address.max_bits();
    else if (bits < 0 && !is_cidr)
        return false;
    address.bits = bits >= 0 ? bits : bits_by_class(address.bytes[0], octets);
    return true;
}

bool read_ipv6(std::string_view text, int bits, NetworkAddress& address) {
    address.size = NetworkAddress::kIpv6;
    address.bits = bits < 0 ? address.max_bits() : bits;
    return address.bits <= address.max_bits() &&
           inet_pton(AF_INET6, std::string(text).c_str(), address.bytes.data()) == 1;
}

}  // namespace

NetworkAddress NetworkAddress::with_host_bits(int from, bool ones) const {
    NetworkAddress changed = *this;
    for (int bit = from; bit < max_bits(); ++bit) {
        const auto mask = static_cast<std::uint8_t>(0x80 >> (bit % 8));
        std::uint8_t& byte = changed.bytes[static_cast<std::size_t>(bit / 8)];
        byte = static_cast<std::uint8_t>(ones ? byte | mask : byte & ~mask);
    }
    return changed;
}

NetworkAddress load_network(std::string_view stored) {
    NetworkAddress address;
    address.size = stored.size() - 1;
    ASSERT(address.size == NetworkAddress::kIpv4 || address.size == NetworkAddress::kIpv6);
    address.bits = static_cast<std::uint8_t>(stored[0]);
    std::memcpy(address.bytes.data(), stored.data() + 1, address.size);
    return address;
}

void store_network(const NetworkAddress& address, std::string& out) {
    out += static_cast<char>(address.bits);
    out.append(reinterpret_cast<const char*>(address.bytes.data()), address.size);
}

bool same_bits(const NetworkAddress& a, const NetworkAddress& b, int bits) {
    return a.with_host_bits(bits, false).bytes == b.with_host_bits(bits, false).bytes;
}

int compare_networks(const NetworkAddress& a, const NetworkAddress& b) {
    auto order = [](auto left, auto right) { return left < right ? -1 : left > right; };
    if (a.size != b.size) return order(a.size, b.size);
    const int bits = std::min(a.bits, b.bits);
    if (int by_network =
            order(a.with_host_bits(bits, false).bytes, b.with_host_bits(bits, false).bytes))
        return by_network;
    return a.bits != b.bits ? order(a.bits, b.bits) : order(a.bytes, b.bytes);
}

Result<NetworkAddress> parse_network(std::string_view text, bool is_cidr) {
    auto refused = [&] { return invalid_text(is_cidr ? "cidr" : "inet", text); };
    const std::size_t slash = std::min(text.find('/'), text.size());
    const std::string_view host = text.substr(0, slash);
    int bits = -1;
    if (slash < text.size()) {
        std::string_view number = text.substr(slash + 1);
        bits = read_number(number, 128);
        if (bits < 0 || !number.empty()) return refused();
    }
    NetworkAddress address;
    const bool is_ipv6 = host.find(':') != std::string_view::npos;
    if (!(is_ipv6 ? read_ipv6(host, bits, address) : read_ipv4(host, bits, is_cidr, address)))
        return refused();
    if (is_cidr) TRY(check_cidr(address, text));
    return address;
}

void print_host(const NetworkAddress& address, std::string& out) {
    char text[INET6_ADDRSTRLEN];
    const int family = address.size == NetworkAddress::kIpv4 ? AF_INET : AF_INET6;
    out += inet_ntop(family, address.bytes.data(), text, sizeof text);
}

Status check_cidr(const NetworkAddress& address, std::string_view text) {
    if (address.with_host_bits(address.bits, false).bytes == address.bytes) return {};
    return error(SqlState::kInvalidTextRepresentation, "invalid cidr value: \"{}\"", text)
        .detail("Value has bits set to right of mask.");
}

}  // namespace aerolith
