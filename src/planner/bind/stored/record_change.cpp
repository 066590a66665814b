#include "parser/ast/merge.h"
#include "planner/bind/change/arbiters.h"
#include "planner/bind/change/assignments.h"
#include "planner/bind/change/insert.h"
#include "planner/bind/change/returning.h"
#include "planner/bind/change/target_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/parts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/from.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/query/plain_select.h"
#include "planner/bind/query/query.h"
#include "planner/bind/stored/display_form.h"
#include "planner/deparse/change_record.h"

namespace aerolith {
namespace {

/// Fills a ChangeRecord. The statement has already been validated by binding it for execution.
class ChangeRecorder {
  public:
    ChangeRecorder(BindContext& context, ChangeRecord& change, const Scope* outer)
        : context_(context), change_(change), outer_(outer), scope_(context.new_scope(outer)) {}

    Status record(const ast::InsertStatement& insert) {
        change_.target.name = insert.relation;
        change_.target.alias.name = insert.alias;
        TRY(add_table_ref(change_.target));
        ChangeRecord::Action& action = change_.actions.emplace_back();
        action.overriding = insert.overriding;
        if (insert.source) TRY(record_source(insert, action));
        TRY(record_returning(insert.returning));
        return insert.on_conflict ? record_conflict(*insert.on_conflict) : Status();
    }

    Status record(const ast::UpdateStatement& update) {
        TRY(record_rows(*update.relation, update.from, update.where));
        change_.actions.emplace_back().assignments =
            TRY(record_assignments(update.assignments, scope_));
        return record_returning(update.returning);
    }

    Status record(const ast::DeleteStatement& erase) {
        TRY(record_rows(*erase.relation, erase.using_tables, erase.where));
        return record_returning(erase.returning);
    }

    Status record(const ast::MergeStatement& merge) {
        change_.target = *merge.relation;
        change_.select.from = {&merge.source, 1};
        TRY(add_table_ref(change_.target));
        Scope& source = context_.new_scope();
        plans_.push_back(TRY(bind_table_ref(context_, *merge.source, source)));
        Scope& target = context_.new_scope(outer_);
        target.append(scope_);
        scope_.append(source);
        query().where = TRY(condition(merge.condition, scope_));
        for (const ast::MergeWhen& when : merge.when) {
            ChangeRecord::Action& action = change_.actions.emplace_back();
            const Scope& scope = when.by_source ? target : when.matched ? scope_ : source;
            action.overriding = when.overriding;
            action.condition = TRY(condition(when.condition, scope));
            action.assignments = TRY(record_assignments(when.assignments, scope));
            if (!when.values.empty()) TRY(record_row(when.values, when.columns, scope, action));
        }
        // RETURNING * lists the source before the target.
        std::ranges::rotate(scope_.visible, scope_.visible.begin() + std::ssize(target.visible));
        scope_.merge_action = context_.new_column();
        return record_returning(merge.returning);
    }

  private:
    QueryRecord& query() const { return *context_.recorder.current(); }

    Status add_table_ref(const ast::RelationRef& ref) {
        table_ = TRY(context_.names.find_relation(ref.name));
        plans_.push_back(TRY(bind_relation_ref(context_, ref, scope_, table_->oid)));
        context_.recorder.record_table(ref, scope_);
        return {};
    }

    Result<ExprPtr> condition(const ast::Expr* syntax, const Scope& scope) {
        if (!syntax) return ExprPtr();
        if (syntax->is<ast::CurrentOf>())
            return not_supported("WHERE CURRENT OF in a rule or a SQL-standard function body",
                                 syntax->location);
        return bind_boolean(context_, *syntax, scope, ExprPlace::kWhere, "WHERE");
    }

    Status record_rows(const ast::RelationRef& target, ast::List<const ast::TableRef*> from,
                       const ast::Expr* where) {
        change_.target = target;
        change_.select.from = from;
        TRY(add_table_ref(change_.target));
        plans_.push_back(TRY(bind_from(context_, from, scope_)));
        query().where = TRY(condition(where, scope_));
        return {};
    }

