#pragma once

#include <functional>
#include <span>

#include "runtime/wait.h"
#include "wire/auth/auth_file.h"

namespace aerolith {

/// Returns the verified host name of the client, or an empty string if it has none.
using HostNameLookup = std::function<Result<std::string>()>;

/// The client addresses to which a pg_hba.conf rule applies. IP addresses are 4 or 16 bytes.
struct HbaAddress {
    enum class Kind : std::uint8_t { kAll, kNetwork, kSameHost, kSameNetwork, kHostName };

    Kind kind = Kind::kAll;
    std::string text;  ///< the keyword or host name; empty for kNetwork
    std::string network, mask;

    /// Parses the address, and the netmask if it is a separate field, and removes them from `fields`. Fails with F0000.
    static Result<HbaAddress> take(std::span<const AuthField>& fields);
    Result<bool> matches(std::string_view address, const HostNameLookup& host_name) const;
};

/// Returns the text of an IP address.
std::string ip_address_text(std::string_view bytes);
/// Returns the name of `address` if that name also resolves to `address`, and an empty string otherwise. Parks the
/// fiber, and fails like LoginCalls::run().
Result<std::string> look_up_host_name(std::string address, CancelToken& cancel);

}  // namespace aerolith
