#include "executor/statements/inverted_build.h"

#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/run_builder.h"
#include "executor/statements/table_rewrite.h"

namespace aerolith {
namespace {

/// Gathers the terms of the rows that a scan of the table gives it.
class InvertedBuild {
  public:
    InvertedBuild(const RelationPtr& table, const IndexDescriptor& index, StatementContext& context,
                  Job& job)
        : exec_(context.make_exec_context()),
          format_(table_format(table)),
          computed_(table, *exec_),
          terms_({*format_, computed_, *exec_}, index),
          run_(*exec_),
          job_(job) {}

    Status operator()(const Chunk& rows, const std::string_view* keys) {
        job_.advance(rows.size);
        for (std::size_t row = 0; row < rows.size; ++row) {
            TRY(terms_.read({rows, row, keys[row]}, list_));
            run_.add(list_, posted_row(keys[row]));
        }
        return {};
    }
    RunBuilder& run() { return run_; }

  private:
    const std::unique_ptr<ExecContext> exec_;
    const TableFormatPtr format_;
    IndexKeys computed_;
    RowTerms terms_;
    TermList list_;
    RunBuilder run_;
    Job& job_;
};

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
    const Timestamp now = context.storage().transactions().visible();
    InvertedBuild build(table, index, context, job);
    TRY(scan_rows(table, context, std::ref(build)));
    return build.run().postings() == 0 ? Status() : build.run().write_run(index.storage, now);
}

Status renew_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job) {
    const Snapshot snapshot = context.transaction().advance_command();
    InvertedBuild build(table, index, context, job);
    TRY(scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), snapshot, context,
                  std::ref(build)));
    const bool is_clean = TRY(erase_postings(index.storage, snapshot, context));
    if (is_clean && build.run().postings() == 0) return {};
    // Who did not know of a new index yet may have left in its tail what a row has lost.
    return build.run().write_run(index.storage, is_clean ? snapshot.timestamp : Timestamp());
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
