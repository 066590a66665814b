#include "planner/cost/document_selectivity.h"

#include <cmath>

#include "functions/json/path/language.h"
#include "planner/logical/cast_value.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/document_path.h"
#include "planner/logical/make.h"
#include "planner/physical/parallel_safety.h"
#include "types/array/array.h"
#include "types/json/jsonb_leaves.h"

namespace aerolith {
namespace {

using PathKeys = std::vector<std::string>;

/// The share of the rows that have a path which the sample lacks, and the share of a histogram's bucket that a range
/// between two bounds covers.
constexpr double kUnseenPathShare = 0.0005, kPartOfBucket = 0.3;

/// The paths that an expression reads.
class ReadPaths {
  public:
    explicit ReadPaths(const Expr& expr) { add(expr); }

    /// Returns null unless all paths lead to the same value.
    const PathKeys* only() const { return is_single_ && longest_ ? &*longest_ : nullptr; }
    bool has_index = false;     ///< selects one element of an array, and not any
    bool has_equality = false;  ///< within a jsonpath or a containment

  private:
    void add(const PathKeys& keys) {
        if (!longest_) longest_ = keys;
        const auto [own, other] = std::ranges::mismatch(*longest_, keys);
        is_single_ &= own == longest_->end() || other == keys.end();
        if (keys.size() > longest_->size()) longest_ = keys;
    }

    void add(const Expr& expr) {
        const std::optional<DocumentUse> use = document_use(expr);
        if (!use) {
            is_single_ &= expr.kind != ExprKind::kColumn;
            for (const ExprPtr& child : expr.children)
                if (child) add(*child);
            return;
        }
        is_single_ &= operand_columns({use->path}).empty();
        PathKeys keys;
        for (const auto& [kind, operand] : use->path) {
            if (operand->type.oid != type_oid::kJsonb && operand->type.oid != type_oid::kJsonpath &&
                add_members(*operand, keys))
                continue;
            is_single_ &= operand->is_non_null_constant();
            if (!is_single_) return;
            const auto bytes = operand->value().as<std::string_view>();
            if (kind == DocumentStep::Kind::kJsonPath) {
                const JsonPathTree tree = decode_json_path(bytes);
                add(tree, tree.root, keys, keys);
            } else if (kind == DocumentStep::Kind::kContained) {
                has_equality = true;
                each_jsonb_leaf(JsonbView(bytes), [&](const JsonbLeaf& leaf) {
                    PathKeys inner = keys;
                    std::ranges::move(leaf.keys(), std::back_inserter(inner));
                    add(inner);
                });
            }
        }
        add(keys);
    }

    bool add_members(const Expr& operand, PathKeys& keys) {
        const Expr& plain = strip_relabels(operand);
        if (plain.type.oid == type_oid::kInt4) return has_index = true;
        const bool is_list = type_info(plain.type.oid).element != kInvalidOid;
        const std::optional<std::vector<Value>> list =
            is_list                        ? constant_elements(plain)
            : plain.is_non_null_constant() ? std::optional(std::vector{plain.value()})
                                           : std::nullopt;
        if (!list) return is_single_ = false;
        for (const Value& key : *list) {
            const auto text = key.as<std::string_view>();
            if (is_list && text.find_first_not_of("-0123456789") == text.npos)
                has_index = true;
            else
                keys.emplace_back(text);
        }
        return true;
    }

    void add(const JsonPathTree& tree, std::uint32_t at, const PathKeys& root, PathKeys keys) {
        using enum JsonPathKind;
        if (++jsonpath_nodes_ > kMaxJsonpathNodes) is_single_ = false;
        for (const PathKeys current = keys; at != 0 && is_single_; at = tree.nodes[at].next) {
            const JsonPathNode& node = tree.nodes[at];
            has_equality |= node.kind == kEqual;
            has_index |= node.kind == kElements;
            is_single_ &= node.kind != kAnyKey && node.kind != kLevels;
            if (node.kind == kRoot) keys = root;
            if (node.kind == kKey) add((keys.push_back(node.text), keys));
            if (node.kind != kFilter && node.kind < kAdd) continue;
            add(tree, node.left, root, node.kind == kFilter ? keys : current);
            if (node.kind != kLikeRegex) add(tree, node.right, root, current);
        }
    }

