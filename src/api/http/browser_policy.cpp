#include "api/http/browser_policy.h"

#include <algorithm>

#include "session/settings/settings.h"

namespace aerolith::api {
namespace {

bool is_on_allow_list(std::string_view name, const std::vector<std::string>& list) {
    return std::ranges::any_of(list, [&](const std::string& entry) {
        return entry == "*" || same_setting_word(entry, name);
    });
}

Status check_host_header(std::string_view host, const ApiOptions& options) {
    const std::string_view name = host.substr(0, host.find(':'));
    const bool is_address =
        name.starts_with('[') || name.find_first_not_of("0123456789.") == name.npos;
    if (is_address || name == "localhost" || is_on_allow_list(name, options.hosts)) return {};
    return error(SqlState::kInsufficientPrivilege, "host name \"{}\" is not allowed", name)
        .hint("Add it to the server option --api-hosts.");
}

}  // namespace

Result<bool> apply_browser_policy(Exchange& exchange, const ApiOptions& options) {
    const Request& request = exchange.request();
    const std::string_view host = request.header("host"), origin = request.header("origin");
    const bool is_encrypted = exchange.client().is_encrypted;
    // With TLS, the browser has checked the name against the certificate.
    if (!is_encrypted) TRY(check_host_header(host, options));
    if (!options.origins.empty()) exchange.set_header("Vary", "Origin");
    if (origin.empty() || origin == fmt::format("https://{}", host) ||
        (!is_encrypted && origin == fmt::format("http://{}", host)))
        return false;
    if (!is_on_allow_list(origin, options.origins))
        return error(SqlState::kInsufficientPrivilege, "origin \"{}\" is not allowed", origin)
            .hint("Add it to the server option --api-cors-origins.");
    exchange.set_header("Access-Control-Allow-Origin", origin);
    exchange.set_header("Access-Control-Expose-Headers", "*");
    if (request.method != "OPTIONS" || request.header("access-control-request-method").empty())
        return false;
    exchange.set_header("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE");
    exchange.set_header("Access-Control-Allow-Headers",
                        request.header("access-control-request-headers"));
    exchange.set_header("Access-Control-Max-Age", "600");
    TRY(exchange.respond(204));
    return true;
}

}  // namespace aerolith::api
