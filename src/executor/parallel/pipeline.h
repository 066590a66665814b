#pragma once

#include <set>

#include <atomic>

#include "executor/distributed/remote_fragment.h"
#include "executor/joins/hash_join.h"
#include "executor/parallel/worker_eval.h"
#include "runtime/worker_pool.h"

namespace aerolith {

/// Describes the subtree of a plan that a ParallelPipeline runs once per work unit (scan range or join partition).
struct ParallelSpec {
    const PhysicalNode& pipeline;
    const Parallelism& division;
    /// The subtree that other nodes run: `pipeline` or its parent. Unless that aggregates, `bound` is the number
    /// of rows needed from each work unit.
    const PhysicalNode& fragment;
    std::uint64_t bound = UINT64_MAX;
    std::uint64_t number = new_fragment_number();
    KeyFiltering filtering{};  ///< Bloom filters, used if `fragment` is an exchange
    /// Minimum number of work units, for callers that buffer all rows of one.
    std::size_t min_parts = 0;
};

class PartitionedSides;

/// Returns whether the error is a conflict or a cancellation, which no row has caused.
bool ends_statement(const Error& error);

/// Runs a subtree of a plan in parallel, on the pool's threads and on other nodes, while the statement's fiber waits. A
/// work unit (`part`) is a key range of a scan, or a partition of a join whose inputs were partitioned beforehand in
/// the same way. The hash tables of other joins in the subtree are built first by the statement's fiber, shared by the
/// threads and sent to the other nodes. Each partition that such a table has spilled is a further work unit. The work
/// units of a failed node are retried elsewhere.
class ParallelPipeline {
  public:
    /// Runs one work unit at a time, either locally with its own copy of the operators or by sending requests to
    /// another node. Has its own ExecContext.
    struct Worker {
        Worker(ParallelPipeline& pipeline, RemoteFragment* remote);
        /// Runs the work unit (scan range or join partition) numbered `part` and pushes its rows to `target`. A remote
        /// worker pushes the output of `ParallelSpec::fragment`.
        Status run(std::size_t part, PushTarget& target);

        ParallelPipeline& pipeline;
        RemoteFragment* const remote;  // null if the worker runs on this node
        WorkerEval eval;
        std::map<const PhysicalNode*, PlanNodeStatistics> statistics;
        ExecContext context;
        OperatorPtr tree;
        std::function<Status(std::size_t part)> work;
        /// True once rows of the current work unit may have been pushed, so that it cannot be retried.
        bool passes_rows = false;
        struct Counted {
            std::uint64_t parts = 0, rows = 0, bytes = 0, given_up = 0;
            std::int64_t nanoseconds = 0;
        } counted;

      private:
        Status run_here(PushTarget& target);
        Status run_there(std::size_t part, PushTarget& target);
        void add(const std::vector<NodeMeasurement>& measurements);
    };

    ParallelPipeline(const ParallelSpec& divided, ExecContext& context);
    ~ParallelPipeline();

    /// Splits the input and creates the workers. Returns false if the caller must run the plan serially, for example
    /// because the input is too small.
    Result<bool> prepare();
    /// Returns whether each key range runs at a node that stores it. The statement may then write, so the caller must not
    /// pass on any row before run() has returned.
    bool is_pushed_down() const { return is_pushed_down_; }
    std::size_t parts() const { return parts_.size(); }
    std::vector<std::unique_ptr<Worker>>& workers() { return workers_; }

    /// Calls Worker::work for all work units (scan ranges or join partitions), staying at most `ahead` units ahead of
    /// `done`. `done` is called on this fiber for each finished unit in order, and returns false to stop early. All
    /// workers have stopped on return.
    Status run(std::size_t ahead, const std::function<Result<bool>(std::size_t part)>& done);
    /// Adds the workers' counters to the statement's statistics, and returns the EXPLAIN ANALYZE lines about workers
    /// and nodes.
    std::vector<std::string> report();

  private:
    friend struct Worker;
    struct Part {
        bool finished = false;
        bool stopped = false;  // failed after a stop was requested
        Status status;
        /// The nodes that store the scan range; nullptr stands for this node.
        std::vector<const RemoteFragment*> replicas;
    };
    /// These implement prepare(): for all threads and nodes of the plan, and for the nodes that store the rows.
    Result<bool> spread();
    Result<bool> push_down();
    /// Splits the scan into about `wanted` key ranges, which end wherever the nodes that store the rows change.
    Status divide_scans(std::size_t wanted);
    /// Fills ParallelScope::constants. Returns false if the plan must run serially.
    Result<bool> evaluate_constants();
    /// Evaluates the runtime constants, builds the hash tables and partitions the sides of a join. Returns false if the
    /// plan must run serially.
    Result<bool> build_joins();
    /// Creates none if the other nodes cannot run the plan for this transaction.
    Status create_remote_fragments(const std::vector<RaftNode>& nodes);
    void find_replicas();
    void start_parts(std::size_t limit);
    /// Takes an idle worker on a node that stores the rows of `part`, or on any node if none of those takes part. Returns
    /// nullptr if the part has to wait.
    Worker* take_idle(std::size_t part);
    void start_part(Worker& worker, std::size_t part);
    void run_part(Worker& worker, std::size_t part);
    Status run_parts(std::size_t ahead, const std::function<Result<bool>(std::size_t part)>& done);
    void stop();
    void drain();
    Status first_error();

    const ParallelSpec divided_;
    ExecContext& context_;
    WorkerPool* pool_ = nullptr;
    bool is_pushed_down_ = false;
    std::atomic<bool> stop_{false};
    ParallelScope scope_;
    std::vector<const PhysicalHashJoin*> broadcast_;  // see find_broadcast_joins()
    /// The runtime filters of the joins above the pipeline. Other nodes build those of `builds_` themselves.
    const std::vector<PublishedFilter> outer_filters_;
    std::vector<KeySpan> spans_;
    std::vector<std::unique_ptr<SharedHashJoin>> builds_;
    /// The work units that start only after all earlier ones have finished, in ascending order.
    std::vector<std::size_t> barriers_;
    std::unique_ptr<PartitionedSides> sides_;
    EncodedFragment order_;
    std::vector<std::unique_ptr<RemoteFragment>> remotes_;
    std::vector<std::unique_ptr<Worker>> workers_;
    std::vector<Part> parts_;

    std::mutex mutex_;
    std::vector<Worker*> idle_;
    std::set<std::size_t> queued_;  // work units that have not started, or whose node has failed
    std::size_t running_ = 0;
    Event* waiting_ = nullptr;
};

}  // namespace aerolith
