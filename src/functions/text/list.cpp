#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/on_database_bytes.h"
#include "functions/text/text_functions.h"
#include "functions/text/trimming.h"
#include "functions/vectorise.h"
#include "types/large_value.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Appends `times` copies of `text` by doubling, then in chunks of about 1 MB so that the call can be canceled.
/// REQUIRES: `text` is not empty.
void append_copies(std::string_view text, std::size_t times, std::string& out) {
    if (times == 0) return;
    const std::size_t first = out.size(), end = first + times * text.size();
    out.reserve(end);
    out.append(text);
    const std::size_t piece = std::max<std::size_t>((1 << 20) / text.size(), 1) * text.size();
    while (out.size() < end) {
        out.append(out, first, std::min(end - out.size(), piece));
        stop_point();
    }
}

Error negative_substring() {
    return Error(SqlState::kSubstringError, "negative substring length not allowed");
}

/// PostgreSQL's maximum size of a value.
constexpr std::size_t kMaxTextBytes = 0x3FFFFFFF;

Status concatenate(std::string_view left, std::string_view right, std::string& out) {
    if (std::size_t size = left.size() + right.size() + 4; size > kMaxTextBytes)
        return error(SqlState::kInternalError, "invalid memory alloc request size {}", size);
    out.append(left);
    out.append(right);
    return {};
}

std::int32_t character_length(std::string_view text) {
    return static_cast<std::int32_t>(count_characters(text));
}
std::int32_t padded_length(std::string_view text) {
    return character_length(trim_padding(text));
}
std::int32_t byte_length(std::string_view text) {
    return static_cast<std::int32_t>(text.size());
}
std::int32_t bit_length(std::string_view text) {
    return static_cast<std::int32_t>(text.size() * 8);
}

std::string_view substring_from(std::string_view text, std::int32_t start) {
    return characters_between(text, start, std::int64_t{1} << 40);
}
Result<std::string_view> substring(std::string_view text, std::int32_t start, std::int32_t length) {
    if (length < 0) return negative_substring();
    return characters_between(text, start, std::int64_t{start} + length);
}
std::string_view bytes_from(std::string_view bytes, std::int32_t start) {
    std::size_t from = static_cast<std::size_t>(std::max(start, 1)) - 1;
    return from >= bytes.size() ? std::string_view() : bytes.substr(from);
}
Result<std::string_view> byte_substring(std::string_view bytes, std::int32_t start,
                                        std::int32_t length) {
    if (length < 0) return negative_substring();
    std::int64_t from = std::max<std::int64_t>(start, 1), end = std::int64_t{start} + length;
    if (end <= from || from > static_cast<std::int64_t>(bytes.size())) return std::string_view();
    return bytes.substr(static_cast<std::size_t>(from - 1), static_cast<std::size_t>(end - from));
}

// The rule read_value_parts calls these on a column in its stored form, which is a ValueReference or the value itself.

std::int32_t stored_byte_length(std::string_view stored) {
    return static_cast<std::int32_t>(
        ValueReference::matches(stored) ? ValueReference::decode(stored).size : stored.size());
}
std::int32_t stored_character_length(std::string_view stored) {
    return ValueReference::matches(stored)
               ? static_cast<std::int32_t>(ValueReference::decode(stored).characters())
               : character_length(stored);
}
/// For a value that is stored out of line, the scan has read the result as `part`.
template <auto substring_of>
Result<std::string_view> stored_substring(std::string_view stored, std::string_view part,
                                          std::int32_t start, std::int32_t length) {
    if (ValueReference::matches(stored) && length >= 0) return part;
    return substring_of(stored, start, length);
}

std::string_view left_part(std::string_view text, std::int32_t count) {
    if (count >= 0) return text.substr(0, character_offset(text, static_cast<std::size_t>(count)));
    std::int64_t keep = static_cast<std::int64_t>(count_characters(text)) + count;
    return keep <= 0 ? std::string_view()
                     : text.substr(0, character_offset(text, static_cast<std::size_t>(keep)));
}
std::string_view right_part(std::string_view text, std::int32_t count) {
    if (count < 0)
        return text.substr(character_offset(text, static_cast<std::size_t>(-std::int64_t{count})));
    std::size_t start = text.size();
    while (count > 0 && start > 0) count -= !is_continuation(text[--start]);
    return text.substr(start);
}

