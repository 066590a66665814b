#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// Splits a script into statements and backslash commands, by the lexical rules that psql applies.
class ScriptSplitter {
  public:
    /// Consumes `line` up to the end of the next statement or backslash command, and returns that. Returns nullopt if
    /// the line ends first. `line` must be a whole line with its newline, or the rest of one. `has_standard_strings` is
    /// the server's standard_conforming_strings.
    std::optional<std::string> next(std::string_view& line, bool has_standard_strings = true);
    /// Returns whether a statement or a comment has begun and not ended.
    bool is_inside() const { return !statement_.empty() || comment_depth_ > 0; }
    /// Returns the unfinished statement at the end of the input, which may be empty, and starts again.
    std::string finish();

  private:
    /// Each returns the number of bytes of `text` that it has examined.
    std::size_t scan_comment(std::string_view text);
    std::size_t scan_quoted(std::string_view text);
    std::size_t scan_token(std::string_view text, bool has_standard_strings);
    void note_word(std::string_view word);

    std::string statement_;
    std::string closing_quote_;  // empty outside of quotes
    bool has_escapes_ = false;
    int comment_depth_ = 0, parentheses_ = 0;
    int blocks_ = 0;  // open BEGIN and CASE in the body of a routine
    std::vector<std::string> first_words_;
};

}  // namespace aerolith
