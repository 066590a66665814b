#include "planner/bind/query/search_cycle.h"

#include "common/scoped_value.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/query/query.h"
#include "planner/bind/query/set_operation.h"
#include "planner/bind/query/sort_items.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Returns the alias under which `ref` references the WITH query, or an empty string if it does not.
std::string_view alias_of(std::string_view query, const ast::TableRef& ref) {
    if (const auto* join = ref.try_as<ast::JoinRef>()) {
        const std::string_view left = alias_of(query, *join->left);
        const std::string_view found = left.empty() ? alias_of(query, *join->right) : left;
        return found.empty() || ref.alias.name.empty() ? found : ref.alias.name;
    }
    const auto* relation = ref.try_as<ast::RelationRef>();
    if (!relation || !relation->name.schema.empty() || relation->name.name != query) return {};
    return ref.alias.name.empty() ? query : ref.alias.name;
}

}  // namespace

Status SearchCycle::check_names() const {
    auto is_column = [&](std::string_view name) {
        return std::ranges::count(binding_.columns, name, &OutputColumn::name) > 0;
    };
    auto check_list = [&](std::string_view clause, ast::List<ast::Identifier> columns,
                          int location) -> Status {
        for (const ast::Identifier& column : columns) {
            if (!is_column(column.name))
                return error(SqlState::kSyntaxError,
                             "{} column \"{}\" not in WITH query column list", clause, column.name)
                    .at(location);
            stop_point();
            if (std::ranges::count(columns, column.name, &ast::Identifier::name) > 1)
                return error(SqlState::kDuplicateColumn,
                             "{} column \"{}\" specified more than once", clause, column.name)
                    .at(location);
        }
        return {};
    };
    struct Added {
        std::string_view what, name;
        int location;
    };
    std::vector<Added> added;
    if (search_) {
        TRY(check_list("search", search_->columns, search_->location));
        added.push_back({"search sequence", search_->sequence_column, search_->location});
    }
    if (cycle_) {
        TRY(check_list("cycle", cycle_->columns, cycle_->location));
        added.push_back({"cycle mark", cycle_->mark_column, cycle_->location});
        added.push_back({"cycle path", cycle_->path_column, cycle_->location});
    }
    for (auto column = added.begin(); column != added.end(); ++column) {
        if (is_column(column->name))
            return error(SqlState::kSyntaxError,
                         "{} column name \"{}\" already used in WITH query column list",
                         column->what, column->name)
                .at(column->location);
        const auto same = std::ranges::find(added.begin(), column, column->name, &Added::name);
        if (same != column)
            return error(SqlState::kSyntaxError, "{} column name and {} column name are the same",
                         same->what, column->what)
                .at(same->location);
    }
    return {};
}

Status SearchCycle::bind_marks() {
    marked_ = make_constant(Value::boolean(true));
    unmarked_ = make_constant(Value::boolean(false));
    if (!cycle_->mark_value) return {};
    marked_ = TRY(bind_expr(context_, *cycle_->mark_value, Scope(), ExprPlace::kOther));
    unmarked_ = TRY(bind_expr(context_, *cycle_->mark_default, Scope(), ExprPlace::kOther));
    const Expr* both[] = {marked_.get(), unmarked_.get()};
    const Oid type = TRY(context_.coercer.common_type(both, "CYCLE"));
    for (ExprPtr* mark : {&marked_, &unmarked_})
        *mark = TRY(context_.coercer.coerce_to_common(std::move(*mark), type, "CYCLE"));
    TRY(check_comparable_type(type, -1));
    if (QueryRecord* record = context_.recorder.current()) {
        record->marked = marked_->clone();
        record->unmarked = unmarked_->clone();
    }
    return {};
}

ExprPtr SearchCycle::row_of(ast::List<ast::Identifier> names,
                            const std::vector<OutputColumn>& columns, ExprPtr depth) const {
    std::vector<ExprPtr> fields;
    RowCall call;
    if (depth) {
        fields.push_back(std::move(depth));
        call.names.emplace_back("*DEPTH*");
    }
    for (const ast::Identifier& name : names) {
        const auto named = std::ranges::find(binding_.columns, name.name, &OutputColumn::name);
        const OutputColumn& column =
            columns[static_cast<std::size_t>(named - binding_.columns.begin())];
        // If this coercion fails, the UNION later converts the column or reports the error.
        Result<ExprPtr> field = context_.coercer.coerce(make_column(column.id, column.type),
                                                        named->type, CastContext::kImplicit);
        fields.push_back(field.ok() ? std::move(*field) : make_column(column.id, column.type));
        call.names.emplace_back(name.name);
    }
    ExprPtr row = make_expr(ExprKind::kRow, {type_oid::kRecord}, std::move(fields));
    row->payload = std::move(call);
    return row;
}

/// Binds `sql`, an expression that may use the names key, before, marked and unmarked.
Result<ExprPtr> SearchCycle::compute(std::string_view sql, ExprPtr key,
                                     const OutputColumn* before) {
    Scope scope;
    if (key) scope.visible.push_back({"key", std::move(key)});
    if (before) scope.visible.push_back({"before", make_column(before->id, before->type)});
    if (marked_) {
        scope.visible.push_back({"marked", marked_->clone()});
        scope.visible.push_back({"unmarked", unmarked_->clone()});
    }
    const std::shared_ptr<const ast::Expr> syntax = TRY(Parser().parse_expression(sql));
    const ScopedValue no_variables(context_.environment.variables,
                                   static_cast<Variables*>(nullptr));
    const auto built_ins = context_.symbols.built_ins_only();
    return bind_expr(context_, *syntax, scope, ExprPlace::kOther);
}

