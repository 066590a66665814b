#include "session/state/oid_allocation.h"

#include "ddl/catalog/system_sequences.h"
#include "ddl/organizations/oid_ranges.h"
#include "runtime/statement_cancel.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/mvcc/spare_index_ids.h"
#include "txn/node/cluster_node.h"
#include "txn/sequences/logged_sequence.h"
#include "txn/sequences/sequence_manager.h"
#include "txn/transaction.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

Error oid_sequence_not_advanced() {
    return Error(SqlState::kSerializationFailure, "the leader did not advance the OID sequence");
}

Result<SequenceValues> take_from_oid_sequence(NodeStorage& storage, std::int64_t count) {
    SequenceOptions options = kOidOptions;
    options.cache = count;
    const std::optional<SequenceValues> values =
        TRY(storage.sequences().take(kOidSequence, options));
    if (!values || values->count > count || values->first > options.max)
        return oid_sequence_not_advanced();
    return *values;
}

/// Returns an upper bound of the values that the sequence has produced, from this node's own replica.
Result<std::int64_t> logged_oid(MvccStore& store) {
    const SequenceState state = TRY(logged_sequence_state(store, kOidSequence, kOidOptions));
    return state.last_value - (state.is_called ? 0 : 1);
}

Status advance_oid_sequence(OidCounter& counter, NodeStorage& storage, Transaction& transaction) {
    constexpr std::int64_t kReserve = 1024;
    // The first request shows how far the sequence is behind.
    counter.reserved = TRY(take_from_oid_sequence(storage, 1)).first;
    if (counter.reserved < kOidOptions.start) return oid_sequence_not_advanced();
    const std::int64_t missing = std::max<std::int64_t>(counter.last - counter.reserved, 0);
    const SequenceValues taken = TRY(take_from_oid_sequence(storage, missing + kReserve));
    counter.reserved = taken.first + taken.count - 1;
    TRY(transaction.begin_statement());  // waits for this node's replica
    counter.logged = TRY(logged_oid(storage.store()));
    if (counter.last > counter.reserved || counter.reserved > counter.logged)
        return oid_sequence_not_advanced();
    return {};
}

Result<SequenceValues> take_from_oid_counter(NodeStorage& storage, std::int64_t count,
                                             Transaction& transaction) {
    const std::string key(kOidCounterKey);
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    TRY(transaction.begin_statement());
    OidCounter counter;
    RowBuffer row;
    if (TRY(transaction.latest(key, row)).exists()) {
        FieldReader reader(row.view());
        reader(counter);
        TRY(reader.finish());
    }
    // A restore or another replication mode may have used the sequence.
    if (const std::int64_t logged = TRY(logged_oid(storage.store())); logged > counter.logged)
        counter.last = logged;
    if (counter.last > kOidOptions.max - count)
        return Error(SqlState::kProgramLimitExceeded,
                     "could not allocate an OID: all OIDs have been used")
            .hint("Move the data to a new cluster with pg_dump.");
    const SequenceValues values{counter.last + 1, count};
    counter.last += count;
    if (counter.last > counter.reserved) TRY(advance_oid_sequence(counter, storage, transaction));
    FieldWriter writer;
    writer(counter);
    TRY(transaction.put(key, writer.take(), PutKind::kReplace));
    TRY(record_oid_range(values.first, counter.last, storage, transaction));
    TRY(transaction.commit());
    return values;
}

bool uses_oid_counter(NodeStorage& storage) {
    ClusterNode* cluster = storage.cluster();
    return cluster && cluster->replica().replication() == ReplicationMode::kByzantine;
}

}  // namespace

Result<std::int64_t> OidAllocator::next(NodeStorage& storage, std::int64_t statement_time) {
    constexpr std::int64_t kOidsPerCall = 16;
    if (unused_.count == 0 || statement_time != statement_time_) {
        unused_ = TRY(allocate_oids(storage, storage.cluster() ? kOidsPerCall : 1));
        statement_time_ = statement_time;
    }
    --unused_.count;
    const std::int64_t oid = unused_.first++;
    return is_spare_index(oid) ? next(storage, statement_time) : oid;
}

Result<SequenceValues> allocate_oids(NodeStorage& storage, std::int64_t count) {
    if (!uses_oid_counter(storage)) return take_from_oid_sequence(storage, count);
    constexpr int kMaxAttempts = 3;
    const std::unique_ptr<SessionSlot> slot =
        storage.transactions().attach_session(0, &statement_cancel_token());
    for (int attempt = 1;; ++attempt) {
        Result<SequenceValues> values =
            take_from_oid_counter(storage, count, *storage.transactions().begin(*slot));
        if (values.ok()) return values;
        // Whatever became of this commit, the caller's own transaction has not committed.
        if (!sqlstate_code(values.error().state()).starts_with("40") &&
            values.error().state() != SqlState::kTransactionResolutionUnknown)
            return values;
        TRY(statement_cancel_token().check());
        if (attempt == kMaxAttempts)
            return Error(SqlState::kSerializationFailure, "could not allocate an OID")
                .detail(std::string(values.error().message()))
                .hint("Retry the transaction.");
    }
}

}  // namespace aerolith
