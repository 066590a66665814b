#pragma once

#include <functional>

#include "catalog/descriptors.h"
#include "common/result.h"
#include "types/value.h"

namespace aerolith {

// The layers above define these types, and implement the functions.
class DistanceSearch;
class DurableJob;
class Estimator;
class IndexSearchResult;
class IndexWriter;
class Job;
class Operator;
class RowCursor;
class StatementContext;
class TableFormat;
class TermList;
class Transaction;
enum class WaitPolicy : std::uint8_t;
struct AccessPath;
struct ExecContext;
struct Expr;
struct IndexBuildProgress;
struct IndexEntry;
struct IndexExpressions;
struct IndexedRow;
struct IndexedTable;
struct LogicalScan;
struct OrderKey;
struct PhysicalScan;
struct RowSearch;
struct Snapshot;

using IndexEntryVisitor = std::function<Status(std::string_view key, std::string_view value)>;
/// Calls the visitor for each entry of an index, in key order.
using IndexEntrySource = std::function<Status(const IndexEntryVisitor&)>;
/// Appends the terms of a value that is not NULL to the list.
using TermFunction = std::function<Status(Datum value, TermList& out)>;

/// The implementation of an index access method: how an index is defined, written, built, planned and searched. A
/// function may be null unless it is marked as required. See docs/internals/adding-an-index-kind.md.
struct IndexKind {
    /// The entries are sorted by the key forms of the columns (key_forms.h), which exclusion constraints, collations
    /// and the statistics of index expressions rely on.
    bool is_ordered = false;
    /// The entries are the postings of executor/inverted/posting_keys.h, and the columns have terms.
    bool has_postings = false;
    std::size_t max_columns = SIZE_MAX;

    /// Checks that `column` can be a key column of a new index, and stores its operator class. `name` is the class in
    /// the statement, if any. Required.
    Status (*accept_column)(IndexColumn& column, const IndexDescriptor& index,
                            std::string_view name, StatementContext& context) = nullptr;

    /// For a kind with one entry for each row: stores that entry, whose value is an EntryValue, in `entry`. `computed`
    /// holds the values of the index's expressions. The shared code then writes and builds the index.
    void (*encode_entry)(const TableFormat& format, const IndexDescriptor& index,
                         const IndexedRow& row, const std::vector<Value>& computed,
                         IndexEntry& entry) = nullptr;
    /// Runs at the end of such a build. `entries` are those that the transaction is writing, and is empty if they have
    /// been committed.
    Status (*after_build)(const RelationDescriptor& table, const IndexDescriptor& index,
                          const IndexEntrySource& entries, StatementContext& context) = nullptr;

    // The next three functions are required for a kind without `encode_entry`.
    /// Returns the writer that maintains the index for one statement.
    std::unique_ptr<IndexWriter> (*make_writer)(const IndexedTable& table,
                                                const IndexDescriptor& index) = nullptr;
    /// Fills an empty index of a table that has no concurrent writers.
    Status (*build)(const RelationPtr& table, const IndexDescriptor& index,
                    StatementContext& context, Job& job) = nullptr;
    /// Runs one transaction of a concurrent build, and advances `progress`, which is saved after the commit. Returns
    /// true if the index is complete. Repeating a step must be harmless.
    Result<bool> (*build_step)(const RelationPtr& table, const IndexDescriptor& index,
                               IndexBuildProgress& progress, StatementContext& context,
                               DurableJob& job) = nullptr;

    /// Returns a way to read the rows that satisfy some of `conditions`, or nullopt. `expressions` holds the index's
    /// bound key expressions and predicate, and is null if it has none.
    std::optional<AccessPath> (*path)(const LogicalScan& scan,
                                      const std::vector<const Expr*>& conditions,
                                      const IndexDescriptor& index,
                                      const IndexExpressions* expressions,
                                      const Estimator& estimator) = nullptr;
    /// Opens a search that `path` has planned, for a bitmap scan. A null cursor stands for all rows. Required with
    /// `path`.
    Result<std::unique_ptr<RowCursor>> (*search)(const RowSearch& search,
                                                 IndexSearchResult& result) = nullptr;
    /// Returns a path that provides the order `first` approximately, or nullopt.
    std::optional<AccessPath> (*nearest_path)(const LogicalScan& scan, const IndexDescriptor& index,
                                              const IndexExpressions* expressions,
                                              const OrderKey& first) = nullptr;
    /// Returns the operator for such a path. Required with `nearest_path`.
    std::unique_ptr<Operator> (*nearest_scan)(const PhysicalScan& node,
                                              ExecContext& context) = nullptr;
    /// Answers a request of another node's search, and must validate it; see executor/distributed/index_reads.h.
    Result<std::string> (*serve)(std::string_view request, Transaction& transaction,
                                 const Snapshot& snapshot) = nullptr;

    /// Compacts the index for VACUUM, in transactions of its own, unless `policy` forbids waiting for the table.
    Status (*vacuum)(Oid table, Oid index, WaitPolicy policy, StatementContext& context) = nullptr;
    /// Compares the index with its locked table for aerolith.scrub(). Fails with XX002 on a mismatch.
    Status (*check)(const RelationPtr& table, const IndexDescriptor& index,
                    StatementContext& context) = nullptr;

    /// Checks and normalizes the storage parameters of `index`. `old` is the index before ALTER INDEX, or null.
    Status (*accept_options)(IndexDescriptor& index, const IndexDescriptor* old,
                             StatementContext& context) = nullptr;

    /// For a kind with postings of one column: returns the function that replaces OperatorClass::terms. That function
    /// also appends `row_prefix_bytes` bytes to TermList::row, by which the postings of a term are then sorted first.
    Result<TermFunction> (*make_terms)(const IndexDescriptor& index,
                                       ExecContext& context) = nullptr;
    std::size_t row_prefix_bytes = 0;
    /// Returns whether only the session's thread can compute the terms of `index`.
    bool (*needs_session)(const IndexDescriptor& index) = nullptr;

    /// Returns a path that provides the order `first` exactly, or nullopt. `first` is an ascending function call.
    std::optional<AccessPath> (*distance_path)(const LogicalScan& scan,
                                               const IndexDescriptor& index,
                                               const IndexExpressions* expressions,
                                               const OrderKey& first) = nullptr;
    /// Opens the search of such a path for `origin`, which is not NULL. Returns null if the table must be read
    /// instead. Required with `distance_path`; see executor/operators/distance_scan.h.
    Result<std::unique_ptr<DistanceSearch>> (*distance_search)(const PhysicalScan& node,
                                                               const Value& origin,
                                                               ExecContext& context) = nullptr;
};

}  // namespace aerolith
