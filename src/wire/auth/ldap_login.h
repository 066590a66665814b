#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The LDAP options of a pg_hba.conf rule (PostgreSQL 15 manual, section 21.10). ldapurl is not supported.
struct LdapOptions {
    std::string server, port, scheme, tls;
    std::string prefix, suffix;  // for simple bind mode
    std::string base_dn, bind_dn, bind_password, search_attribute, search_filter;  // search+bind

    /// Sets the option `name`, such as "ldapserver". Returns false if there is no such option.
    bool set(std::string_view name, const std::string& value);
    /// Fails with F0000 if an option is invalid, a required one is missing, or two conflict.
    Status check() const;
};

/// Checks `password` by binding to the LDAP server as `user`. The error is meant for the server log and must not be
/// sent to the client. Blocks the calling thread; each connection attempt and operation times out after 10 seconds.
Status check_ldap_password(const LdapOptions& options, const std::string& user,
                           const std::string& password);

}  // namespace aerolith
