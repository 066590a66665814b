#include "replication/ledger/ledger_sealer.h"

#include "backup/cluster_contents.h"
#include "ddl/tables/ledger_placement.h"
#include "replication/ledger/audit_index.h"
#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Seals entries in one transaction, which must hold the lock on the ledger's size.
class SealingBatch {
  public:
    SealingBatch(Transaction& transaction, Snapshot snapshot, Oid database)
        : transaction_(transaction),
          snapshot_(snapshot),
          database_(database),
          ledger_(transaction, snapshot, database, transaction.session().cancel()) {}

    /// Returns the number of entries sealed. Advances the start of `heads`, so that the next batch need not skip the
    /// heads that this one deletes.
    Result<std::uint64_t> run(KeySpan& heads) {
        const std::uint64_t before = size_ = TRY(ledger_.sealed());
        tree_ = TRY(MerkleFrontier::read(0, size_, ledger_.subtrees()));
        if (size_ % kLedgerTileSlots != 0) tile_ = TRY(ledger_.tile(size_ - 1));
        TRY(scan_entries(transaction_, snapshot_, KeySpan(heads), transaction_.session().cancel(),
                         [&](std::string_view key, std::string_view row) -> Result<bool> {
                             heads.start = key;
                             TRY(add_transaction(key, row));
                             return !is_full();
                         }));
        if (consumed_.empty()) return std::uint64_t{0};
        if (!tile_.empty()) TRY(write_tile());
        TRY(erase_consumed());
        std::string size;
        append_big(size, size_);
        TRY(replace(ledger_.key(LedgerRow::kSize), size));
        return size_ - before;
    }

    bool is_full() const { return bytes_ >= kBatchBytes; }

  private:
    static constexpr std::size_t kBatchBytes = 2u << 20;

    struct Block {
        std::uint64_t first = 0;
        std::string bytes;
    };

    Status add_transaction(std::string_view key, std::string_view row) {
        UnsealedTransaction unsealed = TRY(UnsealedTransaction::decode(key, row));
        const LedgerStore::Visitor add = [&](const LedgerEntry& entry) {
            return add_entry(entry, unsealed);
        };
        while (!unsealed.is_consumed()) {
            if (is_full()) return replace(key, unsealed.encode());
            if (unsealed.next_chunk < unsealed.head.chunks)
                consumed_.push_back(
                    ledger_chunk_key(database_, unsealed.head.id, unsealed.next_chunk));
            TRY(ledger_.scan_chunk(unsealed, size_, add));
        }
        consumed_.emplace_back(key);
        return {};
    }

    Status add_entry(LedgerEntry entry, const UnsealedTransaction& unsealed) {
        unsealed.salt(entry, body_);
        std::string encoded = entry.leaf();
        const Digest hash = merkle_leaf_hash(encoded);
        encoded += body_;
        bytes_ += encoded.size() + LedgerSlot::kBytes;

        Block& block = blocks_[entry.table];
        if (block.bytes.size() + encoded.size() > ChangeHead::kChunkBytes)
            TRY(write_block(entry.table, block));
        if (block.bytes.empty()) block.first = entry.position;
        append_to_ledger_block(encoded, block.bytes);
        const LedgerSlot slot{hash, entry.table, static_cast<std::uint32_t>(encoded.size()),
                              static_cast<std::uint8_t>(block.first % kLedgerTileSlots)};
        slot.append_to(tile_);

        const std::vector<Digest> completed = tree_.append(hash);
        for (std::uint8_t level = kLedgerTileLevel; level < completed.size(); ++level)
            TRY(transaction_.put(ledger_.key(LedgerRow::kNode, level, entry.position >> level),
                                 bytes_of(completed[level]), PutKind::kInsertNew));
        if (tree_.size() % kLedgerTileSlots == 0) TRY(write_tile());
        return index_audit_entry(entry, database_, transaction_);
    }

    Status write_block(LedgerTableId table, Block& block) {
        if (block.bytes.empty()) return {};
        return transaction_.put(ledger_.key(LedgerRow::kBlock, table, block.first),
                                std::exchange(block.bytes, {}), PutKind::kInsertNew);
    }

    Status write_tile() {
        for (auto& [table, block] : blocks_) TRY(write_block(table, block));
        blocks_.clear();
        const std::string key =
            ledger_.key(LedgerRow::kTile, (tree_.size() - 1) / kLedgerTileSlots);
        // An earlier batch may have begun the first tile.
        TRY(std::exchange(is_first_tile_, false)
                ? replace(key, tile_)
                : transaction_.put(key, tile_, PutKind::kInsertNew));
        tile_.clear();
        return {};
    }

    Status replace(std::string_view key, std::string_view row) {
        TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
        return transaction_.put(key, row, PutKind::kReplace);
    }

    Status erase_consumed() {
        std::vector<Transaction::RowToLock> locks;
        for (const std::string& key : consumed_) locks.push_back({key, RowLockMode::kUpdate});
        transaction_.lock_ahead(locks);
        for (const auto& [key, mode] : locks) {
            TRY(transaction_.lock_row(key, mode));
            TRY(transaction_.erase(key));
        }
        return {};
    }

    Transaction& transaction_;
    const Snapshot snapshot_;
    const Oid database_;
    LedgerStore ledger_;
    MerkleFrontier tree_;
    std::uint64_t size_ = 0;
    std::size_t bytes_ = 0;
    bool is_first_tile_ = true;
    std::string tile_, body_;
    std::map<LedgerTableId, Block> blocks_;
    std::vector<std::string> consumed_;
};

}  // namespace

Status seal_ledger_entries(NodeStorage& storage, SessionSlot& session, Oid database) {
    TransactionManager& transactions = storage.transactions();
    TRY(transactions.catch_up(session.cancel()));
    KeySpan heads{ledger_key(database, LedgerRow::kHead),
                  ledger_key(database, LedgerRow::kHead, transactions.visible().value + 1)};
    TRY(place_ledger_history(database, storage, session));
    std::uint64_t sealed = 0;
    const auto seal_batch = [&]() -> Result<bool> {
        const auto transaction = transactions.begin(session);
        TRY(transaction->begin_statement());
        TRY(transaction->lock_row(ledger_key(database, LedgerRow::kSize), RowLockMode::kUpdate));
        const Snapshot locked = TRY(transaction->begin_statement());
        SealingBatch batch(*transaction, locked, database);
        sealed += TRY(batch.run(heads));
        TRY(transaction->commit());
        return batch.is_full();
    };
    if (!TRY(seal_batch())) return {};
    return run_as_job("ledger sealing", fmt::format("database {}", database), session.cancel(),
                      [&](Job& job) -> Status {
                          for (bool has_more = true; has_more;) {
                              job.progress(sealed, 0);
                              TRY(failpoint("ledger.batch_sealed", session.cancel()));
                              has_more = TRY(seal_batch());
                          }
                          job.progress(sealed, sealed);
                          return {};
                      });
}

}  // namespace aerolith
