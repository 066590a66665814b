#include "planner/advice/index_requests.h"

#include <cmath>

#include "functions/text/text_functions.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/spatial_calls.h"
#include "planner/physical/plan.h"
#include "planner/physical/scan_costs.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxRequestedKeys = 4, kMaxRequests = 16, kMaxOperandBytes = 100;
/// An index must halve a cost, and save this many microseconds.
constexpr double kMinSavedCost = 10;
/// The assumed selectivity of a condition that the index cannot use.
constexpr double kOtherConditionShare = 0.25;

bool is_indexable_cast(Oid type) {
    using namespace type_oid;
    return is_integer_type(type) || type == kNumeric || type == kFloat8 || type == kBool ||
           type == kUuid;
}

bool is_fixed_value(const Expr& expr) {
    return !contains_kind(expr, ExprKind::kSlot) && !is_volatile(expr);
}

std::optional<RequestedKey> key_of(const Expr& written, const PhysicalScan& scan) {
    const Expr& expr = strip_relabels(written);
    if (expr.kind == ExprKind::kSlot)
        return scan.output[expr.column()] > 0
                   ? std::optional(RequestedKey{scan.output[expr.column()]})
                   : std::nullopt;
    RequestedKey::Step step;
    if (expr.kind == ExprKind::kInOut && expr.children[0]->type.oid == type_oid::kText) {
        step.type = expr.type.oid;
    } else if (expr.kind != ExprKind::kFunction || expr.call().function->routine) {
        return std::nullopt;
    } else if (expr.children.size() == 1) {
        step.name = expr.call().function->signature.name;
    } else if (expr.call().op && expr.children[1]->is_non_null_constant() &&
               expr.children[1]->type.oid == type_oid::kText) {
        step = {std::string(expr.call().op->name),
                std::string(expr.children[1]->value().as<std::string_view>())};
    } else {
        return std::nullopt;
    }
    std::optional<RequestedKey> key = key_of(*expr.children[0], scan);
    if (key) key->steps.push_back(std::move(step));
    return key && !key->sql("c").empty() ? key : std::nullopt;
}

/// The conditions of a scan that an index could use.
struct SearchableConditions {
    SearchableConditions(const PhysicalScan& scan, bool hides_rows)
        : scan_(scan), hides_rows_(hides_rows) {
        for (const ExprPtr& condition : scan.index_conditions) add(*condition);
        for (const ExprPtr& condition : scan.filter)
            if (std::ranges::none_of(scan.index_conditions, [&](const ExprPtr& used) {
                    return same_expr(*used, *condition);
                }))
                add(*condition);
        if (range && std::ranges::count(equal, *range) > 0) range.reset();
    }

    std::vector<RequestedKey> equal;
    std::optional<RequestedKey> range;
    std::optional<IndexRequest> other;  // for a GIN or GiST index
    int unusable = 0;

  private:
    void add(const Expr& condition) {
        using Kind = OperatorSpec::Kind;
        if (condition.kind == ExprKind::kIsNull && add_key(*condition.children[0], true)) return;
        const OperatorSpec* op =
            condition.kind == ExprKind::kAnyAll && !condition.get<AnyAllCall>().all
                ? condition.get<AnyAllCall>().op
                : called_operator(condition);
        for (std::size_t side = 0; side < 2 && condition.children.size() >= 2 &&
                                   (op || condition.kind == ExprKind::kFunction);
             ++side) {
            const Expr& tested = *condition.children[side];
            if (!is_fixed_value(*condition.children[1 - side]) ||
                (side == 1 && condition.kind == ExprKind::kAnyAll))
                continue;
            const bool is_ordering = op && op->kind >= Kind::kEqual &&
                                     op->kind <= Kind::kGreaterEqual && op->kind != Kind::kNotEqual;
            if (is_ordering ? add_key(tested, op->kind == Kind::kEqual)
                            : add_other(condition, side, op))
                return;
        }
        ++unusable;
    }

    bool add_key(const Expr& tested, bool is_equality) {
        const std::optional<RequestedKey> key = key_of(tested, scan_);
        if (!key || (hides_rows_ && !key->steps.empty()) || !type_info(tested.type.oid).encode_key)
            return false;
        if (!is_equality) return *key == (range ? *range : range.emplace(*key));
        if (std::ranges::count(equal, *key) == 0 && equal.size() < kMaxRequestedKeys)
            equal.push_back(*key);
        return true;
    }

