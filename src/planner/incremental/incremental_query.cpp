#include "planner/incremental/incremental_query.h"

#include "catalog/incremental_view.h"
#include "catalog/native_code.h"
#include "common/stack_depth.h"
#include "planner/logical/make.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns the 0A000 error for a construct that an incremental view cannot use.
Error not_incremental(std::string_view construct) {
    return error(SqlState::kFeatureNotSupported, "an incremental materialized view cannot use {}",
                 construct);
}

/// Returns why the operator is not supported, or an empty string.
std::string_view non_incremental_construct(const LogicalOp& op) {
    switch (op.kind) {
        case LogicalKind::kEmpty:
        case LogicalKind::kScan:
        case LogicalKind::kProject:
            return {};
        case LogicalKind::kValues:
            return op.as<LogicalValues>().past ? "AS OF SYSTEM TIME" : "";
        case LogicalKind::kFilter:
            return op.as<LogicalFilter>().is_barrier
                       ? "a table whose row-level security applies to its owner"
                       : "";
        case LogicalKind::kJoin:
            return op.as<LogicalJoin>().lateral &&
                           contains_operator(op.child(1), {LogicalKind::kScan})
                       ? "LATERAL or ASOF JOIN with a table on the right side"
                       : "";
        case LogicalKind::kAggregate:
            return op.as<LogicalAggregate>().grouping_sets.empty() ? "" : "grouping sets";
        case LogicalKind::kSetOperation:
            return op.as<LogicalSetOperation>().is_append()
                       ? ""
                       : "a set operation other than UNION ALL";
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            return std::ranges::all_of(op.as<LogicalSetFunction>().items,
                                       [](const SetFunctionItem& item) {
                                           return !item.function ||
                                                  item.function->spec->volatility ==
                                                      Volatility::kImmutable;
                                       })
                       ? ""
                       : "a set-returning function that is not immutable";
        case LogicalKind::kWindow:
            return "a window function";
        case LogicalKind::kSort:
            return "ORDER BY";
        case LogicalKind::kLimit:
            return "LIMIT or OFFSET";
        case LogicalKind::kDistinct:
            return "DISTINCT ON, or DISTINCT in a subquery or with a collation";
        case LogicalKind::kCte:
            return "WITH or grouping sets";
        case LogicalKind::kLockRows:
            return "a locking clause";
        case LogicalKind::kVirtualScan:
            return "a system table";
        default:
            return "rows that do not come from a table";
    }
}

/// Returns whether a stable function depends on nothing but its arguments and the time zone.
bool depends_only_on_time_zone(const Expr& node) {
    constexpr std::string_view kNames[] = {"date_trunc", "date_part", "extract",    "date",
                                           "time",       "timestamp", "timestamptz"};
    if (node.kind != ExprKind::kFunction || node.call().function->routine) return false;
    const std::string_view name = node.call().function->signature.name;
    return std::ranges::count(kNames, name) > 0 ||
           (node.call().op && name.find("timestamptz") != name.npos);
}

/// Returns whether the node calls a function that is stable only because the text of some types depends on settings, and has no
/// argument of such a type.
bool prints_only_plain_types(const Expr& node) {
    using namespace type_oid;
    constexpr std::string_view kNames[] = {"concat",
                                           "concat_ws",
                                           "format",
                                           "quote_literal",
                                           "quote_nullable",
                                           "array_to_string",
                                           "to_json",
                                           "to_jsonb",
                                           "json_build_object",
                                           "jsonb_build_object",
                                           "json_build_array",
                                           "jsonb_build_array",
                                           "anytextcat",
                                           "textanycat"};
    constexpr Oid kTypes[] = {kBool,   kInt2, kInt4, kInt8, kNumeric, kText,   kVarchar,
                              kBpchar, kName, kUuid, kJson, kJsonb,   kUnknown};
    return !node.call().function->routine &&
           std::ranges::count(kNames, node.call().function->signature.name) > 0 &&
           std::ranges::all_of(node.children, [&](const ExprPtr& argument) {
               const TypeInfo& type = type_info(argument->type.oid);
               return std::ranges::count(kTypes, type.is_array() ? type.element : type.oid) > 0;
           });
}

