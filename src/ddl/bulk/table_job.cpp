#include "ddl/bulk/table_job.h"

#include "ddl/command_progress.h"
#include "executor/rows/table_format.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

Result<std::uint64_t> extrapolate_rows(const RelationDescriptor& table,
                                       TransactionManager& transactions, CancelToken& cancel) {
    constexpr std::uint64_t kPartBytes = 256 << 10, kMaxParts = 64;
    CommittedRows& rows = transactions.rows();
    const KeySpan all = KeySpan::of_prefix(index_prefix(table.storage));
    const std::uint64_t wanted =
        std::min(rows.approximate_bytes(all, transactions.visible()) / kPartBytes, kMaxParts);
    const std::vector<KeySpan> parts =
        wanted > 1 ? TRY(rows.divide(all, wanted, cancel)) : std::vector{all};
    const auto cursor =
        rows.scan(parts[parts.size() / 2], transactions.visible(), Direction::kForward, cancel);
    KeyValueBatch batch;
    for (std::uint64_t count = 0;; count += batch.size()) {
        TRY(cancel.check());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return count * parts.size();
    }
}

}  // namespace

void set_estimated_row_total(const RelationDescriptor& table, const Catalog& catalog,
                             NodeStorage& storage, CancelToken& cancel, Job& job) {
    const TableStatisticsPtr statistics = catalog.statistics(table.oid);
    Result<std::uint64_t> rows = static_cast<std::uint64_t>(statistics ? statistics->rows : 0);
    if (*rows == 0 && table.has_rows())
        rows = extrapolate_rows(table, storage.transactions(), cancel);
    // Ignore the error: the job itself will report it when it reads the rows.
    if (!rows.ok()) return;
    const std::uint64_t done = job.record().done;
    job.progress(done, std::max(done, *rows));
}

Status run_as_table_job(std::string kind, std::string target, const RelationDescriptor& table,
                        StatementContext& context, const std::function<Status(Job&)>& work) {
    CancelToken& cancel = context.cancel_token();
    return run_as_job(std::move(kind), std::move(target), cancel, [&](Job& job) -> Status {
        set_estimated_row_total(table, context.catalog(), context.storage(), cancel, job);
        CommandProgress::follow(job, table, context);
        TRY(work(job));
        const std::uint64_t done = job.record().done;
        job.progress(done, done);
        return {};
    });
}

}  // namespace aerolith
