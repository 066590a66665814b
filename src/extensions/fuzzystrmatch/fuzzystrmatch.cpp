// The fuzzystrmatch extension (PostgreSQL manual, F.17): edit distances and phonetic codes.
#include "extensions/fuzzystrmatch/phonetic.h"
#include "extensions/support/definitions.h"
#include "types/array/array.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace fuzzystrmatch {
namespace {

constexpr std::int32_t kMaxLength = 255;

Result<std::int32_t> checked_distance(std::int64_t distance) {
    if (std::in_range<std::int32_t>(distance)) return static_cast<std::int32_t>(distance);
    return Error(SqlState::kNumericValueOutOfRange, "levenshtein distance out of range");
}

/// Computes the distance with the Wagner-Fischer algorithm. Returns `limit` + 1 if it exceeds a nonnegative `limit`.
Result<std::int32_t> limited_weighted_distance(std::string_view source, std::string_view target,
                                               std::int32_t insertion, std::int32_t deletion,
                                               std::int32_t substitution, std::int32_t limit) {
    const auto sources = static_cast<std::int64_t>(count_characters(source)),
               targets = static_cast<std::int64_t>(count_characters(target));
    if (sources == 0 || targets == 0)
        return checked_distance(sources * deletion + targets * insertion);
    if (std::max(sources, targets) > kMaxLength)
        return error(SqlState::kInvalidParameterValue,
                     "levenshtein argument exceeds maximum length of {} characters", kMaxLength);
    std::u32string characters;
    std::vector<std::int64_t> costs{0};  // from each prefix of the source to the target so far
    for (std::size_t at = 0; at < source.size(); costs.push_back(costs.back() + deletion))
        characters += next_character(source, at);
    for (std::size_t at = 0; at < target.size();) {
        const char32_t wanted = next_character(target, at);
        std::int64_t diagonal = std::exchange(costs[0], costs[0] + insertion);
        for (std::size_t i = 1; i < costs.size(); ++i) {
            const std::int64_t replaced =
                diagonal + (characters[i - 1] == wanted ? 0 : substitution);
            diagonal = std::exchange(
                costs[i], std::min({replaced, costs[i] + insertion, costs[i - 1] + deletion}));
        }
    }
    return checked_distance(limit < 0 ? costs.back()
                                      : std::min(costs.back(), std::int64_t{limit} + 1));
}

Result<std::int32_t> weighted_distance(std::string_view source, std::string_view target,
                                       std::int32_t insertion, std::int32_t deletion,
                                       std::int32_t substitution) {
    return limited_weighted_distance(source, target, insertion, deletion, substitution, -1);
}

Result<std::int32_t> limited_distance(std::string_view source, std::string_view target,
                                      std::int32_t limit) {
    return limited_weighted_distance(source, target, 1, 1, 1, limit);
}

Result<std::int32_t> edit_distance(std::string_view source, std::string_view target) {
    return limited_distance(source, target, -1);
}

constexpr std::size_t kSoundexLength = 4;

/// Unlike in American Soundex, H and W separate equal codes, as they do in PostgreSQL.
void soundex(std::string_view word, std::string& out) {
    constexpr std::string_view kCodes = "01230120022455012623010202";  // for A to Z
    const phonetic::Letters letters(word);
    char previous = 0;
    for (char c : letters.text) {
        const bool is_letter = c >= 'A' && c <= 'Z';
        const char code = is_letter ? kCodes[static_cast<std::size_t>(c - 'A')] : c;
        if (is_letter && out.empty())
            out += c;
        else if (is_letter && code != previous && code != '0')
            out += code;
        if (out.size() == kSoundexLength) break;
        previous = code;
    }
    if (!out.empty()) out.resize(kSoundexLength, '0');
}

std::int32_t soundex_agreement(std::string_view left, std::string_view right) {
    std::string a, b;
    soundex(left, a);
    soundex(right, b);
    a.resize(kSoundexLength);
    b.resize(kSoundexLength);
    std::int32_t equal = 0;
    for (std::size_t i = 0; i < kSoundexLength; ++i) equal += a[i] == b[i];
    return equal;
}

Status metaphone(std::string_view word, std::int32_t length, std::string& out) {
    if (word.empty()) return {};
    if (std::ssize(word) > kMaxLength || length > kMaxLength)
        return error(SqlState::kInvalidParameterValue, "{} exceeds the maximum length of {} bytes",
                     std::ssize(word) > kMaxLength ? "argument" : "output", kMaxLength);
    if (length <= 0)
        return Error(SqlState::kZeroLengthCharacterString, "output cannot be empty string");
    out += phonetic::metaphone(word, static_cast<std::size_t>(length));
    return {};
}

template <bool is_alternate>
void double_metaphone(std::string_view word, std::string& out) {
    out += phonetic::double_metaphone(word, is_alternate);
}

bool daitch_mokotoff(std::string_view name, std::string& out) {
    ArrayBuilder codes(type_oid::kText);
    for (const std::string& code : phonetic::daitch_mokotoff(name))
        codes.add(Datum::of<std::string_view>(code));
    codes.finish(out);
    return codes.size() > 0;
}

}  // namespace
}  // namespace fuzzystrmatch

BuiltInExtension fuzzystrmatch_extension() {
    using namespace fuzzystrmatch;
    BuiltInExtension extension{"fuzzystrmatch", "1.1", extension_comment::fuzzystrmatch};
    extension.functions = {
        {"levenshtein(text, text) -> int4", vectorise<edit_distance>},
        {"levenshtein(text, text, int4, int4, int4) -> int4", vectorise<weighted_distance>},
        {"levenshtein_less_equal(text, text, int4) -> int4", vectorise<limited_distance>},
        {"levenshtein_less_equal(text, text, int4, int4, int4, int4) -> int4",
         vectorise<limited_weighted_distance>},
        {"metaphone(text, int4) -> text", vectorise<metaphone>},
        {"soundex(text) -> text", vectorise<soundex>},
        {"text_soundex(text) -> text", vectorise<soundex>},
        {"difference(text, text) -> int4", vectorise<soundex_agreement>},
        {"dmetaphone(text) -> text", vectorise<double_metaphone<false>>},
        {"dmetaphone_alt(text) -> text", vectorise<double_metaphone<true>>},
        {"daitch_mokotoff(text) -> text[]", vectorise<daitch_mokotoff>},
    };
    return extension;
}

}  // namespace aerolith
