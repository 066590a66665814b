#pragma once

#include "api/http/exchange.h"

namespace aerolith::api {

/// Parses one HTTP/1.x request (RFC 9112) with Boost.Beast. Errors have SQLSTATE 08P01 unless stated otherwise.
class RequestParser {
  public:
    /// Enough for a token and a URL of 8 kB each. Any client can make the server hold this much.
    static constexpr std::size_t kMaxHeadBytes = 16 * 1024;

    RequestParser();
    ~RequestParser();

    /// Returns whether parse_head() can succeed or fail on `input` without more bytes.
    static bool has_head(std::string_view input);
    /// Fills `request`, with all segments of its path, and returns the size of the head. Fails with 54000 if the head
    /// is too large, and with 22021 if the target is not UTF-8.
    Result<std::size_t> parse_head(std::string_view input, Request& request);
    /// Appends the body data in `input` to `body`, and returns the number of bytes consumed.
    Result<std::size_t> parse_body(std::string_view input, std::string& body);

    // REQUIRES: parse_head() has succeeded.
    bool is_done() const;
    bool is_http11() const;
    bool keeps_alive() const;
    bool is_upgrade() const;
    /// Returns the Content-Length, or 0 if there is none.
    std::uint64_t declared_size() const;

  private:
    class Beast;
    std::unique_ptr<Beast> beast_;
};

/// Returns the reason phrase of a status, such as "Not Found".
std::string_view reason_phrase(int status);
/// Returns whether the comma-separated `list` of a header contains `token`, ignoring case.
bool has_token(std::string_view list, std::string_view token);

}  // namespace aerolith::api