std::int32_t position_of(std::string_view text, std::string_view part) {
    std::size_t at = find_part(text, part);
    return at == text.npos ? 0
                           : static_cast<std::int32_t>(count_characters(text.substr(0, at))) + 1;
}
std::int32_t byte_position(std::string_view bytes, std::string_view part) {
    std::size_t at = find_part(bytes, part);
    return at == bytes.npos ? 0 : static_cast<std::int32_t>(at) + 1;
}

Status overlay_length(std::string_view text, std::string_view part, std::int32_t start,
                      std::int32_t length, std::string& out) {
    if (start <= 0) return negative_substring();
    std::int32_t after;
    if (__builtin_add_overflow(start, length, &after)) {
        return Error(SqlState::kNumericValueOutOfRange, "integer out of range");
    }
    out.append(characters_between(text, 1, start));
    out.append(part);
    out.append(substring_from(text, after));
    return {};
}
Status overlay(std::string_view text, std::string_view part, std::int32_t start, std::string& out) {
    return overlay_length(text, part, start, character_length(part), out);
}

std::string_view trim_left(std::string_view text, std::string_view set) {
    CharacterMap trimmed(set);
    while (!text.empty()) {
        const std::size_t length = utf8_length(text[0]);
        if (!trimmed.find(text.substr(0, length))) break;
        text.remove_prefix(length);
    }
    return text;
}
std::string_view trim_right(std::string_view text, std::string_view set) {
    CharacterMap trimmed(set);
    while (!text.empty()) {
        std::size_t start = text.size() - 1;
        while (start > 0 && is_continuation(text[start])) --start;
        if (!trimmed.find(text.substr(start))) break;
        text = text.substr(0, start);
    }
    return text;
}
std::string_view trim_both(std::string_view text, std::string_view set) {
    return trim_right(trim_left(text, set), set);
}
std::string_view trim_spaces_left(std::string_view text) {
    return trim_left(text, " ");
}
std::string_view trim_spaces_right(std::string_view text) {
    return trim_right(text, " ");
}
std::string_view trim_spaces_both(std::string_view text) {
    return trim_both(text, " ");
}
std::string_view trim_bytes(std::string_view bytes, std::string_view set) {
    return trim_bytes_right(trim_bytes_left(bytes, set), set);
}

constexpr std::string_view kLengthLimit = "requested length too large";

/// Pads `text` to `length` characters, or truncates it if it is longer.
template <bool left>
Status pad(std::string_view text, std::int32_t length, std::string_view fill, std::string& out) {
    if (length <= 0) return {};
    const std::size_t have = count_characters(text);
    std::size_t wanted = static_cast<std::size_t>(length);
    if (fill.empty()) wanted = std::min(wanted, have);
    if (wanted > 0x3FFFFFFF / 4)
        return Error(SqlState::kProgramLimitExceeded, std::string(kLengthLimit));
    std::string_view kept = have > wanted ? text.substr(0, character_offset(text, wanted)) : text;
    std::size_t missing = fill.empty() || have >= wanted ? 0 : wanted - have;
    if (!left) out.append(kept);
    if (missing > 0) {
        const std::size_t fill_characters = count_characters(fill);
        append_copies(fill, missing / fill_characters, out);
        out.append(fill.substr(0, character_offset(fill, missing % fill_characters)));
    }
    if (left) out.append(kept);
    return {};
}
template <bool left>
Status pad_with_spaces(std::string_view text, std::int32_t length, std::string& out) {
    return pad<left>(text, length, " ", out);
}

