#include "planner/physical/access_path.h"

#include "catalog/index_cover.h"
#include "catalog/index_methods.h"
#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/system_columns.h"
#include "planner/logical/comparisons.h"
#include "planner/physical/implication.h"
#include "planner/physical/spatial_bounds.h"

namespace aerolith {
namespace {

/// Builds the range of one ordered key from the conditions of a scan.
class RangeMatcher {
  public:
    RangeMatcher(const LogicalScan& scan, const ConditionList& conditions,
                 const Estimator& estimator)
        : scan_(scan), conditions_(conditions), estimator_(estimator) {}

    AccessPath match(std::vector<KeyColumn> key) const {
        AccessPath path;
        for (std::size_t at = 0; at < key.size() && at < IndexRange::kMaxColumns; ++at) {
            if (key[at].is_spatial) {
                path.spatial_key = key[at];
                break;
            }
            std::vector<KeyBound> bounds = key_bounds(scan_.columns, conditions_, key[at]);
            if (add_equal(bounds, key[at], path)) continue;
            add_range(bounds, std::span(key).subspan(at), path);
            break;
        }
        // The executor ignores the last columns if the lists have too many combinations.
        if (std::popcount(path.range.arrays) > 1) path.rechecked = path.consumed;
        ConditionList consumed;
        for (std::size_t i : path.consumed) consumed.push_back(conditions_[i]);
        path.selectivity = std::min(estimator_.selectivity(consumed), max_selectivity(path.range));
        path.order = std::move(key);
        return path;
    }

    void add_spatial_bound(AccessPath& path) const {
        const std::optional<SpatialBound> bound =
            path.spatial_key ? spatial_bound(scan_, conditions_, *path.spatial_key, estimator_)
                             : std::nullopt;
        if (!bound) return;
        // Some seeks find the levels, and each level has one range or several.
        constexpr double kSeeksPerPrefix = 6;
        use(bound->condition, false, path);
        path.range.shape = bound->operand->clone();
        path.range.spatial_test = bound->test;
        if (bound->radius) path.range.radius = bound->radius->clone();
        path.selectivity *= bound->selectivity;
        path.seeks *= kSeeksPerPrefix;
    }

  private:
    using Kind = KeyBound::Kind;

    /// Limits the estimate for bounds that are unknown at planning time. A wrong guess that the
    /// range is wide costs the whole table; a wrong guess that it is narrow, a constant factor.
    static double max_selectivity(const IndexRange& range) {
        constexpr double kSubqueryBoundSelectivity = 0.02;
        const auto has = [](const ExprPtr& bound, ExprKind kind) {
            return bound && contains_kind(*bound, kind);
        };
        if (has(range.low, ExprKind::kColumn) && has(range.high, ExprKind::kColumn))
            return kDefaultRangeSelectivity;
        if (has(range.low, ExprKind::kSubquery) || has(range.high, ExprKind::kSubquery))
            return kSubqueryBoundSelectivity;
        return 1;
    }

    static KeyBound* find(std::vector<KeyBound>& bounds, Kind kind) {
        const auto found = std::ranges::find(bounds, kind, &KeyBound::kind);
        return found == bounds.end() ? nullptr : &*found;
    }

    static void use(std::size_t condition, bool is_exact, AccessPath& path) {
        if (std::ranges::count(path.consumed, condition) == 0) path.consumed.push_back(condition);
        if (!is_exact) path.rechecked.push_back(condition);
    }

    static bool add_equal(std::vector<KeyBound>& bounds, const KeyColumn& column,
                          AccessPath& path) {
        for (const Kind kind : {Kind::kEqual, Kind::kIsNull, Kind::kAnyOf}) {
            KeyBound* bound = find(bounds, kind);
            if (!bound) continue;
            const std::uint32_t bit = std::uint32_t{1} << path.range.equal.size();
            if (kind == Kind::kIsNull) {
                path.range.nulls |= bit;
                bound->value = make_constant(Value::null(column.type));
            } else if (kind == Kind::kAnyOf) {
                path.range.arrays |= bit;
                path.seeks *= std::max(1.0, estimated_length(*bound->value));
            }
            path.range.equal.push_back(std::move(bound->value));
            use(bound->condition, true, path);
            return true;
        }
        return false;
    }

