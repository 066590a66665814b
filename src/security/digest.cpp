#include "security/digest.h"

#include <openssl/evp.h>

#include <string>

#include "common/assert.h"

namespace aerolith {

static const EVP_MD* fetched_sha256() {
    // With EVP_sha256(), OpenSSL 3 looks up the implementation under a lock on every call.
    static const EVP_MD* const kSha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
    return kSha256;
}

Digest digest_of(std::string_view bytes) {
    Digest digest;
    ASSERT(EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, fetched_sha256(),
                      nullptr) == 1);
    return digest;
}

DigestStream::DigestStream() : state_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
    ASSERT(state_ && EVP_DigestInit_ex(state_.get(), fetched_sha256(), nullptr) == 1);
}

void DigestStream::add(std::string_view bytes) {
    ASSERT(EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size()) == 1);
}

Digest DigestStream::finish() {
    Digest digest;
    ASSERT(EVP_DigestFinal_ex(state_.get(), digest.data(), nullptr) == 1);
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
