// A window gives each group its neighbors, and a set-returning function then yields the group's own bucket and the missing
// ones after it. The first group also yields those before it.
#include "planner/bind/query/gap_fill.h"

#include "catalog/native_code.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/gap_rows.h"
#include "planner/bind/query/select_level.h"
#include "planner/logical/carry_forward.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

constexpr std::string_view kGapFill = "time_bucket_gapfill";
constexpr Oid kLagFunction = 3106, kLeadFunction = 3109;

bool calls_native(const Expr& expr, std::string_view name) {
    const Routine* routine =
        expr.kind == ExprKind::kFunction ? expr.call().function->routine : nullptr;
    return routine && routine->native && routine->native->name() == name;
}

ExprPtr choose_by(ExprPtr condition, ExprPtr then, ExprPtr otherwise = nullptr) {
    const Type type = then->type;
    if (!otherwise) otherwise = make_constant(Value::null(type));
    return make_expr(ExprKind::kCase, type,
                     expr_list(std::move(condition), std::move(then), std::move(otherwise)));
}

class GapFiller {
  public:
    GapFiller(BindContext& context, SelectLevel& level, const LogicalAggregate& aggregate,
              const ProjectItem& bucket)
        : context_(context),
          level_(level),
          aggregate_(aggregate),
          bucket_(bucket),
          call_(*bucket.expr) {
        for (const ProjectItem& group : aggregate.groups)
            if (&group != &bucket) window_.partition.push_back(make_column(group.column));
        window_.order.push_back({make_column(bucket.column)});
    }

    Status run() {
        SetFunctionItem rows{&gap_rows_function()};
        rows.columns = {new_column_(bucket_.column.type), new_column_({type_oid::kInt4})};
        filled_ = rows.columns[0];
        place_ = rows.columns[1];
        std::vector<ExprPtr> bounds = TRY(bind_bounds());
        // Without other keys, an empty input still has all buckets.
        is_present_ = new_column_({type_oid::kBool});
        level_.plan =
            with_column(std::move(level_.plan), {is_present_, make_constant(Value::boolean(true))});
        if (window_.partition.empty())
            level_.plan = make_join(JoinKind::kLeft, std::make_unique<LogicalEmpty>(),
                                    std::move(level_.plan), {});
        neighbors_->window = window_.clone();
        next_ =
            add_window_call(*neighbors_, kLeadFunction, make_column(bucket_.column), new_column_);
        const OutputColumn previous =
            add_window_call(*neighbors_, kLagFunction, make_column(is_present_), new_column_);
        for (ProjectItem& target : level_.targets) TRY(replace_in_target(target.expr));
        put_on_top(std::move(neighbors_), level_.plan);
        const bool has_zone = call_.children.size() == 5;
        rows.arguments = expr_list(
            call_.children[0]->clone(),
            has_zone ? call_.children[2]->clone() : make_constant(Value::null({type_oid::kText})),
            make_column(is_present_), make_column(previous), make_column(bucket_.column),
            make_column(next_));
        std::ranges::move(bounds, std::back_inserter(rows.arguments));
        auto expanded = std::make_unique<LogicalSetFunction>(LogicalKind::kProjectSet);
        expanded->items.push_back(std::move(rows));
        put_on_top(std::move(expanded), level_.plan);
        return {};
    }

  private:
    /// Returns pairs of an OperatorSpec::Kind and a value with which the times are compared.
    Result<std::vector<ExprPtr>> bind_bounds() const {
        using Kind = OperatorSpec::Kind;
        std::vector<ExprPtr> bounds;
        for (std::size_t i = 0; i + 2 < call_.children.size(); ++i)
            if (i != 1 && !reads_no_columns(*call_.children[i]))
                return invalid(i == 0 ? "bucket_width" : "timezone");
        for (const bool is_start : {true, false}) {
            const Expr& given = *call_.children[call_.children.size() - 1 - is_start];
            if (!reads_no_columns(given) &&
                reads_any_of(given, output_column_set(aggregate_.child())))
                return invalid(is_start ? "start" : "finish");
            std::vector<std::pair<Kind, const Expr*>> found{
                {is_start ? Kind::kGreaterEqual : Kind::kLess, &given}};
            if (given.is_null_constant() ||
                (!given.children.empty() && given.children[0]->is_null_constant()))
                found = bounds_in_where(is_start);
            if (found.empty())
                return error(SqlState::kInvalidParameterValue,
                             "missing time_bucket_gapfill argument: could not infer {} from WHERE "
                             "clause",
                             is_start ? "start" : "finish")
                    .hint("Specify start and finish as arguments or in the WHERE clause.");
            for (const auto& [kind, value] : found) {
                bounds.push_back(make_constant(Value::int4(static_cast<std::int32_t>(kind))));
                bounds.push_back(TRY(context_.coercer.coerce(
                    value->clone(), {bucket_.column.type.oid}, CastContext::kExplicit)));
            }
        }
        return bounds;
    }

