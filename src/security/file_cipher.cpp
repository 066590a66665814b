#include "security/file_cipher.h"

#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "common/assert.h"
#include "common/bytes.h"
#include "security/hash.h"

namespace aerolith {

FileCipher::FileCipher(std::string_view data_key, std::string_view salt) {
    const std::string extracted = hmac_sha256(salt, data_key);
    key_ = hmac_sha256(extracted, "file key\1");
    check_value_ = hmac_sha256(extracted, "key check\1");
}

void FileCipher::apply(std::string_view bytes, std::uint64_t offset, char* out) const {
    constexpr std::size_t kBlock = 16, kMaxCall = 1u << 30;
    // EVP_aes_256_ctr() would look up the implementation in each call.
    static const EVP_CIPHER* const cipher = EVP_CIPHER_fetch(nullptr, "AES-256-CTR", nullptr);
    const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(EVP_CIPHER_CTX_new(),
                                                                             &EVP_CIPHER_CTX_free);
    const auto raw = [](const char* text) { return reinterpret_cast<const unsigned char*>(text); };
    const auto update = [&](std::string_view from, char* to) {
        int size = static_cast<int>(from.size());
        ASSERT(EVP_EncryptUpdate(context.get(), reinterpret_cast<unsigned char*>(to), &size,
                                 raw(from.data()), size) == 1);
    };
    char block[kBlock] = {};
    store_little(block + 8, __builtin_bswap64(offset / kBlock));  // big endian
    ASSERT(context &&
           EVP_EncryptInit_ex2(context.get(), cipher, raw(key_.data()), raw(block), nullptr) == 1);
    update({block, offset % kBlock}, block);  // skips the keystream before `offset`
    for (std::size_t done = 0; done < bytes.size(); done += kMaxCall)
        update(bytes.substr(done, kMaxCall), out + done);
}

}  // namespace aerolith
