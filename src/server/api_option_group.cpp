#include "server/api_option_group.h"

#include <CLI/CLI.hpp>

namespace aerolith {

void add_api_options(CLI::App& command, api::ApiOptions& options) {
    CLI::Option* port =
        command.add_option("--api-port", options.port,
                           "TCP port of the document, REST and GraphQL API, which is disabled "
                           "without this option; uses TLS with --certificate");
    const auto add = [&](const char* name, auto& value, const char* help) {
        return command.add_option(name, value, help)->needs(port);
    };
    const auto add_list = [&](const char* name, std::vector<std::string>& values,
                              const char* help) {
        return add(name, values, help)->delimiter(',')->allow_extra_args(false);
    };
    const auto add_limit = [&](const char* name, int& value, const char* help) {
        add(name, value, help)->check(CLI::Range(1, 1000000))->capture_default_str();
    };
    port->check(CLI::Range(1, 65535));
    port->needs(
        add_list("--api-schemas", options.schemas,
                 "Schemas that the API exposes, separated by commas; the first is the default"));
    add("--api-grpc-port", options.grpc_port,
        "TCP port of the gRPC service, which is disabled without this option")
        ->check(CLI::Range(1, 65535));
    add("--api-database", options.database, "Database that the API serves")->capture_default_str();
    add_list("--api-listen", options.listen,
             "IP addresses of the API, separated by commas; * for all (default: 127.0.0.1)");
    add("--api-anonymous-role", options.anonymous_role,
        "Role for API requests without credentials (default: they are rejected)");
    add_list("--api-cors-origins", options.origins,
             "Origins of the web pages that may call the API, such as https://app.example.com, "
             "separated by commas; * for all");
    add_list(
        "--api-hosts", options.hosts,
        "DNS names under which the API is reached without TLS, separated by commas; * for all");
    add_limit("--api-max-connections", options.max_connections,
              "Maximum number of HTTP and WebSocket connections to the API");
    add_limit(
        "--api-max-sessions", options.max_sessions,
        "Maximum number of database sessions for API requests; one role can use half of them");
    add_limit("--api-timeout", options.timeout_seconds,
              "Seconds that the API waits for a stalled client or a free session");

    api::JwtOptions& jwt = options.jwt;
    add("--api-jwt-secret-file", jwt.secret_file,
        "File with the shared secret of JWTs, at least 32 bytes long");
    add("--api-jwks-url", jwt.jwks_url,
        "URL of the key set that verifies JWTs: https:// or file://");
    CLI::Option* audience =
        add("--api-jwt-audience", jwt.audience, "Audience that a JWT must name");
    add("--api-oidc-issuer", jwt.issuer,
        "URL of the OpenID Connect provider whose JWTs are accepted")
        ->needs(audience);
    add("--api-jwt-role-claim", jwt.role_claim,
        "Claim of a JWT that names its role; dots select a nested claim")
        ->capture_default_str();
    add_list("--api-jwt-roles", jwt.roles, "Roles that a JWT may name, separated by commas");
    add("--api-jwt-default-role", jwt.default_role, "Role for a JWT without the role claim");
}

}  // namespace aerolith