/// Returns whether the node is immutable if its children are.
bool is_immutable_node(const Expr& node) {
    if (node.kind == ExprKind::kFunction)
        return node.call().function->spec->volatility == Volatility::kImmutable ||
               volatility_of(node) == Volatility::kImmutable || prints_only_plain_types(node);
    if (node.kind != ExprKind::kInOut && node.kind != ExprKind::kAnyAll) return true;
    const ExprPtr alone = node.clone();
    for (ExprPtr& child : alone->children) child = make_column(0, child->type);
    return volatility_of(*alone) == Volatility::kImmutable;
}

class IncrementalChecker {
  public:
    IncrementalChecker(const LogicalOp& plan, IncrementalQuery& query)
        : query_(query), needed_(output_column_set(plan)) {}

    /// Returns the number of joined tables.
    Result<int> check(const LogicalOp& op, bool may_aggregate) {
        if (const std::string_view construct = non_incremental_construct(op); !construct.empty())
            return not_incremental(construct);
        if (op.kind == LogicalKind::kAggregate && !may_aggregate)
            return not_incremental("an aggregate below a join, a union or another aggregate");
        if (op.kind == LogicalKind::kScan) TRY(add_source(op.as<LogicalScan>()));
        for (const Expr* expr : needed_expressions(op)) TRY(check_expression(*expr));
        if (op.kind == LogicalKind::kSetFunction || op.kind == LogicalKind::kProjectSet)
            for (const SetFunctionItem& item : op.as<LogicalSetFunction>().items)
                query_.can_keep_rows |= item.function && item.function->routine;
        if (op.kind == LogicalKind::kJoin) needed_.merge(free_columns(op.child(1)));
        if (op.kind == LogicalKind::kSetOperation) {
            const auto& append = op.as<LogicalSetOperation>();
            for (const std::vector<ColumnId>& input : append.inputs)
                for (std::size_t i = 0; i < input.size(); ++i)
                    if (needed_.contains(append.columns[i].id)) needed_.insert(input[i]);
        }
        may_aggregate &= op.kind == LogicalKind::kProject || op.kind == LogicalKind::kFilter;
        int tables = op.kind == LogicalKind::kScan;
        for (const LogicalPtr& child : op.children) {
            const int below = TRY(check(*child, may_aggregate));
            tables = op.kind == LogicalKind::kJoin ? tables + below : std::max(tables, below);
        }
        return tables;
    }

  private:
    std::vector<const Expr*> needed_expressions(const LogicalOp& op) const {
        std::vector<const Expr*> exprs;
        if (op.kind == LogicalKind::kProject) {
            for (const ProjectItem& item : op.as<LogicalProject>().items)
                if (needed_.contains(item.column.id)) exprs.push_back(item.expr.get());
        } else if (op.kind != LogicalKind::kScan) {
            for_each_expr(op, [&](const Expr& expr) { exprs.push_back(&expr); });
        }
        return exprs;
    }

    Status check_expression(const Expr& expr) {
        if (contains_kind(expr, ExprKind::kSubquery))
            return not_incremental("a subquery in an expression");
        collect_columns(expr, needed_);
        const Expr* fault = nullptr;
        walk(expr, [&](const Expr& node) {
            query_.can_keep_rows |=
                (node.kind == ExprKind::kFunction && is_session_routine(*node.call().function)) ||
                (node.kind != ExprKind::kColumn && node.type.oid >= kFirstUserOid &&
                 type_info(node.type.oid).kind == 'd');
            if (is_immutable_node(node)) return;
            if (depends_only_on_time_zone(node))
                query_.uses_time_zone = true;
            else
                fault = &node;
        });
        if (!fault) return {};
        if (fault->kind != ExprKind::kFunction)
            return not_incremental("a cast or comparison that is not immutable");
        return not_incremental(fmt::format("the function {}, which is not immutable",
                                           fault->call().function->signature.name));
    }

    Status add_source(const LogicalScan& scan) {
        IncrementalQuery::Source unused;  // a partitioned table has no rows
        IncrementalQuery::Source& source =
            scan.table->partition_key ? unused : query_.sources[scan.table->oid];
        source.table = scan.table;
        ++source.scans;
        for (const ScanColumn& column : scan.columns) {
            if (!needed_.contains(column.id)) continue;
            if (column.number <= 0) return not_incremental("the system column " + column.name);
            source.columns.insert(column.number);
        }
        return {};
    }

    IncrementalQuery& query_;
    std::set<ColumnId> needed_;  // the columns that the operators above read
};

