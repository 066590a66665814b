#pragma once

#include <string>
#include <string_view>

// Support for password hashes in PostgreSQL's MD5 format, which occur in dumps of older servers. The server creates
// such a hash only if password_encryption is md5. Thread-safe.
namespace aerolith {

/// Returns whether the text is "md5" followed by 32 lowercase hexadecimal digits.
bool is_md5_password(std::string_view text);
/// Returns "md5" followed by the hexadecimal MD5 hash of `secret` + `salt`. For the stored form, pass the password and
/// the role name. For an authentication challenge, pass the stored form's 32 digits and the challenge's salt.
std::string md5_password(std::string_view secret, std::string_view salt);
/// Returns true if the cleartext `password` matches `stored`, which is a SCRAM verifier or an MD5 hash. Returns false
/// if `stored` is empty.
bool matches_password(std::string_view stored, std::string_view role, std::string_view password);

}  // namespace aerolith
