#include "ddl/indexes/inverted_build.h"

#include <list>
#include <unordered_set>

#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/gather_rows.h"
#include "ddl/bulk/table_job.h"
#include "executor/inverted/pending_list.h"
#include "executor/inverted/pending_merge.h"
#include "executor/inverted/posting_keys.h"
#include "executor/inverted/posting_reader.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/run_builder.h"
#include "jobs/durable_job.h"

namespace aerolith {
namespace {

class TermGatherer final : public IndexRowConsumer {
  public:
    TermGatherer(const IndexedTable& table, const IndexDescriptor& index, RunBuilder& run)
        : terms_(table, index), run_(run) {}

    Status add(const IndexedRow& row) override {
        TRY(terms_.read(row, list_));
        return run_.add(list_, list_.row);
    }
    void end_part() override { run_.end_piece(); }

  private:
    RowTerms terms_;
    TermList list_;
    RunBuilder& run_;
};

/// Collects the terms of an inverted index from all rows visible at `snapshot`, or only from those in the key span
/// `only`.
Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job,
                                                 const std::optional<KeySpan>& only = {}) {
    std::deque<RunBuilder> runs;
    const auto overflow = std::make_shared<SortedBatches>(context.transaction().spill_space(),
                                                          context.cancel_token());
    const KeySpan span = only.value_or(KeySpan::of_prefix(index_prefix(table->storage)));
    TRY(gather_rows(table, index, span, snapshot, context, job,
                    [&](const IndexedTable& indexed, std::size_t threads) {
                        runs.emplace_back(RunBuilder::memory_of(context.eval(), threads), overflow,
                                          threads);
                        return std::make_unique<TermGatherer>(indexed, index, runs.back());
                    }));
    auto all = std::make_unique<RunBuilder>(0, overflow);
    for (RunBuilder& run : runs) all->add(std::move(run));
    return all;
}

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

/// Adds one sorted run with the postings of the rows in `span`.
/// REQUIRES: the snapshot is later than the commit of the previous erase_parts() or add_inverted_run().
Status add_inverted_run(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                        StatementContext& context, Job& job) {
    const LatestRowsSnapshot newest(context);
    const auto run = TRY(gather_terms(table, index, newest.snapshot(), context, job, span));
    if (run->postings() == 0) return {};
    return run->write_run(index.storage, newest.snapshot().timestamp, *context.make_exec_context(),
                          maintenance_workers(*table, context));
}

/// Returns the number of runs needed for each to cover about maintenance_work_mem of table data.
std::size_t runs_for(const KeySpan& rows, StatementContext& context) {
    constexpr std::size_t kMax = 256;
    return std::min(kMax, 1 + context.storage().approximate_bytes(rows) /
                                  RunBuilder::memory_of(context.eval()));
}

/// Merges the postings of all parts of an index and compares them with the expected postings.
class PostingCheck {
  public:
    PostingCheck(const RelationDescriptor& table, const IndexDescriptor& index,
                 const PostingParts& parts, ExecContext& context)
        : table_(table),
          index_(index),
          row_prefix_bytes_(kind_of(index).row_prefix_bytes),
          exact_through_(std::min(parts.exact_through.value_or(context.snapshot.timestamp),
                                  context.snapshot.timestamp)),
          context_(context) {}

    Status open(const PostingPart& part) {
        if (!TRY(readers_.emplace_back(part, "", context_).next())) readers_.pop_back();
        return {};
    }

    Status expect(std::string_view term, std::string_view row) {
        if (TRY(pass_up_to(std::pair(term, row)))) return {};
        return differs("The index is missing a term of a row.");
    }
    Status expect_no_more() {
        TRY(pass_up_to(std::nullopt));
        return {};
    }

  private:
    using Posting = std::pair<std::string_view, std::string_view>;

