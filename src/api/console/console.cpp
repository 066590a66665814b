#include "api/console/console.h"

#include "api/sql/sql_route.h"
#include "wire/net/io_thread.h"

namespace aerolith::api {
namespace {

/// Allows only the console's own files, and makes the browser reject any string that is assigned as markup.
constexpr std::string_view kConsolePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

constexpr std::pair<std::string_view, std::string_view> kConsoleFileTypes[] = {
    {".html", "text/html"},
    {".js", "text/javascript"},
    {".css", "text/css"},
    {".svg", "image/svg+xml"},
    {"", "text/plain"}};

Status serve_console_file(Exchange& exchange) {
    const Request& request = exchange.request();
    if (request.segments.empty() && request.target.starts_with("/console")) {
        // The page refers to its files by relative paths, which are valid only at "/".
        exchange.set_header("Location", "/");
        return exchange.respond(303);
    }
    const std::string name = request.segments.empty() ? "index.html" : request.segments[0];
    const std::string_view content = embedded_console_file(name);
    if (content.empty() || request.segments.size() > 1)
        return exchange.reject(404,
                               Error(SqlState::kUndefinedFile, "the console has no such file"));
    if (request.method != "GET" && request.method != "HEAD")
        return exchange.reject(
            405, Error(SqlState::kProtocolViolation, "files of the console need GET or HEAD"));
    const auto* type = std::ranges::find_if(
        kConsoleFileTypes, [&](const auto& each) { return name.ends_with(each.first); });
    exchange.set_header("Content-Security-Policy", kConsolePolicy);
    return exchange.respond(200, content, fmt::format("{}; charset=utf-8", type->second));
}

Result<SessionTarget> requested_console_target(const Request& request) {
    constexpr std::size_t kMaxNameBytes = 63;
    SessionTarget target{"postgres"};
    for (const auto& [name, value] : request.query) {
        if (name == "database" && !value.empty() && value.size() <= kMaxNameBytes)
            target.database = value;
        else if (name == "fixed" && value.empty())
            target.has_fixed_settings = true;
        else if (name == "local" && value.empty())
            target.reads_locally = true;
        else
            return error(SqlState::kInvalidParameterValue, "parameter \"{}\" is unknown or invalid",
                         name);
    }
    return target;
}

}  // namespace

Console::Console(HttpSite& site) : site_(site) {
    site.routes.push_back({"/", serve_console_file, true});
    site.routes.push_back({"/console", serve_console_file, true});
    site.routes.push_back({"/console/api", std::bind_front(&Console::handle, this)});
}

Console::~Console() {
    if (gateway_) gateway_->close();
}

void Console::open(Instance& instance, const WireShared& wire, NamedValues settings,
                   IoThread& loop) {
    options_.application_name = "aerolith console";
    options_.max_sessions = 16;
    options_.max_connections = site_.max_connections;
    options_.session_settings = std::move(settings);
    // Sessions run on the workers, so that the loop stays free for health checks.
    gateway_.emplace(options_, instance, wire, std::vector<FiberExecutor*>()).start();
    loop.post([this] { site_.gateway = &*gateway_; });
}

Status Console::handle(Exchange& exchange) {
    if (!site_.gateway)
        return Error(SqlState::kCannotConnectNow, "the database system is starting up");
    const Request& request = exchange.request();
    if (const std::string_view site = request.header("sec-fetch-site");
        !site.empty() && site != "same-origin")
        return Error(SqlState::kInsufficientPrivilege,
                     "the console does not accept requests from other sites");
    const std::string endpoint =
        request.method == "POST" && request.segments.size() == 1 ? request.segments[0] : "";
    if (endpoint == "login") return log_in(exchange);
    constexpr std::string_view kScheme = "Bearer ";
    const std::string_view header = request.header("authorization");
    const std::string_view ticket =
        header.starts_with(kScheme) ? header.substr(kScheme.size()) : "";
    if (endpoint == "sql") return run_sql(exchange, ticket);
    if (endpoint != "logout")
        return exchange.reject(
            404, Error(SqlState::kUndefinedObject, "the console has no such endpoint"));
    tickets_.revoke(ticket);
    return exchange.respond(204);
}

Status Console::log_in(Exchange& exchange) {
    const std::string_view authorization = exchange.request().header("authorization");
    if (user_of_basic_credentials(authorization).empty())
        return Error(SqlState::kInvalidAuthorizationSpecification,
                     "the console needs a role and its password");
    const SessionTarget target = TRY(requested_console_target(exchange.request()));
    const IdentityPtr identity = TRY(exchange.authenticate(authorization, target));
    const std::string ticket =
        tickets_.issue(identity->role_id, exchange.client().host, authorization);
    return exchange.respond(200, fmt::format(R"({{"ticket":"{}"}})", ticket));
}

Status Console::run_sql(Exchange& exchange, std::string_view ticket) {
    const auto logged_out = [&] {
        return exchange.reject(
            401, Error(SqlState::kInvalidPassword, "the login has ended").hint("Log in again."));
    };
    const std::optional<std::string> authorization =
        tickets_.redeem(ticket, exchange.client().host);
    if (!authorization) return logged_out();
    const SessionTarget target = TRY(requested_console_target(exchange.request()));
    if (Result<IdentityPtr> identity = exchange.authenticate(*authorization, target);
        !identity.ok()) {
        if (identity.error().state() != SqlState::kInvalidPassword &&
            identity.error().reason() != ErrorReason::kWrongCredential)
            return identity.take_error();
        // An open page would otherwise repeat an outdated password until the role is locked out.
        tickets_.revoke(ticket);
        return logged_out();
    }
    return run_sql_request(exchange);
}

}  // namespace aerolith::api
