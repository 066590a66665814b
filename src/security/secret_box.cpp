#include "security/secret_box.h"

#include <sodium.h>

#include "security/digest.h"
#include "security/hash.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

constexpr std::size_t kBoxNonceBytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kBoxOverhead = kBoxNonceBytes + crypto_aead_xchacha20poly1305_ietf_ABYTES;
static_assert(SecretBox::kSaltBytes == crypto_pwhash_SALTBYTES);
}  // namespace

Result<SecretBox> SecretBox::derive(std::string_view passphrase, std::string_view salt) {
    constexpr unsigned long long kPasses = 3;
    constexpr std::size_t kMemoryBytes = 64 << 20;
    std::string key(crypto_aead_xchacha20poly1305_ietf_KEYBYTES, '\0');
    if (sodium_init() < 0 || salt.size() != kSaltBytes ||
        crypto_pwhash(octets(key), key.size(), passphrase.data(), passphrase.size(), octets(salt),
                      kPasses, kMemoryBytes, crypto_pwhash_ALG_ARGON2ID13) != 0)
        return Error(SqlState::kSystemError,
                     "could not derive an encryption key from the passphrase");
    return SecretBox(std::move(key));
}

SecretBox SecretBox::of_random_secret(std::string_view secret) {
    return SecretBox(sha256(std::string("secret box ").append(secret)));
}

std::string SecretBox::seal(std::string_view plain, std::string_view label) const {
    std::string sealed = secure_random_bytes(kBoxNonceBytes);
    sealed.resize(plain.size() + kBoxOverhead);
    crypto_aead_xchacha20poly1305_ietf_encrypt(octets(sealed) + kBoxNonceBytes, nullptr,
                                               octets(plain), plain.size(), octets(label),
                                               label.size(), nullptr, octets(sealed), octets(key_));
    return sealed;
}

std::optional<std::string> SecretBox::open(std::string_view sealed, std::string_view label) const {
    if (sealed.size() < kBoxOverhead) return std::nullopt;
    std::string plain(sealed.size() - kBoxOverhead, '\0');
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(octets(plain), nullptr, nullptr,
                                                   octets(sealed) + kBoxNonceBytes,
                                                   sealed.size() - kBoxNonceBytes, octets(label),
                                                   label.size(), octets(sealed), octets(key_)) != 0)
        return std::nullopt;
    return plain;
}

}  // namespace aerolith
