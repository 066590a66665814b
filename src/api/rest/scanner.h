#pragma once

#include "api/rest/query.h"

namespace aerolith::api::rest {

/// Reads the tokens of one query parameter. The strings passed to the constructor must outlive the scanner.
class Scanner {
  public:
    /// `subject` describes the text in errors, such as "filter".
    Scanner(std::string_view subject, std::string_view text) : subject_(subject), text_(text) {}

    std::string_view remaining() const { return text_.substr(at_); }
    /// Consumes and returns at most `size` bytes.
    std::string_view take(std::size_t size);
    /// Consumes and returns the text before the first of `delimiters`.
    std::string_view take_until(std::string_view delimiters) {
        return take(remaining().find_first_of(delimiters));
    }
    void skip_spaces() { take(remaining().find_first_not_of(" \t\r\n")); }
    /// Consumes `token` and the spaces before it, and returns true, if it comes next.
    bool accept(std::string_view token);
    Status expect(std::string_view token);
    Status expect_end();
    /// Consumes a string in double quotes with backslash escapes, if one comes next.
    std::optional<std::string> quoted();
    /// Reads a quoted or unquoted identifier.
    Result<std::string> name();
    /// Reads an identifier and its JSON path.
    Result<Field> field();
    /// Returns the PGRST100 error for the current position.
    Error unexpected(std::string_view expected) const;
    /// Fails with 54001 if `depth` exceeds the limit for parentheses and JSON paths.
    Status check_depth(std::size_t depth) const;

  private:
    Result<PathStep> path_step();

    std::string_view subject_, text_;
    std::size_t at_ = 0;
};

}  // namespace aerolith::api::rest
