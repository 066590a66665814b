#pragma once

#include <boost/intrusive/list.hpp>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "catalog/catalog.h"
#include "common/result.h"
#include "common/statement_meter.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "functions/eval_context.h"
#include "planner/physical/plan_fwd.h"
#include "runtime/temp_space.h"
#include "runtime/trace.h"
#include "txn/transaction.h"
#include "types/vector.h"

namespace aerolith {

struct LaterRuns;
struct Expr;

/// Supplies the rows of a COPY FROM stream, in the column order of the plan's source.
class RowSource {
  public:
    virtual ~RowSource() = default;
    /// Fills `out` with up to kVectorSize rows. An empty chunk marks the end of the stream.
    virtual Status next(Chunk& out) = 0;
};

class PushTarget;
class RowSpool;
struct StatementChanges;

/// Allocates ascending row ids for tables without a primary key. Ids are unique across restarts.
class RowIdSource {
  public:
    virtual ~RowIdSource() = default;
    /// Reserves `count` consecutive ids and returns the first. REQUIRES: count <= kVectorSize.
    virtual Result<std::int64_t> next_row_ids(std::size_t count) = 0;
};

/// The result of a WITH query (CTE).
class CteSource {
  public:
    virtual ~CteSource() = default;
    /// Returns all rows, materializing them on the first call.
    virtual Result<const RowSpool*> all() = 0;
    /// Pushes the rows to `target`. For a CTE that has a single reader and is read once: evaluation may stop as soon as
    /// `target` needs no more rows.
    virtual Status stream(PushTarget& target, EvalContext& eval);
};

/// An entry in a session's list of executing plans. Unlinks itself when destroyed.
struct RunningPlan
    : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    PhysicalPlanPtr plan;
};
using RunningPlans =
    boost::intrusive::list<RunningPlan, boost::intrusive::constant_time_size<false>>;

class ClusterNode;
class CountTable;
class FragmentService;
class LateRoutes;
class PartitionSource;
class PendingListMerger;
class RuntimeFilter;
class SharedHashJoin;
class TransactionCounts;
class VectorCache;
class WorkerPool;

/// A runtime filter that a hash join has published for one output slot of a scan. It expires when the join finishes.
struct PublishedFilter {
    const PhysicalScan* scan;
    std::uint32_t slot;
    std::weak_ptr<const RuntimeFilter> filter;
};

/// State shared by the workers that execute one plan subtree in parallel.
struct ParallelScope {
    const PhysicalNode* source = nullptr;  // the scan or join that is divided among the workers
    std::map<const PhysicalNode*, SharedHashJoin*> joins;
    PartitionSource* partitions = nullptr;  // set if `source` is a partitioned join
    /// The sources of the right sides of colocated joins. They read the same hash slots as `source`.
    std::vector<const PhysicalNode*> colocated;
    std::map<const Expr*, Value> constants;  ///< see planner/physical/runtime_constants.h

    bool is_divided(const PhysicalNode& node) const {
        return source == &node || std::ranges::count(colocated, &node) > 0;
    }
};

/// The rows and time that EXPLAIN ANALYZE reports for one plan node.
struct PlanNodeStatistics {
    std::uint64_t rows = 0;
    std::uint64_t loops = 0;
    std::int64_t nanoseconds = 0;
    std::int64_t first_row_nanoseconds = 0;
    // Blocks of columnar segments, on this node
    std::uint64_t blocks_read = 0, blocks_skipped = 0;
    std::uint64_t large_values_read = 0;
    std::uint64_t pieces_read = 0;   // pieces of large jsonb documents
    std::uint64_t filtered = 0;      // rows rejected by runtime filters
    std::vector<std::string> notes;  // extra EXPLAIN lines from the last run
};

/// The services of the node that a statement may use. They are shared by all sessions and outlive the statement.
struct NodeServices {
    RowIdSource& row_ids;
    WorkerPool* workers = nullptr;               // null: everything runs on the statement's fiber
    ClusterNode* cluster = nullptr;              // null: no work is sent to other nodes
    FragmentService* fragments = nullptr;        // null in single-node mode
    PendingListMerger* pending_lists = nullptr;  // null: GIN pending lists are not used
    CountTable* counts = nullptr;                // null: scans are not counted
    VectorCache* vectors = nullptr;              // null: vector searches read the table
};

/// The identity and services of the session that runs a statement. Parallel query workers and plan fragments have at
/// most `database`.
struct SessionServices {
    CatalogPtr catalog;
    SystemViewContext* views = nullptr;
    InternalQueries* internal = nullptr;
    StatementUse* use = nullptr;           // resource accounting; set with NodeServices::workers
    TransactionCounts* changes = nullptr;  // null: written rows are not counted
    Oid database = kInvalidOid;
    Oid role = kInvalidOid;  // the current user
    TraceContext trace;
};

/// The settings that the executor reads, as of the start of the statement.
struct ExecSettings {
    std::size_t work_mem_bytes = 4u << 20;      // limit per sort or row store
    std::size_t hash_mem_bytes = 8u << 20;      // limit per hash table
    std::size_t pending_list_bytes = 4u << 20;  // gin_pending_list_limit
    bool enforces_foreign_keys = true;          // false: the rows were checked at their origin
};

