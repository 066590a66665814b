#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "runtime/wait.h"

namespace aerolith {

struct HttpRequest {
    std::string url;
    std::string method = "GET";
    std::vector<std::string> headers = {};
    std::optional<std::string_view> body = {};
    /// If set, returns the next bytes of a streamed body, or an empty string at its end. An error aborts the request.
    std::function<Result<std::string>()> upload = {};
    /// If set, gets the body of a response below 300 as it arrives, and returns whether to continue.
    std::function<bool(std::string_view)> receive = {};
    std::size_t max_response_bytes = SIZE_MAX;
    long max_seconds = 0,
         max_silent_seconds = 0;  ///< 0 for no limit; connecting may always take 10 s
    CancelToken* cancel = nullptr;

    std::string ca_file = {};  ///< replaces the system's certificate authorities
    std::string bearer_token = {};
    std::optional<std::pair<std::string, std::string>> user_and_password = {};
    std::string aws_signature =
        {};  ///< such as "aws:amz:eu-west-1:s3": signs with the user and password
    bool allows_files = false;  ///< the URL may be file://
    bool uses_proxy = true;     ///< obeys http_proxy and related variables
};

struct HttpReply {
    long status = 0;  ///< 0 for a file, or if no response has begun
    std::string body = {};
    std::string failure = {};  ///< libcurl's reason if the transfer is incomplete; otherwise empty
    bool was_sent = false;     ///< the server may have received the request

    bool ok() const { return failure.empty() && status / 100 == 2; }
};

/// An HTTP client on top of libcurl, which keeps its connections open. Not thread-safe.
class HttpClient {
  public:
    HttpClient();

    /// Sends the request, and blocks the thread. Follows no redirects, and sends the path unchanged. Fails only with the
    /// error of HttpRequest::upload.
    Result<HttpReply> send(const HttpRequest& request);
    /// Returns a header of the last response, or an empty string.
    std::string header(const char* name) const;

  private:
    std::unique_ptr<void, void (*)(void*)> curl_;
};

/// Returns why the URL is malformed, or an empty string.
std::string url_fault(const std::string& url);

}  // namespace aerolith
