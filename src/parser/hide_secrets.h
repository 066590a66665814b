#pragma once

#include <string>
#include <string_view>

namespace aerolith {

/// Returns whether `text` has the keywords of a statement that contains the address of another server.
bool may_contain_secrets(std::string_view text);

/// Returns `text` for logs and monitoring. If may_contain_secrets(text), each string literal that could hold a credential
/// is replaced by '<hidden>'. `text` may be malformed or truncated.
std::string hide_secrets(std::string_view text);

}  // namespace aerolith
