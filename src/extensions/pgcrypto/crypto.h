#pragma once

#include "extensions/support/definitions.h"

// The cryptographic primitives of pgcrypto, which OpenSSL implements, and its groups of functions.
namespace aerolith::pgcrypto {

/// Returns error 39000, which pgcrypto uses for most failures.
inline Error crypto_error(std::string message) {
    return Error(SqlState::kExternalRoutineInvocationException, std::move(message));
}

/// Returns cryptographically strong random bytes.
Result<std::string> random_bytes(std::size_t count);

enum class Direction : std::uint8_t { kDecrypt, kEncrypt };

/// Runs the cipher with this OpenSSL name. `iv` is cut or padded with zeros to the block size. Fails with 39000.
Result<std::string> run_cipher(const std::string& name, Direction direction, std::string_view key,
                               std::string iv, std::string_view data, bool pads = false);

/// Returns encrypt(), decrypt() and their variants with an initialization vector.
std::vector<NativeFunction> cipher_functions();
/// Returns armor(), dearmor() and pgp_armor_headers().
std::vector<NativeFunction> armor_functions();
/// Returns the functions that encrypt and decrypt OpenPGP messages.
std::vector<NativeFunction> pgp_functions();

}  // namespace aerolith::pgcrypto