    bool add_other(const Expr& condition, std::size_t side, const OperatorSpec* op) {
        const std::optional<RequestedKey> key = key_of(*condition.children[side], scan_);
        if (!key || !key->steps.empty() || hides_rows_ || other) return false;
        const TypeInfo& type = type_info(condition.children[side]->type.oid);
        const bool has_terms =
            type.oid == type_oid::kJsonb || type.element != kInvalidOid || type.name == "tsvector";
        if (has_terms && side == 0 && op &&
            (op->name == "@>" || op->name == "@@" || op->name == "&&" || op->name == "?"))
            other = {scan_.table->oid, IndexRequest::Method::kGin, {*key}};
        else if (spatial_match(condition, side) && type.category != 'I')
            other = {scan_.table->oid, IndexRequest::Method::kGist, {*key}};
        unusable += other.has_value();
        return other.has_value();
    }

    const PhysicalScan& scan_;
    const bool hides_rows_;
};

class RequestFinder {
  public:
    explicit RequestFinder(const PhysicalPlan& plan) : hides_rows_(plan.hides_rows) {
        constexpr double kCorrelatedRuns = 10;
        visit(*plan.root, 1);
        for (const auto& subquery : plan.subqueries)
            visit(*subquery->plan, subquery->constant ? 1 : kCorrelatedRuns);
        double saved = 0;
        for (const IndexRequest& request : requests) saved += request.saved_share;
        for (IndexRequest& request : requests)
            request.saved_share /= std::max({plan.root->cost, plan.cost / 2, saved * 1.01});
    }

    std::vector<IndexRequest> requests;

  private:
    static double search_cost(double seeks, double rows, const PhysicalScan& scan) {
        return seeks * kSeekCost + rows * (kRowCost + row_fetch_cost(scan.scanned_rows));
    }

    /// A request saves only what the earlier ones for the same scan have not.
    void add(IndexRequest request, const PhysicalScan& scan, double other_cost, double new_cost,
             double runs) {
        double& cost = costs_.try_emplace(&scan, scan.cost).first->second;
        const double saved = cost + other_cost - new_cost;
        if (saved * runs < kMinSavedCost || saved < new_cost || scan.table->temporary ||
            requests.size() == kMaxRequests)
            return;
        request.saved_share = saved * runs;
        requests.push_back(std::move(request));
        cost = std::min(cost, new_cost);
    }

    void visit(const PhysicalNode& node, double runs) {
        const bool loops = node.kind == PlanKind::kNestedLoopJoin &&
                           !static_cast<const PhysicalNestedLoopJoin&>(node).correlations.empty();
        for (std::size_t i = 0;
             i < (node.kind == PlanKind::kNestedLoopJoin ? 2 : node.children.size()); ++i)
            visit(node.child(i), i == 1 && loops ? runs * node.child().rows : runs);
        if (node.kind == PlanKind::kScan) add_scan(static_cast<const PhysicalScan&>(node), runs);
        if (node.kind == PlanKind::kHashJoin)
            for (std::size_t side = 0; side < 2; ++side)
                add_join(static_cast<const PhysicalHashJoin&>(node), side, runs);
        if (const auto* sort = dynamic_cast<const PhysicalSort*>(&node); sort && sort->limit) {
            constexpr double kAssumedLimit = 20;
            add_order(node, sort->keys,
                      sort->limit->is_non_null_constant()
                          ? static_cast<double>(sort->limit->value().as<std::int64_t>())
                          : kAssumedLimit,
                      runs);
        }
        if (const auto* total = dynamic_cast<const PhysicalAggregate*>(&node);
            total && total->groups.empty() && total->aggregates.size() == 1) {
            const Expr& call = *total->aggregates[0];
            const std::string_view name = call.get<AggregateCall>().function->signature.name;
            std::vector<SortKey> keys;
            if ((name == "min" || name == "max") && call.children.size() == 1)
                keys.push_back({call.children[0]->clone()});
            add_order(node, keys, 1, runs);
        }
    }

    void add_scan(const PhysicalScan& scan, double runs) {
        if (scan.unique_lookup || scan.by_ctid || scan.distance) return;
        const SearchableConditions conditions(scan, hides_rows_);
        const double read =
            scan.expected_rows > 0 ? scan.expected_rows / std::max(1.0, scan.scanned_rows) : 1;
        IndexRequest request{scan.table->oid, IndexRequest::Method::kBtree, conditions.equal};
        if (conditions.range) request.ordered = {*conditions.range};
        if (read < 1 && scan.index && !conditions.range)  // the scan must keep its order
            for (const IndexColumn& column :
                 std::span(scan.index->columns).subspan(scan.range.equal.size()))
                if (column.number > 0)
                    request.ordered.push_back({column.number, {}, column.descending});
        if (!conditions.equal.empty() || conditions.range)
            add(std::move(request), scan, 0,
                search_cost(1,
                            read * scan.rows / std::pow(kOtherConditionShare, conditions.unusable),
                            scan),
                runs);
        if (conditions.other && !scan.search && !scan.range.shape)
            add(*conditions.other, scan, 0, search_cost(2, scan.rows, scan), runs);
    }

