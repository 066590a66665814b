#include "planner/bind/query/common_tables.h"

#include "common/scoped_value.h"
#include "parser/ast/select.h"
#include "planner/bind/change/change.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/query.h"
#include "planner/bind/query/search_cycle.h"
#include "planner/bind/query/select_output.h"
#include "planner/bind/query/set_operation.h"
#include "planner/logical/make.h"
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

/// Binds one query of a WITH RECURSIVE clause. Whether it is recursive is known only after its second term is bound; if
/// it does not reference itself, it is bound as an ordinary query.
/// The non-recursive term defines the columns and the initial rows; the recursive term reads the rows of the previous
/// iteration.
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

Error not_a_recursive_union(const CteBinding& binding) {
    return error(SqlState::kInvalidRecursion,
                 "recursive query \"{}\" does not have the form non-recursive-term UNION [ALL] "
                 "recursive-term",
                 binding.name);
}

Error recursive_change(const CteBinding& binding) {
    return error(SqlState::kInvalidRecursion,
                 "recursive query \"{}\" must not contain data-modifying statements", binding.name)
        .at(binding.syntax->location);
}

Error name_repeated(const ast::CommonTableExpr& syntax) {
    return error(SqlState::kDuplicateAlias, "WITH query name \"{}\" specified more than once",
                 syntax.name)
        .at(syntax.location);
}

}  // namespace

Status CommonTables::bind_with(const ast::WithClause& with, const Scope* outer,
                               std::vector<LogicalPtr>& definitions) {
    WithFrame frame{with, outer, known_.visible.size(), {}, definitions};
    for (const ast::CommonTableExpr& syntax : with.expressions) {
        for (const CteBinding* other : frame.bindings) {
            if (other->name == syntax.name) return name_repeated(syntax);
        }
        auto binding = std::make_unique<CteBinding>();
        binding->name = syntax.name;
        binding->syntax = &syntax;
        binding->query_depth = query_depth_;
        frame.bindings.push_back(binding.get());
        storage_.push_back(std::move(binding));
    }
    // With RECURSIVE, all queries of the clause see each other. Otherwise each sees only the preceding ones.
    if (with.recursive)
        known_.visible.insert(known_.visible.end(), frame.bindings.begin(), frame.bindings.end());
    known_.frames.push_back(&frame);
    Status status;
    for (CteBinding* binding : frame.bindings) {
        if (binding->state == CteBinding::State::kPending)
            status = bind_common_table(frame, *binding);
        if (!status.ok()) break;
        if (!with.recursive) known_.visible.push_back(binding);
    }
    known_.frames.pop_back();
    for (const CteBinding* binding : frame.bindings) {
        if (QueryRecord* record = context_.recorder.current())
            record->ctes.push_back(binding->record);
    }
    return status;
}

/// Binds a WITH RECURSIVE query on demand when it is referenced before its turn, in the context of its own clause.
Status CommonTables::bind_pending_cte(CteBinding& binding, int location) {
    for (std::size_t i = known_.frames.size(); i-- > 0;) {
        WithFrame& frame = *known_.frames[i];
        if (std::ranges::find(frame.bindings, &binding) == frame.bindings.end()) continue;
        std::vector<CteBinding*> visible(
            known_.visible.begin(),
            known_.visible.begin() + static_cast<std::ptrdiff_t>(frame.hidden));
        visible.insert(visible.end(), frame.bindings.begin(), frame.bindings.end());
        const ScopedValue of_clause(known_.visible, std::move(visible));
        const ScopedValue recursion(recursion_, RecursionContext::kAllowed);
        return bind_common_table(frame, binding);
    }
    return not_a_recursive_union(binding).at(location);
}

Status CommonTables::bind_common_table(WithFrame& frame, CteBinding& binding) {
    const ast::CommonTableExpr& syntax = *binding.syntax;
    SelectOutput output = TRY(bind_cte_query(frame, binding));
    if ((syntax.search || syntax.cycle) && binding.self_references == 0)
        return Error(SqlState::kSyntaxError, "WITH query is not recursive").at(syntax.location);
    if (syntax.columns.size() > output.columns.size() - binding.added_columns) {
        return error(SqlState::kInvalidColumnReference,
                     "WITH query \"{}\" has {} columns available but {} columns specified",
                     syntax.name, output.columns.size() - binding.added_columns,
                     syntax.columns.size())
            .at(syntax.location);
    }
    binding.id = new_id();
    binding.columns = output.columns;
    binding.record = output.record;
    for (std::size_t i = 0; i < syntax.columns.size(); ++i)
        binding.columns[i].name = syntax.columns[i].name;
    binding.state = CteBinding::State::kDone;
    auto definition = make_above<LogicalCte>(std::move(output.plan));
    definition->cte = binding.id;
    definition->name = binding.name;
    definition->materialized = syntax.materialize == ast::CteMaterialize::kAlways;
    for (const OutputColumn& column : output.columns) definition->columns.push_back(column.id);
    frame.definitions.push_back(std::move(definition));
    return {};
}

