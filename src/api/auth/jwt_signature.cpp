#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/param_build.h>

#include <jwt/algorithm.hpp>

#include "api/auth/jwt.h"
#include "security/digest.h"
#include "security/hash.h"

namespace aerolith::api {
namespace {

template <class T>
using OpenSslPtr = std::unique_ptr<T, void (*)(T*)>;

// The algorithms are listed by kind of key, so that a token cannot have a public key used as a shared secret.
constexpr std::pair<std::string_view, jwt::sign_func_t> kSecretAlgorithms[] = {
    {"HS256", jwt::HMACSign<jwt::algo::HS256>::sign},
    {"HS384", jwt::HMACSign<jwt::algo::HS384>::sign},
    {"HS512", jwt::HMACSign<jwt::algo::HS512>::sign}};
constexpr std::pair<std::string_view, jwt::verify_func_t> kPublicKeyAlgorithms[] = {
    {"RS256", jwt::PEMSign<jwt::algo::RS256>::verify},
    {"RS384", jwt::PEMSign<jwt::algo::RS384>::verify},
    {"RS512", jwt::PEMSign<jwt::algo::RS512>::verify},
    {"ES256", jwt::PEMSign<jwt::algo::ES256>::verify},
    {"ES384", jwt::PEMSign<jwt::algo::ES384>::verify},
    {"ES512", jwt::PEMSign<jwt::algo::ES512>::verify}};

/// Returns an empty string if the parameters are not those of a sufficiently strong key.
std::string public_key_pem(const char* type, OSSL_PARAM_BLD* builder) {
    constexpr int kMinSecurityBits = 112;
    const OpenSslPtr<OSSL_PARAM> parameters(OSSL_PARAM_BLD_to_param(builder), OSSL_PARAM_free);
    const OpenSslPtr<EVP_PKEY_CTX> context(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr),
                                           EVP_PKEY_CTX_free);
    EVP_PKEY* created = nullptr;
    if (!parameters || EVP_PKEY_fromdata_init(context.get()) != 1 ||
        EVP_PKEY_fromdata(context.get(), &created, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1)
        return {};
    const OpenSslPtr<EVP_PKEY> key(created, EVP_PKEY_free);
    const OpenSslPtr<BIO> pem(BIO_new(BIO_s_mem()), BIO_vfree);
    if (EVP_PKEY_get_security_bits(key.get()) < kMinSecurityBits ||
        PEM_write_bio_PUBKEY(pem.get(), key.get()) != 1)
        return {};
    char* text = nullptr;
    const auto size = static_cast<std::size_t>(BIO_get_mem_data(pem.get(), &text));
    return {text, size};
}

std::string pem_of_jwk(const Json& key) {
    const OpenSslPtr<OSSL_PARAM_BLD> builder(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
    const auto bytes = [&](std::string_view name) {
        return decode_base64url(string_member(key, name));
    };
    const std::string type = string_member(key, "kty");
    if (type == "EC") {
        const std::string curve = string_member(key, "crv"), point = '\4' + bytes("x") + bytes("y");
        OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.c_str(),
                                        0);
        OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                         point.size());
        return public_key_pem("EC", builder.get());
    }
    if (type != "RSA") return {};
    const auto number = [](const std::string& big_endian) {
        return OpenSslPtr<BIGNUM>(
            BN_bin2bn(octets(big_endian), static_cast<int>(big_endian.size()), nullptr), BN_free);
    };
    const auto modulus = number(bytes("n")), exponent = number(bytes("e"));
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
    return public_key_pem("RSA", builder.get());
}

}  // namespace

bool is_signed_with_secret(const Jwt& token, const std::string& secret) {
    for (const auto& [name, sign] : kSecretAlgorithms) {
        if (name != token.algorithm || secret.empty()) continue;
        const auto [expected, failure] = sign(secret, std::string(token.signed_text));
        return !failure && equal_secrets(expected, decode_base64url(token.signature));
    }
    return false;
}

bool is_signed_with_key(const Jwt& token, const JwtPublicKey& key) {
    if (!key.algorithm.empty() && key.algorithm != token.algorithm) return false;
    for (const auto& [name, verify] : kPublicKeyAlgorithms) {
        if (name != token.algorithm) continue;
        const bool is_valid =
            verify(key.pem, std::string(token.signed_text), std::string(token.signature)).first;
        ERR_clear_error();  // TLS connections on this thread read the same error queue.
        return is_valid;
    }
    return false;
}

Result<std::vector<JwtPublicKey>> parse_key_set(const Json& set) {
    const Json* listed = find_member(set, "keys");
    if (!listed || listed->kind != JsonKind::kArray)
        return Error(SqlState::kInvalidAuthorizationSpecification, "key set has no array \"keys\"");
    std::vector<JwtPublicKey> keys;
    for (const Json& key : listed->items) {
        if (find_member(key, "use") && string_member(key, "use") != "sig") continue;
        if (std::string pem = pem_of_jwk(key); !pem.empty())
            keys.push_back({string_member(key, "kid"), string_member(key, "alg"), std::move(pem)});
    }
    ERR_clear_error();
    return keys;
}

}  // namespace aerolith::api
