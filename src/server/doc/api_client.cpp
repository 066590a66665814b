#include "server/doc/api_client.h"
#include <curl/curl.h>
#include "types/text/utf8.h"

namespace aerolith::doc {

namespace {

/// The state of libcurl's callbacks during one request.
struct ApiTransfer {
    long status() const {
        long code = 0;
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &code);
        return code;
    }

    static std::size_t receive(char* data, std::size_t, std::size_t size, void* self) {
        return static_cast<ApiTransfer*>(self)->add_received({data, size}) ? size : 0;
    }

    bool add_received(std::string_view data) {
        const bool splits = request.each_line && status() < 300;
        for (std::size_t end = 0; splits && (end = data.find('\n')) != data.npos;
             received.clear()) {
            Result<bool> proceeds = request.each_line(received += data.substr(0, end));
            if (!proceeds.ok()) failure = proceeds.take_error();
            is_stopped = !failure.ok() || !*proceeds;
            if (is_stopped) return false;
            data.remove_prefix(end + 1);
        }
        received += data;
        return true;
    }

    static std::size_t supply(char* buffer, std::size_t, std::size_t capacity, void* self) {
        auto& transfer = *static_cast<ApiTransfer*>(self);
        if (transfer.sent == transfer.outgoing.size()) {
            Result<std::string> next = transfer.request.upload();
            if (!next.ok()) {
                transfer.failure = next.take_error();
                return CURL_READFUNC_ABORT;
            }
            transfer.outgoing = std::move(*next);
            transfer.sent = 0;
        }
        const std::size_t size = transfer.outgoing.copy(buffer, capacity, transfer.sent);
        transfer.sent += size;
        return size;
    }

    Result<Json> response() const {
        TRY(check_utf8(received));
        Result<Json> json = received.empty() ? Json::null() : parse_json(received);
        if (status() < 300) return json;
        if (json.ok() && api::find_member(*json, "message")) return server_error(*json);
        return error(SqlState::kProtocolViolation, "the server responded with HTTP status {}",
                     status());
    }

    CURL* curl;
    const ApiRequest& request;
    std::string received = {}, outgoing = {};
    std::size_t sent = 0;
    bool is_stopped = false;
    Status failure = {};
};

using ApiHeaderList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

ApiHeaderList header_list(const ApiRequest& request) {
    curl_slist* list =
        curl_slist_append(nullptr, request.upload ? "Content-Type: application/x-ndjson"
                                                  : "Content-Type: application/json");
    for (const std::string& header : request.headers)
        list = curl_slist_append(list, header.c_str());
    return {list, curl_slist_free_all};
}

}  // namespace

ApiClient::ApiClient(const DocOptions& options)
    : options_(options), curl_(curl_easy_init(), curl_easy_cleanup) {}

void ApiClient::configure(const ApiRequest& request) {
    CURL* curl = curl_.get();
    curl_easy_reset(curl);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method);
    curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);  // ".." is a valid id.
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 10L);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, request.max_silent_seconds > 0 ? 1L : 0L);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, request.max_silent_seconds);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, ApiTransfer::receive);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, ApiTransfer::supply);
    if (!options_.ca_file.empty()) curl_easy_setopt(curl, CURLOPT_CAINFO, options_.ca_file.c_str());
    if (const char* token = std::getenv("AEROLITH_TOKEN"); token && *token) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, token);
    } else if (const char* password = std::getenv("AEROLITH_PASSWORD")) {
        curl_easy_setopt(curl, CURLOPT_USERNAME, options_.user.c_str());
        curl_easy_setopt(curl, CURLOPT_PASSWORD, password);
    }
    if (request.upload) curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    if (request.body.empty()) return;
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.data());
}

Result<Json> ApiClient::send(const ApiRequest& request) {
    // Without a scheme, libcurl uses HTTP, and would send the credentials in clear text.
    for (const std::string& url : options_.urls)
        if (!options_.ca_file.empty() && !url.starts_with("https://"))
            return Error(SqlState::kInvalidParameterValue,
                         "with --ca-file, each URL must begin with \"https://\"");
    configure(request);
    ApiTransfer transfer{curl_.get(), request};
    const ApiHeaderList headers = header_list(request);
    curl_easy_setopt(transfer.curl, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(transfer.curl, CURLOPT_WRITEDATA, &transfer);
    curl_easy_setopt(transfer.curl, CURLOPT_READDATA, &transfer);
    for (std::size_t attempt = 1;; ++attempt, next_server()) {
        std::string_view server = options_.urls[server_];
        if (server.ends_with('/')) server.remove_suffix(1);
        curl_easy_setopt(transfer.curl, CURLOPT_URL,
                         fmt::format("{}/api/v1/collections{}", server, request.path).c_str());
        const CURLcode code = curl_easy_perform(transfer.curl);
        if (!transfer.failure.ok()) return transfer.failure.take_error();
        if (transfer.is_stopped) return Json::null();
        if (code == CURLE_OK || transfer.status() >= 400) return transfer.response();
        long request_bytes = 0;  // A request that a server may have received must not be repeated.
        curl_easy_getinfo(transfer.curl, CURLINFO_REQUEST_SIZE, &request_bytes);
        if (request_bytes > 0 || attempt == options_.urls.size())
            return error(SqlState::kConnectionFailure, "request to {} failed: {}", server,
                         curl_easy_strerror(code));
    }
}

std::string ApiClient::etag() const {
    curl_header* header = nullptr;
    if (curl_easy_header(curl_.get(), "ETag", 0, CURLH_HEADER, -1, &header) != CURLHE_OK) return {};
    std::string value = header->value;
    std::erase(value, '"');
    return value;
}

std::string url_encoded(std::string_view text) {
    std::string encoded;
    for (const unsigned char byte : text)
        encoded += byte < 128 && std::isalnum(byte) ? std::string(1, static_cast<char>(byte))
                                                    : fmt::format("%{:02X}", byte);
    return encoded;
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
