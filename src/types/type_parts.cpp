#include "types/type_parts.h"

#include <xxhash.h>
#include <algorithm>

namespace aerolith {

std::string_view trim_spaces(std::string_view text) {
    while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
    while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
    return text;
}

bool equals_ignoring_case(std::string_view text, std::string_view lower) {
    if (text.size() != lower.size()) return false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        char c = text[at];
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + ('a' - 'A'));
        if (c != lower[at]) return false;
    }
    return true;
}

std::string with_ascii_lower(std::string_view text) {
    std::string lower(text);
    for (char& c : lower)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c | 0x20);
    return lower;
}

std::string with_ascii_upper(std::string_view text) {
    std::string upper(text);
    for (char& c : upper)
        if (c >= 'a' && c <= 'z') c = static_cast<char>(c & ~0x20);
    return upper;
}

bool take_quoted_field(std::string_view& rest, std::string_view ends, std::string& value) {
    for (bool is_quoted = false; !rest.empty(); rest.remove_prefix(1)) {
        const char c = rest[0];
        if (!is_quoted && std::ranges::count(ends, c) > 0) return true;
        if (c == '\\' || (is_quoted && c == '"' && rest.starts_with("\"\""))) {
            rest.remove_prefix(1);
            if (rest.empty()) break;
            value += rest[0];
        } else if (c == '"') {
            is_quoted = !is_quoted;
        } else {
            value += c;
        }
    }
    return false;
}

void append_quoted_field(std::string_view text, std::string& out) {
    out += '"';
    for (char c : text) {
        if (c == '"' || c == '\\') out += c;
        out += c;
    }
    out += '"';
}

void append_quoted_element(std::string_view text, std::string& out) {
    out += '"';
    for (char c : text) {
        if (c == '"' || c == '\\') out += '\\';
        out += c;
    }
    out += '"';
}

std::string single_quoted(std::string_view text) {
    std::string quoted = "'";
    for (char c : text) quoted.append(c == '\'' ? 2 : 1, c);
    return quoted + "'";
}

Result<std::int32_t> parse_length_modifier(std::span<const std::int32_t> numbers,
                                           std::string_view type_name, std::int32_t max_length) {
    if (numbers.size() != 1)
        return error(SqlState::kInvalidParameterValue, "invalid type modifier");
    if (numbers[0] < 1)
        return error(SqlState::kInvalidParameterValue, "length for type {} must be at least 1",
                     type_name);
    if (numbers[0] > max_length)
        return error(SqlState::kInvalidParameterValue, "length for type {} cannot exceed {}",
                     type_name, max_length);
    return numbers[0];
}

Error invalid_text(std::string_view type_name, std::string_view text) {
    return error(SqlState::kInvalidTextRepresentation, "invalid input syntax for type {}: \"{}\"",
                 type_name, text);
}

Error invalid_binary() {
    return error(SqlState::kInvalidBinaryRepresentation, "incorrect binary data format")
        .because(ErrorReason::kBinaryLength);
}

Error truncated_binary() {
    return Error(SqlState::kProtocolViolation, "insufficient data left in message");
}

Status check_binary_size(std::string_view wire, std::size_t size) {
    if (wire.size() > size) return invalid_binary();
    if (wire.size() == size) return {};
    if (size == 1) return Error(SqlState::kProtocolViolation, "no data left in message");
    return truncated_binary();
}

std::uint64_t hash_bytes(std::string_view bytes) {
    return XXH3_64bits(bytes.data(), bytes.size());
}

void append_escaped_key(std::string_view bytes, std::string& out) {
    for (char c : bytes) {
        out += c;
        if (c == '\0') out += '\xFF';
    }
    out.append("\0\1", 2);
}

}  // namespace aerolith
