#include "api/http/request_parser.h"

#include <doctest/doctest.h>

namespace aerolith::api {

TEST_CASE("a chunked request body is complete however it is divided") {
    constexpr std::string_view kChunks = "1\r\na\r\n3;x=y\r\nbcd\r\n0\r\n\r\n";
    for (std::size_t step = 1; step <= kChunks.size(); ++step) {
        RequestParser parser;
        Request request;
        REQUIRE(parser
                    .parse_head("PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n",
                                request)
                    .ok());
        std::string buffered, body;
        for (std::size_t at = 0; at < kChunks.size(); at += step) {
            buffered += kChunks.substr(at, step);
            buffered.erase(0, parser.parse_body(buffered, body).value());
        }
        CHECK(parser.is_done());
        CHECK(body == "abcd");
    }
}

}  // namespace aerolith::api
