#pragma once

#include <array>
#include <string>
#include "common/result.h"

namespace aerolith::doc {

/// An X25519 public key.
using FieldPublicKey = std::array<unsigned char, 32>;

/// Returns a public key as 64 hexadecimal digits.
std::string public_key_text(const FieldPublicKey& key);
/// Parses the result of public_key_text().
Result<FieldPublicKey> parse_public_key(std::string_view text);

/// A client's key pair. The destructor erases the secret key.
struct FieldKeyPair {
    ~FieldKeyPair();

    FieldPublicKey public_key{};
    std::array<unsigned char, 32> secret_key{};
};

/// Generates a key pair, and writes it to a new file that only its owner can read. Fails if the file exists.
Result<FieldKeyPair> create_key_file(const std::string& path);
/// Reads a key file. Fails if other users have access to it.
Result<FieldKeyPair> read_key_file(const std::string& path);

}  // namespace aerolith::doc
