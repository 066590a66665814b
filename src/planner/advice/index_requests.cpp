#include "planner/advice/index_requests.h"

#include <cmath>

#include "functions/text/collation_list.h"
#include "functions/text/text_functions.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/pattern_prefix.h"
#include "planner/logical/spatial_calls.h"
#include "planner/physical/plan.h"
#include "planner/physical/scan_costs.h"
#include "types/full_text/languages.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxRequestedKeys = 4, kMaxRequests = 16, kMaxOperandBytes = 100;
/// An index must halve a cost, and save this many microseconds.
constexpr double kMinSavedCost = 10;
/// The assumed selectivity of a condition that the index cannot use.
constexpr double kOtherConditionShare = 0.25;
/// Limits the selectivity of a search for which the planner has only a default.
constexpr double kMaxMatchingShare = 0.01;

bool is_indexable_cast(Oid type) {
    using namespace type_oid;
    return is_integer_type(type) || type == kNumeric || type == kFloat8 || type == kBool ||
           type == kUuid;
}

/// Finds the keys of one scan that expressions read. The slots of `input` begin at `first` in those expressions.
class KeyTracer {
  public:
    explicit KeyTracer(const PhysicalNode& input, std::size_t first = 0)
        : input_(input), first_(first) {}

    /// The scan of the keys that have been returned.
    const PhysicalScan* scan = nullptr;

    bool is_fixed(const Expr& expr) const {
        return !is_volatile(expr) &&
               !any_node(expr, [&](const Expr& node) { return is_own_slot(node); });
    }

    std::optional<RequestedKey> key_of(const Expr& written) {
        const Expr& expr = strip_relabels(written);
        if (is_own_slot(expr)) return key_of_slot(expr.column() - first_);
        if (is_call_of(expr, collation_function::kKey)) {
            std::optional<RequestedKey> key = key_of(*expr.children[0]);
            if (!key || !expr.children[1]->is_non_null_constant()) return std::nullopt;
            // An index would sort by the column's collation, and not by that of a COLLATE clause.
            const std::string& own = scan->table->column(key->column).collation;
            key->order = RequestedKey::Order::kCollated;
            return expr.children[1]->value().as<std::string_view>().find(own) != own.npos
                       ? key
                       : std::nullopt;
        }
        std::size_t argument = 0;
        std::optional<RequestedKey::Step> step = step_of(expr, argument);
        std::optional<RequestedKey> key = step ? key_of(*expr.children[argument]) : std::nullopt;
        if (key) key->steps.push_back(std::move(*step));
        return key && !key->sql("").empty() ? key : std::nullopt;
    }

    std::optional<RequestedKey> key_of_slot(std::size_t slot) {
        const auto position = static_cast<std::uint32_t>(slot);
        if (input_.kind == PlanKind::kGather || input_.kind == PlanKind::kProject) {
            KeyTracer below(input_.child());
            below.scan = scan;
            const auto* project = dynamic_cast<const PhysicalProject*>(&input_);
            const auto key =
                project ? below.key_of(*project->exprs[slot]) : below.key_of_slot(slot);
            scan = below.scan;
            return key;
        }
        const std::optional<ScanSlot> source =
            input_.kind == PlanKind::kScan
                ? ScanSlot{static_cast<const PhysicalScan*>(&input_), position}
                : input_.filterable_source(position);
        if (!source || (scan && source->scan != scan) || source->scan->output[source->slot] <= 0)
            return std::nullopt;
        scan = source->scan;
        return RequestedKey{scan->output[source->slot]};
    }

  private:
    bool is_own_slot(const Expr& expr) const {
        return expr.kind == ExprKind::kSlot && expr.column() >= first_ &&
               expr.column() < first_ + input_.types.size();
    }