/// Checks the operators and expressions of a view's plan, and sets `query.sources` and `query.uses_time_zone`.
Status check_incremental_plan(const LogicalOp& plan, IncrementalQuery& query) {
    // A change to n joined tables needs 2^n - 1 delta plans.
    constexpr int kMaxJoinedTables = 8;
    constexpr std::size_t kMaxDepth = 200;
    if (deeper_than(plan, kMaxDepth)) return stack_depth_exceeded();
    if (TRY(IncrementalChecker(plan, query).check(plan, true)) <= kMaxJoinedTables) return {};
    return not_incremental(fmt::format("a join of more than {} tables", kMaxJoinedTables));
}

class IncrementalSplit {
  public:
    explicit IncrementalSplit(ColumnId next_column) { query_.next_column = next_column; }

    Result<IncrementalQuery> run(LogicalPtr plan, std::span<const ResultField> fields) {
        auto result = make_above<LogicalProject>(std::move(plan));
        for (const ResultField& field : fields) add(*result, make_column(field.id, field.type));
        query_.output = std::move(result);
        LogicalPtr* cut = &query_.output;
        while ((*cut)->kind == LogicalKind::kProject || (*cut)->kind == LogicalKind::kFilter)
            cut = &(*cut)->children[0];
        group_instead_of_distinct(*cut);
        TRY(check_incremental_plan(*query_.output, query_));

        query_.is_aggregated = (*cut)->kind == LogicalKind::kAggregate;
        if (!query_.is_aggregated) cut = &query_.output;
        auto groups = std::make_unique<LogicalCteScan>();
        groups->cte = IncrementalQuery::kGroupRows;
        groups->columns = typed_output_columns(**cut);
        if (query_.is_aggregated) {
            TRY(take_aggregation(static_cast<LogicalAggregate&>(**cut)));
        } else {
            for (const ResultField& field : fields) query_.group_types.push_back(field.type);
            query_.input = std::move(*cut);
        }
        query_.input_width = output_columns(*query_.input).size();
        const OutputColumn tag{query_.next_column++, "", {type_oid::kBytea}};
        groups->columns.push_back(tag);
        *cut = std::move(groups);
        for (LogicalOp* op = query_.output.get(); op != cut->get(); op = &op->child())
            if (op->kind == LogicalKind::kProject)
                static_cast<LogicalProject*>(op)->items.push_back(pass_through(tag));
        return std::move(query_);
    }

  private:
    void add(LogicalProject& project, ExprPtr expr) {
        const OutputColumn column{query_.next_column++, "", expr->type};
        project.items.push_back({column, std::move(expr)});
    }

    static void group_instead_of_distinct(LogicalPtr& plan) {
        const auto* distinct = plan->try_as<LogicalDistinct>();
        if (!distinct || distinct->first_of_sorted ||
            !std::ranges::all_of(distinct->keys,
                                 [](const ExprPtr& key) { return key->kind == ExprKind::kColumn; }))
            return;
        auto grouped = make_above<LogicalAggregate>(std::move(plan->children[0]));
        grouped->groups = pass_through(typed_output_columns(grouped->child()));
        plan = std::move(grouped);
    }

    /// Returns whether the view can store the sort key of `value`. The fields of an anonymous record are known only from
    /// its constructor.
    static bool has_storable_key(const Expr& value) {
        const TypeInfo& type = type_info(value.type.oid);
        if (type.oid != type_oid::kRecord && type.element != type_oid::kRecord)
            return type.encode_key && !contains_user_order(type.oid);
        return value.kind == ExprKind::kRow &&
               std::ranges::all_of(value.children,
                                   [](const ExprPtr& field) { return has_storable_key(*field); });
    }

    Status take_aggregation(LogicalAggregate& aggregation) {
        auto input = make_above<LogicalProject>(std::move(aggregation.children[0]));
        for (ProjectItem& group : aggregation.groups) {
            if (!has_storable_key(*group.expr))
                return not_incremental("GROUP BY a value of type " + format_type(group.expr->type));
            query_.group_types.push_back(group.expr->type);
            add(*input, std::move(group.expr));
        }
        for (AggregateItem& item : aggregation.aggregates) TRY(take_aggregate(item, *input));
        query_.input = std::move(input);
        return {};
    }

