#include "replication/ledger/ledger_store.h"

#include "backup/cluster_contents.h"

namespace aerolith {
namespace {

/// Consumes the first record of `bytes`. Fails, and leaves `bytes` unchanged, if the record is incomplete.
Status take_ledger_record(std::string_view& bytes, LedgerEntry& entry) {
    ByteReader reader(bytes);
    entry.kind = TRY(reader.get<LedgerKind>());
    entry.table = TRY(reader.get<LedgerTableId>());
    entry.role = TRY(reader.get_string());
    entry.fields = TRY(reader.get_string());
    bytes = reader.rest();
    return {};
}

}  // namespace

Result<std::string_view> LedgerStore::read(const std::string& key, std::size_t min_bytes) {
    TRY(cancel_.check());
    const std::string_view row = TRY(transaction_.get(snapshot_, key, row_)) ? row_.view() : "";
    if (row.size() >= min_bytes) return row;
    return ledger_invalid(fmt::format("the stored row with key {} is missing", to_hex(key)));
}

Result<std::uint64_t> LedgerStore::sealed() {
    const std::string_view row = TRY(read(key(LedgerRow::kSize), 0));
    if (row.empty()) return std::uint64_t{0};
    return byte_swap(TRY(ByteReader(row).get<std::uint64_t>()));
}

Result<bool> LedgerStore::has_unsealed() {
    bool found = false;
    TRY(scan_entries(transaction_, snapshot_, KeySpan::of_prefix(key(LedgerRow::kHead)), cancel_,
                     [&](std::string_view, std::string_view) -> Result<bool> {
                         found = true;
                         return false;
                     }));
    return found;
}

Result<std::pair<Digest, TreeHead>> LedgerStore::summarize() {
    std::uint64_t size = TRY(sealed());
    MerkleFrontier tree = TRY(MerkleFrontier::read(0, size, subtrees()));
    Digest first = size > 0 ? TRY(subtrees()(0, 0)) : Digest();
    UnsealedTransaction unsealed;
    std::string body;
    const Visitor add = [&](LedgerEntry entry) {
        unsealed.salt(entry, body);
        const Digest hash = merkle_leaf_hash(entry.leaf());
        if (entry.position == 0) first = hash;
        tree.append(hash);
        return Status();
    };
    TRY(scan_rows(key(LedgerRow::kHead), [&](std::string_view at, std::string_view row) -> Status {
        unsealed = TRY(UnsealedTransaction::decode(at, row));
        while (!unsealed.is_consumed()) TRY(scan_chunk(unsealed, size, add));
        return {};
    }));
    return std::pair(first, size > 0 ? TreeHead{size, tree.root()} : TreeHead());
}

Result<std::string> LedgerStore::checkpoint() {
    return std::string(TRY(read(key(LedgerRow::kCheckpoint), 0)));
}

SubtreeReader LedgerStore::subtrees() {
    return [this](std::uint8_t level, std::uint64_t index) -> Result<Digest> {
        if (level >= kLedgerTileLevel)
            return load_little<Digest>(
                TRY(read(key(LedgerRow::kNode, level, index), sizeof(Digest))).data());
        MerkleFrontier subtree;
        for (std::uint64_t position = index << level; position >> level == index; ++position)
            subtree.append(TRY(slot(position)).hash);
        return subtree.root();
    };
}

Result<std::string_view> LedgerStore::tile(std::uint64_t position) {
    if (const std::uint64_t index = position / kLedgerTileSlots; index != tile_index_) {
        tile_ = TRY(read(key(LedgerRow::kTile, index), 1));
        tile_index_ = index;
        blocks_.clear();
        block_bytes_ = 0;
    }
    if (position % kLedgerTileSlots >= tile_.size() / LedgerSlot::kBytes)
        return ledger_invalid(fmt::format("the hash of entry {} is missing", position));
    return std::string_view(tile_);
}

Result<LedgerSlot> LedgerStore::slot(std::uint64_t position) {
    return LedgerSlot::load(TRY(tile(position)).data() +
                            position % kLedgerTileSlots * LedgerSlot::kBytes);
}

Result<std::string> LedgerStore::block_key(std::uint64_t position) {
    const LedgerSlot found = TRY(slot(position));
    return key(LedgerRow::kBlock, found.table,
               position - position % kLedgerTileSlots + found.block);
}

Result<LedgerEntry> LedgerStore::entry(std::uint64_t position) {
    constexpr std::size_t kMaxCachedBytes = 8u << 20;
    const LedgerSlot found = TRY(slot(position));
    if (block_bytes_ > kMaxCachedBytes) {
        blocks_.clear();
        block_bytes_ = 0;
    }
    CachedBlock& block = blocks_[found.block];
    if (block.bytes.empty()) {
        const std::string at = TRY(block_key(position));
        block.bytes = TRY(read(at, 1));
        block_bytes_ += block.bytes.size();
    }
    if (std::exchange(block.last_read, position) >= position) block.unread = block.bytes;
    for (;;) {
        const std::string_view bytes = TRY(take_from_ledger_block(block.unread));
        if (load_big<std::uint64_t>(bytes.data()) == position) return LedgerEntry::decode(bytes);
    }
}

Status LedgerStore::scan_rows(
    const std::string& prefix,
    const std::function<Status(std::string_view, std::string_view)>& each) {
    return scan_entries(transaction_, snapshot_, KeySpan::of_prefix(prefix), cancel_,
                        [&](std::string_view at, std::string_view row) -> Result<bool> {
                            TRY(each(at, row));
                            return true;
                        });
}

Status LedgerStore::scan_chunk(UnsealedTransaction& unsealed, std::uint64_t& position,
                               const Visitor& each) {
    const ChangeHead& head = unsealed.head;
    std::string& buffer = unsealed.carried;
    const std::uint32_t chunk = unsealed.next_chunk++;
    buffer += chunk == head.chunks ? head.tail
                                   : TRY(read(ledger_chunk_key(database_, head.id, chunk), 1));
    if (buffer.size() < kLedgerSeedBytes) return ledger_invalid("a stored transaction has no seed");
    LedgerEntry entry;
    entry.commit = unsealed.commit;
    entry.xid = head.xid;
    std::string_view rest = std::string_view(buffer).substr(kLedgerSeedBytes);
    while (!rest.empty() && take_ledger_record(rest, entry).ok()) {
        entry.position = position++;
        TRY(each(entry));
    }
    if (unsealed.is_consumed() && !rest.empty())
        return ledger_invalid("a stored transaction is truncated");
    buffer.erase(kLedgerSeedBytes, buffer.size() - kLedgerSeedBytes - rest.size());
    return {};
}

Status LedgerStore::scan_unsealed(const Visitor& each) {
    std::uint64_t position = TRY(sealed());
    return scan_rows(key(LedgerRow::kHead),
                     [&](std::string_view at, std::string_view row) -> Status {
                         UnsealedTransaction unsealed = TRY(UnsealedTransaction::decode(at, row));
                         while (!unsealed.is_consumed()) TRY(scan_chunk(unsealed, position, each));
                         return {};
                     });
}

Status LedgerStore::scan(const std::set<LedgerTableId>& tables, const Visitor& each) {
    const std::uint64_t size = TRY(sealed());
    std::pair<LedgerTableId, std::uint64_t> lowest;  // that the next entry may have
    const auto visit_block = [&](std::string_view at, std::string_view block) -> Status {
        for (bool is_first = true; !block.empty(); is_first = false) {
            const std::string_view bytes = TRY(take_from_ledger_block(block));
            const LedgerEntry entry = TRY(LedgerEntry::decode(bytes));
            if (entry.position >= size || std::pair(entry.table, entry.position) < lowest ||
                (is_first ? at != key(LedgerRow::kBlock, entry.table, entry.position)
                          : entry.table != lowest.first))
                return ledger_invalid(
                    fmt::format("entry {} is stored in the wrong place", entry.position));
            lowest = {entry.table, entry.position + 1};
            TRY(each(entry));
        }
        return {};
    };
    if (tables.empty()) TRY(scan_rows(key(LedgerRow::kBlock), visit_block));
    for (const LedgerTableId table : tables)
        TRY(scan_rows(key(LedgerRow::kBlock, table), visit_block));
    return scan_unsealed([&](const LedgerEntry& entry) {
        return tables.empty() || tables.contains(entry.table) ? each(entry) : Status();
    });
}

Status LedgerStore::erase_bodies(std::span<const std::uint64_t> positions) {
    std::set<std::string> keys;
    for (const std::uint64_t position : positions) keys.insert(TRY(block_key(position)));
    for (const std::string& at : keys) {
        TRY(cancel_.check());
        TRY(transaction_.lock_row(at, RowLockMode::kUpdate));
        // The snapshot's version would bring back the values that a concurrent erasure has removed.
        if (!TRY(transaction_.latest(at, row_)).exists())
            return ledger_invalid("a stored block is missing");
        std::string rewritten;
        for (std::string_view block = row_.view(); !block.empty();) {
            const std::string_view bytes = TRY(take_from_ledger_block(block));
            if (std::ranges::binary_search(positions, load_big<std::uint64_t>(bytes.data())))
                append_to_ledger_block(TRY(LedgerEntry::decode(bytes)).leaf(), rewritten);
            else
                append_to_ledger_block(bytes, rewritten);
        }
        TRY(transaction_.put(at, rewritten, PutKind::kReplace));
    }
    return {};
}

}  // namespace aerolith
