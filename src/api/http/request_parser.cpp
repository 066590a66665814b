#include "api/http/request_parser.h"

#include <algorithm>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/status.hpp>
#include <charconv>

#include "api/core/json.h"
#include "common/uri_text.h"

namespace aerolith::api {
namespace {

Error malformed_request(std::string_view reason) {
    return error(SqlState::kProtocolViolation, "malformed HTTP request: {}", reason);
}

/// `plus` replaces a plus sign. As in the WHATWG URL standard, a percent sign without two digits stands for itself.
Result<std::string> decode_target_part(std::string_view text, char plus) {
    std::string decoded;
    for (const char *at = text.data(), *end = at + text.size(); at < end; ++at) {
        std::uint8_t byte = 0;
        if (*at == '%' && end - at > 2 && std::from_chars(at + 1, at + 3, byte, 16).ptr == at + 3) {
            decoded += static_cast<char>(byte);
            at += 2;
        } else {
            decoded += *at == '+' ? plus : *at;
        }
    }
    TRY(check_request_text(decoded));
    return decoded;
}

Status split_request_target(Request& request) {
    if (!request.target.starts_with('/')) return malformed_request("the target is not a path");
    std::string_view query = std::string_view(request.target).substr(1);
    request.segments.reserve(8);
    for (std::string_view path = take_before(query, "?"); !path.empty();)
        request.segments.push_back(TRY(decode_target_part(take_before(path, "/"), '+')));
    while (!query.empty()) {
        std::string_view pair = take_before(query, "&");
        if (pair.empty()) continue;
        std::string name = TRY(decode_target_part(take_before(pair, "="), ' '));
        std::string value = TRY(decode_target_part(pair, ' '));
        request.query.emplace_back(std::move(name), std::move(value));
    }
    return {};
}

}  // namespace

class RequestParser::Beast final : public boost::beast::http::basic_parser<true> {
  public:
    using Code = boost::beast::error_code;
    using Text = boost::beast::string_view;
    using Failure = boost::beast::http::error;

    Request* request = nullptr;  // nullptr after the head, so that trailers are ignored
    std::string* body = nullptr;
    int version = 11;
    bool needs_more = false;

  private:
    static constexpr std::size_t kMaxHeaders = 100;

    void on_request_impl(boost::beast::http::verb, Text method, Text target, int number,
                         Code&) override {
        request->method.assign(method.data(), method.size());
        request->target.assign(target.data(), target.size());
        request->headers.reserve(8);
        version = number;
    }
    void on_field_impl(boost::beast::http::field, Text given, Text value, Code& failure) override {
        if (!request) return;
        std::string name(given.data(), given.size());
        for (char& letter : name)
            if (letter >= 'A' && letter <= 'Z') letter |= 0x20;
        NamedValues& headers = request->headers;
        const auto known = std::ranges::find(headers, name, &NamedValues::value_type::first);
        if (known != headers.end())
            known->second.append(", ").append(value.data(), value.size());
        else if (headers.size() < kMaxHeaders)
            headers.emplace_back(std::move(name), std::string(value.data(), value.size()));
        else
            failure = Failure::header_limit;
    }
    std::size_t on_body_impl(Text data, Code&) override {
        body->append(data.data(), data.size());
        return data.size();
    }
    std::size_t on_chunk_body_impl(std::uint64_t, Text data, Code& failure) override {
        return on_body_impl(data, failure);
    }
    void on_response_impl(int, Text, int, Code&) override {}
    void on_header_impl(Code&) override {}
    void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
    void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
    void on_finish_impl(Code&) override {}
};

RequestParser::RequestParser() : beast_(std::make_unique<Beast>()) {
    beast_->header_limit(kMaxHeadBytes);
    beast_->body_limit(UINT64_MAX);
}

RequestParser::~RequestParser() = default;

bool RequestParser::has_head(std::string_view input) {
    if (input.empty()) return false;
    return input.front() < 'A' || input.front() > 'Z' || input.size() > kMaxHeadBytes ||
           input.find("\r\n\r\n") != input.npos || input.ends_with("\n\n");
}

Result<std::size_t> RequestParser::parse_head(std::string_view input, Request& request) {
    Beast::Code failure;
    beast_->request = &request;
    // Beast applies its limit to the request line and to the fields separately.
    const std::size_t size = beast_->put(
        boost::asio::const_buffer(input.data(), std::min(input.size(), kMaxHeadBytes)), failure);
    beast_->request = nullptr;
    if (failure == Beast::Failure::header_limit ||
        (failure == Beast::Failure::need_more && input.size() > kMaxHeadBytes))
        return Error(SqlState::kProgramLimitExceeded, "HTTP request head is too large");
    if (failure) return malformed_request(failure.message());
    if (!beast_->is_header_done()) return malformed_request("the head is incomplete");
    // A proxy might delimit such a body differently, which would allow request smuggling.
    for (const auto& [name, value] : request.headers)
        if (name == "transfer-encoding" &&
            (!boost::beast::iequals(value, "chunked") || !is_http11()))
            return malformed_request("the transfer coding must be chunked");
    if (is_http11() && request.header("host").empty())
        return malformed_request("the Host header is missing");
    TRY(split_request_target(request));
    return size;
}

Result<std::size_t> RequestParser::parse_body(std::string_view input, std::string& body) {
    beast_->body = &body;
    std::string_view rest = input;
    // Beast needs this much input to resume, and the rest of a valid body is never shorter.
    constexpr std::size_t kMinResumedBytes = 5;
    while (rest.size() >= (beast_->needs_more ? kMinResumedBytes : 1) && !is_done()) {
        Beast::Code failure;
        rest.remove_prefix(
            beast_->put(boost::asio::const_buffer(rest.data(), rest.size()), failure));
        beast_->needs_more = failure == Beast::Failure::need_more;
        if (!failure) continue;
        if (!beast_->needs_more) return malformed_request(failure.message());
        if (rest.size() > kMaxHeadBytes) return malformed_request("a chunk header is too large");
        break;
    }
    return input.size() - rest.size();
}

bool RequestParser::is_done() const {
    return beast_->is_done();
}
bool RequestParser::is_http11() const {
    return beast_->version == 11;
}
bool RequestParser::keeps_alive() const {
    return beast_->keep_alive();
}
bool RequestParser::is_upgrade() const {
    return beast_->upgrade();
}
std::uint64_t RequestParser::declared_size() const {
    return beast_->content_length().value_or(0);
}

std::string_view reason_phrase(int status) {
    const auto phrase =
        boost::beast::http::obsolete_reason(static_cast<boost::beast::http::status>(status));
    return {phrase.data(), phrase.size()};
}

bool has_token(std::string_view list, std::string_view token) {
    return boost::beast::http::token_list({list.data(), list.size()})
        .exists({token.data(), token.size()});
}

}  // namespace aerolith::api
