#include "security/ed25519.h"

#include <openssl/err.h>
#include <sodium.h>

#include "common/assert.h"
#include "security/digest.h"
#include "security/x509_tools.h"

namespace aerolith {

SigningKey SigningKey::from_seed(const std::array<std::uint8_t, 32>& seed) {
    SigningKey key;
    ASSERT(crypto_sign_seed_keypair(key.public_key_.data(), key.secret_.data(), seed.data()) == 0);
    return key;
}

Result<SigningKey> SigningKey::from_pem(const std::string& pem) {
    OpensslKey key(PEM_read_bio_PrivateKey(memory_of(pem).get(), nullptr, nullptr, nullptr));
    std::array<std::uint8_t, 32> seed;
    std::size_t size = seed.size();
    if (!key || !EVP_PKEY_is_a(key.get(), "ED25519") ||
        EVP_PKEY_get_raw_private_key(key.get(), seed.data(), &size) != 1 || size != seed.size())
        return Error(SqlState::kConfigFileError,
                     "could not parse key: not an Ed25519 key in PEM format");
    SigningKey result = from_seed(seed);
    sodium_memzero(seed.data(), seed.size());
    return result;
}

SigningKey::~SigningKey() {
    sodium_memzero(secret_.data(), secret_.size());
}

Ed25519Signature SigningKey::sign(std::string_view bytes) const {
    Ed25519Signature signature;
    ASSERT(crypto_sign_detached(signature.data(), nullptr, octets(bytes), bytes.size(),
                                secret_.data()) == 0);
    return signature;
}

Result<PublicKey> public_key_of(const std::string& pem) {
    OpensslKey key(PEM_read_bio_PUBKEY(memory_of(pem).get(), nullptr, nullptr, nullptr));
    PublicKey result;
    std::size_t size = result.size();
    if (key && EVP_PKEY_is_a(key.get(), "ED25519") &&
        EVP_PKEY_get_raw_public_key(key.get(), result.data(), &size) == 1)
        return result;
    ERR_clear_error();
    return TRY(SigningKey::from_pem(pem)).public_key();
}

bool is_signed_by(const PublicKey& key, std::string_view bytes, const Ed25519Signature& signature) {
    return crypto_sign_verify_detached(signature.data(), octets(bytes), bytes.size(), key.data()) ==
           0;
}

}  // namespace aerolith
