#pragma once

#include <string>
#include <string_view>

/// Passwords in PostgreSQL's MD5 form, as dumps of older servers have them. The server never creates
/// one. Thread-safe.
namespace aerolith {

/// Returns whether the text is "md5" followed by 32 lowercase hexadecimal digits.
bool is_md5_password(std::string_view text);
/// Returns "md5" and the hash of both parts. For the stored form they are the password and the role's
/// name; for a challenge, the digits of the stored form and the salt.
std::string md5_password(std::string_view secret, std::string_view salt);
/// Returns whether a password in the clear matches a SCRAM verifier or an MD5 hash; false if
/// `stored` is empty.
bool matches_password(std::string_view stored, std::string_view role, std::string_view password);

}  // namespace aerolith
