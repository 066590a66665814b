#include "replication/ledger/ledger_store.h"

#include "backup/cluster_contents.h"
#include "storage/encoding/fields.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

Result<ChangeHead> decode_ledger_head(std::string_view key, std::string_view row) {
    ChangeHead head;
    FieldReader reader(row);
    reader(head);
    if (reader.finish().ok() && key.size() == kLedgerKeyPrefixBytes + sizeof(Timestamp))
        return head;
    return ledger_invalid("a stored transaction is malformed");
}

Timestamp ledger_head_commit(std::string_view key) {
    return {load_big<std::uint64_t>(key.data() + kLedgerKeyPrefixBytes)};
}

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

/// Sets the entry's commitment, and returns its body: the salt and the fields.
std::string salt_ledger_entry(LedgerEntry& entry, std::string seed) {
    append_big(seed, entry.position);
    const Digest salt = digest_of(seed);
    std::string salted(bytes_of(salt).substr(0, LedgerEntry::kSaltBytes));
    salted += entry.fields;
    entry.commitment = digest_of(salted);
    return salted;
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
    std::string seed;
    const Visitor add = [&](LedgerEntry entry) {
        salt_ledger_entry(entry, seed);
        const Digest hash = merkle_leaf_hash(entry.leaf());
        if (entry.position == 0) first = hash;
        tree.append(hash);
        return Status();
    };
    TRY(scan_entries(transaction_, snapshot_, KeySpan::of_prefix(key(LedgerRow::kHead)), cancel_,
                     [&](std::string_view at, std::string_view row) -> Result<bool> {
                         const ChangeHead head = TRY(decode_ledger_head(at, row));
                         TRY(scan_transaction(at, head, size, seed, add));
                         return true;
                     }));
    return std::pair(first, size > 0 ? TreeHead{size, tree.root()} : TreeHead());
}

Result<std::string> LedgerStore::checkpoint() {
    return std::string(TRY(read(key(LedgerRow::kCheckpoint), 0)));
}

SubtreeReader LedgerStore::subtrees() {
    return [this](std::uint8_t level, std::uint64_t index) -> Result<Digest> {
        return load_little<Digest>(
            TRY(read(key(LedgerRow::kNode, level, index), sizeof(Digest))).data());
    };
}

Result<LedgerEntry> LedgerStore::entry(std::uint64_t position) {
    const std::string_view node = TRY(read(key(LedgerRow::kNode, std::uint8_t{0}, position),
                                           sizeof(Digest) + sizeof(LedgerTableId)));
    const auto table = load_big<LedgerTableId>(node.data() + sizeof(Digest));
    return LedgerEntry::decode(TRY(read(key(LedgerRow::kEntry, table, position), 1)));
}

Status LedgerStore::scan_transaction(std::string_view head_key, const ChangeHead& head,
                                     std::uint64_t& position, std::string& seed,
                                     const Visitor& each) {
    LedgerEntry entry;
    entry.commit = ledger_head_commit(head_key);
    entry.xid = head.xid;
    std::string buffer;
    for (std::uint32_t chunk = 0; chunk <= head.chunks; ++chunk) {
        buffer += chunk == head.chunks ? head.tail
                                       : TRY(read(ledger_chunk_key(database_, head.id, chunk), 1));
        std::string_view rest = buffer;
        if (chunk == 0) {
            if (rest.size() < kLedgerSeedBytes) break;
            seed = rest.substr(0, kLedgerSeedBytes);
            rest.remove_prefix(kLedgerSeedBytes);
        }
        while (!rest.empty() && take_ledger_record(rest, entry).ok()) {
            entry.position = position++;
            TRY(each(entry));
        }
        buffer.erase(0, buffer.size() - rest.size());
    }
    return buffer.empty() ? Status() : ledger_invalid("a stored transaction is truncated");
}

