#include "types/text/encoding.h"

#include <algorithm>
#include <iterator>

#include "common/stop_point.h"
#include "types/text/database_encoding.h"
#include "types/text/encoding_table.h"
#include "types/text/mule.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

constexpr Encoding kEncodings[] = {
#define ENCODING(number, name, converter, lengths, other_names) \
    {number, name, converter, CharacterLengths::lengths, other_names},
#include "types/tables/encodings.def"
#undef ENCODING
};

std::string plain_name(std::string_view name) {
    std::string plain;
    for (char c : name) {
        if (std::isalnum(static_cast<unsigned char>(c)))
            plain += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
    return plain;
}

std::string shown(std::string_view bytes) {
    std::string text;
    for (char c : bytes) text += fmt::format(" 0x{:02x}", static_cast<unsigned char>(c));
    return text;
}

/// Returns true if PostgreSQL has a direct conversion between the two encodings.
bool are_related(const Encoding& a, const Encoding& b) {
    constexpr std::string_view kRelated[] = {" KOI8R WIN1251 WIN866 ISO_8859_5 ", " EUC_JP SJIS ",
                                             " EUC_TW BIG5 ", " LATIN2 WIN1250 ",
                                             " EUC_JIS_2004 SHIFT_JIS_2004 "};
    auto among = [](std::string_view names, const Encoding& encoding) {
        return names.find(fmt::format(" {} ", encoding.name)) != std::string_view::npos;
    };
    return std::ranges::any_of(
        kRelated, [&](std::string_view names) { return among(names, a) && among(names, b); });
}

/// Returns true if `byte` is a valid trailing byte of a multibyte character. Only some encodings allow ASCII bytes
/// there.
bool may_follow(unsigned char byte, const Encoding& encoding) {
    if (encoding.lengths == CharacterLengths::kGb18030) return byte >= '0' && byte != 0x7F;
    if (encoding.lengths == CharacterLengths::kShiftJis || encoding.converter.starts_with("CP9") ||
        encoding.converter == "JOHAB")
        return byte >= 0x31 && byte != 0x7F;
    return byte >= (is_mule(encoding) ? 0x80 : 0xA1);
}

bool is_well_formed(std::string_view character, std::size_t length, const Encoding& encoding) {
    if (character.size() < length) return false;
    for (char c : character.substr(1))
        if (!may_follow(static_cast<unsigned char>(c), encoding)) return false;
    return true;
}

Error invalid_sequence(const Encoding& encoding, std::string_view character) {
    return error(SqlState::kCharacterNotInRepertoire,
                 "invalid byte sequence for encoding \"{}\":{}", encoding.name, shown(character));
}

Error missing_conversion(std::string_view from, std::string_view to) {
    return error(SqlState::kUndefinedFunction,
                 "default conversion function for encoding \"{}\" to \"{}\" does not exist", from,
                 to);
}

}  // namespace

Error untranslatable(std::string_view bytes, std::string_view from, std::string_view to) {
    return error(
        SqlState::kUntranslatableCharacter,
        "character with byte sequence{} in encoding \"{}\" has no equivalent in encoding \"{}\"",
        shown(bytes), from, to);
}

std::size_t encoded_length(CharacterLengths lengths, std::string_view bytes) {
    auto first = static_cast<unsigned char>(bytes[0]);
    if (first < 0x80) return 1;
    switch (lengths) {
        case CharacterLengths::kSingle:
            return 1;
        case CharacterLengths::kDouble:
            return 2;
        case CharacterLengths::kEuc:
            return first == 0x8F ? 3 : 2;
        case CharacterLengths::kEucTaiwan:
            return first == 0x8E ? 4 : first == 0x8F ? 3 : 2;
        case CharacterLengths::kShiftJis:
            return first >= 0xA1 && first <= 0xDF ? 1 : 2;
        case CharacterLengths::kMule:
            return mule_length(first);
        case CharacterLengths::kGb18030:
            return bytes.size() > 1 && bytes[1] >= '0' && bytes[1] <= '9' ? 4 : 2;
    }
    return 1;
}

