#include "security/hash.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "common/assert.h"
#include "security/digest.h"

namespace aerolith {

std::string sha256(std::string_view bytes) {
    const Digest digest = digest_of(bytes);
    return {digest.begin(), digest.end()};
}

std::string hmac_sha256(std::string_view key, std::string_view bytes) {
    std::string digest(kSha256Bytes, '\0');
    unsigned size = 0;
    ASSERT(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), octets(bytes), bytes.size(),
                octets(digest), &size) != nullptr);
    return digest;
}

std::string pbkdf2_sha256(std::string_view password, std::string_view salt, int iterations) {
    std::string key(kSha256Bytes, '\0');
    ASSERT(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), octets(salt),
                             static_cast<int>(salt.size()), iterations, EVP_sha256(),
                             static_cast<int>(kSha256Bytes), octets(key)) == 1);
    return key;
}

bool equal_secrets(std::string_view left, std::string_view right) {
    return left.size() == right.size() &&
           CRYPTO_memcmp(left.data(), right.data(), left.size()) == 0;
}

}  // namespace aerolith
