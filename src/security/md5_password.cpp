#include "security/md5_password.h"

#include "security/digest.h"
#include "security/hash.h"
#include "security/md5.h"
#include "security/scram.h"

namespace aerolith {

bool is_md5_password(std::string_view text) {
    return text.size() == 35 && text.starts_with("md5") &&
           text.find_first_not_of("0123456789abcdef", 3) == text.npos;
}

std::string md5_password(std::string_view secret, std::string_view salt) {
    return "md5" + to_hex(md5_hash(std::string(secret).append(salt)));
}

bool matches_password(std::string_view stored, std::string_view role, std::string_view password) {
    if (is_md5_password(stored)) return equal_secrets(stored, md5_password(password, role));
    // Verify against a mock if there is no password, so that timing does not reveal whether the role has one.
    const std::optional<ScramVerifier> verifier = ScramVerifier::parse(stored);
    return verify_password(verifier ? *verifier : ScramVerifier::mock(role, {}), password) &&
           verifier;
}

}  // namespace aerolith
