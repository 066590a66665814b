#include "extensions/pgcrypto/pgp_format.h"

#include <openssl/evp.h>

#include "common/bytes.h"
#include "common/stop_point.h"

namespace aerolith::pgcrypto {
namespace {

constexpr PgpCipher kPgpCiphers[] = {
    {2, "3des", "des-ede3-cfb", 24, 8},   {3, "cast5", "cast5-cfb", 16, 8},
    {4, "bf", "bf-cfb", 16, 8},           {4, "blowfish", "bf-cfb", 16, 8},
    {7, "aes", "aes-128-cfb", 16, 16},    {7, "aes128", "aes-128-cfb", 16, 16},
    {8, "aes192", "aes-192-cfb", 24, 16}, {9, "aes256", "aes-256-cfb", 32, 16}};
constexpr std::pair<std::uint32_t, const char*> kPgpDigests[] = {
    {1, "md5"},    {2, "sha1"},   {2, "sha-1"},  {3, "ripemd160"},
    {8, "sha256"}, {9, "sha384"}, {10, "sha512"}};

Error unsupported_digest() {
    return crypto_error("Unsupported digest algorithm");
}

/// Hashes `prefix`, followed by the first `size` bytes of the endless repetition of `data`.
Result<std::string> hash_repeated(const EVP_MD* digest, std::string_view prefix,
                                  std::string_view data, std::size_t size) {
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
    bool ok = digest && state && EVP_DigestInit(state.get(), digest) == 1 &&
              EVP_DigestUpdate(state.get(), prefix.data(), prefix.size()) == 1;
    for (std::size_t at = 0; ok && at < size; stop_point()) {
        const std::string_view chunk =
            data.substr(at % data.size(), std::min<std::size_t>(size - at, 64 * 1024));
        ok = EVP_DigestUpdate(state.get(), chunk.data(), chunk.size()) == 1;
        at += chunk.size();
    }
    unsigned char hash[EVP_MAX_MD_SIZE];
    unsigned int length = 0;
    if (!ok || EVP_DigestFinal(state.get(), hash, &length) != 1) return unsupported_digest();
    return std::string(hash, hash + length);
}

}  // namespace

std::string packet(Tag tag, std::string_view body) {
    std::string out(1, static_cast<char>(0xc0 | static_cast<int>(tag)));
    if (body.size() < 192)
        out += static_cast<char>(body.size());
    else if (body.size() < 8384)
        append_big(out, static_cast<std::uint16_t>(body.size() - 192 + (192 << 8)));
    else
        append_big(out += '\xff', static_cast<std::uint32_t>(body.size()));
    out += body;
    return out;
}

Result<std::string_view> PgpReader::bytes(std::size_t count) {
    if (count > rest.size()) return corrupt_data();
    return std::exchange(rest, rest.substr(count)).substr(0, count);
}

Result<std::uint32_t> PgpReader::number(std::size_t size) {
    std::uint32_t value = 0;
    for (char byte : TRY(bytes(size))) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
}

Result<std::string> PgpReader::integer() {
    // An exponentiation cannot be canceled.
    constexpr std::uint32_t kMaxBits = 8192;
    const std::uint32_t bits = TRY(number(2));
    if (bits > kMaxBits) return corrupt_data();
    return std::string(TRY(bytes((bits + 7) / 8)));
}

Result<Packet> PgpReader::packet() {
    stop_point();
    const std::uint32_t header = TRY(number());
    if (!(header & 0x80)) return corrupt_data();
    const bool is_old_format = !(header & 0x40);
    Packet read{static_cast<Tag>(is_old_format ? header >> 2 & 15 : header & 63), {}};
    if (is_old_format) {
        const std::size_t size = (header & 3) == 3 ? rest.size() : TRY(number(1u << (header & 3)));
        read.body = TRY(bytes(size));
        return read;
    }
    for (bool is_partial = true; is_partial; stop_point()) {
        std::uint32_t size = TRY(number());
        is_partial = size >= 224 && size < 255;
        if (is_partial)
            size = 1u << (size & 31);
        else if (size == 255)
            size = TRY(number(4));
        else if (size >= 192)
            size = ((size - 192) << 8) + TRY(number()) + 192;
        read.body += TRY(bytes(size));
    }
    return read;
}

Result<PgpCipher> PgpCipher::find(std::uint32_t id) {
    for (const PgpCipher& cipher : kPgpCiphers)
        if (cipher.id == id) return cipher;
    return corrupt_data();
}

Result<PgpCipher> PgpCipher::named(std::string_view name) {
    for (const PgpCipher& cipher : kPgpCiphers)
        if (cipher.name == name) return cipher;
    return crypto_error("Unsupported cipher algorithm");
}

Result<std::string> PgpCipher::run(Direction direction, std::string_view key, std::string_view data,
                                   std::string_view iv) const {
    if (key.size() != key_size) return corrupt_data();
    return run_cipher(std::string(in_openssl), direction, key, std::string(iv), data);
}

Result<std::uint32_t> digest_named(std::string_view name) {
    for (const auto& [id, known] : kPgpDigests)
        if (name == known) return id;
    return unsupported_digest();
}

Result<std::string> sha1(std::string_view data) {
    return hash_repeated(EVP_sha1(), {}, data, data.size());
}

std::string simple_checksum(std::string_view data) {
    unsigned sum = 0;
    for (char byte : data) sum += static_cast<unsigned char>(byte);
    return {static_cast<char>(sum >> 8), static_cast<char>(sum)};
}

Result<StringToKey> StringToKey::read(PgpReader& reader) {
    StringToKey s2k;
    s2k.mode = TRY(reader.number());
    s2k.digest = TRY(reader.number());
    if (s2k.mode > kSalted && s2k.mode != kIterated) return crypto_error("Bad S2K mode");
    if (s2k.mode != kSimple) s2k.salt = TRY(reader.bytes(kSaltSize));
    if (s2k.mode == kIterated) s2k.coded_count = TRY(reader.number());
    return s2k;
}

std::string StringToKey::encoded() const {
    std::string out = std::string{static_cast<char>(mode), static_cast<char>(digest)} + salt;
    if (mode == kIterated) out += static_cast<char>(coded_count);
    return out;
}

Result<std::string> StringToKey::derive(std::string_view password, std::size_t size) const {
    const EVP_MD* algorithm = nullptr;
    for (const auto& [id, name] : kPgpDigests)
        if (id == digest && !algorithm) algorithm = EVP_get_digestbyname(name);
    std::string input = salt + std::string(password), key;
    const std::size_t total = std::max<std::size_t>(input.size(), mode == kIterated ? count() : 0);
    while (input.size() < std::min<std::size_t>(total, 4096)) input += std::string(input);
    for (std::string zeros; key.size() < size; zeros += '\0')
        key += TRY(hash_repeated(algorithm, zeros, input, total));
    return key.substr(0, size);
}

}  // namespace aerolith::pgcrypto
