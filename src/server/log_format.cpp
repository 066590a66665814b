#include "server/log_format.h"

#include <fmt/chrono.h>
#include <unistd.h>

#include "types/json/json_writer.h"

namespace aerolith {
namespace {

std::string log_time(std::int64_t micros, bool with_millis) {
    return fmt::format("{:%Y-%m-%d %H:%M:%S}{} UTC", fmt::gmtime(std::time_t{micros / 1'000'000}),
                       with_millis ? fmt::format(".{:03}", micros / 1000 % 1000) : "");
}

std::int32_t process_of(const LogMessage& record) {
    return record.session ? record.session->process_id : getpid();
}

std::string session_id(const LogOrigin& session) {
    return fmt::format("{:x}.{:x}", session.backend_start / 1'000'000, session.process_id);
}

std::string_view backend_type(const LogMessage& record) {
    return record.session ? "client backend" : "postmaster";
}

/// Replaces control characters in a client-supplied name.
std::string on_one_line(std::string_view name) {
    std::string shown(name.empty() ? "[unknown]" : name);
    std::ranges::replace_if(
        shown, [](unsigned char c) { return c < ' '; }, '?');
    return shown;
}

std::string session_escape(char letter, const LogOrigin& session) {
    switch (letter) {
        case 'a':
            return on_one_line(session.application);
        case 'u':
            return on_one_line(session.user);
        case 'd':
            return on_one_line(session.database);
        case 'h':
            return std::string(session.client_address);
        case 'r':
            return session.client_port < 0
                       ? std::string(session.client_address)
                       : fmt::format("{}({})", session.client_address, session.client_port);
        case 'c':
            return session_id(session);
        case 's':
            return log_time(session.backend_start, false);
        default:
            return {};
    }
}

std::string prefix_escape(char letter, const LogMessage& record, std::int64_t now) {
    switch (letter) {
        case 'm':
        case 't':
            return log_time(now, letter == 'm');
        case 'n':
            return fmt::format("{}.{:03}", now / 1'000'000, now / 1000 % 1000);
        case 'p':
            return std::to_string(process_of(record));
        case 'l':
            return std::to_string(record.session ? record.session->line : 0);
        case 'b':
            return std::string(backend_type(record));
        case 'e':
            return std::string(code_of(record.diagnostic));
        case 'x':
        case 'Q':
            return "0";
        case '%':
            return "%";
        default:
            return record.session ? session_escape(letter, *record.session) : std::string();
    }
}

std::string expand_prefix(std::string_view pattern, const LogMessage& record, std::int64_t now) {
    constexpr std::size_t kWidest = 1000;
    std::string prefix;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        if (pattern[at] != '%') {
            prefix += pattern[at];
            continue;
        }
        const bool pads_right = pattern.substr(++at).starts_with('-');
        std::size_t width = 0;
        for (at += pads_right; at < pattern.size() && std::isdigit(pattern[at] & 0xFF); ++at)
            width = std::min(width * 10 + static_cast<std::size_t>(pattern[at] - '0'), kWidest);
        if (at == pattern.size() || (pattern[at] == 'q' && !record.session)) break;
        const std::string value = prefix_escape(pattern[at], record, now);
        const std::string padding(width - std::min(width, value.size()), ' ');
        prefix += pads_right ? value + padding : padding + value;
    }
    return prefix;
}

/// Returns the 1-based error position in characters, or 0 if there is none.
std::int64_t character_position(const LogMessage& record) {
    const int position = record.diagnostic.position;
    if (position < 0 || record.statement.empty()) return 0;
    return 1 + std::ranges::count_if(record.statement.substr(0, static_cast<std::size_t>(position)),
                                     [](unsigned char c) { return (c & 0xC0) != 0x80; });
}

}  // namespace

std::string text_log_lines(const LogMessage& record, std::string_view pattern, std::int64_t now) {
    const Diagnostic& said = record.diagnostic;
    const std::string prefix = expand_prefix(pattern, record, now);
    std::string lines;
    const auto add = [&](std::string_view label, std::string_view text) {
        if (text.empty() && !lines.empty()) return;
        fmt::format_to(std::back_inserter(lines), "{}{}{}:  ", lines.empty() ? "" : "\n", prefix,
                       label);
        for (const char c : text) {
            lines += c;
            if (c == '\n') lines += '\t';
        }
    };
    add(severity_name(said.severity), said.message);
    if (const std::int64_t position = character_position(record))
        lines += fmt::format(" at character {}", position);
    add("DETAIL", said.detail);
    add("HINT", said.hint);
    add("QUERY", said.internal_query);
    add("CONTEXT", said.context);
    add("STATEMENT", record.statement);
    return lines;
}

std::string json_log_line(const LogMessage& record, std::int64_t now) {
    const Diagnostic& said = record.diagnostic;
    JsonWriter json;
    const auto add = [&](std::string_view name, std::string_view text) {
        if (!text.empty()) json.member(name, text);
    };
    json.open('{').member("timestamp", log_time(now, true)).member("pid", process_of(record));
    if (const LogOrigin* session = record.session) {
        add("user", session->user);
        add("dbname", session->database);
        add("remote_host", session->client_address);
        if (session->client_port >= 0) json.member("remote_port", session->client_port);
        json.member("session_id", session_id(*session)).member("line_num", session->line);
        add("session_start", log_time(session->backend_start, false));
        add("application_name", session->application);
    }
    add("error_severity", severity_name(said.severity));
    if (code_of(said) != "00000") add("state_code", code_of(said));
    json.member("message", said.message);
    add("detail", said.detail);
    add("hint", said.hint);
    add("internal_query", said.internal_query);
    add("context", said.context);
    add("statement", record.statement);
    if (const std::int64_t position = character_position(record))
        json.member("cursor_position", position);
    add("backend_type", backend_type(record));
    return json.close('}').take();
}

}  // namespace aerolith