    Status record_returning(const ast::Returning& syntax) {
        const auto make_version = [this](bool is_old,
                                         std::string_view alias) -> Result<ScopeTable> {
            ast::RelationRef& ref = change_.versions[is_old ? 0 : 1];
            ref.name = change_.target.name;
            ref.alias.name = alias;
            Scope own;
            plans_.push_back(TRY(bind_relation_ref(context_, ref, own, table_->oid)));
            context_.recorder.record_table(ref, own);
            return std::move(own.tables.front());
        };
        query().targets = TRY(bind_returning_list(context_, syntax, scope_, make_version));
        query().visible_targets = query().targets.size();
        return {};
    }

    Result<ChangeRecord::Assignment> record_target(const ast::AssignmentTarget& syntax,
                                                   const Scope& scope) {
        const ColumnDescriptor* column = context_.symbols.find_column(*table_, syntax.column);
        if (!column) return undefined_target_column(*table_, syntax.column, syntax.location);
        ChangeRecord::Assignment target{.column = column->name, .type = column->type};
        for (std::size_t i = 0; i < syntax.steps.size(); ++i) {
            const ast::IndirectionStep& step = syntax.steps[i];
            ChangeRecord::Step& recorded = target.steps.emplace_back();
            recorded.kind = step.kind;
            if (step.kind == ast::IndirectionStep::Kind::kField)
                recorded.field = context_.symbols.field_name(target.type.oid, step.field);
            for (auto [bound, to] :
                 {std::pair(step.lower, &recorded.lower), std::pair(step.upper, &recorded.upper)})
                if (bound) *to = TRY(bind_expr(context_, *bound, scope, ExprPlace::kUpdateSource));
            target.type = TRY(type_of_part(context_, column->type, syntax.steps.first(i + 1),
                                           {column->name, syntax.location, &step}));
        }
        return target;
    }

    /// Converts a value, so that a literal is printed as a constant of its column's type.
    Result<ExprPtr> assigned(ExprPtr value, const ChangeRecord::Assignment& target) {
        return context_.coercer.coerce(std::move(value), target.type, CastContext::kAssignment);
    }

    Result<std::vector<ChangeRecord::Assignment>> record_assignments(
        ast::List<ast::Assignment> assignments, const Scope& scope) {
        std::vector<ChangeRecord::Assignment> all;
        for (const ast::Assignment& assignment : assignments) {
            ChangeRecord::Assignment& target =
                all.emplace_back(TRY(record_target(assignment.target, scope)));
            const ast::Expr* source = assignment.value;
            if (const auto* multi = source->try_as<ast::MultiAssign>()) {
                if (const auto* link = multi->source->try_as<ast::SubLink>()) {
                    if (multi->column > 1) continue;
                    target.width = static_cast<std::size_t>(multi->count);
                    target.query = TRY(bind_select(context_, *link->query, &scope, true)).record;
                    continue;
                }
            }
            if (ExprPtr value = TRY(bind_assigned_value(context_, *source, scope)))
                target.value = TRY(assigned(std::move(value), target));
        }
        return all;
    }

    /// Records the target columns: those in `named`, or the first `width` columns of the table if there is no list.
    Status record_columns(ast::List<ast::AssignmentTarget> named, std::size_t width,
                          ChangeRecord::Action& action) {
        if (!action.assignments.empty()) return {};
        for (const ast::AssignmentTarget& target : named)
            action.assignments.push_back(TRY(record_target(target, Scope())));
        for (const ColumnDescriptor& column : table_->columns) {
            if (column.dropped || action.assignments.size() >= width) continue;
            context_.symbols.note_use({table_->oid, column.number});
            action.assignments.push_back({.column = column.name, .type = column.type});
        }
        return {};
    }

    Status record_row(ast::ExprList syntax, ast::List<ast::AssignmentTarget> named,
                      const Scope& scope, ChangeRecord::Action& action) {
        std::vector<ExprPtr>& row = action.rows.emplace_back();
        for (const ast::Expr* const& value : syntax) {
            if (value->is<ast::SetToDefault>())
                row.emplace_back();
            else
                std::ranges::move(
                    TRY(bind_row_fields(context_, {&value, 1}, scope, ExprPlace::kInsertValues)),
                    std::back_inserter(row));
        }
        TRY(record_columns(named, row.size(), action));
        for (std::size_t i = 0; i < row.size(); ++i)
            if (row[i]) row[i] = TRY(assigned(std::move(row[i]), action.assignments.at(i)));
        return {};
    }

