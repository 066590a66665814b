#pragma once

#include <functional>
#include <memory>
#include "api/core/json.h"
#include "runtime/http_client.h"
#include "server/doc/options.h"

namespace aerolith::doc {

using api::Json;

/// A request to a path below /api/v1/collections.
struct ApiRequest {
    const char* method = "GET";
    std::string path = {};
    std::string body = {};
    std::vector<std::string> headers = {};
    /// If set, returns the next bytes of a streamed body, or an empty string at its end. An error aborts the request.
    std::function<Result<std::string>()> upload = {};
    /// If set, receives each line of a successful response as it arrives, and returns whether to continue.
    std::function<Result<bool>(std::string_view)> each_line = {};
    /// If not 0, the connection counts as failed once the server has been silent for about this long.
    long max_silent_seconds = 0;
};

/// An HTTP client that keeps its connection open. It sends the options' password, or AEROLITH_TOKEN.
class ApiClient {
  public:
    explicit ApiClient(const DocOptions& options) : options_(options) {}

    /// Sends the request to the first server that accepts a connection, and returns the response, or null if that is
    /// empty or went to `each_line`. Fails with the server's error, or with 08006 if the connection fails.
    Result<Json> send(const ApiRequest& request);
    /// Returns the ETag of the last response, without quotes.
    std::string etag() const;
    /// Makes the next request start with another server.
    void next_server() { server_ = (server_ + 1) % options_.urls.size(); }

  private:
    const DocOptions& options_;
    HttpClient client_;
    std::size_t server_ = 0;
};

/// Percent-encodes a path segment or a parameter.
std::string url_encoded(std::string_view text);
/// Returns the path of a resource of the collection, such as "query".
std::string collection_path(const DocOptions& options, std::string_view resource);
/// Returns the text of a member that is a string or a number, or an empty string.
std::string member_text(const Json& object, std::string_view name);
/// Returns a member, or nullptr.
Json* mutable_member(Json& object, std::string_view name);
/// Converts the JSON form of a server's error.
Error server_error(const Json& object);

}  // namespace aerolith::doc