    /// Returns the most selective bound of the kind, or null.
    KeyBound* tightest(std::vector<KeyBound>& bounds, Kind kind) const {
        KeyBound* best = nullptr;
        for (KeyBound& bound : bounds)
            if (bound.kind == kind &&
                (!best || estimator_.selectivity(*conditions_[bound.condition]) <
                              estimator_.selectivity(*conditions_[best->condition])))
                best = &bound;
        return best;
    }

    /// `key` starts with the column of the range.
    void add_range(std::vector<KeyBound>& bounds, std::span<const KeyColumn> key,
                   AccessPath& path) const {
        IndexRange& range = path.range;
        for (const bool is_low : {true, false}) {
            KeyBound* bound = tightest(bounds, is_low ? Kind::kLow : Kind::kHigh);
            if (!bound) continue;
            use(bound->condition, bound->is_exact, path);
            std::vector<ExprPtr>& rest = is_low ? range.low_rest : range.high_rest;
            for (std::size_t i = 0; bound->inclusive && rest.empty() && i < conditions_.size(); ++i)
                rest = row_bound_rest(scan_.columns, *conditions_[i], key, *bound->value, is_low);
            (is_low ? range.low_inclusive : range.high_inclusive) = bound->inclusive;
            (is_low ? range.low : range.high) = std::move(bound->value);
        }
        const KeyBound* not_null = key[0].not_null ? nullptr : find(bounds, Kind::kIsNotNull);
        if (not_null) use(not_null->condition, true, path);
        range.next_not_null = range.low || range.high || not_null;
    }

    const LogicalScan& scan_;
    const ConditionList& conditions_;
    const Estimator& estimator_;
};

const IndexExpressions* expressions_of(const LogicalScan& scan, const IndexDescriptor& index) {
    const auto found =
        std::ranges::find(scan.index_expressions, index.oid, &IndexExpressions::index);
    return found == scan.index_expressions.end() ? nullptr : &*found;
}

bool has_all_matching_rows(const ConditionList& conditions, const IndexDescriptor& index,
                           const IndexExpressions* expressions) {
    if (!has_expressions(index)) return true;
    return expressions && std::ranges::all_of(expressions->predicate, [&](const ExprPtr& part) {
               return implies(conditions, *part);
           });
}

std::vector<KeyColumn> key_of(const RelationDescriptor& table) {
    std::vector<KeyColumn> key;
    key.reserve(table.key_columns.size());
    for (std::int16_t number : table.key_columns)
        key.push_back({.number = number, .type = table.column(number).type, .not_null = true});
    return key;
}

std::vector<KeyColumn> key_of(const RelationDescriptor& table, const IndexDescriptor& index,
                              const IndexExpressions* expressions) {
    std::vector<KeyColumn> key;
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        const IndexColumn& column = index.columns[i];
        if (is_opaque(column)) break;
        key.push_back({column.number, column.type, column.descending, column.nulls_first,
                       column.number ? nullptr : expressions->columns[i].get(),
                       column.number > 0 && table.column(column.number).not_null,
                       column.form == IndexColumn::Form::kSpatial, column.sort_collation});
        if (column.form == IndexColumn::Form::kComparisonKey)
            std::swap(key.back().collation, key.back().comparison_rule);
    }
    return key;
}

/// A hash-sharded table or a colocated index can be searched only with values for all hashed columns. Its rows are in
/// key order only among those with the same such values.
void restrict_to_hash_slots(const RelationDescriptor& table, AccessPath& path) {
    const std::size_t hashed = table.hashed_columns().size();
    // The executor may ignore every list but the first.
    const int lists = std::popcount(path.range.arrays & ((std::uint64_t{1} << hashed) - 1));
    if (path.range.equal.size() < hashed || lists > 1) path = AccessPath{};
    if (lists > 0 || hashed == table.key_columns.size()) path.order.clear();
}

AccessPath table_key_path(const RelationDescriptor& table, const RangeMatcher& matcher) {
    AccessPath path = matcher.match(key_of(table));
    const bool has_whole_key = path.range.equal.size() == table.key_columns.size();
    if (table.sharding.is_hashed()) restrict_to_hash_slots(table, path);
    path.is_table_key = true;
    path.order_is_unique = !path.order.empty();
    path.unique_lookup = has_whole_key && !path.range.equal.empty() && path.range.is_one_key();
    return path;
}

AccessPath ordered_path(const LogicalScan& scan, const RangeMatcher& matcher,
                        const IndexDescriptor& index, const IndexExpressions* expressions) {
    const RelationDescriptor& table = *scan.table;
    AccessPath path = matcher.match(key_of(table, index, expressions));
    if (table.is_colocated(index)) restrict_to_hash_slots(table, path);
    path.index = &index;
    path.unique_lookup =
        index.unique && path.range.equal.size() == index.columns.size() && path.range.is_one_key();
    if (const auto spatial = std::ranges::find(path.order, true, &KeyColumn::is_spatial);
        spatial != path.order.end()) {
        path.order.erase(spatial, path.order.end());
        return path;
    }
    if (index.unique || table.sharding.is_hashed() || std::ranges::any_of(index.columns, is_opaque))
        return path;
    // Entries with the same values are sorted by the key of their row.
    for (const KeyColumn& column : key_of(table))
        if (std::ranges::none_of(index.columns, [&](const IndexColumn& own) {
                return own.number == column.number && own.form != IndexColumn::Form::kComparisonKey;
            }))
            path.order.push_back(column);
    path.order_is_unique = !table.key_columns.empty();
    return path;
}

/// A partial index has only the rows that meet its predicate.
void apply_predicate(const IndexExpressions& expressions, const ConditionList& conditions,
                     const Estimator& estimator, AccessPath& path) {
    ConditionList used;
    for (std::size_t i : path.consumed) used.push_back(conditions[i]);
    for (const ExprPtr& part : expressions.predicate)
        if (!implies(used, *part)) path.selectivity *= estimator.selectivity(*part);
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        const auto is_same = [&](const ExprPtr& part) { return same_expr(*part, *conditions[i]); };
        if (std::ranges::count(path.consumed, i) == 0 &&
            std::ranges::any_of(expressions.predicate, is_same))
            path.implied.push_back(i);
    }
}