    static std::optional<RequestedKey::Step> step_of(const Expr& expr, std::size_t& argument) {
        constexpr Oid kToTsvector = 3745;
        if (expr.kind == ExprKind::kInOut && expr.children[0]->type.oid == type_oid::kText)
            return RequestedKey::Step{.type = expr.type.oid};
        if (expr.kind != ExprKind::kFunction || expr.call().function->routine) return std::nullopt;
        const std::string name(expr.call().function->signature.name);
        if (expr.children.size() == 1) return RequestedKey::Step{name};
        if (is_call_of(expr, kToTsvector) && expr.children[0]->is_non_null_constant()) {
            const auto language =
                fts::find_language(static_cast<Oid>(expr.children[0]->value().as<std::int32_t>()));
            argument = 1;
            if (language.ok()) return RequestedKey::Step{name, std::string((*language)->name)};
        } else if (expr.call().op && expr.children[1]->is_non_null_constant() &&
                   expr.children[1]->type.oid == type_oid::kText) {
            return RequestedKey::Step{
                std::string(expr.call().op->name),
                std::string(expr.children[1]->value().as<std::string_view>())};
        }
        return std::nullopt;
    }

    const PhysicalNode& input_;
    const std::size_t first_;
};

/// The conditions on one scan that an index could use.
struct SearchableConditions {
    SearchableConditions(KeyTracer tracer, bool hides_rows)
        : keys(tracer), hides_rows_(hides_rows) {}
    SearchableConditions(const PhysicalScan& scan, bool hides_rows)
        : SearchableConditions(KeyTracer(scan), hides_rows) {
        for (const ExprPtr& condition : scan.index_conditions) add(*condition);
        for (const ExprPtr& condition : scan.filter)
            if (std::ranges::none_of(scan.index_conditions, [&](const ExprPtr& used) {
                    return same_expr(*used, *condition);
                }))
                add(*condition);
        if (range && std::ranges::count(equal, *range) > 0) range.reset();
    }

    void add(const Expr& condition) {
        using Kind = OperatorSpec::Kind;
        if (condition.kind == ExprKind::kIsNull && add_key(*condition.children[0], true)) return;
        if (condition.kind == ExprKind::kFunction && condition.children.size() == 2 &&
            !pattern_prefix(condition).empty() && add_key(*condition.children[0], false, true))
            return;
        const OperatorSpec* op =
            condition.kind == ExprKind::kAnyAll && !condition.get<AnyAllCall>().all
                ? condition.get<AnyAllCall>().op
                : called_operator(condition);
        for (std::size_t side = 0; side < 2 && condition.children.size() >= 2 &&
                                   (op || condition.kind == ExprKind::kFunction);
             ++side) {
            const Expr& tested = *condition.children[side];
            if (!keys.is_fixed(*condition.children[1 - side]) ||
                (side == 1 && condition.kind == ExprKind::kAnyAll))
                continue;
            const bool is_equality = op && op->kind == Kind::kEqual;
            const bool is_ordering =
                (op && op->kind >= Kind::kEqual && op->kind <= Kind::kGreaterEqual &&
                 op->kind != Kind::kNotEqual) ||
                subnet_side(condition) == side;
            if (is_ordering ? add_key(tested, is_equality) : add_other(condition, side, op)) return;
        }
        ++unusable;
    }

    /// Returns the request for a B-tree, which has no keys if no condition could use one.
    IndexRequest btree() const {
        IndexRequest request{keys.scan ? keys.scan->table->oid : kInvalidOid,
                             IndexRequest::Method::kBtree, equal};
        if (range) request.ordered = {*range};
        return request;
    }
    bool can_use_btree() const { return range || !equal.empty(); }

    KeyTracer keys;
    std::vector<RequestedKey> equal;
    std::optional<RequestedKey> range;
    std::optional<IndexRequest> other;  // for a GIN or GiST index
    int unusable = 0;

  private:
    bool add_key(const Expr& tested, bool is_equality, bool is_pattern = false) {
        std::optional<RequestedKey> key = keys.key_of(tested);
        if (!key || (hides_rows_ && (is_pattern || !key->steps.empty())) ||
            !type_info(tested.type.oid).encode_key)
            return false;
        if (is_pattern) key->order = RequestedKey::Order::kBytes;
        if (!is_equality) return *key == (range ? *range : range.emplace(*key));
        if (std::ranges::count(equal, *key) == 0 && equal.size() < kMaxRequestedKeys)
            equal.push_back(*key);
        return true;
    }

