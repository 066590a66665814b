#include "security/master_key.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <sodium.h>

#include <filesystem>

#include "runtime/disk.h"
#include "security/file_cipher.h"
#include "security/key_command.h"
#include "security/pkcs11_key.h"

namespace aerolith {
namespace {

/// Applies AES key wrap (RFC 3394) with a key in this process's memory.
class LocalMasterKey final : public MasterKey {
  public:
    static Result<std::unique_ptr<MasterKey>> from_hex(std::string text) {
        auto key = std::make_unique<LocalMasterKey>();
        std::size_t size = 0;
        const int failed = sodium_hex2bin(key->key_, kAesKeyBytes, text.data(), text.size(),
                                          " \r\n", &size, nullptr);
        sodium_memzero(text.data(), text.size());
        if (failed != 0 || size != kAesKeyBytes)
            return Error(SqlState::kConfigFileError, "the master key is not 64 hexadecimal digits")
                .hint("Create a key with \"openssl rand -hex 32\".");
        return std::unique_ptr<MasterKey>(std::move(key));
    }
    ~LocalMasterKey() override { sodium_memzero(key_, sizeof key_); }

    Result<std::string> wrap(std::string data_key) override { return apply(data_key, true); }
    Result<std::string> unwrap(std::string wrapped) override { return apply(wrapped, false); }

  private:
    Result<std::string> apply(std::string_view from, bool wraps) const {
        const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(
            EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
        std::string to(from.size() + EVP_MAX_BLOCK_LENGTH, '\0');
        int size = 0;
        if (context &&
            EVP_CipherInit_ex2(context.get(), EVP_aes_256_wrap(), key_, nullptr, wraps, nullptr) ==
                1 &&
            EVP_CipherUpdate(context.get(), reinterpret_cast<unsigned char*>(to.data()), &size,
                             reinterpret_cast<const unsigned char*>(from.data()),
                             static_cast<int>(from.size())) == 1 &&
            size > 0)
            return to.substr(0, static_cast<std::size_t>(size));
        ERR_clear_error();
        return error(SqlState::kConfigFileError, "could not {} a data key",
                     wraps ? "wrap" : "unwrap");
    }

    unsigned char key_[kAesKeyBytes] = {};
};

}  // namespace

Result<std::string> read_secret_file(const std::string& path, const std::string& data_directory) {
    namespace fs = std::filesystem;
    std::error_code failure;
    const std::string inside = fs::weakly_canonical(data_directory, failure) / "";
    if (!path.starts_with('/') || fs::weakly_canonical(path, failure).string().starts_with(inside))
        return error(SqlState::kInvalidParameterValue,
                     "key file \"{}\" must have an absolute path outside the data directory", path);
    const auto file = system_disk().open(path, OpenMode::kRead);
    if (!file.ok())
        return error(SqlState::kConfigFileError, "could not read the master key: {}",
                     file.error().message());
    if ((fs::status(path, failure).permissions() & fs::perms::others_all) != fs::perms::none)
        return error(SqlState::kConfigFileError, "key file \"{}\" has world access", path)
            .hint("Restrict the file with \"chmod 600\".");
    std::string text(1024, '\0');
    text.resize(TRY((*file)->pread(text.data(), text.size(), 0)));
    text.resize(std::min(text.size(), text.find_first_of("\r\n")));
    return text;
}

Result<std::unique_ptr<MasterKey>> open_master_key(std::string_view source,
                                                   const std::string& data_directory) {
    const std::string rest(source.substr(source.find(':') + 1));
    if (source.starts_with("file:"))
        return LocalMasterKey::from_hex(TRY(read_secret_file(rest, data_directory)));
    if (source.starts_with("command:")) return LocalMasterKey::from_hex(TRY(run_key_command(rest)));
    if (source.starts_with("pkcs11:")) return open_pkcs11_key(rest, data_directory);
    return Error(SqlState::kInvalidParameterValue, "invalid master key source")
        .hint("A source begins with \"file:\", \"command:\" or \"pkcs11:\".");
}

}  // namespace aerolith