Status repeat(std::string_view text, std::int32_t times, std::string& out) {
    if (times <= 0 || text.empty()) return {};
    if (static_cast<std::uint64_t>(times) * text.size() > 0x3FFFFFF0)
        return Error(SqlState::kProgramLimitExceeded, std::string(kLengthLimit));
    append_copies(text, static_cast<std::size_t>(times), out);
    return {};
}

Status replace(std::string_view text, std::string_view from, std::string_view to,
               std::string& out) {
    std::size_t at = 0;
    WorkCounter work;
    while (!from.empty()) {
        std::size_t found = find_part(text, from, at);
        if (found == text.npos) break;
        if (out.size() + (found - at) + to.size() >= kMaxTextBytes) {
            return Error(SqlState::kProgramLimitExceeded, "out of memory")
                .detail(fmt::format(
                    "Cannot enlarge string buffer containing {} bytes by {} more bytes.",
                    out.size(), to.size()));
        }
        out.append(text.substr(at, found - at)).append(to);
        work.add(found + from.size() - at);
        at = found + from.size();
    }
    out.append(text.substr(at));
    return {};
}

void translate(std::string_view text, std::string_view from, std::string_view to,
               std::string& out) {
    CharacterMap replacements(from, to);
    for (std::size_t at = 0; at < text.size(); at += utf8_length(text[at])) {
        const std::string_view character = text.substr(at, utf8_length(text[at]));
        out.append(replacements.find(character).value_or(character));
    }
}

void reverse(std::string_view text, std::string& out) {
    WorkCounter work;
    for (std::size_t end = text.size(); end > 0;) {
        std::size_t start = end - 1;
        while (start > 0 && is_continuation(text[start])) --start;
        out.append(text.substr(start, end - start));
        work.add(end - start);
        end = start;
    }
}

Result<std::string_view> split_part(std::string_view text, std::string_view delimiter,
                                    std::int32_t field) {
    if (field == 0)
        return Error(SqlState::kInvalidParameterValue, "field position must not be zero");
    if (text.empty()) return std::string_view();
    if (delimiter.empty()) return field == 1 || field == -1 ? text : std::string_view();
    if (field < 0) {
        std::int64_t fields = 1;
        WorkCounter work;
        for (std::size_t at = 0; (at = find_part(text, delimiter, at)) != text.npos;
             at += delimiter.size()) {
            work.add(delimiter.size());
            ++fields;
        }
        if (fields + field < 0) return std::string_view();
        field = static_cast<std::int32_t>(fields + field + 1);
    }
    std::size_t at = 0;
    WorkCounter work;
    for (std::int32_t skip = 1; skip < field; ++skip) {
        std::size_t found = find_part(text, delimiter, at);
        if (found == text.npos) return std::string_view();
        work.add(found + delimiter.size() - at);
        at = found + delimiter.size();
    }
    return text.substr(at, find_part(text, delimiter, at) - at);
}

bool starts_with(std::string_view text, std::string_view prefix) {
    return text.starts_with(prefix);
}

Result<std::int32_t> first_code(std::string_view text) {
    if (text.empty()) return 0;
    std::size_t at = 0;
    const auto code = static_cast<std::int32_t>(next_character(text, at));
    if (code < 0x80 || is_utf8_database()) return code;
    if (database_encoding().lengths != CharacterLengths::kSingle)
        return Error(SqlState::kProgramLimitExceeded, "requested character too large");
    std::string buffer;
    return database_bytes(text.substr(0, at), buffer)[0] & 0xFF;
}

Status character_of(std::int32_t code, std::string& out) {
    if (code < 0)
        return Error(SqlState::kInvalidParameterValue, "character number must be positive");
    if (code == 0) return Error(SqlState::kProgramLimitExceeded, "null character not permitted");
    const bool is_unicode = code < 0x80 || is_utf8_database();
    if (!is_unicode && code <= 0xFF && database_encoding().lengths == CharacterLengths::kSingle) {
        const char byte = static_cast<char>(code);
        std::string buffer;
        out += TRY(text_of_database_bytes({&byte, 1}, buffer));
        return {};
    }
    if (!is_unicode || code > 0x10FFFF) {
        return error(SqlState::kProgramLimitExceeded,
                     "requested character too large for encoding: {}", code);
    }
    if (code >= 0xD800 && code < 0xE000) {
        return error(SqlState::kProgramLimitExceeded,
                     "requested character not valid for encoding: {}", code);
    }
    append_character(static_cast<char32_t>(code), out);
    return {};
}

