#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The rule by which an encoding determines a character's byte length from its leading bytes.
enum class CharacterLengths : std::uint8_t {
    kSingle,
    kDouble,
    kEuc,
    kEucTaiwan,
    kShiftJis,
    kGb18030
};

/// A character encoding for client connections and conversions to and from bytea. The server always stores text as
/// UTF-8. UTF8 and SQL_ASCII need no conversion; SQL_ASCII bytes are treated as UTF-8.
struct Encoding {
    std::int32_t number;
    std::string_view name;
    std::string_view converter;
    CharacterLengths lengths;
    std::string_view other_names;

    static constexpr std::int32_t kSqlAscii = 0, kUtf8 = 6;
    bool is_utf8() const { return number == kUtf8 || number == kSqlAscii; }
    bool is_convertible() const { return is_utf8() || !converter.empty(); }
};

/// Looks up an encoding by name or alias, ignoring case and punctuation. Returns nullptr if there is none.
const Encoding* find_encoding(std::string_view name);
const Encoding* find_encoding(std::int32_t number);

/// Returns error 42883: "default conversion function for encoding ... does not exist".
Error no_conversion(const Encoding& encoding);

/// Converts `bytes` from `encoding` to UTF-8 and appends the result to `out`. Fails with 22021 on an invalid byte
/// sequence and with 22P05 on an untranslatable character. REQUIRES: encoding.is_convertible().
Status decode_text(const Encoding& encoding, std::string_view bytes, std::string& out);
/// Converts UTF-8 `text` to `encoding` and appends the result to `out`. Fails with 22P05 on an untranslatable
/// character. REQUIRES: encoding.is_convertible().
Status encode_text(const Encoding& encoding, std::string_view text, std::string& out);
/// Returns the number of bytes at the end of `bytes` that form an incomplete character.
std::size_t incomplete_suffix_length(const Encoding& encoding, std::string_view bytes);

}  // namespace aerolith
