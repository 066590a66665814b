#pragma once

#include <string>
#include <string_view>
#include <vector>

// Phonetic codes. The Metaphone codes are for English words, and treat only ASCII characters as letters.
namespace aerolith::phonetic {

/// A word in upper case, and a position in it. Offsets are relative to that position.
class Letters {
  public:
    explicit Letters(std::string_view word);

    /// Returns 0 outside the word.
    char operator[](int offset) const {
        return at + offset >= 0 && offset < left() ? text[static_cast<std::size_t>(at + offset)]
                                                   : '\0';
    }
    /// Returns whether one of the `choices`, which are separated by |, starts at `offset`. Spaces follow the word.
    bool has(int offset, std::string_view choices) const;
    bool begins(std::string_view choices) const { return has(-at, choices); }
    /// Returns the number of characters from the position to the end.
    int left() const { return static_cast<int>(text.size()) - at; }

    std::string text;
    int at = 0;
};

/// Returns the Metaphone code (Lawrence Philips, Computer Language, December 1990) in PostgreSQL's variant.
std::string metaphone(std::string_view word, std::size_t max_length);
/// Returns the primary or alternate Double Metaphone code (Lawrence Philips, C/C++ Users Journal, June 2000).
std::string double_metaphone(std::string_view word, bool is_alternate);
/// Returns the Daitch-Mokotoff Soundex codes (https://www.jewishgen.org/InfoFiles/Soundex.html) of a UTF-8 name, in
/// PostgreSQL's variant. The result is empty if the name has no Latin letter.
std::vector<std::string> daitch_mokotoff(std::string_view name);

}  // namespace aerolith::phonetic
