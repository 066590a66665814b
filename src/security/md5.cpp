#include "security/md5.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "common/assert.h"
#include "security/digest.h"

namespace aerolith {

std::string md5_hash(std::string_view bytes) {
    std::string hash(16, '\0');
    const int hashed =
        EVP_Digest(bytes.data(), bytes.size(), octets(hash), nullptr, EVP_md5(), nullptr);
    ASSERT(hashed == 1);
    return hash;
}

std::string hmac_md5(std::string_view key, std::string_view bytes) {
    std::string hash(16, '\0');
    const unsigned char* hashed = HMAC(EVP_md5(), key.data(), static_cast<int>(key.size()),
                                       octets(bytes), bytes.size(), octets(hash), nullptr);
    ASSERT(hashed != nullptr);
    return hash;
}

}  // namespace aerolith
