#include "api/rest/response.h"

#include <algorithm>

#include "api/rest/codes.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

constexpr std::string_view kConnectionHeaders[] = {"connection", "content-length",    "keep-alive",
                                                   "trailer",    "transfer-encoding", "upgrade"};

Json text_or_null(const std::string& text) {
    return text.empty() ? Json::null() : Json::string(text);
}

Response coded_response(const Diagnostic& error, const ErrorCode& code) {
    Json details = text_or_null(error.detail);
    if (code.number == 201)
        details = parse_json(error.detail).value();  // the candidate relationships
    Json body = Json::object();
    body.members = {{"code", Json::string(error.custom_code)},
                    {"message", Json::string(error.message)},
                    {"details", details},
                    {"hint", text_or_null(error.hint)},
                    {"sqlstate", Json::string(sqlstate_code(error.state))}};
    if (error.position >= 0)
        body.members.emplace_back("position", Json::number(std::to_string(error.position + 1)));
    return {code.status, json_text(body)};
}

/// Returns the response that the message and detail of RAISE SQLSTATE 'PGRST' specify, or nullopt if they are invalid.
std::optional<Response> raised_response(const Diagnostic& error) {
    const Result<Json> message = parse_request_json(error.message),
                       detail = parse_request_json(error.detail);
    if (!message.ok() || !detail.ok() || !find_member(*message, "code") ||
        !find_member(*message, "message"))
        return std::nullopt;
    Json body = Json::object();
    for (const char* key : {"code", "message", "details", "hint"}) {
        const Json* value = find_member(*message, key);
        body.members.emplace_back(key, value ? *value : Json::null());
    }
    Response response{.body = json_text(body)};
    const Json *status = find_member(*detail, "status"), *headers = find_member(*detail, "headers");
    if (!status || !response.set_status(status->text) ||
        (headers && !response.add_headers(*headers)))
        return std::nullopt;
    return response;
}

}  // namespace

bool Response::add_headers(const Json& object) {
    for (const auto& [name, value] : object.members) {
        const std::string key = with_ascii_lower(name);
        if (value.kind != JsonKind::kString || name.empty() || percent_encoded(name) != name ||
            std::ranges::count(kConnectionHeaders, std::string_view(key)))
            return false;
        if (key == "location" || key == "content-range")
            std::erase_if(
                headers, [&](const auto& header) { return with_ascii_lower(header.first) == key; });
        if (key == "content-type")
            content_type = value.text;
        else
            headers.emplace_back(name, value.text);
    }
    return object.kind == JsonKind::kObject &&
           content_type.find_first_of("\r\n") == std::string::npos;
}

bool Response::set_status(std::string_view text) {
    status = exact_number<int>(text).value_or(0);
    return status >= 200 && status <= 599;
}

Status Response::send(Exchange& exchange) const {
    for (const auto& [name, value] : headers) exchange.set_header(name, value);
    return exchange.respond(status, status == 204 || status == 304 ? std::string_view() : body,
                            content_type);
}

Status send_error(Exchange& exchange, Error failure) {
    if (failure.diagnostic().custom_code == "PGRST") {
        if (const std::optional<Response> response = raised_response(failure.diagnostic()))
            return response->send(exchange);
        failure = pgrst<121>("Could not parse JSON in the \"RAISE SQLSTATE 'PGRST'\" error")
                      .hint(
                          "MESSAGE must be an object with 'code' and 'message', and DETAIL an "
                          "object with 'status'.");
    }
    const std::string_view name = failure.diagnostic().custom_code;
    for (const ErrorCode& code : kErrorCodes)
        if (name.starts_with("PGRST") && exact_number<int>(name.substr(5)) == code.number)
            return coded_response(failure.diagnostic(), code).send(exchange);
    return failure;
}

}  // namespace aerolith::api::rest