    std::vector<std::pair<OperatorSpec::Kind, const Expr*>> bounds_in_where(bool is_start) const {
        using Kind = OperatorSpec::Kind;
        std::vector<std::pair<Kind, const Expr*>> found;
        const auto* where = aggregate_.child().try_as<LogicalFilter>();
        if (!where || where->is_barrier) return found;
        const std::set<ColumnId> input = output_column_set(*where);
        const Expr* time = call_.children[1].get();
        // The call may have widened an integer column, which the conditions compare as it is.
        if (time->children.size() == 1 && time->children[0]->kind == ExprKind::kColumn &&
            time->kind == ExprKind::kFunction && !time->call().function->routine &&
            time->call().function->signature.name == type_info(time->type.oid).name &&
            (time->children[0]->type.oid == type_oid::kInt2 ||
             time->children[0]->type.oid == type_oid::kInt4))
            time = time->children[0].get();
        for (const ExprPtr& condition : where->conditions) {
            const OperatorSpec* op = called_operator(*condition);
            if (!op || condition->children.size() != 2) continue;
            const std::size_t side = same_expr(*condition->children[1], *time);
            const Expr& value = *condition->children[1 - side];
            const Kind kind = side ? mirrored(op->kind) : op->kind,
                       as_start = is_start ? kind : mirrored(kind);
            if (same_expr(*condition->children[side], *time) && !reads_any_of(value, input) &&
                !is_volatile(value) &&
                (as_start == Kind::kGreater || as_start == Kind::kGreaterEqual))
                found.emplace_back(kind, &value);
        }
        return found;
    }

    Error invalid(std::string_view argument) const {
        return error(SqlState::kFeatureNotSupported,
                     "invalid time_bucket_gapfill argument: {} must be a simple expression",
                     argument)
            .at(call_.location);
    }

    ExprPtr is_at(GapPlace place) const {
        return make_comparison("=", make_column(place_),
                               make_constant(Value::int4(static_cast<std::int32_t>(place))));
    }

    /// Makes an expression over the groups read the filled rows instead.
    void read_filled_rows(ExprPtr& expr) const {
        std::vector<ProjectItem> items;
        items.push_back({bucket_.column, make_column(filled_)});
        for (const AggregateItem& item : aggregate_.aggregates)
            items.push_back(
                {item.column, choose_by(is_at(GapPlace::kGroup), make_column(item.column))});
        LogicalFilter holder;
        holder.conditions.push_back(std::move(expr));
        substitute_items(holder, items);
        expr = std::move(holder.conditions[0]);
    }

    /// Returns a column of the groups with the value of `expr`.
    OutputColumn computed(ExprPtr expr) {
        const OutputColumn column = new_column_(expr->type);
        level_.plan = with_column(std::move(level_.plan), {column, std::move(expr)});
        return column;
    }

    Result<ExprPtr> last_observation(Expr& call) {
        const Expr& skips_nulls = *call.children[2];
        if (!skips_nulls.is_constant())
            return not_supported("a value of treat_null_as_missing that is not a literal",
                                 call.location);
        OutputColumn value = computed(std::move(call.children[0]));
        ExprPtr before = TRY(context_.coercer.coerce(std::move(call.children[1]), value.type,
                                                     CastContext::kImplicit));
        read_filled_rows(before);
        if (skips_nulls.is_null_constant() || !skips_nulls.value().as<bool>())
            return choose_by(is_at(GapPlace::kBefore), std::move(before), make_column(value));
        value = carry_forward(level_.plan, window_, make_column(value),
                              expr_list(make_column(value)), new_column_)[0];
        return choose_by(
            make_connective(ExprKind::kOr,
                            expr_list(is_at(GapPlace::kBefore),
                                      make_predicate(ExprKind::kIsNull, make_column(value)))),
            std::move(before), make_column(value));
    }

