#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/http/websocket.h"
#include "api/sessions/gateway.h"

namespace aerolith::api {

using NamedValues = std::vector<std::pair<std::string, std::string>>;

inline constexpr std::string_view kJsonType = "application/json; charset=utf-8";

/// The head of an HTTP request. `segments` and `query` are percent-decoded, valid UTF-8 and free of zero bytes.
struct Request {
    std::string method;  ///< such as "GET"
    std::string target;  ///< the path and query as received
    std::vector<std::string>
        segments;         ///< the path after the route's prefix, without a trailing slash
    NamedValues query;    ///< in order, with duplicates
    NamedValues headers;  ///< names in lower case; repeated headers are joined by ", "

    /// Returns the value of a header, or an empty string. `name` must be in lower case.
    std::string_view header(std::string_view name) const;
};

/// One HTTP request and its response. It is used on the request's fiber, and calls that transfer data park the fiber
/// while the client is slow. They fail with 08006 if the client disconnects or times out. The body of a response to
/// HEAD is dropped.
class Exchange {
  public:
    virtual ~Exchange() = default;

    virtual const Request& request() const = 0;
    virtual const ClientAddress& client() const = 0;
    virtual Gateway& gateway() = 0;
    /// Authenticates the request on the first call.
    virtual Result<IdentityPtr> identity() = 0;
    /// Authenticates the request with `authorization` instead of its header. REQUIRES: it has no identity yet.
    virtual Result<IdentityPtr> authenticate(std::string_view authorization,
                                             const SessionTarget& target) = 0;
    /// Authenticates the request and borrows a session on the first call. The session is released when the handler
    /// returns, and cancelled if the client disconnects. Call body() first, so that a slow client holds no session.
    virtual Result<SqlSession*> session() = 0;

    /// Authenticates the request and returns its whole body. Fails with 54000 above the role's request size limit.
    virtual Result<std::string_view> body() = 0;
    /// Authenticates the request and returns the next chunk of its body, or nullopt at the end. A chunk is valid until
    /// the next call. Fails with 54000 above the role's import size limit.
    virtual Result<std::optional<std::string_view>> read_body() = 0;

    /// Adds a response header. Control characters are replaced by spaces.
    virtual void set_header(std::string_view name, std::string_view value) = 0;
    /// Sets the complete response, replacing any that has not been sent. It is sent when the handler succeeds.
    virtual Status respond(int status, std::string_view body = {},
                           std::string_view content_type = kJsonType) = 0;
    /// Responds with the JSON form of `error` and with a status other than http_status(error).
    Status reject(int status, const Error& error);
    /// Appends to the body after respond(). Beyond 64 kB the response is streamed: if the handler fails after that, the
    /// connection is closed without the final chunk.
    virtual Status write(std::string_view data) = 0;
    /// Sends the buffered output of a long-lived stream. Fails with 53300 if the role has too many streams.
    virtual Status flush() = 0;

    /// Returns whether the request is a WebSocket handshake.
    virtual bool is_websocket() const = 0;
    /// Accepts the handshake when the handler succeeds. Does not authenticate. `subprotocol` is confirmed if the client
    /// offered it.
    virtual Status accept_websocket(std::shared_ptr<WebSocketHandler> handler,
                                    std::string_view subprotocol = {}) = 0;

    /// Returns a token that is cancelled when the client disconnects or the server shuts down.
    virtual CancelToken& cancel_token() = 0;
};

}  // namespace aerolith::api
