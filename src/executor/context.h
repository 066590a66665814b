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

/// Rows of a COPY FROM stream, in the column order of the plan's source.
class RowSource {
  public:
    virtual ~RowSource() = default;
    /// Fills up to kVectorSize rows; none is the end.
    virtual Status next(Chunk& out) = 0;
};

class PushTarget;
class RowSpool;
struct StatementChanges;

/// Hands out ascending row ids for tables without a primary key; unique across restarts.
class RowIdSource {
  public:
    virtual ~RowIdSource() = default;
    /// The first of so many that follow each other. REQUIRES: at most kVectorSize.
    virtual Result<std::int64_t> next_row_ids(std::size_t count) = 0;
};

/// The rows of a WITH query.
class WithRows {
  public:
    virtual ~WithRows() = default;
    /// All of them, computed now if nobody has asked before.
    virtual Result<const RowSpool*> all() = 0;
    /// The same for one who asks once and alone: they need not be computed beyond what is wanted.
    virtual Status stream(PushTarget& target, EvalContext& eval);
};

/// Leaves the list that it is in when it ends.
struct RunningPlan
    : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    PhysicalPlanPtr plan;
};
using RunningPlans =
    boost::intrusive::list<RunningPlan, boost::intrusive::constant_time_size<false>>;

class ClusterNode;
class CountTable;
class FragmentService;
class HashJoinTable;
class PartitionSource;
class PendingFolder;
class RowsAhead;
class RuntimeFilter;
class TransactionCounts;
class WorkerPool;

/// Of a slot of a scan, while the join runs that has made it.
struct PublishedFilter {
    const PhysicalScan* scan;
    std::uint32_t slot;
    std::weak_ptr<const RuntimeFilter> filter;
};

/// What the workers of a parallel part of a plan share.
struct ParallelScope {
    const PhysicalNode* source = nullptr;  // the scan that is divided, or the join
    std::map<const PhysicalNode*, HashJoinTable*> joins;
    PartitionSource* partitions = nullptr;  // of the join
};

/// What a running statement needs besides its plan. Belongs to the statement; one fiber at a time.
struct ExecContext {
    Transaction& transaction;
    Snapshot snapshot;
    EvalContext& eval;
    RowIdSource& row_ids;
    TempSpace& temp;
    RunningPlan running;  // of whose tables the session knows that they are in use
    CatalogPtr catalog;   // of the statement; null in another node's fragment
    SystemViewContext* views = nullptr;
    InternalQueries* internal = nullptr;
    StatementUse* use = nullptr;     // where `workers` are
    bool keeps_foreign_keys = true;  // false: rows come from where they were checked
    /// What foreign keys have to be told at the end of the statement; look-ups it already holds.
    EventQueue foreign_key_events;
    std::set<std::string> foreign_key_keys;
    /// Shared with the statement's foreign key actions. Null until a trigger needs it.
    std::shared_ptr<StatementChanges> trigger_state;
    RowSource* copy_source = nullptr;
    std::size_t work_mem_bytes = 4u << 20;      // of one sort or store
    std::size_t hash_mem_bytes = 8u << 20;      // of one hash table
    std::size_t pending_list_bytes = 4u << 20;  // gin_pending_list_limit
    std::vector<Value> parameters;
    /// In their place: the variables of the function that runs the statement.
    const std::vector<Value>* variables = nullptr;
    std::vector<Value> correlations;  // by index - kFirstCorrelation
    Vector assigned_row;              // see FieldRef::sharing
    /// WITH queries that what runs may read.
    std::map<std::uint32_t, WithRows*> ctes;
    std::vector<PublishedFilter> filters;
    std::uint64_t rows_affected = 0;
    bool in_turn = false;                  // see PhysicalPlan
    WorkerPool* workers = nullptr;         // null: everything runs on the statement's fiber
    ClusterNode* cluster = nullptr;        // null: no other nodes may help
    FragmentService* fragments = nullptr;  // in a cluster
    PendingFolder* folder = nullptr;       // null: no pending list is written to
    CountTable* counts = nullptr;          // null: scans are not counted
    TransactionCounts* changes = nullptr;  // null: nor is what plans write
    Oid database = kInvalidOid;
    Oid role = kInvalidOid;  // the current user; invalid outside of a session
    TraceContext trace;
    const ParallelScope* scope = nullptr;  // in a worker
    const KeySpan* part = nullptr;         // in a worker: what `scope->source` reads now
    std::size_t partition = 0;             // or joins
    const RowsAhead* ahead = nullptr;      // of what a join has looked up for its other side
    const std::vector<std::string>* shipped = nullptr;  // in a fragment: rows that came with it
    /// While set, an evaluation whose values take too much memory for so many rows sets the second
    /// and fails: it will be repeated with fewer.
    bool takes_slices = false;
    bool needs_slices = false;
    /// As a dump does: what it scans is worth neither the cache nor segments.
    bool reads_once = false;
    /// Set by EXPLAIN ANALYZE: operators then count rows and time.
    struct NodeStatistics {
        std::uint64_t rows = 0;
        std::uint64_t loops = 0;
        std::int64_t nanoseconds = 0;
        std::int64_t first_row_nanoseconds = 0;
        std::uint64_t blocks_read = 0, blocks_skipped = 0;  // of segments, at this node
        std::uint64_t large_values_read = 0;
        std::uint64_t pieces_read = 0;   // of large documents
        std::uint64_t filtered = 0;      // rows that runtime filters have stopped
        std::vector<std::string> notes;  // lines of the operator's own, of its last run
    };
    std::map<const PhysicalNode*, NodeStatistics>* statistics = nullptr;

    /// REQUIRES: statistics.
    void note(const PhysicalNode& node, std::vector<std::string> lines) {
        (*statistics)[&node].notes = std::move(lines);
    }

    const Value& parameter(std::uint32_t index) const {
        if (index >= kFirstCorrelation) return correlations[index - kFirstCorrelation];
        return variables ? (*variables)[index] : parameters[index];
    }
};

}  // namespace aerolith
