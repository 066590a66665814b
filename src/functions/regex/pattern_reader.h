#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace aerolith {

/// A cursor over the code points of a pattern. Database strings cannot contain NUL, so peek() returns 0 at the end.
class PatternReader {
  public:
    explicit PatternReader(std::string_view pattern);

    bool done() const { return at_ == text_.size(); }
    std::size_t left() const { return text_.size() - at_; }
    char32_t peek(std::size_t ahead = 0) const {
        return at_ + ahead < text_.size() ? text_[at_ + ahead] : 0;
    }
    char32_t take() { return text_[at_++]; }
    void give_back(std::size_t characters) { at_ -= characters; }

    bool sees(std::u32string_view what) const {
        return std::u32string_view(text_).substr(at_).starts_with(what);
    }
    bool eat(std::u32string_view what) {
        if (!sees(what)) return false;
        at_ += what.size();
        return true;
    }
    bool eat(char32_t what) { return eat(std::u32string_view(&what, 1)); }
    /// Returns the text before the next occurrence of `end` and advances past `end`. Returns `nullopt` if `end` does
    /// not occur.
    std::optional<std::u32string_view> until(std::u32string_view end);

    /// Skips white space, and comments from # to the end of the line.
    void skip_space();
    /// Reads a number of `least` to `most` digits and returns its low 32 bits. Returns `nullopt` if there are too few
    /// digits.
    std::optional<std::uint32_t> digits(std::uint32_t base, std::size_t least, std::size_t most);

  private:
    std::u32string text_;
    std::size_t at_ = 0;
};

inline bool is_ascii_digit(char32_t c) {
    return c >= '0' && c <= '9';
}
inline bool is_ascii_letter(char32_t c) {
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

}  // namespace aerolith