    static constexpr int kMaxJsonpathNodes = 100;
    std::optional<PathKeys> longest_;
    bool is_single_ = true;
    int jsonpath_nodes_ = 0;
};

/// Evaluates an expression of built-in functions for `count` documents. Returns nullopt for other expressions, and
/// after an error.
std::optional<Vector> evaluate_for(const Expr& expr, const Vector& documents, std::size_t count,
                                   EvalContext& eval) {
    if (expr.kind == ExprKind::kColumn) return documents;
    if (expr.is_constant()) return Vector::constant(expr.value());
    std::vector<Vector> arguments;
    for (const ExprPtr& child : expr.children) {
        std::optional<Vector> argument =
            child ? evaluate_for(*child, documents, count, eval) : std::nullopt;
        if (!argument) return std::nullopt;
        arguments.push_back(std::move(*argument));
    }
    if (expr.kind == ExprKind::kRelabel || expr.kind == ExprKind::kTypmod)
        return arguments[0].set_type(expr.type), arguments[0];
    Vector out(expr.type, count);
    if (expr.kind == ExprKind::kFunction) {
        const ScalarFunction& function = *expr.call().function;
        if (function.routine || expr.call().variadic_array ||
            function.spec->volatility == Volatility::kVolatile ||
            (function.spec->volatility == Volatility::kStable && !function.spec->format_dependent &&
             !document_use(expr)) ||
            !function.spec->kernel(eval, arguments, count, out).ok())
            return std::nullopt;
        return out;
    }
    for (std::size_t row = 0; row < count && arguments.size() == 1; ++row) {
        const bool is_null = arguments[0].is_null(row);
        if (expr.kind == ExprKind::kIsNull || expr.kind == ExprKind::kIsNotNull) {
            out.set(row, Datum::of(is_null == (expr.kind == ExprKind::kIsNull)));
        } else if (expr.kind != ExprKind::kNot &&
                   (expr.kind != ExprKind::kInOut || !parses_without_session(expr.type.oid))) {
            return std::nullopt;
        } else if (is_null) {
            out.set_null(row);
        } else if (expr.kind == ExprKind::kNot) {
            out.set(row, Datum::of(!arguments[0].at(row).as<bool>()));
        } else {
            const Result<Value> cast = cast_value(expr, arguments[0].value(row), eval.format());
            if (!cast.ok()) return std::nullopt;
            out.set_value(row, *cast);
        }
    }
    return arguments.size() == 1 ? std::optional(out) : std::nullopt;
}

const PathStatistics* find_path(const ColumnStatistics& column, const PathKeys& keys) {
    const auto found = std::ranges::find(column.paths, keys, &PathStatistics::keys);
    return found == column.paths.end() ? nullptr : &*found;
}

bool is_call_of(const Expr& expr, std::string_view name) {
    return expr.kind == ExprKind::kFunction && !expr.call().function->routine &&
           expr.call().function->signature.name == name;
}

/// Returns whether each condition holds for the common values, for the bounds of the histogram, and last for a document
/// without the path.
std::optional<std::vector<bool>> test_values(const ColumnStatistics& values,
                                             const std::vector<const Expr*>& conditions,
                                             EvalContext& eval) {
    const std::size_t count = values.common_values.size() + values.histogram.size() + 1;
    Vector documents({type_oid::kJsonb}, count);
    std::size_t row = 0;
    for (const auto* list : {&values.common_values, &values.histogram})
        for (const Value& value : *list)
            documents.data<std::string_view>()[row++] = value.as<std::string_view>();
    std::string empty;
    encode_jsonb_object({}, empty);
    documents.data<std::string_view>()[row] = empty;
    std::vector<bool> passes(count, true);
    for (const Expr* condition : conditions) {
        const std::optional<Vector> results = evaluate_for(*condition, documents, count, eval);
        if (!results) return std::nullopt;
        for (row = 0; row < count; ++row)
            passes[row] = passes[row] && !results->is_null(row) && results->at(row).as<bool>();
    }
    return passes;
}

/// Returns the fraction of a path's values that pass.
double passing_share(const ColumnStatistics& values, const std::vector<bool>& passes,
                     bool is_equality) {
    double common = 0, others = 1;
    for (std::size_t i = 0; i < values.common_values.size(); ++i) {
        common += passes[i] ? values.common_frequencies[i] : 0;
        others -= values.common_frequencies[i];
    }
    others = std::max(0.0, others);
    const auto bounds = static_cast<double>(values.histogram.size()),
               common_count = static_cast<double>(values.common_values.size());
    const auto passing = static_cast<double>(std::count(
        passes.begin() + static_cast<std::ptrdiff_t>(common_count), passes.end() - 1, true));
    const double one_value = others / std::max(1.0, values.distinct - common_count);
    if (is_equality && passing <= 1) return common > 0 ? common : one_value;
    return common +
           others * std::max(passing, common > 0 ? 0 : kPartOfBucket) / std::max(1.0, bounds);
}

std::optional<double> path_selectivity(const ColumnStatistics& column, const PathStatistics* path,
                                       const ReadPaths& read,
                                       const std::vector<const Expr*>& conditions,
                                       EvalContext& eval) {
    if (!path && column.paths.size() == PathStatistics::kMaxPaths) return std::nullopt;
    static const ColumnStatistics kNoValues;
    const Expr& first = *conditions[0];
    const bool is_equality =
        conditions.size() == 1 &&
        (read.has_equality || is_equality_call(first) || is_call_of(first, "jsonb_exists"));
    const std::optional<std::vector<bool>> passes =
        test_values(path ? path->values : kNoValues, conditions, eval);
    if (!passes)  // a parameter, for example
        return path && is_equality_call(first) && conditions.size() == 1
                   ? std::optional(path->row_fraction / std::max(1.0, path->values.distinct))
                   : std::nullopt;
    if (!path) return passes->back() ? 1 - kUnseenPathShare : kUnseenPathShare;
    const double share = std::min(1.0, passing_share(path->values, *passes, is_equality));
    // If a missing value passes, the condition is a negation, which all values of a row must meet.
    const double values = read.has_index ? 1 : path->values_per_row;
    return passes->back() ? 1 - path->row_fraction * (1 - std::pow(share, values))
                          : path->row_fraction * (1 - std::pow(1 - share, values));
}

/// Returns the condition with another second argument.
ExprPtr with_operand(const Expr& condition, Value operand) {
    ExprPtr copy = condition.clone();
    copy->children[1] = make_constant(std::move(operand));
    return copy;
}

/// Treats the values of `document @> constant` as independent.
std::optional<double> containment_selectivity(const ColumnStatistics& column, const Expr& condition,
                                              EvalContext& eval) {
    constexpr std::size_t kMaxParts = 8;
    std::vector<ExprPtr> parts;
    each_jsonb_leaf(
        JsonbView(condition.children[1]->value().as<std::string_view>()),
        [&](const JsonbLeaf& leaf) {
            if (leaf.value.is_scalar() && parts.size() < kMaxParts)
                parts.push_back(with_operand(
                    condition, Value::of<std::string_view>({type_oid::kJsonb}, leaf.document())));
        });
    if (parts.size() < 2) return std::nullopt;
    double product = 1;
    for (const ExprPtr& part : parts) {
        const std::optional<double> share = document_selectivity(column, {part.get()}, eval);
        if (!share) return std::nullopt;
        product *= *share;
    }
    return product;
}

/// Adds up the values of `field = ANY (constant)`.
std::optional<double> list_selectivity(const ColumnStatistics& column, const Expr& condition,
                                       EvalContext& eval) {
    constexpr std::size_t kMaxTested = 16;
    const auto& call = condition.get<AnyAllCall>();
    if (call.all || !call.op || call.op->kind != OperatorSpec::Kind::kEqual) return std::nullopt;
    const std::optional<std::vector<Value>> values = constant_elements(*condition.children[1]);
    if (!values || values->empty()) return std::nullopt;
    const std::size_t tested = std::min(values->size(), kMaxTested);
    double sum = 0;
    for (const Value& value : std::span(*values).first(tested)) {
        const ExprPtr equality =
            make_expr(ExprKind::kFunction, condition.type,
                      expr_list(condition.children[0]->clone(), make_constant(value)), -1,
                      FunctionCall{call.comparison, call.op});
        const std::optional<double> share = document_selectivity(column, {equality.get()}, eval);
        if (!share) return std::nullopt;
        sum += *share;
    }
    return std::min(1.0, sum * static_cast<double>(values->size()) / static_cast<double>(tested));
}

}  // namespace

const PathStatistics* find_path_statistics(const ColumnStatistics& column, const Expr& expr) {
    const ReadPaths read(expr);
    return read.only() ? find_path(column, *read.only()) : nullptr;
}

std::optional<double> document_selectivity(const ColumnStatistics& column,
                                           const std::vector<const Expr*>& conditions,
                                           EvalContext& eval) {
    const Expr& first = *conditions[0];
    if (conditions.size() == 1 && first.kind == ExprKind::kAnyAll)
        return list_selectivity(column, first, eval);
    if (conditions.size() == 1 && is_call_of(first, "jsonb_contains") &&
        first.children[1]->is_non_null_constant())
        if (const std::optional<double> share = containment_selectivity(column, first, eval))
            return share;
    const ReadPaths read(first);
    if (!read.only()) return std::nullopt;
    const PathStatistics* path = find_path(column, *read.only());
    // The operator ? also finds a string in an array.
    if (!path && is_call_of(first, "jsonb_exists"))
        path = find_path(column, {read.only()->begin(), read.only()->end() - 1});
    return path_selectivity(column, path, read, conditions, eval);
}

}  // namespace aerolith
