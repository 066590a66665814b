#pragma once

#include "planner/cost/estimate.h"
#include "planner/physical/key_bounds.h"
#include "planner/physical/row_search.h"

/// Matches the indexes of a table to the conditions of a scan.
namespace aerolith {

/// An index, or the table's own key, with the part of it that the conditions select.
struct AccessPath {
    const IndexDescriptor* index = nullptr;
    bool is_table_key = false;
    IndexRange range;                      ///< its expressions are not resolved yet
    std::shared_ptr<BitmapSearch> search;  ///< instead of `index` and `range`
    /// The positions of the conditions that the range or the search uses, and of those among them
    /// that the rows must still be tested for.
    std::vector<std::size_t> consumed, rechecked;
    std::vector<std::size_t> implied;  ///< the other conditions that the index's predicate includes
    double seeks = 1;
    double selectivity = 1;  ///< the share of the table's rows that is read
    bool unique_lookup = false;
    bool by_place = false;  ///< see PhysicalScan
    /// The columns by which a forward scan sorts the rows, and whether they identify a row.
    std::vector<KeyColumn> order;
    bool order_is_unique = false;
    /// A spatial column that follows the equal ones. It gives no order.
    std::optional<KeyColumn> spatial_key;
    const Expr* distance =
        nullptr;  ///< the first key of the wanted order, for a nearest-first scan
};

/// Returns whether the range has two bounds and depends on a parameter. It is then estimated to be
/// narrow, which is risky if a scan in the wanted order could stop early instead.
inline bool is_assumed_narrow(const IndexRange& range) {
    return range.low && range.high &&
           (contains_kind(*range.low, ExprKind::kParameter) ||
            contains_kind(*range.high, ExprKind::kParameter));
}

/// Returns every usable path. The first one reads the table by its own key.
std::vector<AccessPath> access_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator);

/// The same without skip scans and combinations of indexes.
std::vector<AccessPath> single_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator);

/// Returns nullopt if the inverted index serves no condition. `expressions` is null if it has none.
std::optional<AccessPath> inverted_path(const LogicalScan& scan, const ConditionList& conditions,
                                        const IndexDescriptor& index,
                                        const IndexExpressions* expressions,
                                        const Estimator& estimator);

/// Combines several indexes: one for each arm of an OR, or for different conditions. Returns nullopt
/// if one index alone is as good.
std::optional<AccessPath> bitmap_path(const LogicalScan& scan, const ConditionList& conditions,
                                      const Estimator& estimator);

/// Appends the paths that return the rows by their distance from a point, if `first` is that.
void add_nearest_paths(const LogicalScan& scan, const ConditionList& conditions,
                       const OrderKey& first, const Estimator& estimator,
                       std::vector<AccessPath>& paths);

struct ProvidedOrder {
    std::size_t sorted_keys = 0;
    bool reverse = false;         ///< the scan must run backward
    bool has_open_range = false;  ///< see PathProperties
};

/// Returns how much of the wanted order the path provides, in the better direction.
ProvidedOrder provided_order(const LogicalScan& scan, const ConditionList& conditions,
                             const AccessPath& path, const SortOrder& wanted);

}  // namespace aerolith
