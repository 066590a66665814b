#include "planner/physical/access_path.h"
#include "planner/physical/row_search.h"
#include "planner/physical/scan_costs.h"

namespace aerolith {
namespace {

class SearchFinder {
  public:
    struct Found {
        RowSearch rows;
        std::vector<std::size_t> consumed;  // see AccessPath
    };

    SearchFinder(const LogicalScan& scan, const Estimator& estimator,
                 const std::function<bool(const IndexDescriptor*)>& may_use)
        : scan_(scan),
          estimator_(estimator),
          may_use_(may_use),
          table_rows_(std::max(1.0, estimator.table_rows(scan))) {}

    /// Returns the cheapest search, intersected with searches for other conditions that save more than they cost.
    std::optional<Found> best(const ConditionList& conditions) const {
        std::vector<Found> all = candidates(conditions);
        if (all.empty()) return std::nullopt;
        std::ranges::stable_sort(all, {}, [&](const Found& found) {
            return whole_cost(found.rows.cost, found.rows.share);
        });
        Found joined{{RowSearch::Kind::kAll}};
        RowSearch& rows = joined.rows;
        for (Found& next : all) {
            const double cost = rows.cost + next.rows.cost, share = rows.share * next.rows.share;
            if (!rows.parts.empty() &&
                (is_partial(next.rows) || is_partial(rows.parts[0]) ||
                 std::ranges::find_first_of(next.consumed, joined.consumed) !=
                     next.consumed.end() ||
                 whole_cost(cost, share) >= whole_cost(rows.cost, rows.share)))
                continue;
            rows.cost = cost;
            rows.share = share;
            rows.parts.push_back(std::move(next.rows));
            std::ranges::copy(next.consumed, std::back_inserter(joined.consumed));
        }
        if (rows.parts.size() == 1) rows = RowSearch(std::move(rows.parts[0]));
        return joined;
    }

    /// Returns whether a range that was considered admits rows that do not meet its conditions.
    bool is_lossy() const { return is_lossy_; }

  private:
    /// The predicate of a partial index is implied by other conditions, so its selectivity is not independent of
    /// theirs.
    static bool is_partial(const RowSearch& rows) {
        return rows.kind == RowSearch::Kind::kRange && rows.index && rows.index->predicate;
    }

    double whole_cost(double cost, double share) const {
        return cost + bitmap_fetch_cost(share, table_rows_);
    }

    std::vector<Found> candidates(const ConditionList& conditions) const {
        std::vector<Found> all;
        for (AccessPath& path : single_paths(scan_, conditions, estimator_)) {
            if (path.consumed.empty() || path.by_ctid ||
                (may_use_ && !may_use_(path.search ? path.search->rows.index : path.index)))
                continue;
            is_lossy_ |= !path.rechecked.empty();
            all.push_back({path.search ? std::move(path.search->rows) : range_of(path, conditions),
                           std::move(path.consumed)});
        }
        for (std::size_t i = 0; i < conditions.size(); ++i)
            if (conditions[i]->kind == ExprKind::kOr)
                if (std::optional<RowSearch> rows = any_arm(*conditions[i]))
                    all.push_back({std::move(*rows), {i}});
        return all;
    }

    RowSearch range_of(AccessPath& path, const ConditionList& conditions) const {
        RowSearch search{RowSearch::Kind::kRange, path.index};
        search.range = std::make_unique<PhysicalScan>();
        search.range->table = scan_.table;
        search.range->index = path.index;
        search.range->range = std::move(path.range);
        for (std::size_t i : path.consumed) search.conditions.push_back(conditions[i]->clone());
        search.share = path.unique_lookup ? 1 / table_rows_ : path.selectivity;
        search.cost = path.seeks * kSeekCost + search.share * table_rows_ * kSortedKeyCost;
        return search;
    }

    std::optional<RowSearch> any_arm(const Expr& condition) const {
        RowSearch any{.kind = RowSearch::Kind::kAny, .share = 0};
        for (const ExprPtr& arm : condition.children) {
            std::vector<ExprPtr> conditions;
            split_conjunction(arm->clone(), conditions);
            std::optional<Found> found = best(condition_list(conditions));
            if (!found) return std::nullopt;
            any.cost += found->rows.cost;
            any.share += (1 - any.share) * found->rows.share;
            if (found->rows.kind == RowSearch::Kind::kAny)
                std::ranges::move(found->rows.parts, std::back_inserter(any.parts));
            else
                any.parts.push_back(std::move(found->rows));
        }
        return any;
    }

    const LogicalScan& scan_;
    const Estimator& estimator_;
    const std::function<bool(const IndexDescriptor*)>& may_use_;
    const double table_rows_;
    mutable bool is_lossy_ = false;
};

}  // namespace

std::optional<AccessPath> bitmap_path(const LogicalScan& scan, const ConditionList& conditions,
                                      const Estimator& estimator,
                                      const std::function<bool(const IndexDescriptor*)>& may_use) {
    const SearchFinder finder(scan, estimator, may_use);
    std::optional<SearchFinder::Found> found = finder.best(conditions);
    // inverted_path() has a search of one inverted index.
    if (!found ||
        (found->rows.parts.empty() && (!may_use || found->rows.kind == RowSearch::Kind::kTerms)))
        return std::nullopt;
    AccessPath path;
    path.selectivity = found->rows.share;
    path.consumed = std::move(found->consumed);
    if (finder.is_lossy()) path.rechecked = path.consumed;
    path.search = std::make_shared<BitmapSearch>(BitmapSearch{std::move(found->rows)});
    return path;
}

}  // namespace aerolith
