#include "server/doc/api_client.h"
#include "common/uri_text.h"
#include "types/text/utf8.h"

namespace aerolith::doc {

namespace {

Result<Json> json_of(const HttpReply& reply) {
    TRY(check_utf8(reply.body));
    Result<Json> json = reply.body.empty() ? Json::null() : parse_json(reply.body);
    if (reply.status < 300) return json;
    if (json.ok() && api::find_member(*json, "message")) return server_error(*json);
    return error(SqlState::kProtocolViolation, "the server responded with HTTP status {}",
                 reply.status);
}

HttpRequest http_request_for(const ApiRequest& request, const DocOptions& options) {
    HttpRequest http{.url = {},
                     .method = request.method,
                     .headers = request.headers,
                     .upload = request.upload,
                     .max_silent_seconds = request.max_silent_seconds,
                     .ca_file = options.ca_file};
    http.headers.emplace_back(request.upload ? "Content-Type: application/x-ndjson"
                                             : "Content-Type: application/json");
    if (!request.body.empty()) http.body = request.body;
    if (const char* token = std::getenv("AEROLITH_TOKEN")) http.bearer_token = token;
    if (!options.password.empty()) http.user_and_password = {options.user, options.password};
    return http;
}

}  // namespace

Result<Json> ApiClient::send(const ApiRequest& request) {
    // Without a scheme, libcurl uses HTTP, and would send the credentials in clear text.
    for (const std::string& url : options_.urls)
        if (!options_.ca_file.empty() && !url.starts_with("https://"))
            return Error(SqlState::kInvalidParameterValue,
                         "with --ca-file, each URL must begin with \"https://\"");
    HttpRequest http = http_request_for(request, options_);
    std::string line;
    Result<bool> proceeds = true;
    const auto split_lines = [&](std::string_view data) {
        for (std::size_t end = 0; (end = data.find('\n')) != data.npos; line.clear()) {
            proceeds = request.each_line(line += data.substr(0, end));
            if (!proceeds.ok() || !*proceeds) return false;
            data.remove_prefix(end + 1);
        }
        line += data;
        return true;
    };
    if (request.each_line) http.receive = split_lines;
    for (std::size_t attempt = 1;; ++attempt, next_server()) {
        std::string_view server = options_.urls[server_];
        if (server.ends_with('/')) server.remove_suffix(1);
        http.url = fmt::format("{}/api/v1/collections{}", server, request.path);
        HttpReply reply = TRY(client_.send(http));
        if (!proceeds.ok()) return proceeds.take_error();
        if (!*proceeds) return Json::null();
        reply.body += line;
        if (reply.failure.empty() || reply.status >= 400) return json_of(reply);
        // A request that a server may have received must not be repeated.
        if (reply.was_sent || attempt == options_.urls.size())
            return error(SqlState::kConnectionFailure, "request to {} failed: {}", server,
                         reply.failure);
    }
}

std::string ApiClient::etag() const {
    std::string value = client_.header("ETag");
    std::erase(value, '"');
    return value;
}

std::string url_encoded(std::string_view text) {
    return percent_encoded(text, '%', "");
}

std::string collection_path(const DocOptions& options, std::string_view resource) {
    return fmt::format("/{}/{}", url_encoded(options.collection), resource);
}

std::string member_text(const Json& object, std::string_view name) {
    const Json* member = api::find_member(object, name);
    return member ? member->text : std::string();
}

Json* mutable_member(Json& object, std::string_view name) {
    return const_cast<Json*>(api::find_member(object, name));
}

Error server_error(const Json& object) {
    const std::string code = member_text(object, "code");
    Error failure =
        error(SqlState::kRaiseException, "{} (SQLSTATE {})", member_text(object, "message"), code);
    failure.diagnostic().custom_code = code;
    return std::move(failure)
        .detail(member_text(object, "details"))
        .hint(member_text(object, "hint"));
}

}  // namespace aerolith::doc
