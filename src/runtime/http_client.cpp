#include "runtime/http_client.h"

#include <curl/curl.h>

#include <cstdlib>

namespace aerolith {

namespace {

/// The state of libcurl's callbacks during one request. Exceptions must not propagate through libcurl.
struct HttpTransfer {
    long status() const {
        long code = 0;
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &code);
        return code;
    }

    static std::size_t receive(char* data, std::size_t, std::size_t size, void* self) noexcept try {
        auto& [curl, request, body, outgoing, sent, failure] = *static_cast<HttpTransfer*>(self);
        if (request.receive && static_cast<HttpTransfer*>(self)->status() < 300)
            return request.receive({data, size}) ? size : 0;
        return body.append(data, size).size() <= request.max_response_bytes ? size : 0;
    } catch (...) {
        return 0;
    }

    static std::size_t supply(char* buffer, std::size_t, std::size_t capacity, void* self) noexcept
        try {
        auto& [curl, request, body, outgoing, sent, failure] = *static_cast<HttpTransfer*>(self);
        if (sent == outgoing.size()) {
            Result<std::string> next = request.upload();
            if (!next.ok()) {
                failure = next.take_error();
                return CURL_READFUNC_ABORT;
            }
            outgoing = std::move(*next);
            sent = 0;
        }
        const std::size_t size = outgoing.copy(buffer, capacity, sent);
        sent += size;
        return size;
    } catch (...) {
        return CURL_READFUNC_ABORT;
    }

    static int is_cancelled(void* cancel, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
        return static_cast<CancelToken*>(cancel)->is_cancelled();
    }

    CURL* curl;
    const HttpRequest& request;
    std::string body = {}, outgoing = {};
    std::size_t sent = 0;
    Status failure = {};
};

void set_connection_options(CURL* curl, const HttpRequest& request) {
    curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR,
                     request.allows_files ? "http,https,file" : "http,https");
    curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 10L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, request.max_seconds);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, request.max_silent_seconds > 0 ? 1L : 0L);
    curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, request.max_silent_seconds);
    if (!request.uses_proxy) curl_easy_setopt(curl, CURLOPT_PROXY, "");
    // Unlike OpenSSL and the program curl, libcurl ignores this variable.
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* roots =
        request.ca_file.empty() ? std::getenv("SSL_CERT_FILE") : request.ca_file.c_str();
    if (roots && *roots) curl_easy_setopt(curl, CURLOPT_CAINFO, roots);
    if (!request.bearer_token.empty()) {
        curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, request.bearer_token.c_str());
    } else if (request.user_and_password) {
        curl_easy_setopt(curl, CURLOPT_USERNAME, request.user_and_password->first.c_str());
        curl_easy_setopt(curl, CURLOPT_PASSWORD, request.user_and_password->second.c_str());
    }
    if (!request.aws_signature.empty())
        curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, request.aws_signature.c_str());
    if (!request.cancel) return;
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, HttpTransfer::is_cancelled);
    curl_easy_setopt(curl, CURLOPT_XFERINFODATA, request.cancel);
}

}  // namespace

HttpClient::HttpClient() : curl_(nullptr, curl_easy_cleanup) {
    static const CURLcode started = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (started == CURLE_OK) curl_.reset(curl_easy_init());
}

Result<HttpReply> HttpClient::send(const HttpRequest& request) {
    CURL* curl = curl_.get();
    if (!curl) return HttpReply{.failure = "could not initialize libcurl"};
    curl_easy_reset(curl);
    set_connection_options(curl, request);
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(nullptr,
                                                                        curl_slist_free_all);
    for (const std::string& line : request.headers)
        headers.reset(curl_slist_append(headers.release(), line.c_str()));
    HttpTransfer transfer{curl, request};
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, HttpTransfer::receive);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &transfer);
    if (request.upload) {
        curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
        curl_easy_setopt(curl, CURLOPT_READFUNCTION, HttpTransfer::supply);
        curl_easy_setopt(curl, CURLOPT_READDATA, &transfer);
    } else if (request.body) {
        curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                         static_cast<curl_off_t>(request.body->size()));
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS,
                         request.body->empty() ? "" : request.body->data());
    }
    const CURLcode code = curl_easy_perform(curl);
    TRY(std::move(transfer.failure));
    long request_bytes = 0;
    curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &request_bytes);
    return HttpReply{transfer.status(), std::move(transfer.body),
                     code == CURLE_OK ? "" : curl_easy_strerror(code), request_bytes > 0};
}

std::string HttpClient::header(const char* name) const {
    curl_header* found = nullptr;
    return curl_easy_header(curl_.get(), name, 0, CURLH_HEADER, -1, &found) == CURLHE_OK
               ? found->value
               : "";
}

std::string url_fault(const std::string& url) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
    const CURLUcode fault = curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0);
    return fault ? curl_url_strerror(fault) : "";
}

}  // namespace aerolith