Status byte_at(std::string_view bytes, std::int32_t at) {
    if (at >= 0 && static_cast<std::size_t>(at) < bytes.size()) return {};
    return error(SqlState::kArraySubscriptError, "index {} out of valid range, 0..{}", at,
                 static_cast<std::int64_t>(bytes.size()) - 1);
}
Result<std::int32_t> get_byte(std::string_view bytes, std::int32_t at) {
    TRY(byte_at(bytes, at));
    return static_cast<unsigned char>(bytes[static_cast<std::size_t>(at)]);
}
Status set_byte(std::string_view bytes, std::int32_t at, std::int32_t value, std::string& out) {
    TRY(byte_at(bytes, at));
    out.append(bytes);
    out[static_cast<std::size_t>(at)] = static_cast<char>(value);
    return {};
}

constexpr FunctionSpec kTextFunctions[] = {
    internal(1258, "textcat(text, text) -> text", vectorise<concatenate>),
    internal(2011, "byteacat(bytea, bytea) -> bytea", vectorise<concatenate>),
    internal(kStoredByteLengthFunction, "aerolith.stored_octet_length(bytea) -> integer",
             vectorise<stored_byte_length>),
    internal(kStoredCharacterLengthFunction, "aerolith.stored_length(text) -> integer",
             vectorise<stored_character_length>),
    internal(kStoredTextSubstringFunction,
             "aerolith.stored_substring(text, text, integer, integer) -> text",
             vectorise<stored_substring<substring>>),
    internal(kStoredByteSubstringFunction,
             "aerolith.stored_substring(bytea, bytea, integer, integer) -> bytea",
             vectorise<stored_substring<byte_substring>>),
    function(1317, "length(text) -> integer", vectorise<character_length>,
             "Number of characters in a string.", {"SELECT length('jösé')", "4"}),
    function(1318, "length(character) -> integer", vectorise<padded_length>,
             "Number of characters in a string, ignoring trailing spaces."),
    function(2010, "length(bytea) -> integer", vectorise<byte_length>,
             "Number of bytes in a byte string.", {"SELECT length('\\x1234'::bytea)", "2"}),
    function(1381, "char_length(text) -> integer", vectorise<character_length>,
             "Number of characters in a string.", {"SELECT char_length('jösé')", "4"}),
    function(1372, "char_length(character) -> integer", vectorise<padded_length>,
             "Number of characters in a string, ignoring trailing spaces."),
    function(1369, "character_length(text) -> integer", vectorise<character_length>,
             "Number of characters in a string.", {"SELECT character_length('jösé')", "4"}),
    function(1367, "character_length(character) -> integer", vectorise<padded_length>,
             "Number of characters in a string, ignoring trailing spaces."),
    internal(1257, "textlen(text) -> integer", vectorise<character_length>),
    function(1374, "octet_length(text) -> integer", on_database_bytes<vectorise<byte_length>>,
             "Number of bytes in a string.", {"SELECT octet_length('jösé')", "6"}),
    function(720, "octet_length(bytea) -> integer", vectorise<byte_length>,
             "Number of bytes in a byte string."),
    function(1375, "octet_length(character) -> integer", on_database_bytes<vectorise<byte_length>>,
             "Number of bytes in a string, including trailing spaces."),
    function(1811, "bit_length(text) -> integer", on_database_bytes<vectorise<bit_length>>,
             "Number of bits in a string.", {"SELECT bit_length('jose')", "32"}),
    function(1810, "bit_length(bytea) -> integer", vectorise<bit_length>,
             "Number of bits in a byte string."),
    function(870, "lower(text) -> text", vectorise<lower_text>, "Converts a string to lower case.",
             {"SELECT lower('TOM')", "tom"}),
    function(871, "upper(text) -> text", vectorise<upper_text>, "Converts a string to upper case.",
             {"SELECT upper('tom')", "TOM"}),
    function(872, "initcap(text) -> text", vectorise<initcap_text>,
             "Converts the first letter of each word to upper case and the rest to lower case.",
             {"SELECT initcap('hi THOMAS')", "Hi Thomas"}),
    function(937, "substring(text, integer) -> text", vectorise<substring_from>,
             "Extracts the substring from a position, counted from 1, to the end.",
             {"SELECT substring('Thomas', 3)", "omas"}),
    function(936, "substring(text, integer, integer) -> text", vectorise<substring>,
             "Extracts the given number of characters, starting at a position counted from 1.",
             {"SELECT substring('Thomas' FROM 2 FOR 3)", "hom"}),
    function(883, "substr(text, integer) -> text", vectorise<substring_from>,
             "Extracts the substring from a position, counted from 1, to the end.",
             {"SELECT substr('alphabet', 3)", "phabet"}),
    function(877, "substr(text, integer, integer) -> text", vectorise<substring>,
             "Extracts the given number of characters, starting at a position counted from 1.",
             {"SELECT substr('alphabet', 3, 2)", "ph"}),
    function(2013, "substring(bytea, integer) -> bytea", vectorise<bytes_from>,
             "Extracts the bytes from a position, counted from 1, to the end."),
    function(2012, "substring(bytea, integer, integer) -> bytea", vectorise<byte_substring>,
             "Extracts the given number of bytes, starting at a position counted from 1.",
             {"SELECT substring('\\x1234567890'::bytea FROM 3 FOR 2)", "\\x5678"}),
    function(2086, "substr(bytea, integer) -> bytea", vectorise<bytes_from>,
             "Extracts the bytes from a position, counted from 1, to the end."),
    function(2085, "substr(bytea, integer, integer) -> bytea", vectorise<byte_substring>,
             "Extracts the given number of bytes, starting at a position counted from 1."),
    function(3060, "left(text, integer) -> text", vectorise<left_part>,
             "First n characters of a string; if n is negative, all but the last -n characters.",
             {"SELECT left('abcde', -2)", "abc"}),
    function(3061, "right(text, integer) -> text", vectorise<right_part>,
             "Last n characters of a string; if n is negative, all but the first -n characters.",
             {"SELECT right('abcde', 2)", "de"}),
    function(868, "strpos(text, text) -> integer", vectorise<position_of>,
             "Position of the first occurrence of a substring, or 0 if there is none.",
             {"SELECT strpos('high', 'ig')", "2"}),
    function(849, "position(text, text) -> integer", vectorise<position_of>,
             "Position of the first occurrence of a substring, or 0 if there is none.",
             {"SELECT position('om' IN 'Thomas')", "3"}),
    function(2014, "position(bytea, bytea) -> integer", vectorise<byte_position>,
             "Position of the first occurrence of a substring, or 0 if there is none."),
    function(1405, "overlay(text, text, integer) -> text", vectorise<overlay>,
             "Overwrites the characters starting at a position with another string.",
             {"SELECT overlay('Txxxxas' PLACING 'hom' FROM 2)", "Thomxas"}),
    function(
        1404, "overlay(text, text, integer, integer) -> text", vectorise<overlay_length>,
        "Replaces the given number of characters, starting at a position, with another string.",
        {"SELECT overlay('Txxxxas' PLACING 'hom' FROM 2 FOR 4)", "Thomas"}),
    function(885, "btrim(text) -> text", vectorise<trim_spaces_both>,
             "Removes spaces from both ends of a string.", {"SELECT btrim('  a ')", "a"}),
    function(884, "btrim(text, text) -> text", vectorise<trim_both>,
             "Removes any of the given characters from both ends of a string.",
             {"SELECT btrim('xyxtrimyyx', 'xyz')", "trim"}),
    function(2015, "btrim(bytea, bytea) -> bytea", vectorise<trim_bytes>,
             "Removes any of the given bytes from both ends of a byte string."),
    function(881, "ltrim(text) -> text", vectorise<trim_spaces_left>,
             "Removes spaces from the start of a string.", {"SELECT ltrim('  a')", "a"}),
    function(875, "ltrim(text, text) -> text", vectorise<trim_left>,
             "Removes any of the given characters from the start of a string.",
             {"SELECT ltrim('zzzytest', 'xyz')", "test"}),
    function(882, "rtrim(text) -> text", vectorise<trim_spaces_right>,
             "Removes spaces from the end of a string.", {"SELECT rtrim('a  ')", "a"}),
    function(876, "rtrim(text, text) -> text", vectorise<trim_right>,
             "Removes any of the given characters from the end of a string.",
             {"SELECT rtrim('testxxzx', 'xyz')", "test"}),
    function(879, "lpad(text, integer) -> text", vectorise<pad_with_spaces<true>>,
             "Pads a string on the left with spaces to the given length, or truncates it.",
             {"SELECT lpad('hi', 5)", "   hi"}),
    function(873, "lpad(text, integer, text) -> text", vectorise<pad<true>>,
             "Pads a string on the left with a fill string to the given length, or truncates it.",
             {"SELECT lpad('hi', 5, 'xy')", "xyxhi"}),
    function(880, "rpad(text, integer) -> text", vectorise<pad_with_spaces<false>>,
             "Pads a string on the right with spaces to the given length, or truncates it."),
    function(874, "rpad(text, integer, text) -> text", vectorise<pad<false>>,
             "Pads a string on the right with a fill string to the given length, or truncates it.",
             {"SELECT rpad('hi', 5, 'xy')", "hixyx"}),
    function(1622, "repeat(text, integer) -> text", vectorise<repeat>,
             "Repeats a string the given number of times; a count below 1 yields an empty string.",
             {"SELECT repeat('ab', 3)", "ababab"}),
    function(2087, "replace(text, text, text) -> text", vectorise<replace>,
             "Replaces every occurrence of a substring with another string.",
             {"SELECT replace('abcdefabcdef', 'cd', 'XX')", "abXXefabXXef"}),
    function(878, "translate(text, text, text) -> text", vectorise<translate>,
             "Replaces each character found in the second argument with the corresponding "
             "character of the third.",
             {"SELECT translate('12345', '143', 'ax')", "a2x5"}),
    function(3062, "reverse(text) -> text", vectorise<reverse>,
             "Reverses the characters of a string.", {"SELECT reverse('abcde')", "edcba"}),
    function(2088, "split_part(text, text, integer) -> text", vectorise<split_part>,
             "Splits a string at a delimiter and returns the n-th field; a negative n counts from "
             "the end.",
             {"SELECT split_part('abc~@~def~@~ghi', '~@~', 2)", "def"}),
    function(3696, "starts_with(text, text) -> boolean", vectorise<starts_with>,
             "Tests whether a string starts with a prefix.",
             {"SELECT starts_with('alphabet', 'alph')", "t"}),
    function(1620, "ascii(text) -> integer", vectorise<first_code>,
             "Unicode code point of the first character of a string.",
             {"SELECT ascii('x')", "120"}),
    function(1621, "chr(integer) -> text", vectorise<character_of>,
             "Character with the given Unicode code point.", {"SELECT chr(65)", "A"}),
    function(721, "get_byte(bytea, integer) -> integer", vectorise<get_byte>,
             "Extracts the byte at a position, counted from 0.",
             {"SELECT get_byte('\\x1234'::bytea, 1)", "52"}),
    function(722, "set_byte(bytea, integer, integer) -> bytea", vectorise<set_byte>,
             "Sets the byte at a position, counted from 0, to the given value.",
             {"SELECT set_byte('\\x1234'::bytea, 1, 255)", "\\x12ff"}),
};

}  // namespace

std::span<const FunctionSpec> text_functions() {
    return kTextFunctions;
}

}  // namespace aerolith
