#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// An inet or cidr value: an IP address and its network prefix length (`bits`). The storage format is `bits (u8) |
/// address`, where the address has 4 bytes for IPv4 and 16 for IPv6.
struct NetworkAddress {
    static constexpr std::size_t kIpv4 = 4, kIpv6 = 16;

    std::size_t size = kIpv4;
    int bits = 0;
    std::array<std::uint8_t, kIpv6> bytes{};

    int max_bits() const { return static_cast<int>(size * 8); }
    /// Returns a copy in which all bits from position `from` on are set to 1 if `ones`, and otherwise to 0.
    NetworkAddress with_host_bits(int from, bool ones) const;
};

NetworkAddress load_network(std::string_view stored);
void store_network(const NetworkAddress& address, std::string& out);

/// Returns true if the first `bits` bits of the addresses are equal. REQUIRES: a.size == b.size.
bool same_bits(const NetworkAddress& a, const NetworkAddress& b, int bits);
int compare_networks(const NetworkAddress& a, const NetworkAddress& b);

/// Parses an inet or cidr value. A cidr must have no bits set after its prefix, and a missing prefix length is
/// inferred. Fails with 22P02.
Result<NetworkAddress> parse_network(std::string_view text, bool is_cidr);
/// Appends the address without its prefix length.
void print_host(const NetworkAddress& address, std::string& out);

/// Fails with 22P02 if `address` has bits set after its network prefix. `text` is quoted in the error.
Status check_cidr(const NetworkAddress& address, std::string_view text);

}  // namespace aerolith
