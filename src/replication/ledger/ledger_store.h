#pragma once

#include "replication/ledger/ledger_entry.h"
#include "replication/ledger/merkle_log.h"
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
    /// Returns a sealed entry, which is valid until the next call of any method.
    Result<LedgerEntry> entry(std::uint64_t position);
    /// Visits the committed entries of `tables`, or of all tables if it is empty. Those of one table are in order.
    Status scan(const std::set<LedgerTableId>& tables, const Visitor& each);

    /// Moves all committed entries into the Merkle tree, in transactions of `session`. Writers do not wait for this.
    static Status seal(TransactionManager& transactions, SessionSlot& session, Oid database,
                       CancelToken& cancel);

  private:
    Result<std::string_view> read(const std::string& key, std::size_t min_bytes);
    /// Visits the entries of the unsealed transaction with this head, numbering them from `position` on.
    /// Sets `seed` before the first visit.
    Status scan_transaction(std::string_view head_key, const ChangeHead& head,
                            std::uint64_t& position, std::string& seed, const Visitor& each);
    Status seal_entry(LedgerEntry entry, std::string seed, MerkleFrontier& tree);
    /// Seals some transactions. Returns false if none that committed by `until` is left.
    Result<bool> seal_batch(Timestamp until);

    Transaction& transaction_;
    Snapshot snapshot_;
    Oid database_;
    CancelToken& cancel_;
    RowBuffer row_;
};

}  // namespace aerolith
