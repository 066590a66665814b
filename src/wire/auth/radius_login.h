#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The options of a `radius` rule (PostgreSQL 18 manual, section 20.11). The first four are lists with commas.
struct RadiusOptions {
    std::string servers, secrets, ports = "1812", identifiers = "postgresql";
    std::string requires_signature =
        "1";  ///< whether an Access-Accept needs a Message-Authenticator

    /// Sets the option `name`, such as "radiusservers". Returns false if there is no such option.
    bool set(std::string_view name, const std::string& value);
    /// Fails with F0000 if an option is invalid, a required one is missing, or the lists do not correspond.
    Status check() const;
};

/// Asks the servers in order until one accepts or rejects `password`. Fails with 08006 if none does. The error is for
/// the server log. Blocks the calling thread; each server has 3 seconds to respond.
Status check_radius_password(const RadiusOptions& options, const std::string& user,
                             const std::string& password);

}  // namespace aerolith
