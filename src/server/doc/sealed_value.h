#pragma once

#include <optional>
#include <set>
#include "api/core/json.h"
#include "server/doc/key_file.h"

namespace aerolith::doc {

using Recipients = std::set<FieldPublicKey>;

/// The location of a field. A sealed value cannot be opened at another location.
struct FieldLocation {
    std::string_view id;
    std::string path;  ///< the member names, each preceded by a dot, without array indexes
};

/// The content of a sealed value.
struct OpenedValue {
    api::Json value;
    Recipients recipients;
};

/// Encrypts `value` under a new random key, and returns {"$sealed": 1, "keys": {public key: box}, "data": data}.
///
/// Each box is that key in a libsodium sealed box. The data is a nonce and the XChaCha20-Poly1305 encryption of the
/// JSON text, padded with spaces to a multiple of 32 bytes. Both are in base64. The location and the recipients are
/// authenticated, so a server cannot add its own public key and wait for the value to be sealed again.
Result<api::Json> seal_value(const api::Json& value, const FieldLocation& location,
                             const Recipients& recipients);

/// Returns whether `value` has the member "$sealed".
bool is_sealed_value(const api::Json& value);

/// Decrypts a sealed value. Returns nullopt if `pair` is not a recipient. Fails with XX001 if the value was modified or
/// moved.
Result<std::optional<OpenedValue>> open_sealed_value(const api::Json& sealed,
                                                     const FieldLocation& location,
                                                     const FieldKeyPair& pair);

}  // namespace aerolith::doc
