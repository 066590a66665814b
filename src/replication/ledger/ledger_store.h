#pragma once

#include "replication/ledger/ledger_layout.h"
#include "security/merkle_log.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

/// Reads the ledger of one database in a snapshot. Missing or malformed rows are reported as XX001.
class LedgerStore {
  public:
    using Visitor = std::function<Status(const LedgerEntry&)>;

    LedgerStore(Transaction& transaction, Snapshot snapshot, Oid database, CancelToken& cancel)
        : transaction_(transaction), snapshot_(snapshot), database_(database), cancel_(cancel) {}

    std::string key(LedgerRow kind, auto... numbers) const {
        return ledger_key(database_, kind, numbers...);
    }
    /// Returns the number of entries in the Merkle tree.
    Result<std::uint64_t> sealed();
    /// Returns whether committed entries are waiting to be sealed.
    Result<bool> has_unsealed();
    /// Returns the first leaf hash and the tree head that sealing would yield, without writing anything.
    Result<std::pair<Digest, TreeHead>> summarize();
    /// Returns the newest signed checkpoint, or an empty string.
    Result<std::string> checkpoint();
    /// Returns a reader of the Merkle tree, which must not outlive this object.
    SubtreeReader subtrees();
    /// Returns the stored bytes of the tile with a sealed position, which are valid until the next call of any method.
    Result<std::string_view> tile(std::uint64_t position);
    Result<LedgerSlot> slot(std::uint64_t position);
    /// Returns the key of the block with a sealed position.
    Result<std::string> block_key(std::uint64_t position);
    /// Returns a sealed entry, which is valid until the next call of any method.
    Result<LedgerEntry> entry(std::uint64_t position);
    /// Visits the committed entries of `tables`, or of all tables if it is empty. Those of one table are in order.
    Status scan(const std::set<LedgerTableId>& tables, const Visitor& each);
    /// Visits the committed entries that have not been sealed, in order.
    Status scan_unsealed(const Visitor& each);
    /// Consumes the next chunk of `unsealed`, and visits the entries that end in it, numbering them from `position` on.
    Status scan_chunk(UnsealedTransaction& unsealed, std::uint64_t& position, const Visitor& each);
    /// Visits the stored rows whose keys begin with `prefix`.
    Status scan_rows(const std::string& prefix,
                     const std::function<Status(std::string_view key, std::string_view row)>& each);
    /// Removes the salts and values of sealed entries in the transaction. REQUIRES: `positions` is sorted.
    Status erase_bodies(std::span<const std::uint64_t> positions);

  private:
    Result<std::string_view> read(const std::string& key, std::size_t min_bytes);

    Transaction& transaction_;
    Snapshot snapshot_;
    Oid database_;
    CancelToken& cancel_;
    RowBuffer row_;

    struct CachedBlock {
        std::string bytes;
        std::string_view unread;
        std::uint64_t last_read = UINT64_MAX;  // a position
    };
    std::uint64_t tile_index_ = UINT64_MAX;
    std::string tile_;
    std::map<std::uint8_t, CachedBlock> blocks_;  // of tile_, by LedgerSlot::block
    std::size_t block_bytes_ = 0;
};

}  // namespace aerolith
