#pragma once

#include <string_view>

#include "features/logical_decoding/output/output_options.h"

namespace aerolith {

/// Reads the tokens of a replication command (PostgreSQL manual, "Streaming Replication Protocol"). Unlike in SQL,
/// keywords must be in upper case. All failures are syntax errors (42601). `text` must outlive the reader.
class CommandReader {
  public:
    explicit CommandReader(std::string_view text) : rest_(text) { skip(0); }

    /// Consumes the next token and returns true if it is this keyword or punctuation character.
    bool accept(std::string_view keyword);
    bool accept(char punctuation);
    Status expect(std::string_view keyword);
    /// Reads an identifier, and folds it to lower case unless it is quoted.
    Result<std::string> name();
    /// Like name(), but an unquoted name extends to the next comma or white space.
    Result<std::string> list_element();
    /// Reads a position such as 16/B374D848.
    Result<std::uint64_t> position();
    /// Reads "(name [value], ...)". Returns no options if no parenthesis follows.
    Result<OutputOptions> options();
    /// Fails unless at most a semicolon is left.
    Status finish();

  private:
    /// Consumes `bytes` and the white space after them.
    void skip(std::size_t bytes);
    std::string_view next_word() const;
    Result<std::string> quoted_token();
    Result<std::string> identifier(std::string word);

    std::string_view rest_;
};

}  // namespace aerolith
