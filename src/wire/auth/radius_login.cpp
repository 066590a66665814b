#include "wire/auth/radius_login.h"

#include <netdb.h>
#include <poll.h>
#include <unistd.h>

#include <system_error>

#include "common/number_spelling.h"
#include "runtime/clock.h"
#include "runtime/timeout_scale.h"
#include "wire/auth/auth_file.h"
#include "wire/auth/method_options.h"
#include "wire/auth/radius_packet.h"

namespace aerolith {
namespace {

constexpr std::chrono::seconds kRadiusTimeout{3};

struct RadiusServer {
    std::string host, secret, port, identifier;
};

/// A list with one element stands for `count` equal ones. Without a `count`, the list may have any length.
Result<std::vector<std::string>> radius_list(std::string_view what, std::string_view text,
                                             std::size_t count = 0) {
    // The text is not part of the error, because it can be a secret.
    const Result<std::vector<std::string>> list = split_option_list(text);
    if (!list.ok()) return invalid_auth_line("could not parse the list of RADIUS {}", what);
    if (count == 0 || list->size() == count) return *list;
    if (list->size() == 1) return std::vector(count, list->front());
    return invalid_auth_line(
        "the number of RADIUS {} ({}) must be 1 or the same as the number of RADIUS servers ({})",
        what, list->size(), count);
}

Result<std::vector<RadiusServer>> radius_servers(const RadiusOptions& options) {
    if (options.servers.empty()) return missing_method_option("radius", "radiusservers");
    if (options.secrets.empty()) return missing_method_option("radius", "radiussecrets");
    const auto hosts = TRY(radius_list("servers", options.servers));
    const auto secrets = TRY(radius_list("secrets", options.secrets, hosts.size()));
    const auto ports = TRY(radius_list("ports", options.ports, hosts.size()));
    const auto identifiers = TRY(radius_list("identifiers", options.identifiers, hosts.size()));
    std::vector<RadiusServer> servers;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        if (exact_number<std::uint16_t>(ports[i]).value_or(0) == 0)
            return invalid_auth_line("invalid RADIUS port number: \"{}\"", ports[i]);
        if (identifiers[i].size() > kMaxRadiusAttributeBytes)
            return invalid_auth_line("RADIUS identifier \"{}\" is too long", identifiers[i]);
        servers.push_back({hosts[i], secrets[i], ports[i], identifiers[i]});
    }
    return servers;
}

Error radius_outage(const RadiusServer& server, std::string_view cause) {
    return error(SqlState::kConnectionFailure, "RADIUS server \"{}\" port {}: {}", server.host,
                 server.port, cause);
}

/// Ignores invalid responses, because anybody can send them.
Result<RadiusVerdict> exchange_radius_packets(int descriptor, const addrinfo& address,
                                              const RadiusServer& server,
                                              const std::string& request) {
    const auto failure = [&] {
        return radius_outage(server, std::system_category().message(errno));
    };
    if (descriptor < 0 || connect(descriptor, address.ai_addr, address.ai_addrlen) != 0 ||
        send(descriptor, request.data(), request.size(), 0) < 0)
        return failure();
    const Deadline deadline = Deadline::after(kRadiusTimeout * failure_timeout_scale);
    bool has_invalid_response = false;
    while (!deadline.passed()) {
        const std::int64_t nanos = deadline.nanos - current_clock().monotonic_nanos();
        pollfd readable{descriptor, POLLIN, 0};
        if (poll(&readable, 1, static_cast<int>(std::max<std::int64_t>(nanos / 1'000'000, 1))) <= 0)
            continue;
        char response[4096];
        const ssize_t size = recv(descriptor, response, sizeof response, MSG_DONTWAIT);
        if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
        if (size < 0) return failure();
        const RadiusVerdict verdict =
            radius_verdict(server.secret, request, {response, static_cast<std::size_t>(size)});
        if (verdict != RadiusVerdict::kInvalid) return verdict;
        has_invalid_response = true;
    }
    return radius_outage(server, has_invalid_response ? "the response is invalid; check the secret"
                                                      : "timeout waiting for a response");
}

Result<RadiusVerdict> ask_radius_server(const RadiusServer& server, const std::string& request) {
    const addrinfo hints{.ai_socktype = SOCK_DGRAM};
    addrinfo* address = nullptr;
    if (const int code = getaddrinfo(server.host.c_str(), server.port.c_str(), &hints, &address))
        return radius_outage(server, gai_strerror(code));
    const int descriptor = socket(address->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    Result<RadiusVerdict> verdict = exchange_radius_packets(descriptor, *address, server, request);
    if (descriptor >= 0) close(descriptor);
    freeaddrinfo(address);
    return verdict;
}

}  // namespace

bool RadiusOptions::set(std::string_view name, const std::string& value) {
    return set_named_option(name, value,
                            {{"radiusservers", &servers},
                             {"radiussecrets", &secrets},
                             {"radiusports", &ports},
                             {"radiusidentifiers", &identifiers},
                             {"radiusrequirema", &requires_signature}});
}

Status RadiusOptions::check() const {
    TRY(radius_servers(*this));
    return check_flag_option("radiusrequirema", requires_signature);
}

Status check_radius_password(const RadiusOptions& options, const std::string& user,
                             const std::string& password) {
    if (password.empty()) return empty_password_error();
    if (password.size() > kMaxRadiusPasswordBytes)
        return error(SqlState::kInvalidPassword,
                     "RADIUS authentication does not support passwords longer than {} characters",
                     kMaxRadiusPasswordBytes);
    const std::vector<RadiusServer> servers = TRY(radius_servers(options));
    std::vector<std::string> outages;
    for (const RadiusServer& server : servers) {
        const Result<RadiusVerdict> verdict = ask_radius_server(
            server, radius_access_request(server.secret, server.identifier, user, password));
        if (!verdict.ok()) {
            outages.push_back(verdict.error().message());
        } else if (*verdict == RadiusVerdict::kReject) {
            return error(SqlState::kInvalidPassword,
                         "RADIUS server \"{}\" has rejected user \"{}\"", server.host, user);
        } else if (*verdict == RadiusVerdict::kAccept || options.requires_signature == "0") {
            return {};
        } else {
            return radius_outage(server, "the Access-Accept has no Message-Authenticator");
        }
    }
    return error(SqlState::kConnectionFailure, "{}", fmt::join(outages, "; "));
}

}  // namespace aerolith
