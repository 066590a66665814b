#include "executor/rows/index_keys.h"

#include "planner/bind/binder.h"
#include "planner/physical/mobility.h"

namespace aerolith {

Result<IndexKeys::Index*> IndexKeys::prepare(const IndexDescriptor& index) {
    for (auto& known : indexes_) {
        if (known->oid == index.oid) return known.get();
    }
    // Stored trees resolve no names, so the search path is empty.
    static const Catalog nothing;
    Parser parser;
    BindEnvironment environment{
        context_.catalog ? *context_.catalog : nothing, {}, {}, context_.eval, parser};
    environment.role = context_.role != kInvalidOid ? context_.role : table_->owner;
    environment.database_oid = context_.database;
    environment.constrained_tables = {table_->oid};
    ParameterTypes parameters({}, false);
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table_->columns) {
        if (!column.dropped)
            row.push_back(
                {column.number, static_cast<ColumnId>(row.size() + 1), column.name, column.type});
    }
    const auto bind = [&] {
        return Binder(environment, parameters).bind_index(*table_, index, row);
    };
    auto made = std::make_unique<Index>();
    Result<IndexExpressions> as_role = bind();
    if (!as_role.ok() && as_role.error().state() == SqlState::kInsufficientPrivilege) {
        made->denial = as_role.take_error();
        environment.role = kBootstrapRole;
    }
    IndexExpressions bound = TRY(made->denial ? bind() : std::move(as_role));
    made->oid = index.oid;
    auto evaluator = [&](ExprPtr expr) {
        rewrite(expr, [](ExprPtr& node) {
            if (node->kind != ExprKind::kColumn) return;
            node->kind = ExprKind::kSlot;
            node->payload.emplace<ColumnId>(node->column() - 1);
        });
        made->exprs.push_back(std::move(expr));
        return make_evaluator(*made->exprs.back(), context_);
    };
    for (ExprPtr& column : bound.columns) {
        if (column) made->columns.push_back(evaluator(std::move(column)));
    }
    for (ExprPtr& condition : bound.predicate)
        made->predicate.push_back(evaluator(std::move(condition)));
    indexes_.push_back(std::move(made));
    return indexes_.back().get();
}

bool IndexKeys::runs_anywhere(const IndexDescriptor& index) {
    if (!has_expressions(index)) return true;
    const Result<Index*> prepared = prepare(index);
    return prepared.ok() && all_run_anywhere((*prepared)->exprs);
}

Result<IndexKeys::Values> IndexKeys::compute(const IndexDescriptor& index, const Chunk& rows,
                                             std::size_t row) {
    Values out;
    if (!has_expressions(index)) return out;
    Index* prepared = TRY(prepare(index));
    if (prepared->denial && !is_deleted_) return prepared->denial->clone();
    Chunk one = rows;
    one.select(std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(row)}));
    for (const EvaluatorPtr& condition : prepared->predicate) {
        Vector truth = TRY(condition->evaluate(one));
        if (truth.is_null(0) || !truth.at(0).as<bool>()) {
            out.included = false;
            return out;
        }
    }
    for (const EvaluatorPtr& column : prepared->columns)
        out.values.push_back(TRY(column->evaluate(one)).value(0));
    return out;
}

}  // namespace aerolith
