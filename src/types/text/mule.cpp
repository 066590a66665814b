#include "types/text/mule.h"

#include <algorithm>

#include "common/stop_point.h"

namespace aerolith {
namespace {

// On-disk format: placeholders form blocks, whose characters differ in the low seven bits of two bytes. Block 0 has the
// first bytes up to 0x8F, and the last block those from 0x9E. Each prefix of a longer character has its own block.
constexpr char32_t kMulePlaceholders = 0x40000, kMuleBlockSize = 1 << 14;
constexpr unsigned kMuleThreeByteBlock = 1, kMuleFourByteBlock = 13, kMuleLastBlock = 28;
constexpr unsigned kMuleThreeByteLead = 0x90, kMuleFirstPrivateSet = 0xF0;

unsigned mule_private_lead(unsigned set) {
    return set < 0xF5 ? 0x9C : 0x9D;
}

/// A character set, with the bytes that precede its codes in `encoding` and in MULE_INTERNAL.
struct MuleCharacterSet {
    std::string_view encoding, prefix, mule_prefix;
};
/// The first matching entry applies.
constexpr MuleCharacterSet kMuleCharacterSets[] = {{"LATIN1", "", "\x81"},
                                                   {"LATIN2", "", "\x82"},
                                                   {"LATIN3", "", "\x83"},
                                                   {"LATIN4", "", "\x84"},
                                                   {"KOI8R", "", "\x8B"},
                                                   {"EUC_CN", "", "\x91"},
                                                   {"EUC_KR", "", "\x93"},
                                                   {"EUC_JP", "\x8E", "\x89"},
                                                   {"EUC_JP", "", "\x92"},
                                                   {"EUC_JP", "\x8F", "\x94"},
                                                   {"EUC_TW", "", "\x95"},
                                                   {"EUC_TW", "\x8E\xA1", "\x95"},
                                                   {"EUC_TW", "\x8E\xA2", "\x96"},
                                                   {"EUC_TW", "\x8E\xA3", "\x9D\xF6"},
                                                   {"EUC_TW", "\x8E\xA4", "\x9D\xF7"},
                                                   {"EUC_TW", "\x8E\xA5", "\x9D\xF8"},
                                                   {"EUC_TW", "\x8E\xA6", "\x9D\xF9"},
                                                   {"EUC_TW", "\x8E\xA7", "\x9D\xFA"}};

/// Returns the encoding through which `encoding` is converted, which may be itself.
const Encoding& mule_intermediate(const Encoding& encoding) {
    constexpr std::pair<std::string_view, std::string_view> kIntermediates[] = {
        {"WIN1250", "LATIN2"},   {"WIN1251", "KOI8R"}, {"WIN866", "KOI8R"},
        {"ISO_8859_5", "KOI8R"}, {"SJIS", "EUC_JP"},   {"BIG5", "EUC_TW"}};
    for (const auto& [name, intermediate] : kIntermediates)
        if (encoding.name == name) return *find_encoding(intermediate);
    return encoding;
}

Status replace_mule_prefix(std::string_view character, const Encoding& from, const Encoding& to,
                           std::string& out) {
    for (const MuleCharacterSet& set : kMuleCharacterSets) {
        const std::string_view before = is_mule(from) ? set.mule_prefix : set.prefix;
        if (set.encoding != (is_mule(from) ? to : from).name || !character.starts_with(before))
            continue;
        std::string converted(is_mule(from) ? set.prefix : set.mule_prefix);
        converted += character.substr(before.size());
        if (encoded_length(to.lengths, converted) != converted.size() ||
            !check_encoded(to, converted).ok())
            continue;
        out += converted;
        return {};
    }
    return untranslatable(character, from.name, to.name);
}

Status replace_mule_prefixes(std::string_view bytes, const Encoding& from, const Encoding& to,
                             std::string& out) {
    TRY(check_encoded(from, bytes));
    WorkCounter work;
    for (std::size_t at = 0; at < bytes.size();) {
        const std::size_t length = encoded_length(from.lengths, bytes.substr(at));
        if (static_cast<unsigned char>(bytes[at]) < 0x80)
            out += bytes[at];
        else
            TRY(replace_mule_prefix(bytes.substr(at, length), from, to, out));
        work.add(length);
        at += length;
    }
    return {};
}

}  // namespace

std::size_t mule_length(unsigned char first) {
    if (first >= 0x81 && first <= 0x8D) return 2;
    if (first >= kMuleThreeByteLead && first <= 0x9B) return 3;
    return first == 0x9C || first == 0x9D ? 4 : 1;
}

char32_t mule_placeholder(std::string_view character) {
    const auto byte = [&](std::size_t at) -> unsigned {
        return at < character.size() ? static_cast<unsigned char>(character[at]) : 0;
    };
    const std::size_t prefix = std::max<std::size_t>(character.size(), 2) - 2;
    unsigned block = byte(0) < kMuleThreeByteLead ? 0 : kMuleLastBlock;
    if (prefix == 1) block = kMuleThreeByteBlock + byte(0) - kMuleThreeByteLead;
    if (prefix == 2) {
        if (byte(1) < kMuleFirstPrivateSet || byte(1) == 0xFF ||
            byte(0) != mule_private_lead(byte(1)))
            return 0;
        block = kMuleFourByteBlock + byte(1) - kMuleFirstPrivateSet;
    }
    return kMulePlaceholders + block * kMuleBlockSize +
           ((byte(prefix) & 0x7F) << 7 | (byte(prefix + 1) & 0x7F));
}

bool append_mule_character(char32_t code, std::string& out) {
    const unsigned block = (code - kMulePlaceholders) / kMuleBlockSize;
    if (code < kMulePlaceholders || block > kMuleLastBlock) return false;
    std::string character;
    if (block >= kMuleFourByteBlock && block < kMuleLastBlock) {
        const unsigned set = kMuleFirstPrivateSet + block - kMuleFourByteBlock;
        character = {static_cast<char>(mule_private_lead(set)), static_cast<char>(set)};
    } else if (block >= kMuleThreeByteBlock && block < kMuleFourByteBlock) {
        character += static_cast<char>(kMuleThreeByteLead + block - kMuleThreeByteBlock);
    }
    character += static_cast<char>(code >> 7 | 0x80);
    character += static_cast<char>(code | 0x80);
    character.resize(mule_length(static_cast<unsigned char>(character[0])));
    if (mule_placeholder(character) != code) return false;
    out += character;
    return true;
}

bool converts_to_mule(const Encoding& other) {
    return std::ranges::count(kMuleCharacterSets, mule_intermediate(other).name,
                              &MuleCharacterSet::encoding) > 0;
}

Status convert_mule(std::string_view bytes, const Encoding& from, const Encoding& to,
                    std::string& out) {
    const Encoding& other = is_mule(from) ? to : from;
    const Encoding& intermediate = mule_intermediate(other);
    if (&intermediate == &other) return replace_mule_prefixes(bytes, from, to, out);
    std::string converted, text;
    if (is_mule(from)) {
        TRY(replace_mule_prefixes(bytes, from, intermediate, converted));
        TRY(decode_text(intermediate, converted, text));
        return encode_text(to, text, out);
    }
    TRY(decode_text(from, bytes, text));
    TRY(encode_text(intermediate, text, converted));
    return replace_mule_prefixes(converted, intermediate, to, out);
}

}  // namespace aerolith