    Status record_source(const ast::InsertStatement& insert, ChangeRecord::Action& action) {
        if (is_plain_values(*insert.source)) {
            for (ast::ExprList row : insert.source->values)
                TRY(record_row(row, insert.columns, context_.new_scope(outer_), action));
            return {};
        }
        const SelectOutput source = TRY(bind_select(context_, *insert.source, outer_, false));
        TRY(record_columns(insert.columns, source.columns.size(), action));
        for (std::size_t i = 0; i < source.record->visible_targets; ++i) {
            Expr& value = *source.record->targets[i].expr;
            if (value.type.oid == type_oid::kUnknown)
                value = std::move(*TRY(assigned(value.clone(), action.assignments.at(i))));
        }
        change_.source = source.record;
        return {};
    }

    Status record_conflict(const ast::OnConflict& syntax) {
        ChangeRecord::Conflict& conflict = change_.conflict.emplace();
        // If the target is a view, the constraint belongs to the base table.
        const ConstraintDescriptor* constraint =
            syntax.constraint.empty() ? nullptr
                                      : find_arbiter_constraint(context_, syntax, *table_);
        conflict.constraint = constraint ? constraint->name : syntax.constraint;
        for (const ast::IndexElement& element : syntax.arbiter) {
            ast::ColumnRef column;
            column.parts = {&element.column, 1};
            ast::CollateExpr collated;
            collated.operand = element.expr ? element.expr : &column;
            collated.collation = element.collation;
            const ast::Expr& key = element.collation.empty() ? *collated.operand : collated;
            conflict.arbiters.push_back(TRY(bind_expr(context_, key, scope_, ExprPlace::kIndex)));
        }
        conflict.predicate = TRY(condition(syntax.arbiter_where, scope_));
        if (!syntax.do_update) return {};
        change_.excluded.name = change_.target.name;
        change_.excluded.alias.name = "excluded";
        TRY(add_table_ref(change_.excluded));
        conflict.assignments = TRY(record_assignments(syntax.assignments, scope_));
        conflict.where = TRY(condition(syntax.where, scope_));
        return {};
    }

    BindContext& context_;
    ChangeRecord& change_;
    const Scope* outer_;
    Scope& scope_;
    RelationPtr table_;
    /// Never executed, but kept alive because scope entries point into them.
    std::vector<LogicalPtr> plans_;
};

template <class Statement>
Result<BoundStatement> record_as(BindContext& context, const Statement& statement,
                                 const Scope* outer) {
    const auto change = std::make_shared<ChangeRecord>();
    change->syntax = &statement;
    change->select.with = statement.with;
    FormRecorder::Query record(context.recorder, change->select);
    context.recorder.current()->change = change;
    context.ctes.set_top_level_if_unset(statement.with);
    CommonTables::Clause with(context.ctes);
    TRY(with.bind(statement.with, nullptr));
    TRY(ChangeRecorder(context, *change, outer).record(statement));
    auto returned = std::make_unique<LogicalValues>();
    for (const ProjectItem& item : context.recorder.current()->targets)
        returned->columns.push_back(item.column);
    SelectOutput output{nullptr, returned->columns};
    record.close(output);
    BoundStatement bound;
    bound.fields = context.uses.fields_of(output.columns);
    bound.returns_rows = !bound.fields.empty();
    bound.plan = std::move(returned);
    return bound;
}

}  // namespace

Result<BoundStatement> record_change(BindContext& context, const ast::Statement& statement,
                                     const Scope* outer) {
    switch (statement.kind) {
        case ast::StatementKind::kInsert:
            return record_as(context, statement.as<ast::InsertStatement>(), outer);
        case ast::StatementKind::kUpdate:
            return record_as(context, statement.as<ast::UpdateStatement>(), outer);
        case ast::StatementKind::kDelete:
            return record_as(context, statement.as<ast::DeleteStatement>(), outer);
        default:
            return record_as(context, statement.as<ast::MergeStatement>(), outer);
    }
}

}  // namespace aerolith
