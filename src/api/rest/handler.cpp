#include "api/rest/handler.h"

#include "api/rest/codes.h"
#include "api/rest/execute.h"
#include "api/rest/openapi/document.h"

namespace aerolith::api::rest {
namespace {

Result<Response> root_response(const Request& request, const schema::Schema& profile,
                               bool is_default) {
    if (request.method == "OPTIONS") return Response{.headers = {{"Allow", "OPTIONS,GET,HEAD"}}};
    if (request.method != "GET" && request.method != "HEAD")
        return pgrst<117>("Unsupported HTTP method: " + request.method);
    Response response{.body = openapi_document(profile, is_default)};
    if (request.header("accept").starts_with("application/openapi+json"))
        response.content_type = "application/openapi+json; charset=utf-8";
    return response;
}

Result<Response> response_to(Exchange& exchange) {
    const Request& request = exchange.request();
    const std::string_view body = TRY(exchange.body());
    SqlSession* session = TRY(exchange.session());
    const schema::ModelPtr model = TRY(schema::model_of(
        *session->catalog(), session->database(), session->role(), exchange.gateway().schemas()));
    const schema::Schema* profile = TRY(find_profile(request, *model));
    if (model->schemas.size() > 1) exchange.set_header("Content-Profile", profile->name);
    if (request.segments.empty())
        return root_response(request, *profile, profile == &model->schemas.front());
    if (request.method == "OPTIONS") {
        const std::string methods = TRY(allowed_methods(request, *profile));
        return Response{.headers = {{"Allow", methods}}};
    }
    return execute_operation(*session, request, TRY(resolve_operation(request, body, *profile)));
}

}  // namespace

Status handle_request(Exchange& exchange) {
    exchange.set_header("Vary", "Accept, Accept-Profile, Prefer, Range");
    Result<Response> response = response_to(exchange);
    return response.ok() ? response->send(exchange) : send_error(exchange, response.take_error());
}

Status handle_openapi(Exchange& exchange) {
    if (exchange.request().segments.empty()) return handle_request(exchange);
    return send_error(exchange, pgrst<125>("Invalid path specified in request URL"));
}

}  // namespace aerolith::api::rest
