#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// pg_dump copies pg_attribute.attoptions verbatim into ALTER COLUMN ... SET (...). The options that PostgreSQL would reject
// appear there in a comment, /*aerolith:name=value,...*/, so that a dump restores on both servers.
namespace aerolith {

/// The option that precedes the comment, with its default value 0, if the column has no option of PostgreSQL.
inline constexpr std::string_view kOptionCommentCarrier = "n_distinct_inherited";

/// Returns the comment for `options`, each of which is "name=value". Punctuation in a value is percent-encoded.
std::string option_comment(std::span<const std::string> options);

/// Returns the names and values of the comment with which `text` begins after spaces, or none if there is no such comment.
std::vector<std::pair<std::string, std::string>> read_option_comment(std::string_view text);

}  // namespace aerolith
