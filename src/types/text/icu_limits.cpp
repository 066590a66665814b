#include "types/text/icu_limits.h"

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/uiter.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <cstdint>

#include "common/deferred_stop.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

bool starts_with_combining_mark(UChar32 code) {
    constexpr UChar32 kFirstMark = 0x300;
    return code >= kFirstMark &&
           u_getIntPropertyValue(code, UCHAR_LEAD_CANONICAL_COMBINING_CLASS) != 0;
}

/// ICU reorders a run of marks, and searches it for contractions, in quadratic time.
std::u16string stream_safe_utf16(std::string_view text) {
    constexpr std::size_t kMaxMarks = kShortCollatedBytes / 2;  // a mark has at least two bytes
    constexpr char16_t kGraphemeJoiner = 0x34F;
    std::u16string wide;
    WorkCounter work;
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
    for (std::size_t at = 0, marks = 0; at < text.size(); work.add()) {
        UChar32 code = 0;
        U8_NEXT_OR_FFFD(bytes, at, text.size(), code);
        marks = starts_with_combining_mark(code) ? marks + 1 : 0;
        if (marks > kMaxMarks) {
            wide += kGraphemeJoiner;
            marks = 1;
        }
        if (U_IS_SUPPLEMENTARY(code)) wide += U16_LEAD(code);
        wide += U_IS_SUPPLEMENTARY(code) ? U16_TRAIL(code) : static_cast<char16_t>(code);
    }
    return wide;
}

/// Feeds a string to ICU, and ends it early if the statement must be aborted.
struct StoppableCharacters : UCharIterator {
    explicit StoppableCharacters(std::u16string_view text) {
        uiter_setString(this, text.data(), static_cast<std::int32_t>(text.size()));
        plain_next = std::exchange(next, stoppable_next);
    }

    // The string ends only at a position that ICU has not read yet, because ICU reads some characters twice.
    static UChar32 stoppable_next(UCharIterator* iterator) {
        constexpr std::int32_t kUnitsBetweenStops = 1024;
        auto& self = *static_cast<StoppableCharacters*>(iterator);
        if (self.index == self.next_stop) {
            if (self.stop.is_stopped()) self.limit = self.index;
            self.next_stop += kUnitsBetweenStops;
        }
        return self.plain_next(iterator);
    }

    UCharIteratorNext* plain_next = nullptr;
    std::int32_t next_stop = 0;
    DeferredStop stop;
};

/// Estimates the mappings that ICU adds for the strings of a tailoring, one for each canonically equivalent spelling.
class TailoringCost {
  public:
    void add_character(UChar32 code) {
        constexpr double kContractionCost = 100;  // ICU rebuilds its table of contractions for each
        if (++length_ == 2) spellings_ *= kContractionCost;
        UErrorCode status = U_ZERO_ERROR;
        const icu::Normalizer2* nfd = icu::Normalizer2::getNFDInstance(status);
        icu::UnicodeString parts;
        if (!nfd || !nfd->getDecomposition(code, parts)) parts.setTo(code);
        for (std::int32_t at = 0; at < parts.length(); at = parts.moveIndex32(at, 1)) {
            const UChar32 part = parts.char32At(at);
            marks_ = starts_with_combining_mark(part) ? marks_ + 1 : 0;
            // These three are the only ASCII characters with a canonical equivalent.
            if (part >= 0x80 || part == 'K' || part == ';' || part == '`')
                spellings_ *= 2 * std::max(marks_, 1);
        }
    }
    void end_string() {
        if (length_ > 0) total += spellings_;
        spellings_ = 1;
        length_ = marks_ = 0;
    }

    double total = 0;

  private:
    double spellings_ = 1;
    int length_ = 0, marks_ = 0;
};

}  // namespace

std::string long_sort_key(const icu::Collator& collator, std::string_view text) {
    const std::u16string wide = stream_safe_utf16(text);
    std::string key;
    // Every call starts at the beginning of the text, so the key is requested as a single part.
    for (std::size_t capacity = 2 * wide.size() + 16; key.size() < INT32_MAX; capacity *= 2) {
        key.resize(std::min<std::size_t>(capacity, INT32_MAX));
        StoppableCharacters characters(wide);
        std::uint32_t state[2] = {};
        UErrorCode status = U_ZERO_ERROR;
        const auto size = static_cast<std::size_t>(ucol_nextSortKeyPart(
            collator.toUCollator(), &characters, state, reinterpret_cast<std::uint8_t*>(key.data()),
            static_cast<std::int32_t>(key.size()), &status));
        characters.stop.throw_if_stopped();
        if (U_FAILURE(status)) break;
        if (size == key.size()) continue;
        key.resize(size);
        key += '\0';
        return key;
    }
    return {};
}

// The syntax is that of UTS #35, part 5, "Collation Rule Syntax". Invalid rules are left to ICU.
Status check_tailoring_size(std::string_view rules) {
    constexpr double kMaxCost = 50'000, kImportCost = kMaxCost / 5;
    constexpr std::u32string_view kSyntax = U"&<=,;*-/|[]#@!";
    TailoringCost cost;
    bool is_quoted = false, is_list = false, is_range = false;
    char32_t previous = 0;
    for (std::size_t at = 0; at < rules.size() && cost.total <= kMaxCost; stop_point()) {
        char32_t code = next_character(rules, at);
        if (code == '\'') {
            is_quoted = !is_quoted;
            continue;
        }
        if (code == '\\' && !is_quoted && at < rules.size()) {
            code = next_character(rules, at);
        } else if (!is_quoted &&
                   u_hasBinaryProperty(static_cast<UChar32>(code), UCHAR_PATTERN_WHITE_SPACE)) {
            continue;
        } else if (!is_quoted && kSyntax.find(code) != kSyntax.npos) {
            // The two sides of a `|` form one mapping.
            if (code != '|') cost.end_string();
            is_range = code == '-';
            is_list = code == '*' || (is_list && is_range);
            if (code != '[' && code != '#') continue;
            // A comment also ends at a line separator beyond ASCII, which starts with one of the last two bytes.
            const std::size_t end = std::min(
                rules.find_first_of(code == '[' ? "]" : "\n\r\f\xC2\xE2", at), rules.size());
            if (code == '[' && rules.substr(at, end - at).find("import") != rules.npos)
                cost.total += kImportCost;
            cost.total += static_cast<double>(end - at) / 8;
            at = end;
            continue;
        }
        if (std::exchange(is_range, false) && code > previous) cost.total += code - previous;
        cost.add_character(static_cast<UChar32>(previous = code));
        if (is_list) cost.end_string();
    }
    cost.end_string();
    if (cost.total <= kMaxCost) return {};
    return Error(SqlState::kProgramLimitExceeded, "collation rules are too complex")
        .hint("Use fewer rules, or shorter strings with fewer accents.");
}

}  // namespace aerolith
