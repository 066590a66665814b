#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

// Reads the format that pg_hba.conf and pg_ident.conf share (PostgreSQL 18 manual, section 20.1).
namespace aerolith {

/// A name or option, or a keyword such as `all` if it does not begin with a quote.
struct AuthWord {
    std::string text;
    bool quoted = false;
    bool is(std::string_view keyword) const { return !quoted && text == keyword; }
};
/// Words that are separated by commas. Empty only if it names a file without words.
using AuthField = std::vector<AuthWord>;

/// A line that is neither blank nor a comment, with its continuation lines.
struct AuthLine {
    std::string file;
    int number = 0;
    std::vector<AuthField> fields;  ///< not empty, unless `error` is set
    std::string error;

    /// Returns `failure` with the position of this line as its context.
    Error locate(Error failure) const;
};

/// Whether `@file` and the `include` directives read files or are errors.
enum class AuthIncludes : std::uint8_t { kRead, kReject };

/// Splits `text`, the contents of `file`, into lines. Included files are relative to the file that names them.
std::vector<AuthLine> split_auth_file(std::string_view text, const std::string& file,
                                      AuthIncludes includes);
/// Like split_auth_file() with kRead. Fails if `file` cannot be read.
Result<std::vector<AuthLine>> read_auth_file(const std::string& file);

/// Removes the first of `fields` and returns its only word. Otherwise fails with F0000 and "end-of-line before
/// `missing`" or "multiple values specified for `repeated`".
Result<AuthWord> take_single_word(std::span<const AuthField>& fields, std::string_view missing,
                                  std::string_view repeated);

/// Splits the value of an option at commas. An element may be quoted like a word. Fails with F0000 if one is empty or has
/// blanks outside quotes.
Result<std::vector<std::string>> split_option_list(std::string_view text);

/// Returns the F0000 error for an invalid line.
template <class... Arguments>
Error invalid_auth_line(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    return Error(SqlState::kConfigFileError,
                 fmt::format(format, std::forward<Arguments>(arguments)...));
}

}  // namespace aerolith
