#pragma once

#include "types/text/encoding.h"

// The encoding MULE_INTERNAL. A non-ASCII character consists of one or two bytes that identify a national character
// set, and its code in that set. As in PostgreSQL, there is no conversion to Unicode, so a database stores every such
// character as a placeholder in the unassigned planes 4 to 11.
namespace aerolith {

inline bool is_mule(const Encoding& encoding) {
    return encoding.lengths == CharacterLengths::kMule;
}

/// Returns the byte length of the character that begins with `first`.
std::size_t mule_length(unsigned char first);

/// Returns the placeholder of a well-formed non-ASCII character, or 0 if a four-byte character has an invalid set.
/// Placeholders have the order of the bytes.
char32_t mule_placeholder(std::string_view character);
/// Appends the character that `code` is the placeholder of. Returns false if `code` is not a placeholder.
bool append_mule_character(char32_t code, std::string& out);

/// Returns whether convert_mule() supports `other`.
bool converts_to_mule(const Encoding& other);
/// Converts `bytes` to or from MULE_INTERNAL, and appends the result to `out`. Fails with 22021 for an invalid byte
/// sequence, and with 22P05 for an untranslatable character. REQUIRES: the other encoding converts_to_mule().
Status convert_mule(std::string_view bytes, const Encoding& from, const Encoding& to,
                    std::string& out);

}  // namespace aerolith
