#include "planner/incremental/incremental_query.h"

#include "planner/incremental/incremental_checks.h"
#include "planner/logical/make.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<IncrementalAggregate::Kind> incremental_aggregate_kind(const AggregateCall& call) {
    using Kind = IncrementalAggregate::Kind;
    constexpr std::pair<std::string_view, Kind> kKinds[] = {
        {"count", Kind::kCount}, {"sum", Kind::kSum}, {"avg", Kind::kAverage},
        {"min", Kind::kMin},     {"max", Kind::kMax}, {"any_value", Kind::kAnyValue}};
    if (call.distinct || !call.order.empty())
        return not_incremental("DISTINCT or ORDER BY in an aggregate");
    for (const auto& [name, kind] : kKinds)
        if (name == call.function->signature.name && call.function->spec->oid < kFirstUserOid)
            return kind;
    return not_incremental(fmt::format("the aggregate {}", call.function->signature.name))
        .hint("The built-in count, sum, avg, min and max are supported.");
}

class IncrementalSplit {
  public:
    explicit IncrementalSplit(ColumnId next_column) { query_.next_column = next_column; }

    Result<IncrementalQuery> run(LogicalPtr plan, std::span<const ResultField> fields) {
        auto result = make_above<LogicalProject>(std::move(plan));
        for (const ResultField& field : fields) add(*result, make_column(field.id, field.type));
        query_.output = std::move(result);
        TRY(check_incremental_plan(*query_.output, query_));

        LogicalPtr* cut = &query_.output;
        while ((*cut)->kind == LogicalKind::kProject || (*cut)->kind == LogicalKind::kFilter)
            cut = &(*cut)->children[0];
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
        for (AggregateItem& item : aggregation.aggregates) {
            if (item.call->kind != ExprKind::kAggregate) return not_incremental("GROUPING");
            auto& call = item.call->get<AggregateCall>();
            const IncrementalAggregate::Kind kind = TRY(incremental_aggregate_kind(call));
            if ((kind == IncrementalAggregate::Kind::kMin ||
                 kind == IncrementalAggregate::Kind::kMax) &&
                !has_storable_key(*item.call->children[0]))
                return not_incremental("min or max of type " + format_type(item.column.type));
            query_.aggregates.push_back({kind, item.column.type});
            ExprPtr argument = item.call->children.empty() ? make_constant(Value::boolean(true))
                                                           : std::move(item.call->children[0]);
            if (const Type type = argument->type; call.filter)
                argument = make_expr(ExprKind::kCase, type,
                                     expr_list(std::move(call.filter), std::move(argument),
                                               make_constant(Value::null(type))));
            add(*input, std::move(argument));
        }
        query_.input = std::move(input);
        return {};
    }

    IncrementalQuery query_;
};

}  // namespace

Result<IncrementalQuery> analyze_incremental_query(BoundStatement& bound) {
    for (const TableUse& use : bound.tables) {
        const RelationDescriptor& table = *use.table;
        if (table.kind != RelationKind::kTable && table.kind != RelationKind::kView)
            return not_incremental(fmt::format("\"{}\", which is not a table or view", table.name));
    }
    return IncrementalSplit(bound.next_column).run(std::move(bound.plan), bound.fields);
}

}  // namespace aerolith
