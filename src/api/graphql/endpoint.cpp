#include "api/graphql/endpoint.h"

#include "api/core/errors.h"
#include "api/graphql/execution.h"
#include "api/graphql/response.h"
#include "api/graphql/socket_protocol.h"

namespace aerolith::api::graphql {
namespace {

Status send_result(Exchange& exchange, int status, std::string_view body) {
    const bool is_accepted = exchange.request().header("accept").find(
                                 "application/graphql-response+json") != std::string_view::npos;
    return exchange.respond(
        status, body, is_accepted ? "application/graphql-response+json; charset=utf-8" : kJsonType);
}

Status send_request_error(Exchange& exchange, int status, const Error& error,
                          std::string_view document = {}) {
    return send_result(exchange, status,
                       fmt::format(R"({{"errors":[{}]}})", error_entry(error, document)));
}

Status send_wrong_method(Exchange& exchange, std::string_view allowed) {
    exchange.set_header("Allow", allowed);
    return send_request_error(
        exchange, 405,
        error(SqlState::kProtocolViolation, "This request needs one of the methods {}.", allowed));
}

Result<OperationRequest> read_parameters(const Request& request, std::string_view body) {
    if (request.method == "POST") return OperationRequest::from_json(TRY(parse_request_json(body)));
    Json object = Json::object();
    for (const auto& [name, text] : request.query) {
        if (name == "query" || name == "operationName")
            object.members.emplace_back(name, Json::string(text));
        if (name == "variables" && !text.empty())
            object.members.emplace_back(name, TRY(parse_request_json(text)));
    }
    return OperationRequest::from_json(std::move(object));
}

Status serve_http(Exchange& exchange, OperationCache& cache) {
    const Request& head = exchange.request();
    const bool is_post = head.method == "POST";
    if (!is_post && head.method != "GET") return send_wrong_method(exchange, "GET, POST");
    // A form on another site cannot send this type, which prevents cross-site request forgery.
    if (is_post && !head.header("content-type").starts_with("application/json"))
        return send_request_error(
            exchange, 415,
            Error(SqlState::kProtocolViolation, "The Content-Type must be application/json."));
    const Result<OperationRequest> request = read_parameters(head, TRY(exchange.body()));
    if (!request.ok()) return send_request_error(exchange, 400, request.error());
    SqlSession& session = *TRY(exchange.session());
    Result<PreparedOperation> prepared =
        prepare_operation(cache, exchange.gateway(), session, *request);
    if (!prepared.ok()) return send_request_error(exchange, 400, prepared.error(), request->query);
    const OperationKind kind = prepared->plan->kind;
    if (kind == OperationKind::kMutation && !is_post) return send_wrong_method(exchange, "POST");
    if (kind == OperationKind::kSubscription)
        return send_request_error(
            exchange, 400,
            Error(SqlState::kProtocolViolation, "A subscription needs a WebSocket connection."));
    const Result<std::string> response = execute_operation(std::move(*prepared), session);
    if (!response.ok())
        return send_result(exchange, http_status(response.error()),
                           execution_failure(response.error()));
    return send_result(exchange, 200, *response);
}

}  // namespace

Route make_route() {
    return {"/api/v1/graphql", [cache = std::make_shared<OperationCache>()](Exchange& exchange) {
                if (!exchange.request().segments.empty())
                    return exchange.reject(404, Error(SqlState::kUndefinedObject,
                                                      "the GraphQL endpoint is /api/v1/graphql"));
                return exchange.is_websocket() ? accept_socket(exchange, *cache)
                                               : serve_http(exchange, *cache);
            }};
}

}  // namespace aerolith::api::graphql