const Encoding* find_encoding(std::string_view name) {
    const std::string plain = plain_name(name);
    if (plain.empty()) return nullptr;
    for (const Encoding& encoding : kEncodings) {
        if (plain_name(encoding.name) == plain ||
            encoding.other_names.find(' ' + plain + ' ') != std::string_view::npos)
            return &encoding;
    }
    return nullptr;
}

const Encoding* find_encoding(std::int32_t number) {
    const bool known = number >= 0 && number < static_cast<std::int32_t>(std::size(kEncodings));
    return known ? &kEncodings[number] : nullptr;
}

Error no_conversion(const Encoding& encoding) {
    return missing_conversion(encoding.name, "UTF8");
}

Status check_conversion(const Encoding& from, const Encoding& to) {
    if (is_mule(from) || is_mule(to)) {
        const Encoding& other = is_mule(from) ? to : from;
        if (is_mule(other) || other.number == Encoding::kSqlAscii || converts_to_mule(other))
            return {};
    }
    if (from.is_convertible() && to.is_convertible() &&
        (from.is_utf8() || to.is_utf8() || from.number == to.number || are_related(from, to)))
        return {};
    return missing_conversion(from.name, to.name);
}

Status check_encoded(const Encoding& encoding, std::string_view bytes) {
    if (encoding.number == Encoding::kUtf8) return check_utf8(bytes);
    if (encoding.lengths == CharacterLengths::kSingle && bytes.find('\0') == bytes.npos) return {};
    WorkCounter work;
    for (std::size_t at = 0; at < bytes.size();) {
        const std::size_t length = encoded_length(encoding.lengths, bytes.substr(at));
        const std::string_view character = bytes.substr(at, length);
        if (character[0] == '\0' || !is_well_formed(character, length, encoding))
            return invalid_sequence(encoding, character);
        work.add(length);
        at += length;
    }
    return {};
}

Status decode_text(const Encoding& encoding, std::string_view bytes, std::string& out) {
    if (encoding.database) return decode_for_database(encoding, bytes, out);
    if (encoding.is_utf8() || is_ascii(bytes)) {
        out += bytes;
        return check_utf8(bytes);
    }
    const EncodingTable& table = encoding_table(encoding);
    while (!bytes.empty()) {
        const std::size_t length = encoded_length(encoding.lengths, bytes);
        const std::string_view character = bytes.substr(0, length);
        if (character[0] == '\0' || !is_well_formed(character, length, encoding))
            return invalid_sequence(encoding, character);
        bytes.remove_prefix(length);
        if (static_cast<unsigned char>(character[0]) < 0x80) {
            out += character;
            continue;
        }
        const char32_t code = table.decode(character);
        if (!code) return untranslatable(character, encoding.name, "UTF8");
        append_character(code, out);
    }
    return {};
}

Status encode_text(const Encoding& encoding, std::string_view text, std::string& out) {
    if (encoding.is_utf8() || is_ascii(text)) {
        out += text;
        return {};
    }
    if (encoding.database) return encode_from_database(encoding, text, out);
    const EncodingTable& table = encoding_table(encoding);
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t begin = at;
        const char32_t code = next_character(text, at);
        if (code < 0x80)
            out += static_cast<char>(code);
        else if (!table.encode(code, out))
            return untranslatable(text.substr(begin, at - begin), "UTF8", encoding.name);
    }
    return {};
}

std::size_t incomplete_suffix_length(const Encoding& encoding, std::string_view bytes) {
    if (encoding.database) {
        const Encoding& sent =
            encoding.client->number == Encoding::kSqlAscii ? *encoding.database : *encoding.client;
        return sent.number == Encoding::kSqlAscii ? 0 : incomplete_suffix_length(sent, bytes);
    }
    if (encoding.is_utf8()) {
        const std::size_t most = std::min<std::size_t>(bytes.size(), 3);
        for (std::size_t begun = 1; begun <= most; ++begun) {
            const char c = bytes[bytes.size() - begun];
            if (!is_continuation(c)) return utf8_length(c) > begun ? begun : 0;
        }
        return 0;
    }
    if (encoding.lengths == CharacterLengths::kSingle) return 0;
    for (std::size_t at = 0; at < bytes.size();) {
        const std::size_t length = encoded_length(encoding.lengths, bytes.substr(at));
        if (at + length > bytes.size()) return bytes.size() - at;
        at += length;
    }
    return 0;
}

}  // namespace aerolith
