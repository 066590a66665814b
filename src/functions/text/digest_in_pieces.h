#pragma once

#include <openssl/evp.h>

#include <string>
#include <string_view>

#include "common/stop_point.h"

namespace aerolith {

/// Passes `bytes` to `consume` in pieces, with a stop point between them. Returns false as soon as `consume` does.
bool feed_in_pieces(std::string_view bytes, auto consume) {
    constexpr std::size_t kPieceBytes = 64 * 1024;
    for (; bytes.size() > kPieceBytes; bytes.remove_prefix(kPieceBytes)) {
        if (!consume(bytes.substr(0, kPieceBytes))) return false;
        stop_point();
    }
    return consume(bytes);
}

/// Appends the digest of `bytes` to `out`. Returns false if `algorithm` is null or OpenSSL fails.
bool append_digest(const EVP_MD* algorithm, std::string_view bytes, std::string& out);

}  // namespace aerolith