/// Adds skip scans: the index's first column has few distinct values, and the conditions start at the second.
void add_skip_paths(const LogicalScan& scan, const ConditionList& conditions,
                    const Estimator& estimator, std::vector<AccessPath>& paths) {
    if (!scan.statistics || conditions.empty()) return;
    const RangeMatcher matcher(scan, conditions, estimator);
    for (std::size_t i = 0, plain = paths.size(); i < plain; ++i) {
        const IndexDescriptor* index =
            paths[i].is_table_key ? scan.table->primary_key() : paths[i].index;
        if (!index || !paths[i].consumed.empty() || index->columns.size() < 2 ||
            scan.table->is_colocated(*index) || is_opaque(index->columns[1]) ||
            !is_decodable_key(index->columns[0].type.oid) ||
            index->columns[0].form != IndexColumn::Form::kPlain ||
            (paths[i].is_table_key &&
             (index->storage != scan.table->storage || scan.table->sharding.is_hashed())))
            continue;
        const auto first = scan.statistics->columns.find(index->columns[0].number);
        if (first == scan.statistics->columns.end() || first->second.distinct > kMaxSkips / 2.0)
            continue;
        std::vector<KeyColumn> key = key_of(*scan.table, *index, expressions_of(scan, *index));
        key.erase(key.begin());
        AccessPath path = matcher.match(std::move(key));
        if (path.consumed.empty()) continue;
        path.index = paths[i].index;
        path.is_table_key = paths[i].is_table_key;
        path.range.skips_first = true;
        path.rechecked = path.consumed;
        path.seeks = (path.seeks + 1) * (first->second.distinct + 1);
        path.order.clear();
        paths.push_back(std::move(path));
    }
}

bool is_searchable(const IndexDescriptor& index, const RelationDescriptor& table) {
    return index.valid && !index.too_new && index.storage != table.storage &&
           !is_opaque(index.columns[0]) && check_collation_versions(index).ok();
}

/// A search returns the rows in the order of the table.
void copy_table_order(const AccessPath& table_key, AccessPath& path) {
    path.order = table_key.order;
    path.order_is_unique = table_key.order_is_unique;
}

}  // namespace

std::optional<AccessPath> ordered_index_path(const LogicalScan& scan,
                                             const ConditionList& conditions,
                                             const IndexDescriptor& index,
                                             const IndexExpressions* expressions,
                                             const Estimator& estimator) {
    const RangeMatcher matcher(scan, conditions, estimator);
    std::optional<AccessPath> path = ordered_path(scan, matcher, index, expressions);
    matcher.add_spatial_bound(*path);
    if (expressions) apply_predicate(*expressions, conditions, estimator, *path);
    return path;
}

