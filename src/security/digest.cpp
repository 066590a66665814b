#include "security/digest.h"

#include <openssl/evp.h>

#include <string>

#include "common/assert.h"

namespace aerolith {

Digest digest_of(std::string_view bytes) {
    // With EVP_sha256(), OpenSSL 3 looks up the implementation under a lock on every call.
    static const EVP_MD* const kSha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
    Digest digest;
    ASSERT(EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, kSha256, nullptr) == 1);
    return digest;
}

std::string to_hex(std::string_view bytes) {
    constexpr char kDigits[] = "0123456789abcdef";
    std::string text;
    text.reserve(2 * bytes.size());
    for (const char byte : bytes) {
        text.push_back(kDigits[static_cast<unsigned char>(byte) >> 4]);
        text.push_back(kDigits[static_cast<unsigned char>(byte) & 15]);
    }
    return text;
}

}  // namespace aerolith
