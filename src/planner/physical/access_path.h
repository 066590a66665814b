#pragma once

#include "planner/cost/estimate.h"
#include "planner/physical/key_bounds.h"
#include "planner/physical/row_search.h"

// Matches the indexes of a table to the conditions of a scan.
namespace aerolith {

/// One way to read a table: an index or the table's own key, and the range of it that the conditions select.
struct AccessPath {
    const IndexDescriptor* index = nullptr;
    bool is_table_key = false;
    IndexRange range;  ///< the scan's bounds; their columns are not yet resolved to slots
    std::shared_ptr<BitmapSearch> search;  ///< set for a bitmap scan; replaces `index` and `range`
    /// `consumed` holds the positions of the scan's conditions that the range or search uses, and `rechecked` those of
    /// them that must also be evaluated on the rows.
    std::vector<std::size_t> consumed, rechecked;
    /// Positions of other conditions that the index predicate guarantees
    std::vector<std::size_t> implied;
    double seeks = 1;
    double selectivity = 1;  ///< the fraction of the table's rows that is read
    bool unique_lookup = false;
    bool by_ctid = false;  ///< true for a TID scan; see PhysicalScan::by_ctid
    /// The columns by which a forward scan sorts the rows, and whether they identify a row.
    std::vector<KeyColumn> order;
    bool order_is_unique = false;
    /// The spatial column that follows the equality columns, if any. It provides no ordering.
    std::optional<KeyColumn> spatial_key;
    const Expr* distance =
        nullptr;  ///< for a nearest-neighbor scan: the distance expression that the rows are sorted by
    const IndexDescriptor* nearest_index = nullptr;  ///< see PhysicalScan::nearest_index
    std::size_t nearest_column = 0;
};

/// Returns whether the range has two bounds and depends on a parameter. The planner assumes that such a range is
/// narrow, which is risky if a scan in the query's sort order could stop early instead.
inline bool is_assumed_narrow(const IndexRange& range) {
    return range.low && range.high &&
           (contains_kind(*range.low, ExprKind::kParameter) ||
            contains_kind(*range.high, ExprKind::kParameter));
}

/// Returns every usable way to read the table under `conditions`. The first one reads the table by its own key.
std::vector<AccessPath> access_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator);

/// Returns the ways to read the table through its own key or one index: access_paths() without skip scans and
/// combinations of indexes.
std::vector<AccessPath> single_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator);

/// Implements IndexKind::path for an ordered index. There is always a path, because the order may be useful.
std::optional<AccessPath> ordered_index_path(const LogicalScan& scan,
                                             const ConditionList& conditions,
                                             const IndexDescriptor& index,
                                             const IndexExpressions* expressions,
                                             const Estimator& estimator);
/// Implements IndexKind::path for an inverted (GIN) index.
std::optional<AccessPath> inverted_path(const LogicalScan& scan, const ConditionList& conditions,
                                        const IndexDescriptor& index,
                                        const IndexExpressions* expressions,
                                        const Estimator& estimator);
/// Implements IndexKind::distance_path for an inverted index, with OperatorClass::term_distances.
std::optional<AccessPath> term_distance_path(const LogicalScan& scan, const IndexDescriptor& index,
                                             const IndexExpressions* expressions,
                                             const OrderKey& first);

/// Returns a path that combines several indexes, for the branches of an OR or for different conditions. Returns nullopt
/// if a single index is as good, unless `may_use` is set. That limits the indexes; null stands for the table's key.
std::optional<AccessPath> bitmap_path(
    const LogicalScan& scan, const ConditionList& conditions, const Estimator& estimator,
    const std::function<bool(const IndexDescriptor*)>& may_use = {});

/// Appends nearest-neighbor paths, if the sort key `first` is the distance of a spatial column from a point, if an
/// IndexKind::distance_path provides it, or if it is relaxed and an IndexKind::nearest_path provides it.
void add_nearest_paths(const LogicalScan& scan, const ConditionList& conditions,
                       const OrderKey& first, const Estimator& estimator,
                       std::vector<AccessPath>& paths);

struct ProvidedOrder {
    std::size_t sorted_keys = 0;
    bool reverse = false;  ///< the scan must run backward
    /// The scan has no bounds yet on the first sort key, so a merge join can add them
    bool has_open_range = false;
};

/// Returns how many leading keys of the order `wanted` the path provides, in the scan direction that provides more.
ProvidedOrder provided_order(const LogicalScan& scan, const ConditionList& conditions,
                             const AccessPath& path, const SortOrder& wanted);

}  // namespace aerolith
