#include <crypt.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>

#include "common/stop_point.h"
#include "extensions/pgcrypto/crypto.h"
#include "functions/text/digest_in_pieces.h"
#include "functions/text/on_database_bytes.h"
#include "functions/text/text_functions.h"

/// Digests are computed by OpenSSL and password hashes by libxcrypt.
namespace aerolith {
namespace {

/// A libxcrypt call cannot be canceled, so the cost is limited. Cost 12 takes about 250 ms.
constexpr int kMaxBlowfishCost = 12;
constexpr long kMaxDesRounds = 1 << 20;
constexpr unsigned long kMaxShaBlocks = 1 << 20;  // rounds times 64-byte blocks of the password

bool is_fips_mode() {
    return EVP_default_properties_is_fips_enabled(nullptr) != 0;
}

Error no_such_hash(std::string_view name) {
    return error(SqlState::kInvalidParameterValue, "Cannot use \"{}\": No such hash algorithm",
                 name);
}

Status hash_by_name(std::string_view data, std::string_view name, std::string& out) {
    if (append_digest(EVP_get_digestbyname(std::string(name).c_str()), data, out)) return {};
    return no_such_hash(name);
}

Status hmac_by_name(std::string_view data, std::string_view key, std::string_view name,
                    std::string& out) {
    static EVP_MAC* const kHmac = EVP_MAC_fetch(nullptr, OSSL_MAC_NAME_HMAC, nullptr);
    const EVP_MD* algorithm = EVP_get_digestbyname(std::string(name).c_str());
    if (!kHmac || !algorithm) return no_such_hash(name);
    // HMAC replaces a key that is longer than a block with its digest (RFC 2104).
    std::string short_key;
    if (std::ssize(key) <= EVP_MD_get_block_size(algorithm))
        short_key = key;
    else if (!append_digest(algorithm, key, short_key))
        return no_such_hash(name);
    const auto bytes = [](std::string_view text) {
        return reinterpret_cast<const unsigned char*>(text.data());
    };
    std::string digest_name = EVP_MD_get0_name(algorithm);
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest_name.data(), 0),
        OSSL_PARAM_construct_end()};
    const std::unique_ptr<EVP_MAC_CTX, void (*)(EVP_MAC_CTX*)> state(EVP_MAC_CTX_new(kHmac),
                                                                     EVP_MAC_CTX_free);
    const auto update = [&](std::string_view piece) {
        return EVP_MAC_update(state.get(), bytes(piece), piece.size()) == 1;
    };
    unsigned char hash[EVP_MAX_MD_SIZE];
    std::size_t size = 0;
    if (!state || EVP_MAC_init(state.get(), bytes(short_key), short_key.size(), parameters) != 1 ||
        !feed_in_pieces(data, update) || EVP_MAC_final(state.get(), hash, &size, sizeof hash) != 1)
        return no_such_hash(name);
    out.append(hash, hash + size);
    return {};
}

Status strong_random_bytes(std::int32_t count, std::string& out) {
    constexpr std::int32_t kMaxCount = 1024;
    if (count < 1 || count > kMaxCount) return pgcrypto::crypto_error("Length not in range");
    out += TRY(pgcrypto::random_bytes(static_cast<std::size_t>(count)));
    return {};
}

/// A `cost` of 0 selects the default.
Status password_salt(std::string_view name, std::int32_t cost, std::string& out) {
    std::string method;
    lower_text(name, method);
    const char* prefix = method == "bf"            ? "$2a$"
                         : method == "md5"         ? "$1$"
                         : method == "sha256crypt" ? "$5$"
                         : method == "sha512crypt" ? "$6$"
                         : method == "xdes"        ? "_"
                         : method == "des"         ? ""
                                                   : nullptr;
    if (!prefix) return Error(SqlState::kInvalidParameterValue, "gen_salt: Unknown salt algorithm");
    const bool is_extended = method == "xdes";
    const bool is_sha = method.starts_with("sha");
    if (cost == 0) cost = is_extended ? 725 : is_sha ? 5000 : 6;
    const auto rounds =
        static_cast<unsigned long>(is_extended || is_sha || method == "bf" ? cost : 0);
    char salt[CRYPT_GENSALT_OUTPUT_SIZE];
    if ((is_extended && (cost % 2 != 1 || cost >= 1 << 24)) ||
        (is_sha && (cost < 1000 || cost > 999'999'999)) ||
        !crypt_gensalt_rn(prefix, rounds, nullptr, 0, salt, sizeof salt))
        return Error(SqlState::kInvalidParameterValue, "gen_salt: Incorrect number of rounds");
    out += salt;
    return {};
}

