#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

namespace aerolith {

/// A set of Unicode code points, stored as sorted ranges that neither overlap nor touch.
class CharacterSet {
  public:
    using Range = std::pair<char32_t, char32_t>;  // inclusive
    static constexpr char32_t kLast = 0x10FFFF;

    CharacterSet() = default;
    /// `ranges` may be in any order and may overlap.
    explicit CharacterSet(std::vector<Range> ranges);
    static CharacterSet of(char32_t character) { return CharacterSet({{character, character}}); }
    static CharacterSet all() { return CharacterSet({{0, kLast}}); }

    CharacterSet complement() const;
    /// Returns the subset of code points up to and including `last`.
    CharacterSet up_to(char32_t last) const;
    /// Returns whether the two sets have a character in common.
    bool meets(const CharacterSet& other) const;
    bool empty() const { return ranges_.empty(); }
    const std::vector<Range>& ranges() const { return ranges_; }
    bool operator==(const CharacterSet&) const = default;

  private:
    std::vector<Range> ranges_;
};

/// Returns the characters of the class [:name:] in a C.UTF-8 database, or nullptr if the name is unknown.
const CharacterSet* character_class(std::string_view name);

/// Returns what remains of a character class, or of its complement, if only ASCII characters belong to classes.
CharacterSet in_ascii_ctype(const CharacterSet& characters);

/// Appends the lower-case and upper-case forms of `character` to `out`.
void add_cases(char32_t character, std::vector<CharacterSet::Range>& out);

}  // namespace aerolith