    /// Advances all readers past `expected`. Returns true if any part contains it.
    Result<bool> pass_up_to(const std::optional<Posting>& expected) {
        bool is_there = false;
        for (auto reader = readers_.begin(); reader != readers_.end();) {
            const Posting found(reader->term(), reader->row());
            if (expected && found > *expected) {
                ++reader;
                continue;
            }
            if (found == expected)
                is_there = true;
            else
                TRY(check_left_over(
                    found.second.substr(std::min(row_prefix_bytes_, found.second.size()))));
            if (!TRY(reader->next())) reader = readers_.erase(reader);
        }
        return is_there;
    }

    /// A run may keep a stale term of a row that changed after the run was built.
    Status check_left_over(std::string_view row) {
        // Check each row once: the lookup may be remote, and a row may have thousands of terms.
        if (!changed_rows_.emplace(row).second) return {};
        const LatestVersion latest =
            TRY(context_.transaction.latest(index_prefix(table_.storage) + std::string(row), row_));
        if (!latest.exists() || latest.source == LatestVersion::Source::kOwn ||
            latest.commit > exact_through_)
            return {};
        return differs("The index has an entry for a row that does not contain the term.");
    }

    Error differs(std::string how) const {
        return error(SqlState::kIndexCorrupted,
                     "index \"{}\" does not match the rows of table \"{}\"", index_.name,
                     table_.name)
            .detail(std::move(how))
            .hint("Please REINDEX it.");
    }

    const RelationDescriptor& table_;
    const IndexDescriptor& index_;
    const std::size_t row_prefix_bytes_;
    const Timestamp exact_through_;
    ExecContext& context_;
    std::list<PostingReader> readers_;
    std::unordered_set<std::string> changed_rows_;
    RowBuffer row_;
};

}  // namespace

Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job) {
    return add_inverted_run(table, index, KeySpan::of_prefix(index_prefix(table->storage)), context,
                            job);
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

Result<bool> step_inverted_build(const RelationPtr& table, const IndexDescriptor& index,
                                 IndexBuildProgress& progress, StatementContext& context,
                                 DurableJob& job) {
    const KeySpan all = KeySpan::of_prefix(index_prefix(table->storage));
    if (progress.storage != index.storage) {
        if (runs_for(all, context) == 1) {
            const ScopedRoleSwitch owner(table->owner, context);
            TRY(rebuild_inverted(table, index, context, job.shown()));
            return true;
        }
        const bool is_clear = TRY(erase_parts(index.storage, *context.make_exec_context()));
        Status is_ours = job.guard(context.transaction());
        if (!is_ours.ok()) TRY(context.restart_transaction());
        TRY(std::move(is_ours));
        progress = {is_clear ? index.storage : 0, all.start};
        return false;
    }
    if (progress.position == all.end) {
        TRY(merge_runs(index.storage, *context.make_exec_context()));
        return true;
    }
    const KeySpan rest{all.contains(progress.position) ? progress.position : all.start, all.end};
    const KeySpan span = TRY(context.transaction().divide(rest, runs_for(rest, context))).front();
    const ScopedRoleSwitch owner(table->owner, context);
    TRY(add_inverted_run(table, index, span, context, job.shown()));
    progress = {index.storage, span.end};
    return false;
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

Status check_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context) {
    const ScopedRoleSwitch owner(table->owner, context);
    return run_as_job("index check", index.name, context.cancel_token(), [&](Job& job) -> Status {
        const LatestRowsSnapshot newest(context);
        const auto expected = TRY(gather_terms(table, index, newest.snapshot(), context, job));
        const std::unique_ptr<ExecContext> exec = context.make_exec_context();
        exec->snapshot = newest.snapshot();
        const PostingParts parts = TRY(PostingParts::read(index.storage, *exec));
        PostingCheck check(*table, index, parts, *exec);
        for (const PostingPart& part : parts.parts) TRY(check.open(part));
        TRY(expected->read(
            [&](std::string_view term, std::span<const std::string_view> rows) -> Status {
                for (std::string_view row : rows) TRY(check.expect(term, row));
                return {};
            }));
        return check.expect_no_more();
    });
}

}  // namespace aerolith
