#include "executor/statements/inverted_build.h"

#include "executor/inverted/posting_keys.h"
#include "executor/statements/table_rewrite.h"
#include "executor/statements/table_terms.h"

namespace aerolith {
namespace {

/// Every run, and of the tail as much as a transaction may well hold; false: some of it is left.
Result<bool> erase_postings(IndexId storage, const Snapshot& snapshot, StatementContext& context) {
    constexpr std::size_t kMostTailKeys = 4'000'000;
    const std::string tail = PostingPart::tail(storage).prefix;
    Transaction& transaction = context.transaction();
    auto erase = [&](KeySpan span, std::size_t most) -> Result<bool> {
        auto cursor = TRY(transaction.scan(snapshot, std::move(span)));
        KeyValueBatch batch;
        for (std::size_t erased = 0; erased < most; erased += batch.size()) {
            TRY(context.eval().check_interrupts());
            TRY(cursor->next(batch, kVectorSize));
            if (batch.empty()) return true;
            for (std::size_t i = 0; i < batch.size(); ++i) TRY(transaction.erase(batch.key(i)));
        }
        return false;
    };
    const KeySpan all = KeySpan::of_prefix(index_prefix(storage));
    TRY(erase({all.start, tail}, SIZE_MAX));
    TRY(erase({prefix_end(tail), all.end}, SIZE_MAX));
    return erase(KeySpan::of_prefix(tail), kMostTailKeys);
}

}  // namespace

Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job) {
    const NewestRows newest(context);
    const auto run = TRY(gather_terms(table, index, newest.snapshot(), context, job));
    if (run->postings() == 0) return {};
    return run->write_run(index.storage, newest.snapshot().timestamp, *context.make_exec_context());
}

Status renew_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job) {
    const Snapshot snapshot = context.transaction().advance_command();
    const auto run = TRY(gather_terms(table, index, snapshot, context, job));
    const bool is_clean = TRY(erase_postings(index.storage, snapshot, context));
    if (is_clean && run->postings() == 0) return {};
    // Who did not know of a new index yet may have left in its tail what a row has lost.
    return run->write_run(index.storage, is_clean ? snapshot.timestamp : Timestamp(),
                          *context.make_exec_context());
}

Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context) {
    Transaction& transaction = context.transaction();
    if (TRY(transaction.lock_relation(table, RelationLockMode::kShareUpdateExclusive, policy)) ==
        LockOutcome::kNotAvailable)
        return {};
    TRY(context.refresh_catalog());
    const Catalog::IndexPlace place = context.catalog().index(index);
    if (!place.index || !place.index->valid) return {};
    // What the transaction has built itself may be of rows that its snapshot does not show.
    if (transaction.isolation() != IsolationLevel::kReadCommitted &&
        transaction.has_written_in(KeySpan::of_prefix(index_prefix(place.index->storage))))
        return {};
    TRY(transaction.begin_statement());
    return run_as_job("index build", place.index->name, [&](Job& job) {
        return renew_inverted(place.table, *place.index, context, job);
    });
}

}  // namespace aerolith