    Status take_aggregate(AggregateItem& item, LogicalProject& input) {
        using Kind = IncrementalAggregate::Kind;
        if (item.call->kind != ExprKind::kAggregate) return not_incremental("GROUPING");
        auto& call = item.call->get<AggregateCall>();
        const std::string_view name = call.function->signature.name;
        const std::optional<Kind> kind = incremental_kind(*call.function);
        if (!kind)
            return not_incremental(fmt::format("the aggregate {}", name))
                .hint(
                    "An aggregate must be built in or belong to a built-in extension, and must not "
                    "depend on the order of its input.");
        std::vector<ExprPtr>& arguments = item.call->children;
        // The key under a collation replaces the value that is only counted.
        if (*kind == Kind::kCount && call.is_distinct_by_order)
            arguments[0] = std::move(call.order.back().expr), call.order.clear();
        if (!call.order.empty() || (call.distinct && *kind == Kind::kFolded))
            return not_incremental(
                fmt::format("DISTINCT, ORDER BY or a collation in the aggregate {}", name));
        IncrementalAggregate aggregate{
            *kind, item.column.type,  call.distinct && *kind < Kind::kMin, call.function,
            {},    input.items.size()};
        for (const ExprPtr& argument : arguments) {
            const bool needs_key =
                aggregate.is_distinct || *kind == Kind::kMin || *kind == Kind::kMax;
            if (needs_key ? !has_storable_key(*argument)
                          : *kind == Kind::kFolded && argument->type.oid == type_oid::kRecord)
                return not_incremental(
                    fmt::format("{} of type {}", name, format_type(argument->type)));
            aggregate.arguments.push_back(argument->type);
        }
        if (arguments.empty() || *kind == Kind::kFolded)
            arguments.insert(arguments.begin(), make_constant(Value::boolean(true)));
        for (ExprPtr& argument : arguments) {
            if (const Type type = argument->type; call.filter)
                argument = make_expr(ExprKind::kCase, type,
                                     expr_list(call.filter->clone(), std::move(argument),
                                               make_constant(Value::null(type))));
            add(input, std::move(argument));
        }
        query_.aggregates.push_back(std::move(aggregate));
        return {};
    }

    IncrementalQuery query_;
};

}  // namespace

std::optional<IncrementalAggregate::Kind> incremental_kind(const AggregateFunction& function) {
    using Kind = IncrementalAggregate::Kind;
    constexpr std::pair<std::string_view, Kind> kKinds[] = {
        {"count", Kind::kCount}, {"sum", Kind::kSum},     {"avg", Kind::kAverage},
        {"min", Kind::kMin},     {"max", Kind::kMax},     {"bool_and", Kind::kMin},
        {"every", Kind::kMin},   {"bool_or", Kind::kMax}, {"any_value", Kind::kAnyValue}};
    const AggregateSpec& spec = *function.spec;
    // The declaration names a native aggregate even after ALTER AGGREGATE ... RENAME.
    const bool is_built_in = spec.oid < kFirstUserOid;
    if (!is_built_in && !find_native_aggregate(spec.signature)) return std::nullopt;
    const std::string_view name = spec.signature.substr(0, spec.signature.find('('));
    for (const auto& [known, kind] : kKinds)
        if (known == name) return kind;
    return spec.combine && spec.encode && !spec.ordered_set && name.find("json") == name.npos
               ? std::optional(Kind::kFolded)
               : std::nullopt;
}

bool is_exact_in_view(const Expr& aggregate) {
    using Kind = IncrementalAggregate::Kind;
    const AggregateFunction& function = *aggregate.get<AggregateCall>().function;
    const std::optional<Kind> kind = incremental_kind(function);
    return kind == Kind::kMin || kind == Kind::kMax ||
           (kind && *kind < Kind::kMin &&
            !depends_on_input_order(*function.spec, aggregate.type.oid));
}

Result<IncrementalQuery> analyze_incremental_query(BoundStatement& bound) {
    for (const TableUse& use : bound.tables) {
        const RelationDescriptor& table = *use.table;
        if (table.kind != RelationKind::kTable && table.kind != RelationKind::kView &&
            view_state_storage(table) == 0)
            return not_incremental(fmt::format(
                "\"{}\", which is not a table, a view or an incremental view", table.name));
    }
    return IncrementalSplit(bound.next_column).run(std::move(bound.plan), bound.fields);
}

}  // namespace aerolith
