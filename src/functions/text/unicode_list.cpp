// Unicode normalization and character properties, from ICU.
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>

#include <boost/algorithm/string/predicate.hpp>

#include "common/clip_text.h"
#include "common/long_value.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Error normalization_failure(UErrorCode code) {
    return error(SqlState::kInternalError, "could not normalize string: {}", u_errorName(code));
}

Result<const icu::Normalizer2*> normalizer_of_form(std::string_view form) {
    using icu::Normalizer2;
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
    constexpr std::size_t kSegmentBytes = 4096, kMaxSegmentBytes = 65536,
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
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t start = at;
        if (!u_isdefined(static_cast<UChar32>(next_character(text, at)))) return false;
        stop_point_for_bytes(start, at);
    }
    return true;
}

std::string_view icu_unicode_version() {
    return U_UNICODE_VERSION;
}

constexpr FunctionSpec kUnicodeFunctions[] = {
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
