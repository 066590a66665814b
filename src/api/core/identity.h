#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/oid.h"

namespace aerolith::api {

/// The network origin of a request, which pg_hba.conf is matched against.
struct ClientAddress {
    std::string host;  ///< numeric, such as "127.0.0.1" or "::1"
    int port = -1;
    bool is_encrypted = false;
};

/// The sessions that a client of the console asks for. The default is that of the API.
struct SessionTarget {
    std::string database;  ///< empty for ApiOptions::database
    /// Fixes search_path and the output formats, which the owner of the database could otherwise choose.
    bool has_fixed_settings = false;
    /// Sets read_from to local, with which a superuser needs no leader.
    bool reads_locally = false;
};

/// An authenticated client. It is immutable, small, and holds no session. Only Gateway::authenticate() creates one.
struct Identity {
    std::string role;
    Oid role_id = kInvalidOid;
    std::string claims;  ///< the JSON object in the setting request.jwt.claims
    bool is_anonymous = false;
    std::uint64_t max_request_bytes = 0;  ///< the role's limit for a buffered body or a message
    std::uint64_t max_import_bytes = 0;   ///< the role's limit for a streamed body
};
using IdentityPtr = std::shared_ptr<const Identity>;

}  // namespace aerolith::api
