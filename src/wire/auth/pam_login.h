#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The options of a `pam` rule (PostgreSQL 18 manual, section 20.13).
struct PamOptions {
    std::string service = "postgresql", use_host_name = "0";

    /// Sets the option `name`. Returns false if there is no such option.
    bool set(std::string_view name, const std::string& value);
    /// Fails with F0000 if an option is invalid.
    Status check() const;
};

/// Runs the `auth` and `account` modules of a PAM service. `remote_host` is empty for the Unix socket. The error is for
/// the server log. Blocks the calling thread for as long as the modules take.
Status check_pam_password(const std::string& service, const std::string& remote_host,
                          const std::string& user, const std::string& password);

}  // namespace aerolith
