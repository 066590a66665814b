#include "api/core/json.h"

#include <atomic>

#include "common/number_spelling.h"
#include "common/process_memory.h"
#include "types/json/json_error_offset.h"
#include "types/text/utf8.h"

namespace aerolith::api {
namespace {

constexpr std::int64_t kSmallJsonTreeBytes = 1 << 20;

/// Returns the number of digits that an exponent adds when its number is written in full.
std::int64_t digits_of_exponent(std::string_view exponent) {
    if (exponent.starts_with('+') || exponent.starts_with('-')) exponent.remove_prefix(1);
    return number_or_zero<std::uint32_t>(exponent);
}

/// Fails if the tree would be too deep, or its numbers far longer than the text.
Result<std::int64_t> estimate_json_tree_bytes(std::string_view text, int max_depth) {
    std::int64_t depth = 0, values = 0, digits = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char character = text[at];
        if (character == '"') {
            for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\';
        } else if (character == '[' || character == '{') {
            ++values;
            if (++depth > max_depth)
                return error(SqlState::kStatementTooComplex,
                             "JSON is nested more than {} levels deep", max_depth)
                    .at(static_cast<int>(at));
        } else if (character == ']' || character == '}') {
            --depth;
        } else if (character == ',') {
            ++values;
        } else if (character == 'e' || character == 'E') {
            digits += digits_of_exponent(text.substr(at + 1));
            if (digits > kSmallJsonTreeBytes + 16 * std::ssize(text))
                return Error(SqlState::kNumericValueOutOfRange,
                             "JSON numbers have too many digits when written without exponents")
                    .at(static_cast<int>(at));
        }
    }
    return values * std::int64_t{2 * sizeof(JsonMember)} + digits;
}

/// Also counts the trees that other requests are building, which are not yet resident.
Result<Json> parse_large_json(std::string_view text, std::int64_t tree_bytes) {
    static std::atomic<std::int64_t> reserved_bytes{0};
    struct Reservation {
        std::int64_t bytes;
        ~Reservation() { reserved_bytes -= bytes; }
    } const reservation{tree_bytes};
    if (process_memory::has_room_for(reserved_bytes += tree_bytes)) return parse_json(text);
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format("Parsing the JSON of the request needs {} bytes.", tree_bytes));
}

}  // namespace

Status check_request_text(std::string_view text) {
    if (text.find('\0') == std::string_view::npos) return check_utf8(text);
    return Error(SqlState::kCharacterNotInRepertoire,
                 "invalid byte sequence for encoding \"UTF8\": 0x00");
}

Status check_json_expansion(std::string_view text) {
    TRY(estimate_json_tree_bytes(text, kMaxJsonLevels));
    return {};
}

Result<Json> parse_request_json(std::string_view text) {
    TRY(check_request_text(text));
    const std::int64_t bytes = TRY(estimate_json_tree_bytes(text, kMaxRequestJsonDepth));
    Result<Json> parsed =
        bytes <= kSmallJsonTreeBytes ? parse_json(text) : parse_large_json(text, bytes);
    if (!parsed.ok()) return parsed.take_error().at(json_error_offset(text));
    return parsed;
}

const Json* find_member(const Json& object, std::string_view key) {
    for (auto member = object.members.rbegin(); member != object.members.rend(); ++member)
        if (member->first == key) return &member->second;
    return nullptr;
}

std::string string_member(const Json& object, std::string_view key) {
    const Json* member = find_member(object, key);
    return member && member->kind == JsonKind::kString ? member->text : std::string();
}

void append_json(const Json& value, std::string& out) {
    switch (value.kind) {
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
        default:
            append_json_scalar(value.kind, value.text, out);
    }
}

std::string json_text(const Json& value) {
    std::string text;
    append_json(value, text);
    return text;
}

}  // namespace aerolith::api
