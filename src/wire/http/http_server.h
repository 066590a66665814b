#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

struct HttpResponse {
    unsigned status = 200;
    std::string body;
    std::string_view content_type = "text/plain; charset=utf-8";
};

/// The credentials from an "Authorization: Basic" header (RFC 7617). They are empty if the request has none.
struct HttpLogin {
    std::string user, password;
    std::string client_address = {};
};

struct HttpRoute {
    std::string_view path;
    /// The request handler. Returning status 401 asks the client for Basic authentication.
    std::function<HttpResponse(const HttpLogin&)> answer;
    /// Set if the handler may block for seconds. Such handlers run one at a time on a separate thread.
    bool waits = false;
};

/// A minimal HTTP server for GET and HEAD on a few fixed paths, with one request per connection and no TLS. On a
/// loopback address it accepts only Host headers that name this machine, which prevents DNS rebinding attacks.
class HttpServer {
  public:
    static Result<std::unique_ptr<HttpServer>> start(const std::string& address, int port,
                                                     std::vector<HttpRoute> routes);
    /// Stops the server. No handler is running when the destructor returns.
    virtual ~HttpServer() = default;
};

}  // namespace aerolith
