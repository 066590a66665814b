#pragma once

#include <optional>

#include "common/oid.h"
#include "common/result.h"
#include "txn/writes/change_origin.h"

namespace aerolith {

/// The row that represents a transaction in the change stream. Its views point into the stored row.
struct ChangeHead {
    static constexpr std::uint8_t kChangedCatalog = 1, kNotTransactional = 2, kAsynchronous = 4;
    static constexpr std::uint8_t kHasLedgerRows = 8;
    /// Below the size from which RocksDB stores values in blob files.
    static constexpr std::size_t kChunkBytes = 32u << 10;

    Oid database = kInvalidOid;
    std::uint32_t xid = 0;
    std::uint8_t flags = 0;
    std::optional<ChangeOrigin> origin;
    std::uint32_t chunks = 0;
    std::string_view id;    ///< part of the chunks' keys
    std::string_view tail;  ///< the bytes after the last chunk

    void fields(auto& archive) { archive(database, xid, flags, origin, chunks, id, tail); }
    /// Fails with XX001 if the row is corrupt.
    static Result<ChangeHead> decode(std::string_view row);
    /// Returns the approximate size of the transaction's changes as stored, before compression.
    std::int64_t bytes() const;
};

}  // namespace aerolith
