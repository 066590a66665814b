#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "functions/regex/syntax.h"
#include "types/text/utf8.h"

namespace aerolith {

/// Maps characters to equivalence classes, called letters. Two characters have the same letter if no character set of
/// the pattern distinguishes them. The last letter, outside(), represents the start and end of the text.
class RegexAlphabet {
  public:
    using Letter = std::uint16_t;
    static constexpr std::size_t kMaxLetters = 0xFFFF;

    /// `sets` must outlive the alphabet.
    explicit RegexAlphabet(const std::vector<CharacterSet>& sets);

    /// Returns the number of character equivalence classes (letters). The alphabet is unusable if this exceeds
    /// kMaxLetters.
    std::size_t size() const { return samples_.size() + 1; }
    Letter outside() const { return static_cast<Letter>(samples_.size()); }
    /// Returns whether the character set with index `set` contains the characters of the equivalence class `letter`.
    bool has(int set, Letter letter) const;

    const std::array<Letter, 128>& ascii() const { return ascii_; }
    /// Returns the equivalence class (letter) of the character at byte offset `at`, and advances `at` past the
    /// character.
    Letter next(std::string_view text, std::size_t& at) {
        auto byte = static_cast<unsigned char>(text[at]);
        if (byte >= 0x80) return of(next_character(text, at));
        ++at;
        return ascii_[byte];
    }

  private:
    static constexpr char32_t kPage = 256;
    using Page = std::array<Letter, kPage>;

    Letter of(char32_t character);
    Letter find(char32_t character) const;

    const std::vector<CharacterSet>& sets_;
    std::vector<char32_t> starts_;  // first characters of the ranges that each map to one letter
    std::vector<Letter> letters_;
    std::vector<char32_t> samples_;  // one character of each letter
    std::array<Letter, 128> ascii_;
    std::vector<std::unique_ptr<Page>> pages_;  // lookup tables, built on demand
};

}  // namespace aerolith
