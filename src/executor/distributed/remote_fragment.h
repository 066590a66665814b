#pragma once

#include <atomic>
#include <set>

#include "executor/distributed/messages.h"
#include "executor/filters/key_filter.h"
#include "executor/operator.h"
#include "executor/spill/row_spool.h"
#include "planner/physical/runtime_constants.h"
#include "runtime/fiber_mutex.h"
#include "storage/encoding/key_value.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// The request to open a plan fragment, identical for all nodes that run it.
struct EncodedFragment {
    OpenFragment request;
    std::vector<Type> types;  // of the result rows
};
/// Returns a fresh fragment id. Ids start at a random value in each process. Thread-safe.
std::uint64_t new_fragment_number();

/// The inputs of encode_fragment().
struct FragmentParts {
    std::uint64_t number = 0;
    const PhysicalNode& plan;
    const RuntimeConstants& constants;
    std::string view;                  ///< see OpenFragment
    std::uint64_t bound = 0;           ///< see OpenFragment::row_bound
    std::vector<std::string> shipped;  ///< build-side rows of each hash join
    std::vector<SentFilter> filters;
    std::vector<ExchangeSide> sides;  ///< inputs of a partitioned join
    const KeyFiltering& filtering;    ///< used if the root is an exchange
};
/// Serializes a fragment together with the statement's snapshot, parameters and settings.
EncodedFragment encode_fragment(FragmentParts parts, ExecContext& context);

/// Returns true if the error comes from the node or the network rather than from the data, so the work may succeed on
/// another node.
bool is_node_failure(const Error& error);

/// The coordinator's handle to a plan fragment on one other node. Several fibers may call run() concurrently.
class RemoteFragment {
  public:
    /// With `is_short`, each run() sends the plan along, under an ID of its own. That pays if there are few runs.
    RemoteFragment(const EncodedFragment& order, RaftNode node, bool is_short,
                   ExecContext& context);
    ~RemoteFragment();
    RemoteFragment(const RemoteFragment&) = delete;
    RemoteFragment& operator=(const RemoteFragment&) = delete;

    struct PartResult {
        std::vector<NodeMeasurement> measurements;
        std::uint64_t rows = 0, bytes = 0;
        std::int64_t nanoseconds = 0;
    };
    /// Runs the work unit numbered `part` (the scan range `span`, or a join partition) on the remote node and appends
    /// its rows to `rows`. Opens the fragment on first use.
    Result<PartResult> run(std::size_t part, const KeySpan& span, RowSpool& rows,
                           EvalContext& eval);
    /// Returns an empty RowSpool to pass to run().
    RowSpool new_spool() const;
    /// Returns true if the node is unreachable or unable to run the fragment. An error from run() is then not an error
    /// of the query.
    bool lost() const { return lost_.load(std::memory_order_relaxed); }
    /// Closes the fragment on the remote node, which cancels its running work.
    void stop();
    RaftNode node() const { return node_; }

  private:
    Status open();
    void close(std::uint64_t fragment);
    /// Appends the rows of a work unit to `rows`. `first` is the request that runs it.
    Result<PartResult> collect(const RunPart& first, RowSpool& rows);
    Result<std::string> call(std::string request, Deadline deadline);
    template <class Request>
    Result<PartRows> ask(const Request& request);

    const EncodedFragment& order_;
    const RaftNode node_;
    const bool is_short_;
    ExecContext& context_;
    FiberMutex opening_;
    std::mutex mutex_;
    std::set<std::uint64_t> short_runs_;  // the IDs that may be open on the node; under mutex_
    std::atomic<bool> asked_{false}, opened_{false}, lost_{false};
};

}  // namespace aerolith
