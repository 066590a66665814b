#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

struct HttpAnswer {
    unsigned status = 200;
    std::string body;
    std::string_view content_type = "text/plain; charset=utf-8";
};

/// From the header "Authorization: Basic" (RFC 7617); empty if the request has none.
struct HttpLogin {
    std::string user, password;
};

struct HttpRoute {
    std::string_view path;
    /// Status 401 asks the client for a login.
    std::function<HttpAnswer(const HttpLogin&)> answer;
    /// It may take seconds: such ones run one after the other on a thread of their own.
    bool waits = false;
};

/// Answers GET and HEAD for a few fixed paths, one request a connection, without TLS.
/// On a loopback address only under the names of this machine, so that no foreign page gets at
/// it by having its own name resolve there.
class HttpServer {
  public:
    static Result<std::unique_ptr<HttpServer>> start(const std::string& address, int port,
                                                     std::vector<HttpRoute> routes);
    /// No route runs any more when it returns.
    virtual ~HttpServer() = default;
};

}  // namespace aerolith
