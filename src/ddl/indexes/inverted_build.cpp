#include "ddl/indexes/inverted_build.h"

#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/indexes/table_terms.h"
#include "ddl/maintenance/table_job.h"
#include "executor/inverted/pending_list.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {
namespace {

/// Erases all runs, the pending list, and as much of the tail as fits in one transaction. Returns false if some of the
/// tail remains. REQUIRES: the PendingState row is locked.
Result<bool> erase_parts(IndexId storage, ExecContext& context) {
    constexpr std::size_t kMaxTailKeys = 4'000'000;
    const std::string state_key = PendingState::key(storage);
    RowBuffer bytes;
    if (TRY(context.transaction.get(context.snapshot, state_key, bytes))) {
        const PendingState seen = TRY(PendingState::decode(bytes.view()));
        PendingState now = TRY(PendingState::latest(storage, context.transaction));
        for (const PendingState::Run& gone : seen.runs)
            std::erase_if(now.runs, [&](const auto& run) { return run.number == gone.number; });
        TRY(now.put(storage, context.transaction));
    }
    TRY(erase_postings({index_prefix(storage), state_key}, context));
    for (const PostingKind kind : {PostingKind::kRunBlock, PostingKind::kPending})
        TRY(erase_postings(KeySpan::of_prefix(posting_prefix(storage, kind)), context));
    return erase_postings(KeySpan::of_prefix(PostingPart::tail(storage).prefix), context,
                          kMaxTailKeys);
}

}  // namespace

Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job) {
    return add_inverted_run(table, index, KeySpan::of_prefix(index_prefix(table->storage)), context,
                            job);
}

Result<bool> clear_inverted(const IndexDescriptor& index, StatementContext& context) {
    return erase_parts(index.storage, *context.make_exec_context());
}

Status add_inverted_run(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                        StatementContext& context, Job& job) {
    const LatestRowsSnapshot newest(context);
    const auto run = TRY(gather_terms(table, index, newest.snapshot(), context, job, span));
    if (run->postings() == 0) return {};
    return run->write_run(index.storage, newest.snapshot().timestamp, *context.make_exec_context(),
                          maintenance_workers(*table, context));
}

Status rebuild_inverted(const RelationPtr& table, const IndexDescriptor& index,
                        StatementContext& context, Job& job) {
    const Snapshot snapshot = context.transaction().advance_command();
    const auto run = TRY(gather_terms(table, index, snapshot, context, job));
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    exec->snapshot = snapshot;
    const bool is_clean = TRY(erase_parts(index.storage, *exec));
    if (is_clean && run->postings() == 0) return {};
    // Writers that did not see a new index yet may have left stale terms in its tail.
    return run->write_run(index.storage, is_clean ? snapshot.timestamp : Timestamp(), *exec,
                          maintenance_workers(*table, context));
}

Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context) {
    Transaction& transaction = context.transaction();
    if (TRY(transaction.lock_relation(table, RelationLockMode::kShareUpdateExclusive, policy)) ==
        LockOutcome::kNotAvailable)
        return {};
    TRY(context.refresh_catalog());
    const Catalog::IndexLocation place = context.catalog().index(index);
    if (!place.index || !place.index->valid) return {};
    // An index that this transaction built may cover rows that its snapshot does not see.
    if (transaction.isolation() != IsolationLevel::kReadCommitted &&
        transaction.has_written_in(KeySpan::of_prefix(index_prefix(place.index->storage))))
        return {};
    TRY(PendingState::lock(place.index->storage, WaitPolicy::kBlock, transaction));
    TRY(transaction.begin_statement());
    const ScopedRoleSwitch owner(place.table->owner, context);
    return run_as_table_job("index build", place.index->name, *place.table, context, [&](Job& job) {
        return rebuild_inverted(place.table, *place.index, context, job);
    });
}

}  // namespace aerolith
