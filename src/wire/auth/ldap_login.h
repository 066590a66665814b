#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The options of pg_hba.conf that begin with "ldap" (PostgreSQL 15 manual, 21.10), all but ldapurl.
struct LdapOptions {
    std::string server, port, scheme, tls;
    std::string prefix, suffix;  // of the user's name
    std::string base_dn, bind_dn, bind_password, search_attribute, search_filter;  // to find it

    /// False: there is none of the name.
    bool set(std::string_view name, std::string value);
    /// F0000: they do not go together.
    Status check() const;
};

/// Binds as the user. The error is for the log, not for the client. Blocks its thread, for some seconds a server
/// at most.
Status check_ldap_password(const LdapOptions& options, const std::string& user,
                           const std::string& password);

}  // namespace aerolith
