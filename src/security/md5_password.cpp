#include "security/md5_password.h"

#include <openssl/evp.h>

#include "common/assert.h"
#include "security/digest.h"
#include "security/hash.h"
#include "security/scram.h"

namespace aerolith {

bool is_md5_password(std::string_view text) {
    return text.size() == 35 && text.starts_with("md5") &&
           text.find_first_not_of("0123456789abcdef", 3) == text.npos;
}

std::string md5_password(std::string_view secret, std::string_view salt) {
    const std::string input = std::string(secret).append(salt);
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    const int hashed = EVP_Digest(input.data(), input.size(), hash, &size, EVP_md5(), nullptr);
    ASSERT(hashed == 1);
    return "md5" + to_hex(std::string_view(reinterpret_cast<const char*>(hash), size));
}

bool matches_password(std::string_view stored, std::string_view role, std::string_view password) {
    if (is_md5_password(stored)) return equal_secrets(stored, md5_password(password, role));
    // Verify against a mock if there is no password, so that timing does not reveal whether the role has one.
    const std::optional<ScramVerifier> verifier = ScramVerifier::parse(stored);
    return verify_password(verifier ? *verifier : ScramVerifier::mock(role, {}), password) &&
           verifier;
}

}  // namespace aerolith
