#include "wire/auth/hba_address.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <strings.h>

#include "common/number_spelling.h"
#include "common/uri_text.h"
#include "wire/auth/login_call.h"

namespace aerolith {
namespace {

std::string mask_of_bits(std::size_t bytes, int bits) {
    std::string mask(bytes, '\0');
    for (int i = 0; i < bits; ++i) mask[i / 8] = static_cast<char>(mask[i / 8] | (0x80 >> i % 8));
    return mask;
}

bool is_in_network(std::string_view address, std::string_view network, std::string_view mask) {
    if (address.empty() || address.size() != network.size() || address.size() != mask.size())
        return false;
    for (std::size_t i = 0; i < address.size(); ++i) {
        if ((address[i] & mask[i]) != (network[i] & mask[i])) return false;
    }
    return true;
}

std::string_view bytes_of_socket_address(const sockaddr* address) {
    const auto* bytes = reinterpret_cast<const char*>(address);
    if (address && address->sa_family == AF_INET)
        return {bytes + offsetof(sockaddr_in, sin_addr), 4};
    if (address && address->sa_family == AF_INET6)
        return {bytes + offsetof(sockaddr_in6, sin6_addr), 16};
    return {};
}

Result<bool> is_at_own_interface(std::string_view address, bool whole_network) {
    ifaddrs* first = nullptr;
    if (getifaddrs(&first) != 0)
        return Error(SqlState::kSystemError, "could not enumerate the network interfaces");
    const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> owned(first, freeifaddrs);
    for (const ifaddrs* each = first; each; each = each->ifa_next) {
        const std::string_view own = bytes_of_socket_address(each->ifa_addr);
        const std::string_view mask = bytes_of_socket_address(each->ifa_netmask);
        if (!own.empty() && own == address) return true;
        // An interface without a netmask must not stand for all addresses.
        if (whole_network && mask.find_first_not_of('\0') != mask.npos &&
            is_in_network(address, own, mask))
            return true;
    }
    return false;
}

/// A `pattern` that begins with a dot matches a suffix.
bool matches_host_name(const std::string& pattern, const std::string& name) {
    if (name.size() < pattern.size()) return false;
    const std::size_t start = pattern.starts_with('.') ? name.size() - pattern.size() : 0;
    return strcasecmp(name.c_str() + start, pattern.c_str()) == 0;
}

using ResolvedAddresses = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

ResolvedAddresses resolve_host(const char* host, int flags) {
    const addrinfo hints{.ai_flags = flags, .ai_socktype = SOCK_STREAM};
    addrinfo* first = nullptr;
    return {getaddrinfo(host, nullptr, &hints, &first) == 0 ? first : nullptr, freeaddrinfo};
}

std::string verified_host_name(const std::string& address) {
    if (address.empty()) return "";
    const ResolvedAddresses own = resolve_host(ip_address_text(address).c_str(), AI_NUMERICHOST);
    char name[NI_MAXHOST];
    if (!own ||
        getnameinfo(own->ai_addr, own->ai_addrlen, name, sizeof name, nullptr, 0, NI_NAMEREQD) != 0)
        return "";
    // The owner of an address chooses its reverse name freely.
    const ResolvedAddresses named = resolve_host(name, 0);
    for (const addrinfo* each = named.get(); each; each = each->ai_next)
        if (bytes_of_socket_address(each->ai_addr) == address) return name;
    return "";
}

}  // namespace

std::string ip_address_text(std::string_view bytes) {
    char text[INET6_ADDRSTRLEN];
    return inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof text);
}

Result<std::string> look_up_host_name(std::string address, CancelToken& cancel) {
    static LoginCalls calls("DNS");
    return calls.run(cancel, [address = std::move(address)]() -> Result<std::string> {
        return verified_host_name(address);
    });
}

Result<HbaAddress> HbaAddress::take(std::span<const AuthField>& fields) {
    const AuthWord word = TRY(take_single_word(fields, "IP address specification", "host address"));
    if (word.is("all")) return HbaAddress{Kind::kAll, word.text};
    if (word.is("samehost")) return HbaAddress{Kind::kSameHost, word.text};
    if (word.is("samenet")) return HbaAddress{Kind::kSameNetwork, word.text};
    const std::size_t slash = word.text.find('/');
    const std::string host = word.text.substr(0, slash);
    HbaAddress address{.kind = Kind::kNetwork, .network = ip_address_bytes(host)};
    if (address.network.empty()) {
        if (host.find_first_not_of("0123456789.") == host.npos || host.find(':') != host.npos)
            return invalid_auth_line("invalid IP address \"{}\"", host);
        if (slash != std::string::npos)
            return invalid_auth_line("specifying both host name and CIDR mask is invalid: \"{}\"",
                                     word.text);
        return HbaAddress{Kind::kHostName, host};
    }
    if (slash != std::string::npos) {
        const int bits = exact_number<int>(word.text.substr(slash + 1)).value_or(-1);
        if (bits < 0 || bits > static_cast<int>(address.network.size() * 8))
            return invalid_auth_line("invalid CIDR mask in address \"{}\"", word.text);
        address.mask = mask_of_bits(address.network.size(), bits);
        return address;
    }
    const AuthWord mask = TRY(take_single_word(fields, "netmask specification", "netmask"));
    address.mask = ip_address_bytes(mask.text);
    if (address.mask.size() != address.network.size())
        return invalid_auth_line("invalid IP mask \"{}\"", mask.text);
    return address;
}

Result<bool> HbaAddress::matches(std::string_view address, const HostNameLookup& host_name) const {
    if (kind == Kind::kAll) return true;
    if (kind == Kind::kNetwork) return is_in_network(address, network, mask);
    if (kind == Kind::kHostName) return matches_host_name(text, TRY(host_name()));
    return is_at_own_interface(address, kind == Kind::kSameNetwork);
}

}  // namespace aerolith