    Result<ExprPtr> interpolation(Expr& call) {
        if (!call.children[1]->is_null_constant() || !call.children[2]->is_null_constant())
            return not_supported("the arguments prev and next of interpolate", call.location);
        const OutputColumn value = computed(std::move(call.children[0]));
        const OutputColumn following =
            add_window_call(*neighbors_, kLeadFunction, make_column(value), new_column_);
        ExprPtr between = make_function_call(
            {&interpolate_function()}, value.type,
            expr_list(make_column(value), make_column(following), make_column(bucket_.column),
                      make_column(next_), make_column(filled_)));
        return choose_by(is_at(GapPlace::kGroup), make_column(value),
                         choose_by(is_at(GapPlace::kAfter), std::move(between)));
    }

    Status replace_in_target(ExprPtr& target) {
        std::vector<ProjectItem> fills;
        Status status;
        rewrite(target, [&](ExprPtr& node) {
            const bool is_locf = calls_native(*node, "locf");
            if (!status.ok() || (!is_locf && !calls_native(*node, "interpolate"))) return;
            const auto is_filled = [&](const ProjectItem& fill) {
                return reads_any_of(*node, {fill.column.id});
            };
            Result<ExprPtr> fill = find_kind(*node, {ExprKind::kWindow, ExprKind::kSetFunction}) ||
                                           std::ranges::any_of(fills, is_filled)
                                       ? not_supported(
                                             "a window function, set-returning function or gap "
                                             "filling in the arguments of locf or interpolate",
                                             node->location)
                                   : is_locf ? last_observation(*node)
                                             : interpolation(*node);
            if (!fill.ok()) return void(status = fill.take_error());
            fills.push_back({new_column_((*fill)->type), std::move(*fill)});
            node = make_column(fills.back().column);
        });
        TRY(std::move(status));
        read_filled_rows(target);
        substitute_items(target, fills);
        return {};
    }

    BindContext& context_;
    SelectLevel& level_;
    const LogicalAggregate& aggregate_;
    const ProjectItem& bucket_;
    const Expr& call_;
    const NewColumn new_column_ = [this](Type type) { return context_.new_output("", type); };
    WindowSpecification window_;
    std::unique_ptr<LogicalWindow> neighbors_ = std::make_unique<LogicalWindow>();
    OutputColumn is_present_, next_;  // of a group
    OutputColumn filled_, place_;     // of a result row
};

}  // namespace

Status fill_gaps(BindContext& context, SelectLevel& level) {
    const LogicalOp& top =
        level.plan->kind == LogicalKind::kFilter ? level.plan->child() : *level.plan;
    const auto& aggregate = top.as<LogicalAggregate>();
    const ProjectItem* bucket = nullptr;
    for (const ProjectItem& group : aggregate.groups) {
        if (!any_node(*group.expr, [](const Expr& node) { return calls_native(node, kGapFill); }))
            continue;
        if (bucket)
            return Error(SqlState::kFeatureNotSupported,
                         "multiple time_bucket_gapfill calls not allowed")
                .at(group.expr->location);
        if (!calls_native(*group.expr, kGapFill))
            return Error(SqlState::kFeatureNotSupported,
                         "no top level time_bucket_gapfill in group by clause")
                .at(group.expr->location);
        bucket = &group;
    }
    return bucket ? GapFiller(context, level, aggregate, *bucket).run() : Status();
}

Status refuse_gap_fill(const SelectLevel& level) {
    for (const ProjectItem& group : level.groups)
        if (any_node(*group.expr, [](const Expr& node) { return calls_native(node, kGapFill); }))
            return not_supported("time_bucket_gapfill with grouping sets", group.expr->location);
    return {};
}

}  // namespace aerolith
