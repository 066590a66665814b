#include "server/doc/key_file.h"
#include <fcntl.h>
#include <sodium.h>
#include <unistd.h>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace aerolith::doc {

namespace {

/// A key file is one line: this word, a space, and the secret key in hexadecimal.
constexpr std::string_view kKeyFileTag = "aerolith-secret-key-1";

bool decode_hex_key(std::string_view text, std::array<unsigned char, 32>& key) {
    return text.size() == 2 * key.size() &&
           sodium_hex2bin(key.data(), key.size(), text.data(), text.size(), nullptr, nullptr,
                          nullptr) == 0;
}

Status start_sodium() {
    if (sodium_init() < 0) return Error(SqlState::kSystemError, "could not initialize libsodium");
    return {};
}

Error key_file_error(std::string_view action, const std::string& path) {
    return error(SqlState::kIoError, "could not {} key file \"{}\": {}", action, path,
                 std::strerror(errno));
}

}  // namespace

std::string public_key_text(const FieldPublicKey& key) {
    return fmt::format("{:02x}", fmt::join(key, ""));
}

Result<FieldPublicKey> parse_public_key(std::string_view text) {
    FieldPublicKey key{};
    if (decode_hex_key(text, key)) return key;
    return Error(SqlState::kInvalidParameterValue, "a public key must have 64 hexadecimal digits")
        .hint("\"aerolith doc public-key FILE\" prints the public key of a key file.");
}

FieldKeyPair::~FieldKeyPair() {
    sodium_memzero(secret_key.data(), secret_key.size());
}

Result<FieldKeyPair> create_key_file(const std::string& path) {
    TRY(start_sodium());
    FieldKeyPair pair;
    crypto_box_keypair(pair.public_key.data(), pair.secret_key.data());
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0) return key_file_error("create", path);
    const std::string line =
        fmt::format("{} {:02x}\n", kKeyFileTag, fmt::join(pair.secret_key, ""));
    const bool is_written =
        ::write(file, line.data(), line.size()) == std::ssize(line) && ::fsync(file) == 0;
    if (::close(file) != 0 || !is_written) return key_file_error("write", path);
    return pair;
}

Result<FieldKeyPair> read_key_file(const std::string& path) {
    using std::filesystem::perms;
    TRY(start_sodium());
    std::ifstream file(path);
    if (!file) return key_file_error("open", path);
    std::error_code unknown;
    if ((std::filesystem::status(path, unknown).permissions() &
         (perms::group_all | perms::others_all)) != perms::none)
        return error(SqlState::kInsufficientPrivilege, "key file \"{}\" has group or world access",
                     path)
            .hint(fmt::format("Run \"chmod 600 {}\".", path));
    std::string tag, digits;
    file >> tag >> digits;
    FieldKeyPair pair;
    if (tag != kKeyFileTag || !decode_hex_key(digits, pair.secret_key))
        return error(SqlState::kInvalidParameterValue, "\"{}\" is not a key file", path)
            .hint("Create one with \"aerolith doc keygen\".");
    crypto_scalarmult_base(pair.public_key.data(), pair.secret_key.data());
    return pair;
}

}  // namespace aerolith::doc