Status password_hash(std::string_view password, std::string_view salt, std::string& out) {
    const bool is_blowfish = salt.starts_with("$2a$") || salt.starts_with("$2x$");
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): hashing rejects a bad salt
    if (is_blowfish && std::atoi(std::string(salt.substr(4, 2)).c_str()) > kMaxBlowfishCost)
        return not_supported(fmt::format("a Blowfish cost above {}", kMaxBlowfishCost));
    if (salt.starts_with('_') && salt.size() >= 9 &&
        a64l(std::string(salt.substr(1, 4)).c_str()) > kMaxDesRounds)
        return not_supported(fmt::format("an xdes iteration count above {}", kMaxDesRounds));
    if (salt.starts_with("_....")) return pgcrypto::crypto_error("crypt(3) returned NULL");
    const bool is_sha = salt.starts_with("$5$") || salt.starts_with("$6$");
    const unsigned long max_rounds = kMaxShaBlocks / (1 + password.size() / 64);
    if (is_sha && salt.substr(3).starts_with("rounds=") &&
        std::strtoul(std::string(salt.substr(10)).c_str(), nullptr, 10) > max_rounds)
        return not_supported(fmt::format("a SHA-crypt round count above {}", max_rounds));
    if (salt.starts_with('$') && !is_sha && !is_blowfish && !salt.starts_with("$1$"))
        return not_supported(
            "a password hash other than bf, md5, des, xdes, sha256crypt and sha512crypt");
    const auto state = std::make_unique<crypt_data>();
    const std::string read(is_blowfish ? password.substr(0, 72) : password);
    const char* hash =
        crypt_rn(read.c_str(), std::string(salt).c_str(), state.get(), sizeof *state);
    if (!hash) return Error(SqlState::kInvalidParameterValue, "invalid salt");
    out += hash;
    stop_point();
    return {};
}

Status default_salt(std::string_view method, std::string& out) {
    return password_salt(method, 0, out);
}

}  // namespace

BuiltInExtension pgcrypto_extension() {
    constexpr unsigned kVolatile = NativeFunction::kVolatile;
    constexpr Oid kRandomUuid = 3432;
    BuiltInExtension extension{"pgcrypto", "1.3", extension_comment::pgcrypto};
    extension.functions = {
        {"digest(text, text) -> bytea", on_database_bytes<vectorise<hash_by_name>>},
        {"digest(bytea, text) -> bytea", vectorise<hash_by_name>},
        {"hmac(text, text, text) -> bytea", on_database_bytes<vectorise<hmac_by_name>, 2>},
        {"hmac(bytea, bytea, text) -> bytea", vectorise<hmac_by_name>},
        {"crypt(text, text) -> text", on_database_bytes<vectorise<password_hash>>},
        {"gen_salt(text) -> text", vectorise<default_salt>, {}, kVolatile},
        {"gen_salt(text, int4) -> text", vectorise<password_salt>, {}, kVolatile},
        {"gen_random_bytes(int4) -> bytea", vectorise<strong_random_bytes>, {}, kVolatile},
        {"fips_mode() -> bool", vectorise<is_fips_mode>, {}, kVolatile},
        {"gen_random_uuid() -> uuid", built_in_kernel(kRandomUuid), {}, kVolatile},
    };
    for (const auto group :
         {pgcrypto::cipher_functions, pgcrypto::armor_functions, pgcrypto::pgp_functions})
        std::ranges::move(group(), std::back_inserter(extension.functions));
    return extension;
}

}  // namespace aerolith