/// The inputs and results of one execution of a statement. A parallel worker gets copies of the inputs that it needs.
struct StatementState {
    RunningPlan running;  // marks the plan's tables as in use by the session
    std::vector<Value> parameters;
    /// The variables of the routine that runs the statement. If set, they replace `parameters`.
    const std::vector<Value>* variables = nullptr;
    RowSource* copy_source = nullptr;
    LateRoutes* late_routes = nullptr;  // null: rows can reach only the partitions of the plan
    /// Set for the inserts of a pipeline or a loop, of which the first takes the locks of all.
    LaterRuns* pipeline = nullptr;
    /// In a plan fragment: the encoded build-side rows that the coordinator sent with it.
    const std::vector<std::string>* shipped = nullptr;
    /// The CTEs that the running operators may read, by id.
    std::map<std::uint32_t, CteSource*> ctes;
    /// The NativeFunction::needs_session of the plan's functions, until a parallel plan has called them.
    std::set<Result<bool> (*)(EvalContext&)> session_checks;
    bool needs_session = false;  // the result of `session_checks`
    bool in_turn = false;        // rows must be processed one at a time
    /// Set for one-off scans such as a dump, which should neither fill the cache nor build columnar segments.
    bool reads_once = false;
    /// Data that a feature has read once for the statement, by the name of the feature.
    std::map<std::string_view, std::shared_ptr<void>> feature_caches;

    /// The constraint checks, referential actions and AFTER triggers to run at the end of the statement.
    EventQueue events;
    /// The keys whose checks are already in `events`, to avoid duplicates.
    std::set<std::string> queued_keys;
    /// The statement's changes as its triggers see them, shared with its foreign key actions. Null until a trigger
    /// needs it.
    std::shared_ptr<StatementChanges> trigger_state;
    std::uint64_t rows_affected = 0;
};

/// A scan whose parent locks all of its rows; see lock_on_read().
struct LockOnRead {
    const PhysicalScan* scan = nullptr;
    RowLockMode mode = RowLockMode::kUpdate;
};

/// The state that the operators and evaluators of one operator tree pass to each other. The statement's fiber and each
/// parallel worker have their own.
struct WorkerState {
    /// Values of outer references, indexed by parameter index minus kFirstCorrelation.
    std::vector<Value> correlations;
    /// The subquery's row in SET (a, b) = (SELECT ...), kept for the later assignments; see FieldRef::sharing.
    Vector assigned_row;
    std::vector<PublishedFilter> filters;
    const ParallelScope* scope = nullptr;  // set in parallel workers
    /// In a parallel worker: the key range that the scan `scope->source` reads.
    const KeySpan* scan_range = nullptr;
    /// In a parallel worker: the number of its current scan range or join partition.
    std::size_t partition = 0;
    ReadBatcher batcher;  // see ExecContext::reads()
    /// The uncorrelated subqueries that have an evaluator, or nullptr for those that have run; see SiblingLoop.
    std::vector<std::shared_ptr<const PhysicalSubquery>> pending_subqueries;
    LockOnRead lock_on_read;
    ReadBatcher* shared_batcher = nullptr;  // replaces `batcher`; see LaterRunsLoop
    /// Set in the dry run of a DryRunLoop: the batcher of the tree that the loop belongs to.
    ReadBatcher* dry_run_for = nullptr;
    bool skips_volatile =
        false;  // in a dry run, a volatile function yields NULL instead of an error
    /// While `takes_slices` is set, an expression whose values need too much memory for a whole chunk sets
    /// `needs_slices` and fails. The caller then evaluates it again on fewer rows.
    bool takes_slices = false;
    bool needs_slices = false;
    /// Set by EXPLAIN ANALYZE, so that operators count rows and time. Null otherwise.
    std::map<const PhysicalNode*, PlanNodeStatistics>* statistics = nullptr;
    bool only_counts_rows = false;  ///< `statistics` needs no times
};

/// Everything a running statement needs besides its plan. Owned by the statement and used by one fiber at a time.
struct ExecContext {
    Transaction& transaction;
    Snapshot snapshot;
    EvalContext& eval;
    TempSpace& temp;
    NodeServices node;
    SessionServices session;
    ExecSettings settings;
    StatementState statement;
    WorkerState worker;

    /// Returns the batcher to pass to the transaction for reads at `snapshot`.
    ReadBatcher& reads() {
        if (worker.dry_run_for) return *worker.dry_run_for;
        return worker.shared_batcher ? *worker.shared_batcher : worker.batcher;
    }
    /// Returns a cursor over the rows of `span` at `snapshot`, whose first read may join a batch.
    Result<std::unique_ptr<ScanCursor>> scan(KeySpan span, ScanHints hints = {}) {
        hints.batcher = &reads();
        return transaction.scan(snapshot, std::move(span), Direction::kForward, hints);
    }
    bool is_dry_run() const { return worker.dry_run_for != nullptr; }

    /// Sets the extra lines that EXPLAIN ANALYZE prints for `node`. REQUIRES: `worker.statistics` is not null.
    void note(const PhysicalNode& node, std::vector<std::string> lines) {
        (*worker.statistics)[&node].notes = std::move(lines);
    }

    /// Returns the value of a statement parameter or routine variable, or, from kFirstCorrelation on, of an outer
    /// reference.
    const Value& parameter(std::uint32_t index) const {
        if (index >= kFirstCorrelation) return worker.correlations[index - kFirstCorrelation];
        return statement.variables ? (*statement.variables)[index] : statement.parameters[index];
    }
};

}  // namespace aerolith
