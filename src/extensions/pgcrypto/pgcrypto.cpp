#include <crypt.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include "common/stop_point.h"
#include "extensions/extensions.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "postgresql/extension_comments.h"

/// Digests are computed by OpenSSL and password hashes by libxcrypt.
namespace aerolith {
namespace {

/// A libxcrypt call cannot be canceled, so the cost is limited. Cost 12 takes about 250 ms.
constexpr int kMaxBlowfishCost = 12;

Error no_such_hash(std::string_view name) {
    return error(SqlState::kInvalidParameterValue, "Cannot use \"{}\": No such hash algorithm",
                 name);
}

Status hash_by_name(std::string_view data, std::string_view name, std::string& out) {
    const EVP_MD* algorithm = EVP_get_digestbyname(std::string(name).c_str());
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned int size = 0;
    if (!algorithm || EVP_Digest(data.data(), data.size(), hash, &size, algorithm, nullptr) != 1)
        return no_such_hash(name);
    out.append(hash, hash + size);
    return {};
}

Status hmac_by_name(std::string_view data, std::string_view key, std::string_view name,
                    std::string& out) {
    const EVP_MD* algorithm = EVP_get_digestbyname(std::string(name).c_str());
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned int size = 0;
    if (!algorithm ||
        !HMAC(algorithm, key.empty() ? "" : key.data(), static_cast<int>(key.size()),
              reinterpret_cast<const unsigned char*>(data.data()), data.size(), hash, &size))
        return no_such_hash(name);
    out.append(hash, hash + size);
    return {};
}

Status strong_random_bytes(std::int32_t count, std::string& out) {
    unsigned char bytes[1024];
    if (count < 1 || count > std::ssize(bytes))
        return Error(SqlState::kExternalRoutineInvocationException, "Length not in range");
    if (RAND_bytes(bytes, count) != 1)
        return Error(SqlState::kInternalError, "could not generate a random number");
    out.append(bytes, bytes + count);
    return {};
}

/// A `cost` of 0 selects the default.
Status password_salt(std::string_view method, std::int32_t cost, std::string& out) {
    if (method == "xdes") return not_supported("the password hash xdes");
    const char* prefix = method == "bf"    ? "$2a$"
                         : method == "md5" ? "$1$"
                         : method == "des" ? ""
                                           : nullptr;
    if (!prefix) return Error(SqlState::kInvalidParameterValue, "gen_salt: Unknown salt algorithm");
    const auto rounds = static_cast<unsigned long>(method != "bf" ? 0 : cost == 0 ? 6 : cost);
    char salt[CRYPT_GENSALT_OUTPUT_SIZE];
    if (!crypt_gensalt_rn(prefix, rounds, nullptr, 0, salt, sizeof salt))
        return Error(SqlState::kInvalidParameterValue, "gen_salt: Incorrect number of rounds");
    out += salt;
    return {};
}

Status password_hash(std::string_view password, std::string_view salt, std::string& out) {
    const bool is_blowfish = salt.starts_with("$2a$") || salt.starts_with("$2x$");
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): hashing rejects a bad salt
    if (is_blowfish && std::atoi(std::string(salt.substr(4, 2)).c_str()) > kMaxBlowfishCost)
        return not_supported(fmt::format("a Blowfish cost above {}", kMaxBlowfishCost));
    if (salt.starts_with('_') ||
        (salt.starts_with('$') && !is_blowfish && !salt.starts_with("$1$")))
        return not_supported("a password hash other than bf, md5 and des");
    const auto state = std::make_unique<crypt_data>();
    const std::string read(is_blowfish ? password.substr(0, 72) : password);
    const char* hash =
        crypt_rn(read.c_str(), std::string(salt).c_str(), state.get(), sizeof *state);
    if (!hash) return Error(SqlState::kInvalidParameterValue, "invalid salt");
    out += hash;
    stop_point();
    return {};
}

constexpr FunctionSpec kCryptoFunctions[] = {
    function(15143, "aerolith.hash(bytea, text) -> bytea", vectorise<hash_by_name>,
             "Computes a digest with the named hash algorithm; implements pgcrypto's digest().",
             {}),
    function(15144, "aerolith.hash(text, text) -> bytea", vectorise<hash_by_name>,
             "Computes a digest with the named hash algorithm; implements pgcrypto's digest().",
             {}),
    function(15145, "aerolith.hmac(bytea, bytea, text) -> bytea", vectorise<hmac_by_name>,
             "Computes the HMAC of data with a key and the named hash algorithm.", {}),
    function(15146, "aerolith.hmac(text, text, text) -> bytea", vectorise<hmac_by_name>,
             "Computes the HMAC of data with a key and the named hash algorithm.", {}),
    function(15147, "aerolith.password_hash(text, text) -> text", vectorise<password_hash>,
             "Hashes a password with a salt, as crypt(3) does.", {}),
    volatile_(
        function(15148, "aerolith.password_salt(text, integer) -> text", vectorise<password_salt>,
                 "Generates a random salt for the given password hash algorithm and cost.", {})),
    volatile_(function(15149, "aerolith.random_bytes(integer) -> bytea",
                       vectorise<strong_random_bytes>,
                       "Generates the given number of cryptographically strong random bytes.", {})),
};

}  // namespace

std::span<const FunctionSpec> crypto_functions() {
    return kCryptoFunctions;
}

AvailableExtension pgcrypto_extension() {
    using type_oid::kBytea, type_oid::kInt4, type_oid::kText, type_oid::kUuid;
    constexpr Volatility kVolatile = Volatility::kVolatile;
    return {"pgcrypto",
            "1.3",
            extension_comment::pgcrypto,
            {
                {"digest", {kText, kText}, kBytea, "aerolith.hash($1, $2)"},
                {"digest", {kBytea, kText}, kBytea, "aerolith.hash($1, $2)"},
                {"hmac", {kText, kText, kText}, kBytea, "aerolith.hmac($1, $2, $3)"},
                {"hmac", {kBytea, kBytea, kText}, kBytea, "aerolith.hmac($1, $2, $3)"},
                {"crypt", {kText, kText}, kText, "aerolith.password_hash($1, $2)"},
                {"gen_salt",
                 {kText},
                 kText,
                 "aerolith.password_salt(pg_catalog.lower($1), 0)",
                 kVolatile},
                {"gen_salt",
                 {kText, kInt4},
                 kText,
                 "aerolith.password_salt(pg_catalog.lower($1), $2)",
                 kVolatile},
                {"gen_random_bytes", {kInt4}, kBytea, "aerolith.random_bytes($1)", kVolatile},
                {"gen_random_uuid", {}, kUuid, "pg_catalog.gen_random_uuid()", kVolatile},
            }};
}

}  // namespace aerolith
