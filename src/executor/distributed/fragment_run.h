#pragma once

#include "executor/context.h"
#include "executor/distributed/exchange_rows.h"
#include "executor/distributed/partition_source.h"
#include "executor/joins/hash_join_table.h"
#include "executor/spill/row_spool.h"
#include "runtime/worker_pool.h"
#include "txn/session_slot.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// What a node runs other nodes' fragments with.
struct FragmentHost {
    TransactionManager& transactions;
    RowIdSource& row_ids;
    TempDirectory& temp;
    WorkerPool& workers;
    ClusterNode* cluster;  ///< null: nobody asks
    /// The catalog of a database as committed now.
    std::function<Result<CatalogPtr>(Oid database)> catalog;
    CountTable* counts = nullptr;
};

/// A fragment of another node's plan, run here part by part. It reads at the snapshot of the
/// statement it belongs to, which the collector of old versions spares as long as the fragment is
/// open. Thread-safe; runs on fibers.
class FragmentRun {
  public:
    static Result<std::shared_ptr<FragmentRun>> create(RaftNode owner, OpenFragment request,
                                                       FragmentHost& host,
                                                       FragmentService& service);
    ~FragmentRun();

    /// Before the first part. Waits until the snapshot is visible here.
    Status prepare(CancelToken& cancel);
    /// All rows of the part are made before the first are answered.
    Result<PartRows> run(const RunPart& request, CancelToken& cancel);
    Result<PartRows> fetch(std::uint32_t part);
    /// What stays here, if the fragment is a side of a partitioned join.
    const std::shared_ptr<ExchangeRows>& exchange_rows() const { return exchange_rows_; }
    /// What runs or waits ends soon.
    void cancel();
    /// The span that its parts belong to, if any.
    TraceContext trace() {
        const std::lock_guard lock(mutex_);
        return trace_;
    }
    void set_trace(TraceContext parent) {
        const std::lock_guard lock(mutex_);
        trace_ = parent;
    }

  private:
    class Eval;
    struct Part;

    FragmentRun(RaftNode owner, OpenFragment request, FragmentHost& host, FragmentService& service);
    Status decode(CancelToken& cancel);
    Status find_source();
    Status build_joins(const PhysicalNode& node, ExecContext& context);
    std::unique_ptr<ExecContext> make_context(EvalContext& eval);
    OperatorPtr make_tree(ExecContext& context) const;

    Result<std::shared_ptr<Part>> run_part(const RunPart& request, ExecContext& context) const;

    const RaftNode owner_;
    OpenFragment request_;
    FragmentHost& host_;
    FragmentService& service_;
    FormatSettings format_;
    TempSpace temp_;
    CancelToken closing_;
    std::unique_ptr<SessionSlot> slot_;
    std::unique_ptr<Transaction> transaction_;
    Snapshot snapshot_;
    std::vector<Value> parameters_;
    PhysicalPtr plan_;
    std::vector<Type> types_;  // of the rows that go back
    ParallelScope scope_;
    std::vector<std::unique_ptr<HashJoinBuild>> builds_;
    std::vector<PublishedFilter> filters_;  // of these
    std::unique_ptr<RemotePartitions> partitions_;
    KeyFiltering filtering_;
    const std::shared_ptr<ExchangeRows> exchange_rows_;

    std::mutex mutex_;
    TraceContext trace_;
    std::map<std::uint32_t, std::shared_ptr<Part>> parts_;  // with rows to be fetched
};

}  // namespace aerolith