std::vector<AccessPath> single_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator) {
    const RelationDescriptor& table = *scan.table;
    const RangeMatcher matcher(scan, conditions, estimator);
    std::vector<AccessPath> paths;
    paths.push_back(table_key_path(table, matcher));
    if (std::ranges::count(scan.columns, kCtidColumn, &ScanColumn::number) > 0) {
        AccessPath place = matcher.match({{kCtidColumn, {type_oid::kTid}}});
        place.by_ctid = true;
        place.unique_lookup = place.range.is_one_key();
        place.order.clear();
        if (!place.range.equal.empty()) paths.push_back(std::move(place));
    }
    for (const IndexDescriptor& index : table.indexes) {
        if (!is_searchable(index, table)) continue;
        const IndexExpressions* expressions = expressions_of(scan, index);
        if (!has_all_matching_rows(conditions, index, expressions)) continue;
        const auto find_path = kind_of(index).path;
        if (!find_path) continue;
        std::optional<AccessPath> path = find_path(scan, conditions, index, expressions, estimator);
        if (!path) continue;
        if (path->search) copy_table_order(paths.front(), *path);
        paths.push_back(std::move(*path));
    }
    return paths;
}

void add_nearest_paths(const LogicalScan& scan, const ConditionList& conditions,
                       const OrderKey& first, const Estimator& estimator,
                       std::vector<AccessPath>& paths) {
    for (std::size_t i = 0, others = paths.size(); i < others; ++i) {
        const Expr* origin =
            paths[i].spatial_key && paths[i].range.arrays == 0 && !paths[i].range.skips_first
                ? distance_origin(scan, first, *paths[i].spatial_key)
                : nullptr;
        if (!origin) continue;
        constexpr double kSeeksToFirstRow = 20;
        const IndexDescriptor& index = *paths[i].index;
        AccessPath path = ordered_path(scan, RangeMatcher(scan, conditions, estimator), index,
                                       expressions_of(scan, index));
        path.range.shape = origin->clone();
        path.distance = first.expr;
        path.seeks = kSeeksToFirstRow;
        paths.push_back(std::move(path));
    }
    const bool is_relaxed = first.precision == OrderKey::Precision::kRelaxed;
    if (first.descending || first.nulls_first || first.expr->kind != ExprKind::kFunction) return;
    for (const IndexDescriptor& index : scan.table->indexes) {
        const IndexExpressions* expressions = expressions_of(scan, index);
        const IndexKind& kind = kind_of(index);
        const auto find_path =
            is_relaxed && kind.nearest_path ? kind.nearest_path : kind.distance_path;
        // A scan by distance reads the whole table if such a condition leaves too few rows.
        const auto searches_index = [&](const AccessPath& other) {
            return other.search && other.search->rows.index == &index;
        };
        if (!find_path || std::ranges::any_of(paths, searches_index) ||
            !is_searchable(index, *scan.table) ||
            !has_all_matching_rows(conditions, index, expressions))
            continue;
        std::optional<AccessPath> path = find_path(scan, index, expressions, first);
        if (!path) continue;
        if (expressions) apply_predicate(*expressions, conditions, estimator, *path);
        path->implied.clear();  // the scan may also read rows that are not in the index
        paths.push_back(std::move(*path));
    }
}

std::vector<AccessPath> access_paths(const LogicalScan& scan, const ConditionList& conditions,
                                     const Estimator& estimator) {
    std::vector<AccessPath> paths = single_paths(scan, conditions, estimator);
    if (std::ranges::any_of(paths, &AccessPath::unique_lookup)) return paths;
    const bool may_combine = std::ranges::count(conditions, ExprKind::kOr, &Expr::kind) > 0 ||
                             std::ranges::count_if(paths, [](const AccessPath& path) {
                                 return !path.consumed.empty();
                             }) > 1;
    add_skip_paths(scan, conditions, estimator, paths);
    if (!may_combine) return paths;
    if (std::optional<AccessPath> path = bitmap_path(scan, conditions, estimator)) {
        copy_table_order(paths.front(), *path);
        paths.push_back(std::move(*path));
    }
    return paths;
}

}  // namespace aerolith
