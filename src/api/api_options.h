#pragma once

#include <string>
#include <utility>
#include <vector>

namespace aerolith::api {

/// Specifies which JSON Web Tokens are accepted, and how they map to roles.
struct JwtOptions {
    std::string secret_file;  ///< the shared secret of HS256, HS384 and HS512
    std::string jwks_url;     ///< the public keys; if empty, they are discovered from `issuer`
    std::string issuer;
    std::string audience;
    std::string role_claim = "role";  ///< a claim name, or a path with dots
    std::vector<std::string> roles;   ///< the roles that the claim may select, by priority
    std::string default_role;         ///< for a token without the claim
};

/// The --api-* options of `aerolith start`.
struct ApiOptions {
    int port = 0;       ///< 0 disables the API
    int grpc_port = 0;  ///< 0 disables gRPC
    std::vector<std::string> listen{"127.0.0.1"};
    std::string database = "postgres";
    std::vector<std::string> schemas;
    std::string anonymous_role;
    std::vector<std::string> origins;  ///< the CORS allow-list
    std::vector<std::string> hosts;    ///< the DNS names accepted in the Host header without TLS
    int max_connections = 10000;
    int max_sessions = 100;
    int timeout_seconds = 30;  ///< for a stalled client, and for a request that waits for a session
    JwtOptions jwt;
    std::string application_name = "aerolith api";
    std::vector<std::pair<std::string, std::string>> session_settings;
};

}  // namespace aerolith::api
