// Unicode normalization and character properties, from ICU.
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>

#include <boost/algorithm/string/predicate.hpp>

#include "common/clip_text.h"
#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Error normalization_failure(UErrorCode code) {
    return error(SqlState::kInternalError, "could not normalize string: {}", u_errorName(code));
}

Result<const icu::Normalizer2*> normalizer_of_form(std::string_view form) {
    using icu::Normalizer2;
    if (!is_utf8_database())
        return Error(SqlState::kSyntaxError,
                     "Unicode normalization can only be performed if server encoding is UTF8");
    for (const auto& [name, instance] : {std::pair("NFC", &Normalizer2::getNFCInstance),
                                         std::pair("NFD", &Normalizer2::getNFDInstance),
                                         std::pair("NFKC", &Normalizer2::getNFKCInstance),
                                         std::pair("NFKD", &Normalizer2::getNFKDInstance)}) {
        if (!boost::iequals(form, name)) continue;
        UErrorCode code = U_ZERO_ERROR;
        const Normalizer2* normalizer = instance(code);
        if (U_FAILURE(code)) return normalization_failure(code);
        return normalizer;
    }
    return error(SqlState::kInvalidParameterValue, "invalid normalization form: {}", form);
}

/// Works in segments, because a call of ICU cannot be cancelled and is quadratic in a run of combining marks.
Status normalize_text(std::string_view text, std::string_view form, std::string& out) {
    constexpr std::size_t kSegmentBytes = 4096, kMaxSegmentBytes = 16384,
                          kMaxResultBytes = 0x3FFFFFFF;
    const icu::Normalizer2& normalizer = *TRY(normalizer_of_form(form));
    while (!text.empty()) {
        std::size_t end = clip_text(text, kSegmentBytes).size();
        for (std::size_t next = end;
             end < text.size() &&
             !normalizer.hasBoundaryBefore(static_cast<UChar32>(next_character(text, next)));
             end = next)
            if (end > kMaxSegmentBytes)
                return Error(SqlState::kProgramLimitExceeded,
                             "cannot normalize string: too many consecutive combining characters");
        UErrorCode code = U_ZERO_ERROR;
        normalizer.normalize(icu::UnicodeString::fromUTF8(text.substr(0, end)), code)
            .toUTF8String(out);
        if (U_FAILURE(code)) return normalization_failure(code);
        if (out.size() > kMaxResultBytes)
            return Error(SqlState::kProgramLimitExceeded, "normalized string is too long");
        text.remove_prefix(end);
        stop_point();
    }
    return {};
}

Result<bool> is_normalized_text(std::string_view text, std::string_view form) {
    std::string normalized;
    TRY(normalize_text(text, form, normalized));
    return normalized == text;
}

bool has_only_assigned_characters(std::string_view text) {
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t start = at;
        if (!u_isdefined(static_cast<UChar32>(next_character(text, at)))) return false;
        work.add(at - start);
    }
    return true;
}

std::string_view icu_unicode_version() {
    return U_UNICODE_VERSION;
}

/// Reads the database bytes of `text` in `encoding`. PostgreSQL's replacements for characters other than accented
/// letters follow no rule, so these are rejected.
Status ascii_in_encoding(std::string_view text, const Encoding& encoding, std::string& out) {
    constexpr std::string_view kSupported[] = {"LATIN1", "LATIN2", "LATIN9", "WIN1250"};
    if (std::ranges::count(kSupported, encoding.name) == 0)
        return error(SqlState::kFeatureNotSupported,
                     "encoding conversion from {} to ASCII not supported", encoding.name);
    UErrorCode code = U_ZERO_ERROR;
    const icu::Normalizer2* normalizer = icu::Normalizer2::getNFDInstance(code);
    if (U_FAILURE(code)) return normalization_failure(code);
    std::string bytes, buffer;
    text = TRY(text_of_database_bytes(database_bytes(text, bytes), buffer, encoding));
    icu::UnicodeString parts;
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t start = at;
        auto letter = static_cast<UChar32>(next_character(text, at));
        if (normalizer->getDecomposition(letter, parts)) letter = parts.char32At(0);
        if (letter >= 0x80)
            return not_supported(fmt::format("to_ascii() of the character U+{:04X}", letter));
        out += static_cast<char>(letter);
        work.add(at - start);
    }
    return {};
}

Status ascii_in_database(std::string_view text, std::string& out) {
    return ascii_in_encoding(text, database_encoding(), out);
}

template <class Key>
Status ascii_in_given(std::string_view text, Key key, std::string& out) {
    if (const Encoding* encoding = find_encoding(key))
        return ascii_in_encoding(text, *encoding, out);
    return error(SqlState::kUndefinedObject, "{} is not a valid encoding {}", key,
                 std::is_integral_v<Key> ? "code" : "name");
}

constexpr FunctionSpec kUnicodeFunctions[] = {
    function(1845, "to_ascii(text) -> text", vectorise<ascii_in_database>,
             "Removes accents, in a database in LATIN1, LATIN2, LATIN9 or WIN1250."),
    function(1846, "to_ascii(text, integer) -> text", vectorise<ascii_in_given<std::int32_t>>,
             "Removes accents from a string in the encoding with the given number."),
    function(1847, "to_ascii(text, name) -> text", vectorise<ascii_in_given<std::string_view>>,
             "Removes accents from a string in the named encoding."),
    function(4350, "normalize(text, text = NFC) -> text", vectorise<normalize_text>,
             "Converts a string to a Unicode normalization form.",
             {"SELECT length(normalize(chr(228), NFD))", "2"}),
    function(4351, "is_normalized(text, text = NFC) -> boolean", vectorise<is_normalized_text>,
             "Tests whether a string is in a Unicode normalization form (IS NORMALIZED)."),
    function(15843, "unicode_assigned(text) -> boolean", vectorise<has_only_assigned_characters>,
             "Tests whether all characters are assigned Unicode code points."),
    function(15844, "unicode_version() -> text", vectorise<icu_unicode_version>,
             "Version of Unicode that the server uses."),
    function(15845, "icu_unicode_version() -> text", vectorise<icu_unicode_version>,
             "Version of Unicode that ICU uses."),
    function(15846, "casefold(text) -> text", vectorise<casefold_text>,
             "Folds the case of a string, for case-insensitive comparison."),
};

}  // namespace

std::span<const FunctionSpec> unicode_functions() {
    return kUnicodeFunctions;
}

}  // namespace aerolith
