#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/provider.h>
#include <openssl/rand.h>

#include "common/stop_point.h"
#include "extensions/pgcrypto/crypto.h"
#include "functions/text/text_functions.h"

namespace aerolith::pgcrypto {
namespace {

/// Blowfish, CAST5 and DES need OpenSSL's legacy provider. A separate library context keeps them out of TLS.
OSSL_LIB_CTX* cipher_library() {
    static OSSL_LIB_CTX* const library = [] {
        OSSL_LIB_CTX* made = OSSL_LIB_CTX_new();
        OSSL_PROVIDER_load(made, "default");
        OSSL_PROVIDER_load(made, "legacy");
        ERR_clear_error();
        return made;
    }();
    return library;
}

/// Also empties the thread's OpenSSL error queue, which TLS connections inspect.
Error cipher_failure(std::string message) {
    ERR_clear_error();
    return crypto_error(std::move(message));
}

/// Returns the OpenSSL name for `algorithm[-mode]`, or an empty string, and fits `key` to the cipher.
std::string cipher_named(std::string_view name, std::string& key) {
    const std::string_view algorithm = name.substr(0, name.find('-'));
    const std::string mode(name == algorithm ? "-cbc" : name.substr(algorithm.size()));
    if (mode != "-cbc" && mode != "-ecb" && mode != "-cfb") return {};
    if (algorithm == "aes" || algorithm == "rijndael") {
        key.resize(std::clamp<std::size_t>((key.size() + 7) / 8 * 8, 16, 32));
        return fmt::format("aes-{}{}", key.size() * 8, mode);
    }
    constexpr struct {
        std::string_view name, alias, in_openssl;
        std::size_t min_key, max_key;
    } kCiphers[] = {{"bf", "blowfish", "bf", 1, 56},
                    {"des", "des", "des", 8, 8},
                    {"3des", "des3", "des-ede3", 24, 24},
                    {"cast5", "cast5", "cast5", 1, 16}};
    for (const auto& cipher : kCiphers) {
        if (algorithm != cipher.name && algorithm != cipher.alias) continue;
        key.resize(std::clamp(key.size(), cipher.min_key, cipher.max_key));
        return std::string(cipher.in_openssl) + mode;
    }
    return {};
}

/// The arguments are the data, the key, optionally the initialization vector, and `algorithm[-mode][/pad:padding]`.
template <Direction direction>
Result<Value> apply_cipher(EvalContext&, std::span<const Value> arguments) {
    const bool has_iv = arguments.size() == 4;
    std::string type, key(arguments[1].as<std::string_view>());
    lower_text(arguments.back().as<std::string_view>(), type);
    const std::size_t slash = std::min(type.find('/'), type.size());
    const std::string name = cipher_named(type.substr(0, slash), key), option = type.substr(slash);
    if (name.empty() || (option.size() > 1 && option != "/pad:pkcs" && option != "/pad:none"))
        return error(SqlState::kInvalidParameterValue,
                     "Cannot use \"{}\": No such cipher algorithm", type);
    Result<std::string> result = run_cipher(
        name, direction, key, std::string(has_iv ? arguments[2].as<std::string_view>() : ""),
        arguments[0].as<std::string_view>(), option != "/pad:none");
    if (result.ok()) return Value::of<std::string_view>({type_oid::kBytea}, *result);
    return crypto_error(fmt::format("{}{} error: {}",
                                    direction == Direction::kEncrypt ? "encrypt" : "decrypt",
                                    has_iv ? "_iv" : "", result.error().diagnostic().message));
}

}  // namespace

Result<std::string> random_bytes(std::size_t count) {
    std::string bytes(count, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count)) != 1)
        return cipher_failure("could not generate a random number");
    return bytes;
}

Result<std::string> run_cipher(const std::string& name, Direction direction, std::string_view key,
                               std::string iv, std::string_view data, bool pads) {
    const auto bytes = [](std::string_view text) {
        return reinterpret_cast<const unsigned char*>(text.data());
    };
    const std::unique_ptr<EVP_CIPHER, void (*)(EVP_CIPHER*)> cipher(
        EVP_CIPHER_fetch(cipher_library(), name.c_str(), nullptr), EVP_CIPHER_free);
    const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> state(EVP_CIPHER_CTX_new(),
                                                                           EVP_CIPHER_CTX_free);
    const bool encrypts = direction == Direction::kEncrypt;
    iv.resize(EVP_MAX_IV_LENGTH);
    if (!cipher || !state ||
        EVP_CipherInit_ex2(state.get(), cipher.get(), nullptr, nullptr, encrypts, nullptr) != 1 ||
        EVP_CIPHER_CTX_set_key_length(state.get(), static_cast<int>(key.size())) != 1 ||
        EVP_CipherInit_ex2(state.get(), nullptr, bytes(key), bytes(iv), encrypts, nullptr) != 1 ||
        EVP_CIPHER_CTX_set_padding(state.get(), pads) != 1)
        return cipher_failure("Cipher cannot be initialized");
    std::string out(data.size() + EVP_MAX_BLOCK_LENGTH, '\0');
    std::size_t size = 0;
    for (bool is_done = false; !is_done; stop_point()) {
        const std::string_view chunk = data.substr(0, 64 * 1024);
        auto* to = reinterpret_cast<unsigned char*>(out.data() + size);
        int written = 0;
        is_done = chunk.empty();
        if ((is_done ? EVP_CipherFinal_ex(state.get(), to, &written)
                     : EVP_CipherUpdate(state.get(), to, &written, bytes(chunk),
                                        static_cast<int>(chunk.size()))) != 1)
            return cipher_failure(encrypts ? "Encryption failed" : "Decryption failed");
        size += static_cast<std::size_t>(written);
        data.remove_prefix(chunk.size());
    }
    out.resize(size);
    return out;
}

std::vector<NativeFunction> cipher_functions() {
    constexpr ScalarKernel kEncrypt = by_row<apply_cipher<Direction::kEncrypt>>,
                           kDecrypt = by_row<apply_cipher<Direction::kDecrypt>>;
    return {{"encrypt(bytea, bytea, text) -> bytea", kEncrypt},
            {"decrypt(bytea, bytea, text) -> bytea", kDecrypt},
            {"encrypt_iv(bytea, bytea, bytea, text) -> bytea", kEncrypt},
            {"decrypt_iv(bytea, bytea, bytea, text) -> bytea", kDecrypt}};
}

}  // namespace aerolith::pgcrypto