Status SearchCycle::extend(SelectOutput& term, std::span<const OutputColumn> before) {
    const bool is_first = before.empty();
    const std::string_view longer_path = is_first ? "ARRAY[key]" : "array_cat(before, ARRAY[key])";
    const OutputColumn* sequence = is_first ? nullptr : &before.front();
    const OutputColumn* path = is_first ? nullptr : &before.back();
    std::vector<ExprPtr> values;
    if (search_ && search_->breadth_first) {
        ExprPtr depth = make_constant(Value::int8(0));
        if (!is_first) {
            ExprPtr last = make_column(sequence->id, sequence->type);
            depth = TRY(
                compute("key + 1", field_of(std::move(last), 0, {"*DEPTH*", depth->type}, -1), {}));
        }
        values.push_back(row_of(search_->columns, term.columns, std::move(depth)));
    } else if (search_) {
        values.push_back(
            TRY(compute(longer_path, row_of(search_->columns, term.columns), sequence)));
    }
    if (cycle_) {
        const ExprPtr key = row_of(cycle_->columns, term.columns);
        values.push_back(TRY(compute(
            is_first ? "unmarked" : "CASE WHEN key = ANY (before) THEN marked ELSE unmarked END",
            key->clone(), path)));
        values.push_back(TRY(compute(longer_path, key->clone(), path)));
    }
    if (cycle_ && !is_first) {
        ExprPtr is_open = TRY(compute("before <> marked", nullptr, path - 1));
        term.plan = filter_above(std::move(term.plan), expr_list(std::move(is_open)));
    }
    std::vector<ProjectItem> items = pass_through(term.columns);
    for (std::size_t i = 0; i < values.size(); ++i) {
        term.columns.push_back(context_.new_output(added_[i], values[i]->type));
        items.push_back({term.columns.back(), std::move(values[i])});
    }
    term.plan = project_above(std::move(term.plan), std::move(items));
    return {};
}

Status SearchCycle::extend_first(const ast::SelectStatement& query, SelectOutput& first) {
    if (!search_ && !cycle_) return {};
    if (cycle_) TRY(bind_marks());
    if (query.left->set_operation != ast::SetOperation::kNone)
        return Error(SqlState::kFeatureNotSupported,
                     "with a SEARCH or CYCLE clause, the left side of the UNION must be a SELECT");
    if (query.right->set_operation != ast::SetOperation::kNone)
        return Error(SqlState::kSyntaxError,
                     "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT");
    TRY(check_names());
    if (search_) added_.push_back(search_->sequence_column);
    if (cycle_) added_.insert(added_.end(), {cycle_->mark_column, cycle_->path_column});
    TRY(extend(first, {}));
    binding_.added_columns = added_.size();
    for (const OutputColumn& column : std::span(first.columns).last(added_.size()))
        binding_.columns.push_back(column);
    return {};
}

Result<SelectOutput> SearchCycle::bind_next(const ast::SelectStatement& term, const Scope* outer) {
    if (added_.empty()) return bind_select(context_, term, outer, false);
    std::string_view alias;
    for (const ast::TableRef* ref : term.from)
        if (alias.empty()) alias = alias_of(binding_.name, *ref);
    // Pass through the added columns of the previous iteration. This is unnecessary when binding only for deparsing.
    const bool hands_on = !alias.empty() && !context_.recorder.is_on();
    std::vector<std::array<std::string_view, 2>> names;
    names.reserve(added_.size());
    for (std::string_view name : added_) names.push_back({alias, name});
    std::vector<ast::ColumnRef> references(added_.size());
    std::vector<ast::Target> targets(term.targets.begin(), term.targets.end());
    for (std::size_t i = 0; i < added_.size(); ++i) {
        references[i].parts = names[i];
        targets.push_back({&references[i], {}});
    }
    ast::SelectStatement extended = term;
    extended.targets = targets;
    SelectOutput next = TRY(bind_select(context_, hands_on ? extended : term, outer, false));
    if (binding_.self_references == 0) return next;
    if (alias.empty())
        return error(SqlState::kFeatureNotSupported,
                     "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"{}\" "
                     "must be at the top level of its right-hand SELECT",
                     binding_.name);
    const auto last = std::span(hands_on ? next.columns : binding_.columns).last(added_.size());
    const std::vector<OutputColumn> before(last.begin(), last.end());
    if (hands_on) next.columns.resize(next.columns.size() - added_.size());
    if (next.columns.size() + added_.size() != binding_.columns.size())
        return Error(SqlState::kSyntaxError,
                     "each UNION query must have the same number of columns");
    for (std::size_t i = 0; i < next.columns.size(); ++i)
        TRY(convert_unknown_column(context_, next, i, binding_.columns[i].type.oid, "UNION"));
    TRY(extend(next, before));
    return next;
}

}  // namespace aerolith