Status LedgerStore::scan(const std::set<LedgerTableId>& tables, const Visitor& each) {
    std::uint64_t size = TRY(sealed());
    const auto scan_prefix = [&](const std::string& prefix, const auto& visit) {
        return scan_entries(transaction_, snapshot_, KeySpan::of_prefix(prefix), cancel_, visit);
    };
    const auto visit_sealed = [&](std::string_view at, std::string_view row) -> Result<bool> {
        const LedgerEntry entry = TRY(LedgerEntry::decode(row));
        if (entry.position >= size || at != key(LedgerRow::kEntry, entry.table, entry.position))
            return ledger_invalid(
                fmt::format("entry {} is stored in the wrong place", entry.position));
        TRY(each(entry));
        return true;
    };
    if (tables.empty()) TRY(scan_prefix(key(LedgerRow::kEntry), visit_sealed));
    for (const LedgerTableId table : tables)
        TRY(scan_prefix(key(LedgerRow::kEntry, table), visit_sealed));
    const Visitor filtered = [&](const LedgerEntry& entry) {
        return tables.empty() || tables.contains(entry.table) ? each(entry) : Status();
    };
    return scan_prefix(key(LedgerRow::kHead),
                       [&](std::string_view at, std::string_view row) -> Result<bool> {
                           const ChangeHead head = TRY(decode_ledger_head(at, row));
                           std::string seed;
                           TRY(scan_transaction(at, head, size, seed, filtered));
                           return true;
                       });
}

Status LedgerStore::seal_entry(LedgerEntry entry, std::string seed, MerkleFrontier& tree) {
    const std::string salted = salt_ledger_entry(entry, std::move(seed));
    const std::string leaf = entry.leaf();
    TRY(transaction_.put(key(LedgerRow::kEntry, entry.table, entry.position), leaf + salted,
                         PutKind::kInsertNew));
    std::uint8_t level = 0;
    for (const Digest& hash : tree.append(merkle_leaf_hash(leaf))) {
        std::string node(bytes_of(hash));
        if (level == 0) append_big(node, entry.table);
        TRY(transaction_.put(key(LedgerRow::kNode, level, entry.position >> level), node,
                             PutKind::kInsertNew));
        ++level;
    }
    return {};
}

Result<bool> LedgerStore::seal_batch(Timestamp until) {
    constexpr std::size_t kBatchBytes = 2u << 20;
    std::uint64_t size = TRY(sealed());
    MerkleFrontier tree = TRY(MerkleFrontier::read(0, size, subtrees()));
    std::vector<std::string> consumed;
    bool is_full = false;
    const auto seal_transaction = [&](std::string_view at, std::string_view row) -> Result<bool> {
        const ChangeHead head = TRY(decode_ledger_head(at, row));
        std::string seed;
        TRY(scan_transaction(at, head, size, seed, [&](const LedgerEntry& entry) {
            return seal_entry(entry, seed, tree);
        }));
        consumed.emplace_back(at);
        for (std::uint32_t chunk = 0; chunk < head.chunks; ++chunk)
            consumed.push_back(ledger_chunk_key(database_, head.id, chunk));
        is_full = transaction_.write_bytes() >= kBatchBytes;
        return !is_full;
    };
    TRY(scan_entries(transaction_, snapshot_,
                     {key(LedgerRow::kHead), key(LedgerRow::kHead, until.value + 1)}, cancel_,
                     seal_transaction));
    if (consumed.empty()) return false;
    std::vector<Transaction::RowToLock> locks;
    for (const std::string& each : consumed) locks.push_back({each, RowLockMode::kUpdate});
    if (transaction_.locks_are_remote()) transaction_.lock_ahead(locks);
    for (const std::string& each : consumed) {
        TRY(transaction_.lock_row(each, RowLockMode::kUpdate));
        TRY(transaction_.erase(each));
    }
    std::string row;
    append_big(row, size);
    TRY(transaction_.put(key(LedgerRow::kSize), row, PutKind::kReplace));
    return is_full;
}

Status LedgerStore::seal(TransactionManager& transactions, SessionSlot& session, Oid database,
                         CancelToken& cancel) {
    TRY(transactions.catch_up(cancel));
    const Timestamp until = transactions.visible();
    for (bool has_more = true; has_more;) {
        const auto transaction = transactions.begin(session);
        TRY(transaction->begin_statement());
        TRY(transaction->lock_row(ledger_key(database, LedgerRow::kSize), RowLockMode::kUpdate));
        const Snapshot locked = TRY(transaction->begin_statement());
        has_more = TRY(LedgerStore(*transaction, locked, database, cancel).seal_batch(until));
        TRY(transaction->commit());
    }
    return {};
}

}  // namespace aerolith