    /// Returns the key of a scan that an expression over the slots of `input` reads, if it is a plain column of `scan` or
    /// that is null. Sets `scan`.
    static std::optional<RequestedKey> traced_key(const Expr& expr, const PhysicalNode& input,
                                                  const PhysicalScan*& scan) {
        const Expr& slot = strip_relabels(expr);
        const std::optional<ScanSlot> source =
            slot.kind == ExprKind::kSlot ? input.filterable_source(slot.column()) : std::nullopt;
        if (!source || (scan && source->scan != scan) || source->scan->output[source->slot] <= 0)
            return std::nullopt;
        scan = source->scan;
        return RequestedKey{scan->output[source->slot]};
    }

    /// Requests the index with which a nested loop would search `side`.
    void add_join(const PhysicalHashJoin& join, std::size_t side, double runs) {
        if (join.join == JoinKind::kFull ||
            (join.join != JoinKind::kInner && join.join != JoinKind::kSemi &&
             (side == 0) != (join.join == JoinKind::kRight)))
            return;
        const PhysicalNode &inner = join.child(side), &outer = join.child(1 - side);
        const PhysicalScan* scan = nullptr;
        IndexRequest request;
        for (const ExprPtr& expr : side == 0 ? join.left_keys : join.right_keys)
            if (const auto key = traced_key(*expr, inner, scan);
                key && std::ranges::count(request.equal, *key) == 0)
                request.equal.push_back(*key);
        if (!scan) return;
        request.table = scan->table->oid;
        const double matching = std::min(1.0, join.rows / inner.rows);
        add(std::move(request), *scan, std::max(0.0, join.cost - inner.cost - outer.cost) / 2,
            search_cost(outer.rows, matching * scan->scanned_rows, *scan), runs);
    }

    /// Requests the index that has the first `rows` rows of the node's child in the order `keys`.
    void add_order(const PhysicalNode& node, const std::vector<SortKey>& keys, double rows,
                   double runs) {
        const PhysicalScan* scan = nullptr;
        std::vector<RequestedKey> ordered;
        for (const SortKey& key : keys) {
            std::optional<RequestedKey> traced = traced_key(*key.expr, node.child(), scan);
            if (!traced || key.nulls_first != key.descending || ordered.size() == kMaxRequestedKeys)
                break;
            traced->descending = key.descending != keys[0].descending;
            ordered.push_back(std::move(*traced));
        }
        if (ordered.empty()) return;
        const SearchableConditions conditions(*scan, hides_rows_);
        std::erase_if(ordered, [&](const RequestedKey& key) {
            return std::ranges::count(conditions.equal, key.column, &RequestedKey::column) > 0;
        });
        if (ordered.empty()) return;
        const int filters = conditions.unusable +
                            (conditions.range && conditions.range->column != ordered[0].column);
        const double read = rows * std::max(1.0, scan->rows / node.child().rows) /
                            std::pow(kOtherConditionShare, filters);
        add({scan->table->oid, IndexRequest::Method::kBtree, conditions.equal, ordered}, *scan,
            std::max(0.0, node.cost - node.child().cost), search_cost(1, read, *scan), runs);
    }

    const bool hides_rows_;
    std::map<const PhysicalScan*, double> costs_;  // with the requests so far
};

}  // namespace

std::string RequestedKey::sql(std::string_view column_name) const {
    std::string text = quoted_name(column_name);
    for (const auto& [name, operand, type] : steps) {
        if (name == "lower" || name == "upper") {
            text = fmt::format("{}({})", name, text);
        } else if ((name == "->" || name == "->>") && operand.size() <= kMaxOperandBytes) {
            text = fmt::format("({} {} ", text, name);
            quote_literal(operand, text);
            text += ')';
        } else if (name.empty() && is_indexable_cast(type)) {
            text = fmt::format("({}::{})", text, format_type({type}));
        } else {
            return {};
        }
    }
    return text;
}

std::vector<IndexRequest> index_requests(const PhysicalPlan& plan) {
    return RequestFinder(plan).requests;
}

}  // namespace aerolith