    bool add_other(const Expr& condition, std::size_t side, const OperatorSpec* op) {
        constexpr std::string_view kTermOperators[] = {"@>", "@@", "&&", "?", "?|", "?&", "@?"};
        const std::optional<RequestedKey> key = keys.key_of(*condition.children[side]);
        if (!key || hides_rows_ || other) return false;
        const TypeInfo& type = type_info(condition.children[side]->type.oid);
        const bool has_terms =
            type.oid == type_oid::kJsonb || type.element != kInvalidOid || type.name == "tsvector";
        if (has_terms && side == 0 && op && std::ranges::count(kTermOperators, op->name) > 0)
            other = {keys.scan->table->oid, IndexRequest::Method::kGin, {*key}};
        else if (key->steps.empty() && spatial_match(condition, side) && type.category != 'I')
            other = {keys.scan->table->oid, IndexRequest::Method::kGist, {*key}};
        unusable += other.has_value();
        return other.has_value();
    }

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
        if (saved < new_cost || !record(std::move(request), *scan.table, saved * runs)) return;
        cost = std::min(cost, new_cost);
    }

    /// The equal requests of the partitions of one table count as one.
    bool record(IndexRequest request, const RelationDescriptor& table, double saved) {
        if (saved < kMinSavedCost || table.temporary) return false;
        const Oid whole = table.partition_bound ? table.parents.front() : table.oid;
        std::size_t at = 0;
        while (at < requests.size() &&
               (wholes_[at] != whole || requests[at].method != request.method ||
                requests[at].equal != request.equal || requests[at].ordered != request.ordered))
            ++at;
        if (at == kMaxRequests) return false;
        if (at == requests.size()) {
            requests.push_back(std::move(request));
            wholes_.push_back(whole);
        }
        requests[at].saved_share += saved;
        return true;
    }

    void visit(const PhysicalNode& node, double runs) {
        const auto* loop = dynamic_cast<const PhysicalNestedLoopJoin*>(&node);
        const bool reruns = loop && !loop->correlations.empty();
        for (std::size_t i = 0; i < (loop ? 2 : node.children.size()); ++i)
            visit(node.child(i), i == 1 && reruns ? runs * node.child().rows : runs);
        if (node.kind == PlanKind::kScan) add_scan(static_cast<const PhysicalScan&>(node), runs);
        for (std::size_t side = 0; side < 2; ++side) {
            if (node.kind == PlanKind::kHashJoin)
                add_join(static_cast<const PhysicalHashJoin&>(node), side, runs);
            if (loop && !reruns) add_loop(*loop, side, runs);
        }
        if (node.kind == PlanKind::kLimit) add_limit(static_cast<const PhysicalLimit&>(node), runs);
        if (node.kind == PlanKind::kAggregate)
            add_extreme(static_cast<const PhysicalAggregate&>(node), runs);
        if (const auto* change = dynamic_cast<const PhysicalModify*>(&node))
            add_foreign_keys(*change, runs);
    }

    void add_scan(const PhysicalScan& scan, double runs) {
        if (scan.unique_lookup || scan.by_ctid || scan.distance) return;
        const SearchableConditions conditions(scan, hides_rows_);
        const double read =
            scan.expected_rows > 0 ? scan.expected_rows / std::max(1.0, scan.scanned_rows) : 1;
        IndexRequest request = conditions.btree();
        if (read < 1 && scan.index && !conditions.range)  // the scan must keep its order
            for (const IndexColumn& column :
                 std::span(scan.index->columns).subspan(scan.range.equal.size()))
                if (column.number > 0)
                    request.ordered.push_back({column.number, {}, column.descending});
        if (conditions.can_use_btree())
            add(std::move(request), scan, 0,
                search_cost(1,
                            read * scan.rows / std::pow(kOtherConditionShare, conditions.unusable),
                            scan),
                runs);
        if (conditions.other && !scan.search && !scan.range.shape) {
            const bool has_statistics = conditions.other->equal[0].steps.empty();
            const double rows = has_statistics
                                    ? scan.rows
                                    : std::min(scan.rows, scan.scanned_rows * kMaxMatchingShare);
            add(*conditions.other, scan, 0, search_cost(2, rows, scan), runs);
        }
        if (!conditions.can_use_btree() && !scan.search)
            for (const ExprPtr& condition : scan.filter)
                if (condition->kind == ExprKind::kOr)
                    add_alternatives(*condition, KeyTracer(scan), 0, 1, scan.rows, runs);
    }

    /// Requests an index for each alternative of `condition`, if all have one. The searches replace the scan and
    /// `other_cost`.
    void add_alternatives(const Expr& condition, const KeyTracer& keys, double other_cost,
                          double seeks, double rows, double runs) {
        std::vector<const Expr*> alternatives{&condition};
        if (condition.kind == ExprKind::kOr) {
            alternatives.clear();
            for (const ExprPtr& child : condition.children) alternatives.push_back(child.get());
        }
        std::vector<IndexRequest> wanted;
        const PhysicalScan* scan = nullptr;
        for (const Expr* alternative : alternatives) {
            SearchableConditions conditions(keys, hides_rows_);
            if (alternative->kind != ExprKind::kAnd) conditions.add(*alternative);
            for (const ExprPtr& part : alternative->children)
                if (alternative->kind == ExprKind::kAnd) conditions.add(*part);
            if (!(conditions.can_use_btree() || conditions.other) ||
                (scan && scan != conditions.keys.scan) || wanted.size() == kMaxRequests)
                return;
            scan = conditions.keys.scan;
            wanted.push_back(conditions.can_use_btree() ? conditions.btree() : *conditions.other);
        }
        const auto count = static_cast<double>(wanted.size());
        const double cost = search_cost(seeks * count, rows, *scan);
        if (scan->unique_lookup || scan->cost + other_cost < 2 * cost) return;
        for (IndexRequest& request : wanted)
            record(std::move(request), *scan->table,
                   (scan->cost + other_cost - cost) * runs / count);
    }

    static bool can_search(const PhysicalJoin& join, std::size_t side) {
        return join.join == JoinKind::kInner || join.join == JoinKind::kSemi ||
               (join.join != JoinKind::kFull && (side == 0) == (join.join == JoinKind::kRight));
    }

    /// Requests the index with which a nested loop would search `side`.
    void add_join(const PhysicalHashJoin& join, std::size_t side, double runs) {
        if (!can_search(join, side)) return;
        const PhysicalNode &inner = join.child(side), &outer = join.child(1 - side);
        KeyTracer keys(inner);
        IndexRequest request;
        for (const ExprPtr& expr : side == 0 ? join.left_keys : join.right_keys)
            if (const auto key = keys.key_of(*expr); key && (key->steps.empty() || !hides_rows_) &&
                                                     std::ranges::count(request.equal, *key) == 0)
                request.equal.push_back(*key);
        if (request.equal.empty() || keys.scan->unique_lookup || keys.scan->search) return;
        const PhysicalScan& scan = *keys.scan;
        request.table = scan.table->oid;
        const double matching = std::min(1.0, join.rows / inner.rows);
        add(std::move(request), scan, std::max(0.0, join.cost - inner.cost - outer.cost) / 2,
            search_cost(outer.rows, matching * scan.scanned_rows, scan), runs);
    }

    /// The same for a loop that compares all pairs of rows.
    void add_loop(const PhysicalNestedLoopJoin& join, std::size_t side, double runs) {
        if (!can_search(join, side)) return;
        const PhysicalNode &inner = join.child(side), &outer = join.child(1 - side);
        for (const ExprPtr& condition : join.conditions)
            add_alternatives(*condition, KeyTracer(inner, side == 0 ? 0 : outer.types.size()),
                             std::max(0.0, join.cost - inner.cost - outer.cost), outer.rows,
                             std::min(join.rows, inner.rows * outer.rows * kMaxMatchingShare),
                             runs);
    }

    void add_limit(const PhysicalLimit& limit, double runs) {
        constexpr double kAssumedLimit = 20;
        const PhysicalNode* below = &limit.child();
        while (below->kind == PlanKind::kLockRows || below->kind == PlanKind::kProject ||
               below->kind == PlanKind::kGather)
            below = &below->child();
        if (!limit.limit || below->kind != PlanKind::kSort) return;
        KeyTracer keys(below->child());
        const std::vector<SortKey>& order = static_cast<const PhysicalSort*>(below)->keys;
        std::vector<RequestedKey> ordered;
        for (const SortKey& key : order) {
            std::optional<RequestedKey> traced = keys.key_of(*key.expr);
            if (!traced || ordered.size() == kMaxRequestedKeys ||
                (hides_rows_ && !traced->steps.empty()))
                break;
            if (key.expr->type.oid == type_oid::kText && traced->order == RequestedKey::Order::kAny)
                traced->order = RequestedKey::Order::kBytes;
            traced->descending = key.descending != order[0].descending;
            traced->reverses_nulls = key.nulls_first != key.descending;
            ordered.push_back(std::move(*traced));
        }
        add_order(keys, std::move(ordered), below->child(), below->cost - below->child().cost,
                  limit.limit->is_non_null_constant()
                      ? static_cast<double>(limit.limit->value().as<std::int64_t>())
                      : kAssumedLimit,
                  runs);
    }

    void add_extreme(const PhysicalAggregate& total, double runs) {
        if (!total.groups.empty() || total.aggregates.size() != 1) return;
        const Expr& call = *total.aggregates[0];
        const std::string_view name = call.get<AggregateCall>().function->signature.name;
        if ((name != "min" && name != "max") || call.children.size() != 1) return;
        const auto* append = dynamic_cast<const PhysicalSetOperation*>(&total.child());
        const Expr& argument = strip_relabels(*call.children[0]);
        if (append && (!append->all || argument.kind != ExprKind::kSlot)) return;
        const std::size_t inputs = append ? append->children.size() : 1;
        for (std::size_t i = 0; i < inputs; ++i) {
            const PhysicalNode& input = append ? append->child(i) : total.child();
            KeyTracer keys(input);
            if (const auto key = append ? keys.key_of_slot(append->inputs[i][argument.column()])
                                        : keys.key_of(argument))
                add_order(keys, {*key}, input,
                          (total.cost - total.child().cost) / static_cast<double>(inputs), 1, runs);
        }
    }

    /// Requests the index that has the first `rows` rows of `input` in the order `ordered`.
    void add_order(const KeyTracer& keys, std::vector<RequestedKey> ordered,
                   const PhysicalNode& input, double sort_cost, double rows, double runs) {
        if (ordered.empty() || keys.scan->unique_lookup || keys.scan->search) return;
        const PhysicalScan& scan = *keys.scan;
        const SearchableConditions conditions(scan, hides_rows_);
        std::erase_if(ordered, [&](const RequestedKey& key) {
            return std::ranges::count(conditions.equal, key.column, &RequestedKey::column) > 0;
        });
        if (ordered.empty()) return;
        const int filters = conditions.unusable +
                            (conditions.range && conditions.range->column != ordered[0].column);
        const double read =
            rows * std::max(1.0, scan.rows / input.rows) / std::pow(kOtherConditionShare, filters);
        add({scan.table->oid, IndexRequest::Method::kBtree, conditions.equal, ordered}, scan,
            std::max(0.0, sort_cost), search_cost(1, read, scan), runs);
    }

    /// A changed key is searched in each referencing table. The plan's cost omits that, and a scan usually dominates it.
    void add_foreign_keys(const PhysicalModify& change, double runs) {
        constexpr double kAssumedScanCost = 1000;
        for (const ForeignKeyUse& use : change.referenced_by) {
            const ConstraintDescriptor& key = use.constraint();
            const auto is_searchable = [&](const IndexDescriptor& index) {
                return std::ranges::count(key.columns, index.columns[0].number) > 0;
            };
            if (change.kind == PlanKind::kInsert || key.has_period ||
                (change.kind != PlanKind::kDelete &&
                 std::ranges::find_first_of(change.given, key.referenced_columns) ==
                     change.given.end()) ||
                std::ranges::any_of(use.table->indexes, is_searchable))
                continue;
            IndexRequest request{use.table->oid};
            for (const std::int16_t column : key.columns) request.equal.push_back({column});
            record(std::move(request), *use.table, kAssumedScanCost * runs);
        }
    }

    const bool hides_rows_;
    std::vector<Oid> wholes_;  // for each request, the table or the parent of the partition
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
        } else if (name == "to_tsvector" && fts::find_language(operand).ok()) {
            text = fmt::format("to_tsvector('{}'::regconfig, {})", operand, text);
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
