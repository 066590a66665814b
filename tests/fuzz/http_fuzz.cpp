// The bytes that a client can send to the API before it has authenticated: an HTTP request, WebSocket frames and a JWT.
// Each input is tried as all of them. The result must not depend on how the network divides the bytes.
#include <cstdlib>

#include "api/auth/jwt.h"
#include "api/http/request_parser.h"
#include "api/http/websocket_frames.h"

using namespace aerolith;
using namespace aerolith::api;

namespace {

/// Returns the body of a complete request, which arrives `step` bytes at a time.
std::optional<std::string> read_request(std::string_view input, std::size_t step) {
    RequestParser parser;
    Request request;
    if (!RequestParser::has_head(input)) return std::nullopt;
    const Result<std::size_t> head = parser.parse_head(input, request);
    if (!head.ok()) return std::nullopt;
    has_token(request.header("host"), "a");
    std::string buffered, body;
    for (std::size_t at = *head; at < input.size() && !parser.is_done(); at += step) {
        const Result<std::size_t> used =
            parser.parse_body(buffered += input.substr(at, step), body);
        if (!used.ok()) return std::nullopt;
        buffered.erase(0, *used);
    }
    return parser.is_done() ? std::optional(body) : std::nullopt;
}

std::string read_frames(std::string_view input, std::size_t step) {
    WebSocketReader reader;
    std::string echoed;
    for (std::size_t at = 0; at < input.size(); at += step) {
        std::string_view part = input.substr(at, step);
        while (const auto message = reader.read(part, 1000)) {
            if (message->opcode == WebSocketOpcode::kClose)
                return echoed + std::to_string(message->close_code);
            append_websocket_frame(message->opcode, message->payload, echoed);
        }
    }
    return echoed;
}

void read_token(std::string_view input) {
    (void)decode_jwt(input);
    if (const Result<Json> claims = parse_request_json(input); claims.ok())
        (void)check_jwt_claims(*claims, {.audience = "a", .role_claim = "r.s", .roles = {"a"}}, 1);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string input(reinterpret_cast<const char*>(data), size);
    // The prefixes take the place of seeds.
    for (const char* prefix :
         {"", "GET /", "PUT /a?b=%41 HTTP/1.1\r\nHost: a\r\n",
          "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"}) {
        const std::string request = prefix + input;
        const auto whole = read_request(request, request.size()),
                   divided = read_request(request, 1 + size % 3);
        if (whole && divided && whole != divided) std::abort();
    }
    read_request("GET /" + input + " HTTP/1.0\r\n\r\n", 1);
    if (read_frames(input, size) != read_frames(input, 1)) std::abort();
    for (const char* prefix : {"", "e30.e30.", R"({"aud":"a","r":{"s":["a"]},"exp":)"})
        read_token(prefix + input);
    return 0;
}
