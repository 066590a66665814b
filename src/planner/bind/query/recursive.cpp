#include "planner/bind/query/recursive.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/query.h"
#include "planner/bind/query/search_cycle.h"
#include "planner/bind/query/set_operation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

int target_location(const ast::SelectStatement& select, std::size_t column) {
    const ast::SelectStatement* first = &select;
    while (first->set_operation != ast::SetOperation::kNone) first = first->left;
    if (column < first->targets.size()) return first->targets[column].expr->location;
    if (!first->values.empty() && column < first->values[0].size())
        return first->values[0][column]->location;
    return -1;
}

/// Rejects clauses that need the rows of all iterations before they can produce any.
Status reject_recursive_clauses(const ast::SelectStatement& select) {
    auto refuse = [](std::string_view clause, int location) -> Status {
        return error(SqlState::kFeatureNotSupported, "{} in a recursive query is not implemented",
                     clause)
            .at(location);
    };
    if (!select.order_by.empty()) return refuse("ORDER BY", select.order_by[0].expr->location);
    if (select.offset) return refuse("OFFSET", select.offset->location);
    if (select.limit) return refuse("LIMIT", select.limit->location);
    if (!select.locking.empty()) return refuse("FOR UPDATE/SHARE", -1);
    return {};
}

Result<SelectOutput> bind_recursive_union(BindContext& context, const ast::SelectStatement& select,
                                          const Scope* outer, CteBinding& binding) {
    binding.state = CteBinding::State::kInitialTerm;
    SelectOutput left = TRY(bind_select(context, *select.left, outer, true));
    binding.id = context.ctes.new_id();
    binding.columns = left.columns;
    const auto& names = binding.syntax->columns;
    for (std::size_t i = 0; i < names.size() && i < binding.columns.size(); ++i)
        binding.columns[i].name = names[i].name;
    SearchCycle extras(context, binding);
    TRY(extras.extend_first(select, left));
    binding.state = CteBinding::State::kRecursiveTerm;
    SelectOutput right = TRY(extras.bind_next(*select.right, outer));
    if (binding.self_references == 0) {
        // The query is not recursive, so both branches determine the column types. Bind it again as a plain UNION; its
        // WITH clause is already bound.
        binding.state = CteBinding::State::kInitialTerm;
        return bind_select_body(context, select, outer, true);
    }
    TRY(reject_recursive_clauses(select));
    if (QueryRecord* record = context.recorder.current()) {
        record->branches.push_back({nullptr, left.record});
        record->branches.push_back({&select, right.record});
    }
    std::vector<Type> types;
    types.reserve(left.columns.size());
    for (const OutputColumn& column : left.columns) types.push_back(column.type);
    SelectOutput output =
        TRY(combine_set_operation(context, select, std::move(left), std::move(right)));
    for (std::size_t i = 0; i < types.size(); ++i) {
        if (output.columns[i].type == types[i]) continue;
        return error(SqlState::kDatatypeMismatch,
                     "recursive query \"{}\" column {} has type {} in non-recursive term but type "
                     "{} overall",
                     binding.name, i + 1, format_type(types[i]),
                     format_type(output.columns[i].type))
            .hint("Cast the output of the non-recursive term to the correct type.")
            .at(target_location(select, i));
    }
    auto& both = output.plan->as<LogicalSetOperation>();
    auto recursive = std::make_unique<LogicalRecursive>();
    recursive->cte = binding.id;
    recursive->name = binding.name;
    recursive->all = select.all;
    recursive->columns = std::move(both.columns);
    recursive->inputs = std::move(both.inputs);
    recursive->children = std::move(both.children);
    output.plan = std::move(recursive);
    return output;
}

}  // namespace

Result<SelectOutput> bind_recursive_query(BindContext& context, const ast::SelectStatement& select,
                                          const Scope* outer, CteBinding& binding) {
    if (select.set_operation != ast::SetOperation::kUnion) {
        binding.state = CteBinding::State::kInitialTerm;
        return bind_select(context, select, outer, true);
    }
    FormRecorder::Query record(context.recorder, select);
    binding.state = CteBinding::State::kInnerWith;
    CommonTables::Clause with(context.ctes);
    TRY(with.bind(select.with, outer));
    SelectOutput output = TRY(bind_recursive_union(context, select, outer, binding));
    record.close(output);
    output.plan = with.around(std::move(output.plan));
    return output;
}

}  // namespace aerolith
