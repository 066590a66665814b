#include "functions/regex/alphabet.h"

#include <algorithm>
#include <unordered_map>

namespace aerolith {
namespace {

/// A 128-bit hash of a set's index. The sum of the marks identifies the sets that contain a character, with about the
/// collision probability of a 128-bit hash.
using SetMark = unsigned __int128;

std::uint64_t scramble(std::uint64_t x) {
    x = (x ^ (x >> 30)) * 0xBF58476D1CE4E5B9;
    x = (x ^ (x >> 27)) * 0x94D049BB133111EB;
    return x ^ (x >> 31);
}
SetMark mark_of(std::size_t set) {
    std::uint64_t low = scramble(0x9E3779B97F4A7C15 * (2 * set + 1));
    return static_cast<SetMark>(scramble(low + 0x9E3779B97F4A7C15)) << 64 | low;
}

struct HashOfMark {
    std::size_t operator()(SetMark mark) const { return static_cast<std::size_t>(mark); }
};

/// A code point at which set membership changes.
struct Change {
    char32_t start;
    SetMark difference;
    bool operator<(const Change& other) const { return start < other.start; }
};

void add_changes(const CharacterSet& characters, SetMark mark, std::vector<Change>& out) {
    for (auto [first, last] : characters.ranges()) {
        out.push_back({first, mark});
        if (last < CharacterSet::kLast) out.push_back({last + 1, -mark});
    }
}

/// Returns all changes in sorted order. Classes such as \w have many ranges, which are already sorted, so they are
/// merged in. Their complements add no information and are skipped.
std::vector<Change> all_changes(const std::vector<CharacterSet>& sets) {
    constexpr std::size_t kManyRanges = 64;
    std::vector<Change> changes{{0, 0}};
    for (std::size_t set = 0; set < sets.size(); ++set)
        if (sets[set].ranges().size() < kManyRanges) add_changes(sets[set], mark_of(set), changes);
    std::sort(changes.begin(), changes.end());
    std::vector<CharacterSet> known;
    for (std::size_t set = 0; set < sets.size(); ++set) {
        if (sets[set].ranges().size() < kManyRanges) continue;
        if (std::find(known.begin(), known.end(), sets[set]) != known.end()) continue;
        known.push_back(sets[set].complement());
        auto before = static_cast<std::ptrdiff_t>(changes.size());
        add_changes(sets[set], mark_of(set), changes);
        std::inplace_merge(changes.begin(), changes.begin() + before, changes.end());
    }
    return changes;
}

}  // namespace

RegexAlphabet::RegexAlphabet(const std::vector<CharacterSet>& sets) : sets_(sets) {
    const std::vector<Change> changes = all_changes(sets);
    std::unordered_map<SetMark, std::size_t, HashOfMark> known;
    SetMark sum = 0;
    for (std::size_t i = 0; i < changes.size();) {
        char32_t start = changes[i].start;
        for (; i < changes.size() && changes[i].start == start; ++i) sum += changes[i].difference;
        auto [found, fresh] = known.try_emplace(sum, samples_.size());
        if (fresh) samples_.push_back(start);
        starts_.push_back(start);
        letters_.push_back(static_cast<Letter>(found->second));
    }
    for (char32_t c = 0; c < ascii_.size(); ++c) ascii_[c] = find(c);
    pages_.resize(CharacterSet::kLast / kPage + 1);
}

bool RegexAlphabet::has(int set, Letter letter) const {
    const auto& ranges = sets_[static_cast<std::size_t>(set)].ranges();
    char32_t sample = samples_[letter];
    auto behind = std::upper_bound(ranges.begin(), ranges.end(), sample,
                                   [](char32_t c, auto& range) { return c < range.first; });
    return behind != ranges.begin() && std::prev(behind)->second >= sample;
}

RegexAlphabet::Letter RegexAlphabet::find(char32_t character) const {
    auto behind = std::upper_bound(starts_.begin(), starts_.end(), character);
    return letters_[static_cast<std::size_t>(behind - starts_.begin()) - 1];
}

RegexAlphabet::Letter RegexAlphabet::of(char32_t character) {
    auto& page = pages_[character / kPage];
    if (!page) {
        page = std::make_unique<Page>();
        char32_t first = character / kPage * kPage;
        for (char32_t i = 0; i < kPage; ++i) (*page)[i] = find(first + i);
    }
    return (*page)[character % kPage];
}

}  // namespace aerolith
