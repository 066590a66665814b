#include "api/core/fibers.h"
#include "api/http/http_exchange.h"

namespace aerolith::api {

static void append_header_line(std::string_view name, std::string_view value, std::string& out) {
    const std::size_t begin = out.size();
    out.append(name).append(": ").append(value);
    std::ranges::replace_if(
        std::span(out).subspan(begin), [](unsigned char byte) { return byte < ' '; }, ' ');
    out += "\r\n";
}

void HttpExchange::set_header(std::string_view name, std::string_view value) {
    append_header_line(name, value, headers_);
}

Status HttpExchange::respond(int status, std::string_view body, std::string_view content_type) {
    is_truncated_ = is_streaming_;
    if (is_truncated_) return Error(SqlState::kConnectionFailure, "response has already begun");
    status_ = status;
    content_ = body;
    // In a terminal, the next output would otherwise continue the line.
    if (content_type == kJsonType && !body.empty()) content_ += '\n';
    content_type_ = content_type;
    return {};
}

Status HttpExchange::write(std::string_view data) {
    constexpr std::size_t kMaxBufferedBytes = 64 * 1024;
    content_ += data;
    return content_.size() > kMaxBufferedBytes ? send_and_wait() : Status();
}

Status HttpExchange::flush() {
    if (identity_) TRY(connection_.assign(*identity_, ConnectionUse::kStream));
    return send_and_wait();
}

Status HttpExchange::send_and_wait() {
    const OnEventLoop on_loop(thread_.loop, thread_.site.gateway->workers());
    send_output(false);
    Status sent = connection_.await_sent();
    if (!sent.ok()) connection_.abort();
    return sent;
}

void HttpExchange::append_head(std::string& out) {
    ++thread_.site.counters.responses[static_cast<std::size_t>(std::clamp(status_ / 100, 1, 5))];
    out.append("HTTP/1.1 ")
        .append(std::to_string(status_))
        .append(" ")
        .append(reason_phrase(status_));
    out.append("\r\nX-Content-Type-Options: nosniff\r\n").append(headers_);
    if (status_ == 401 && headers_.find("WWW-Authenticate:") == headers_.npos)
        append_header_line("WWW-Authenticate", thread_.site.challenge, out);
    if (status_ == 429 || status_ == 503) out += "Retry-After: 1\r\n";
    if (may_have_content()) {
        if (!content_type_.empty() &&
            (is_streaming_ || !content_.empty() || request_.method == "HEAD"))
            append_header_line("Content-Type", content_type_, out);
        if (!is_streaming_) {
            // A handler may skip the body for HEAD, which leaves its length unknown.
            if (!content_.empty() || request_.method != "HEAD")
                append_header_line("Content-Length", std::to_string(content_.size()), out);
        } else if (parser_.is_http11()) {
            out += "Transfer-Encoding: chunked\r\n";
        } else {
            keeps_alive_ = false;
        }
    }
    if (websocket_)
        out += "Connection: Upgrade\r\n";
    else if (!keeps_alive_ || thread_.server.is_stopping())
        out += "Connection: close\r\n";
    else if (!parser_.is_http11())
        out += "Connection: keep-alive\r\n";
    out += "\r\n";
}

void HttpExchange::send_output(bool is_last) {
    constexpr std::size_t kTypicalHeadBytes = 256;
    std::string out;
    out.reserve(kTypicalHeadBytes + headers_.size() + content_.size());
    if (!is_streaming_) {
        is_streaming_ = !is_last;
        append_head(out);
    }
    if (may_have_content() && request_.method != "HEAD") {
        const bool is_chunked = is_streaming_ && parser_.is_http11();
        if (is_chunked && !content_.empty())
            out.append(fmt::format("{:x}\r\n", content_.size())).append(content_).append("\r\n");
        else
            out += content_;
        if (is_chunked && is_last) out += "0\r\n\r\n";
    }
    std::string().swap(content_);
    connection_.send(std::move(out));
}

}  // namespace aerolith::api
