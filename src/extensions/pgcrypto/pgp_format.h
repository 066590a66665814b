#pragma once

#include "extensions/pgcrypto/crypto.h"

// The building blocks of OpenPGP messages and keys (RFC 4880). All failures have SQLSTATE 39000.
namespace aerolith::pgcrypto {

/// Returns the error for any malformed or undecryptable input. It does not reveal which check failed.
inline Error corrupt_data() {
    return crypto_error("Wrong key or corrupt data");
}

/// Section 4.3.
enum class Tag : std::uint8_t {
    kPublicSessionKey = 1,
    kSymmetricSessionKey = 3,
    kSecretKey = 5,
    kPublicKey = 6,
    kSecretSubkey = 7,
    kCompressed = 8,
    kEncrypted = 9,
    kMarker = 10,
    kLiteral = 11,
    kPublicSubkey = 14,
    kProtected = 18,
};

struct Packet {
    Tag tag;
    std::string body;
};

/// Returns the encoding of a packet.
std::string packet(Tag tag, std::string_view body);

/// Consumes fields from the front of `rest`.
struct PgpReader {
    Result<std::string_view> bytes(std::size_t count);
    /// Reads a big-endian number of `size` bytes.
    Result<std::uint32_t> number(std::size_t size = 1);
    /// Reads the big-endian bytes of a multiprecision integer.
    Result<std::string> integer();
    Result<Packet> packet();

    std::string_view rest;
};

/// A symmetric cipher (section 9.2).
struct PgpCipher {
    static Result<PgpCipher> find(std::uint32_t id);
    static Result<PgpCipher> named(std::string_view name);
    /// Runs the cipher in CFB mode.
    Result<std::string> run(Direction direction, std::string_view key, std::string_view data,
                            std::string_view iv = {}) const;

    std::uint32_t id;
    std::string_view name, in_openssl;
    std::size_t key_size, block_size;
};

/// Returns the ID of a hash algorithm (section 9.4).
Result<std::uint32_t> digest_named(std::string_view name);
inline constexpr std::size_t kSha1Size = 20;
Result<std::string> sha1(std::string_view data);
/// Returns the sum of the bytes, as two big-endian bytes.
std::string simple_checksum(std::string_view data);

/// A string-to-key specifier (section 3.7).
struct StringToKey {
    static constexpr std::uint32_t kSimple = 0, kSalted = 1, kIterated = 3;
    static constexpr std::size_t kSaltSize = 8;

    static Result<StringToKey> read(PgpReader& reader);
    std::string encoded() const;
    /// Returns the number of bytes that the iterated mode hashes.
    std::uint32_t count() const { return (16 + (coded_count & 15)) << ((coded_count >> 4) + 6); }
    Result<std::string> derive(std::string_view password, std::size_t size) const;

    std::uint32_t mode = kIterated, digest = 0, coded_count = 0;
    std::string salt;
};

}  // namespace aerolith::pgcrypto
