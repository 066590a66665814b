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
    kGb18030,
    kMule
};

/// A character encoding of a client, a database or a bytea value. The server always holds text as UTF-8; see
/// database_encoding.h. In a UTF8 database, clients in UTF8 and SQL_ASCII need no conversion.
struct Encoding {
    std::int32_t number;
    std::string_view name;
    std::string_view converter;
    CharacterLengths lengths;
    std::string_view other_names;
    /// Set only in a result of client_conversion() whose `number` is kConversion.
    const Encoding *client = nullptr, *database = nullptr;

    static constexpr std::int32_t kConversion = -1, kSqlAscii = 0, kUtf8 = 6, kLatin1 = 8,
                                  kLastForServers = 34;
    /// Returns whether PostgreSQL allows the encoding for a database: an ASCII byte is never part of another character.
    bool is_server_encoding() const { return number <= kLastForServers; }
    bool is_utf8() const { return number == kUtf8 || number == kSqlAscii; }
    bool is_convertible() const { return is_utf8() || !converter.empty(); }
};

/// Looks up an encoding by name or alias, ignoring case and punctuation. Returns nullptr if there is none.
const Encoding* find_encoding(std::string_view name);
const Encoding* find_encoding(std::int32_t number);

/// Returns error 42883: "default conversion function for encoding ... does not exist".
Error no_conversion(const Encoding& encoding);
/// Fails with the same error unless PostgreSQL converts directly between the encodings, or needs no conversion.
Status check_conversion(const Encoding& from, const Encoding& to);
/// Returns error 22P05 for the character `bytes`. `from` and `to` are names of encodings.
Error untranslatable(std::string_view bytes, std::string_view from, std::string_view to);

/// Returns the byte length of the character with which the non-empty `bytes` begin. Not for UTF-8.
std::size_t encoded_length(CharacterLengths lengths, std::string_view bytes);
/// Fails with 22021 if `bytes` contain a zero byte or a sequence that is malformed in `encoding`.
Status check_encoded(const Encoding& encoding, std::string_view bytes);

/// Converts `bytes` from `encoding` to UTF-8 and appends the result to `out`. Fails with 22021 on an invalid byte
/// sequence and with 22P05 on an untranslatable character.
/// REQUIRES: encoding.is_convertible(), or it is a client_conversion().
Status decode_text(const Encoding& encoding, std::string_view bytes, std::string& out);
/// Converts UTF-8 `text` to `encoding` and appends the result to `out`. Fails with 22P05 on an untranslatable
/// character.
/// REQUIRES: encoding.is_convertible(), or it is a client_conversion().
Status encode_text(const Encoding& encoding, std::string_view text, std::string& out);
/// Returns the number of bytes at the end of `bytes` that form an incomplete character.
std::size_t incomplete_suffix_length(const Encoding& encoding, std::string_view bytes);

}  // namespace aerolith
