#pragma once

#include "common/tenant.h"
#include "executor/context.h"
#include "executor/distributed/exchange_rows.h"
#include "executor/distributed/partition_source.h"
#include "executor/joins/hash_join.h"
#include "executor/spill/row_spool.h"
#include "runtime/worker_pool.h"
#include "txn/session_slot.h"
#include "txn/transaction_manager.h"
#include "types/text/encoding.h"

namespace aerolith {

/// The local services that a node needs to run plan fragments for other nodes.
struct FragmentHost {
    TransactionManager& transactions;
    RowIdSource& row_ids;
    TempDirectory& temp;
    WorkerPool& workers;
    ClusterNode* cluster;  ///< null: no other node sends fragments
    /// Returns the latest committed catalog of a database.
    std::function<Result<CatalogPtr>(Oid database)> catalog;
    CountTable* counts = nullptr;
    VectorCache* vectors = nullptr;
    TenantRegistry* tenants = nullptr;
};

/// Executes a fragment of another node's plan, one work unit (scan range or join partition) at a time. It reads at the
/// snapshot of the originating statement, which is protected from garbage collection while the fragment is open.
/// Thread-safe; must be called on fibers.
class FragmentRun {
  public:
    static Result<std::shared_ptr<FragmentRun>> create(RaftNode owner, OpenFragment request,
                                                       FragmentHost& host,
                                                       FragmentService& service);
    ~FragmentRun();

    /// Decodes the plan and builds its hash joins. Blocks until the snapshot is visible on this node. Call once, before
    /// run().
    Status prepare(CancelToken& cancel);
    /// Runs one work unit (scan range or join partition) to completion, buffers its rows and returns the first batch.
    Result<PartRows> run(const RunPart& request, CancelToken& cancel);
    /// Returns the next batch of buffered rows of the work unit numbered `part`, which run() has completed.
    Result<PartRows> fetch(std::uint32_t part);
    /// Returns the hash-partitioned rows kept on this node, if the fragment is one input of a partitioned join.
    const std::shared_ptr<ExchangeRows>& exchange_rows() const { return exchange_rows_; }
    /// Whether the fragment was opened by a RunPart, and so ends with the last rows of that work unit.
    std::atomic<bool> has_one_part{false};
    /// Interrupts all running and waiting calls. Does not wait for them to return.
    void cancel();
    /// Interrupts the calls like cancel(), but with 53200.
    void cancel_for_memory() {
        closing_.cancel_for_memory();
        cancel();
    }
    /// The share that is charged for the fragment, or nullptr. Set before the service registers the fragment.
    const ResourceShare* share = nullptr;
    /// Returns the trace span under which the fragment's work is traced, if any.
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
    Status import_filters(ExecContext& context);
    std::unique_ptr<ExecContext> make_context(EvalContext& eval);
    OperatorPtr make_tree(ExecContext& context) const;

    Result<std::shared_ptr<Part>> run_part(const RunPart& request, ExecContext& context) const;

    CatalogPtr catalog_;  // keeps the types of the parameters and the plan registered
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
    std::vector<Type> types_;  // of the result rows
    ParallelScope scope_;
    std::vector<std::unique_ptr<SharedHashJoin>> builds_;
    std::vector<std::shared_ptr<const RuntimeFilter>> imported_filters_;
    std::vector<PublishedFilter> filters_;  // the imported ones, and those of builds_
    std::unique_ptr<RemotePartitions> partitions_;
    KeyFiltering filtering_;
    const std::shared_ptr<ExchangeRows> exchange_rows_;

    std::mutex mutex_;
    TraceContext trace_;
    // Work units with unfetched rows, by number
    std::map<std::uint32_t, std::shared_ptr<Part>> parts_;
};

}  // namespace aerolith
