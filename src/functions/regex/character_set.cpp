#include "functions/regex/character_set.h"

#include <unicode/uchar.h>
#include <unicode/uset.h>
#include <map>

#include <algorithm>
#include <memory>

#include "common/assert.h"

namespace aerolith {
namespace {

CharacterSet described(std::u16string_view description) {
    UErrorCode status = U_ZERO_ERROR;
    std::unique_ptr<USet, decltype(&uset_close)> set(
        uset_openPattern(description.data(), static_cast<std::int32_t>(description.size()),
                         &status),
        uset_close);
    ASSERT(U_SUCCESS(status));
    std::vector<CharacterSet::Range> ranges;
    for (std::int32_t item = 0; item < uset_getItemCount(set.get()); ++item) {
        UChar32 first = 0, last = 0;
        // ICU lists strings after the ranges; these classes have none.
        if (uset_getItem(set.get(), item, &first, &last, nullptr, 0, &status) != 0) break;
        ranges.push_back({static_cast<char32_t>(first), static_cast<char32_t>(last)});
    }
    return CharacterSet(std::move(ranges));
}

// The classes follow the C library in C.UTF-8: digits of other scripts count as letters, and punctuation is every
// visible character that is neither a letter nor a digit.
#define BLANKS u"[:Zl:][:Zp:][[:Zs:]-[\\u00A0\\u2007\\u202F]]"
#define NOTHING_TO_SEE u"[:Cn:][:Cc:][:Cs:]"

std::map<std::string_view, CharacterSet> all_classes() {
    return {
        {"word", described(u"[_[:Alphabetic:][:Nd:]]")},
        {"digit", CharacterSet({{'0', '9'}})},
        {"space", described(u"[\\u0009-\\u000D" BLANKS u"]")},
        {"alnum", described(u"[[:Alphabetic:][:Nd:]]")},
        {"alpha", described(u"[[:Alphabetic:][:Nd:]-[0-9]]")},
        {"ascii", CharacterSet({{0, 0x7F}})},
        {"blank", CharacterSet({{'\t', '\t'}, {' ', ' '}})},
        {"cntrl", CharacterSet({{0, 0x1F}, {0x7F, 0x9F}})},
        {"graph", described(u"[^" NOTHING_TO_SEE BLANKS u"]")},
        {"lower", described(u"[[:Lowercase:][:Changes_When_Uppercased:]-[:Lt:]]")},
        {"print", described(u"[^" NOTHING_TO_SEE u"[:Zl:][:Zp:]]")},
        {"punct", described(u"[^" NOTHING_TO_SEE BLANKS u"[:Alphabetic:][:Nd:]]")},
        {"upper", described(u"[[:Uppercase:][:Changes_When_Lowercased:]]")},
        {"xdigit", CharacterSet({{'0', '9'}, {'A', 'F'}, {'a', 'f'}})},
    };
}

}  // namespace

CharacterSet::CharacterSet(std::vector<Range> ranges) {
    std::sort(ranges.begin(), ranges.end());
    for (Range range : ranges) {
        if (range.first > kLast) break;
        range.second = std::min(range.second, kLast);
        if (!ranges_.empty() && range.first <= ranges_.back().second + 1)
            ranges_.back().second = std::max(ranges_.back().second, range.second);
        else
            ranges_.push_back(range);
    }
}

CharacterSet CharacterSet::complement() const {
    CharacterSet rest;
    char32_t next = 0;
    for (Range range : ranges_) {
        if (range.first > next) rest.ranges_.push_back({next, range.first - 1});
        next = range.second + 1;
    }
    if (next <= kLast) rest.ranges_.push_back({next, kLast});
    return rest;
}

CharacterSet CharacterSet::up_to(char32_t last) const {
    CharacterSet low;
    for (Range range : ranges_) {
        if (range.first > last) break;
        low.ranges_.push_back({range.first, std::min(range.second, last)});
    }
    return low;
}

bool CharacterSet::meets(const CharacterSet& other) const {
    auto mine = ranges_.begin(), theirs = other.ranges_.begin();
    while (mine != ranges_.end() && theirs != other.ranges_.end()) {
        if (mine->second < theirs->first)
            ++mine;
        else if (theirs->second < mine->first)
            ++theirs;
        else
            return true;
    }
    return false;
}

const CharacterSet* character_class(std::string_view name) {
    static const auto classes = all_classes();
    const auto found = classes.find(name);
    return found == classes.end() ? nullptr : &found->second;
}

CharacterSet in_ascii_ctype(const CharacterSet& characters) {
    // The last code point is unassigned, so only a complement has it.
    if (!characters.meets(CharacterSet::of(CharacterSet::kLast))) return characters.up_to(0x7F);
    return characters.complement().up_to(0x7F).complement();
}

void add_cases(char32_t character, std::vector<CharacterSet::Range>& out) {
    if (character > CharacterSet::kLast) return;
    auto code = static_cast<UChar32>(character);
    for (UChar32 c : {u_tolower(code), u_toupper(code)})
        out.push_back({static_cast<char32_t>(c), static_cast<char32_t>(c)});
}

}  // namespace aerolith