Result<SelectOutput> CommonTables::bind_cte_query(const WithFrame& frame, CteBinding& binding) {
    const ast::CommonTableExpr& syntax = *binding.syntax;
    if (syntax.query->kind == ast::StatementKind::kSelect) {
        const auto& select = syntax.query->as<ast::SelectStatement>();
        if (!frame.syntax.recursive) return bind_select(context_, select, frame.outer, true);
        const ScopedValue recursion(recursion_, RecursionContext::kAllowed);
        return bind_recursive_query(context_, select, frame.outer, binding);
    }
    if (&frame.syntax != top_with_) {
        return error(SqlState::kFeatureNotSupported,
                     "WITH clause containing a data-modifying statement must be at the top level")
            .at(syntax.location);
    }
    binding.state = CteBinding::State::kInitialTerm;
    BoundStatement bound = TRY(bind_change(context_, *syntax.query));
    if (binding.self_references > 0) {
        return recursive_change(binding);
    }
    SelectOutput output;
    for (const ResultField& field : bound.fields)
        output.columns.push_back({field.id, field.name, field.type});
    output.plan = std::move(bound.plan);
    output.record = context_.recorder.last();
    binding.returns_rows = bound.returns_rows;
    return output;
}

Status CommonTables::check_recursive_reference(CteBinding& binding, int location) const {
    if (binding.syntax->query->kind != ast::StatementKind::kSelect) {
        return recursive_change(binding);
    }
    const auto& query = binding.syntax->query->as<ast::SelectStatement>();
    if (query.set_operation != ast::SetOperation::kUnion) {
        return not_a_recursive_union(binding).at(binding.syntax->location);
    }
    for (const WithFrame* frame : known_.frames) {
        // Another query of the same clause is being bound on behalf of this one.
        for (const CteBinding* other : frame->bindings) {
            bool between = other != &binding && other->state != CteBinding::State::kDone &&
                           other->state != CteBinding::State::kPending;
            if (!between || std::ranges::find(frame->bindings, &binding) == frame->bindings.end())
                continue;
            return error(SqlState::kFeatureNotSupported,
                         "mutual recursion between WITH items is not implemented")
                .at(std::min(binding.syntax->location, other->syntax->location));
        }
    }
    static constexpr std::string_view kPlaces[] = {"", "a subquery", "an outer join", "INTERSECT",
                                                   "EXCEPT"};
    std::string_view place = kPlaces[static_cast<int>(recursion_)];
    if (binding.state == CteBinding::State::kInitialTerm) place = "its non-recursive term";
    if (binding.state == CteBinding::State::kInnerWith) place = "a subquery";
    if (!place.empty()) {
        return error(SqlState::kInvalidRecursion,
                     "recursive reference to query \"{}\" must not appear within {}", binding.name,
                     place)
            .at(location);
    }
    if (++binding.self_references > 1) {
        return error(SqlState::kInvalidRecursion,
                     "recursive reference to query \"{}\" must not appear more than once",
                     binding.name)
            .at(location);
    }
    return {};
}

CteBinding* CommonTables::find(std::string_view name) const {
    for (std::size_t i = known_.visible.size(); i-- > 0;) {
        if (known_.visible[i]->name == name) return known_.visible[i];
    }
    return nullptr;
}

bool CommonTables::is_being_defined(std::string_view name) const {
    for (const WithFrame* frame : known_.frames)
        for (const CteBinding* binding : frame->bindings)
            if (binding->name == name) return true;
    return false;
}

Result<LogicalPtr> CommonTables::scan(CteBinding& binding, const ast::RelationRef& ref,
                                      Scope& scope) {
    if (std::ranges::count(std::span(known_.visible).first(known_.forbidden_count), &binding) > 0)
        return not_supported("referencing an outer WITH query from a query with AS OF SYSTEM TIME",
                             ref.location);
    if (binding.state == CteBinding::State::kPending) TRY(bind_pending_cte(binding, ref.location));
    bool recursive = binding.state != CteBinding::State::kDone;
    if (recursive) TRY(check_recursive_reference(binding, ref.location));
    if (!binding.returns_rows) {
        return error(SqlState::kFeatureNotSupported,
                     "WITH query \"{}\" does not have a RETURNING clause", binding.name)
            .at(ref.location);
    }
    auto scan = std::make_unique<LogicalCteScan>();
    scan->cte = binding.id;
    scan->alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
    ScopeTable entry;
    entry.alias = scan->alias;
    entry.recursive_reference = recursive;
    entry.is_cte = true;
    for (const OutputColumn& column : binding.columns) {
        scan->columns.push_back(context_.new_output(column.name, column.type));
        entry.columns.push_back({column.name, scan->columns.back().id, column.type, 0});
        context_.uses.copy_source(column.id, scan->columns.back().id);
        if (!recursive && column.type.oid == type_oid::kRecord)
            context_.row_types.remember_fields(
                {scan->columns.back(), make_column(column.id, column.type)});
    }
    if (recursive || query_depth_ > binding.query_depth) {
        for (ScopeColumn& column : std::span(entry.columns).last(binding.added_columns))
            column.in_star = false;
    }
    scope.tables.push_back(std::move(entry));
    return scan;
}

LogicalPtr CommonTables::Clause::around(LogicalPtr body) {
    while (!definitions_.empty()) {
        definitions_.back()->children.push_back(std::move(body));
        body = std::move(definitions_.back());
        definitions_.pop_back();
    }
    return body;
}

}  // namespace aerolith
