#include "api/core/json.h"

#include <charconv>

#include "common/process_memory.h"
#include "types/json/json_error_offset.h"
#include "types/text/utf8.h"

namespace aerolith::api {
namespace {

/// Returns the number of digits that an exponent adds when its number is written in full.
std::int64_t digits_of_exponent(std::string_view exponent) {
    if (exponent.starts_with('+') || exponent.starts_with('-')) exponent.remove_prefix(1);
    std::uint32_t digits = 0;
    std::from_chars(exponent.data(), exponent.data() + exponent.size(), digits);
    return digits;
}

/// Rejects text whose tree would be too deep or too large, before the tree is built.
Status check_json_tree_size(std::string_view text) {
    constexpr std::int64_t kAlwaysAllowedBytes = 1 << 20;
    std::int64_t depth = 0, values = 0, digits = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char character = text[at];
        if (character == '"') {
            for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\';
        } else if (character == '[' || character == '{') {
            ++values;
            if (++depth > kMaxRequestJsonDepth)
                return error(SqlState::kStatementTooComplex,
                             "JSON is nested more than {} levels deep", kMaxRequestJsonDepth)
                    .at(static_cast<int>(at));
        } else if (character == ']' || character == '}') {
            --depth;
        } else if (character == ',') {
            ++values;
        } else if (character == 'e' || character == 'E') {
            digits += digits_of_exponent(text.substr(at + 1));
            if (digits > kAlwaysAllowedBytes + 16 * std::ssize(text))
                return Error(SqlState::kNumericValueOutOfRange,
                             "JSON numbers have too many digits when written without exponents")
                    .at(static_cast<int>(at));
        }
    }
    const std::int64_t bytes = values * std::int64_t{2 * sizeof(JsonMember)} + digits;
    if (bytes <= kAlwaysAllowedBytes || process_memory::has_room_for(bytes)) return {};
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format("The request contains {} JSON values.", values));
}

}  // namespace

Status check_request_text(std::string_view text) {
    if (text.find('\0') == std::string_view::npos) return check_utf8(text);
    return Error(SqlState::kCharacterNotInRepertoire,
                 "invalid byte sequence for encoding \"UTF8\": 0x00");
}

Result<Json> parse_request_json(std::string_view text) {
    TRY(check_request_text(text));
    TRY(check_json_tree_size(text));
    Result<Json> parsed = parse_json(text);
    if (!parsed.ok()) return parsed.take_error().at(json_error_offset(text));
    return parsed;
}

const Json* find_member(const Json& object, std::string_view key) {
    for (auto member = object.members.rbegin(); member != object.members.rend(); ++member)
        if (member->first == key) return &member->second;
    return nullptr;
}

void append_json(const Json& value, std::string& out) {
    switch (value.kind) {
        case JsonKind::kNull:
            out += "null";
            break;
        case JsonKind::kFalse:
            out += "false";
            break;
        case JsonKind::kTrue:
            out += "true";
            break;
        case JsonKind::kNumber:
            out += value.text;
            break;
        case JsonKind::kString:
            append_json_string(value.text, out);
            break;
        case JsonKind::kArray:
            out += '[';
            for (const Json& item : value.items) {
                if (&item != value.items.data()) out += ',';
                append_json(item, out);
            }
            out += ']';
            break;
        case JsonKind::kObject:
            out += '{';
            for (const JsonMember& member : value.members) {
                if (&member != value.members.data()) out += ',';
                append_json_string(member.first, out);
                out += ':';
                append_json(member.second, out);
            }
            out += '}';
            break;
    }
}

std::string json_text(const Json& value) {
    std::string text;
    append_json(value, text);
    return text;
}

}  // namespace aerolith::api
