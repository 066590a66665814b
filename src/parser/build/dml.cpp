#include "parser/build/dml.h"

#include "parser/ast/expressions.h"
#include "parser/ast/json.h"
#include "parser/ast/merge.h"
#include "parser/ast/sort.h"
#include "parser/ast/table_ref.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/primary.h"
#include "parser/build/select.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

/// Reads the table that UPDATE, DELETE or MERGE changes, with its optional alias.
const ast::RelationRef* target_table(BuildContext& b, Cursor& c) {
    ast::RelationRef* table = relation(b, c.enter());
    if (c.is_rule(sql::RuleDmlAlias)) {
        Cursor alias = c.enter().skipped(sql::K_AS);
        table->alias.name = ident(b, alias);
    }
    return table;
}

ast::AssignmentTarget assignment_target(BuildContext& b, Cursor c) {
    ast::AssignmentTarget target;
    target.location = b.place(c.token());
    target.column = ident(b, c);
    target.steps = b.list(steps(b, c));
    return target;
}

/// Reads a list of target columns, starting after its opening parenthesis.
ast::List<ast::AssignmentTarget> target_columns(BuildContext& b, Cursor& c) {
    const ast::List<ast::AssignmentTarget> columns = comma_list(b, c, assignment_target);
    c.accept(sql::RP);
    return columns;
}

// (a, b) = (1, 2) becomes two assignments, each with a MultiAssign as its value.
void assignment(BuildContext& b, Cursor c, std::vector<ast::Assignment>& out) {
    if (!c.accept(sql::LP)) {
        ast::AssignmentTarget target = assignment_target(b, c.enter());
        c.accept(sql::EQ);
        out.push_back({target, value_item(b, c.enter())});
        return;
    }
    const ast::List<ast::AssignmentTarget> targets = target_columns(b, c);
    c.accept(sql::EQ);
    Cursor row = c.enter();
    int location = b.place(row.token());
    const ast::Expr* source = nullptr;
    if (row.is_rule(sql::RuleExpr)) {
        source = expr_next(b, row);
    } else {
        auto* values = b.make<ast::RowExpr>(location);
        values->explicit_row = row.accept(sql::K_ROW);
        row.accept(sql::LP);
        values->fields = comma_list(b, row, value_item);
        bool single = values->fields.size() == 1 && !values->explicit_row;
        source = single ? values->fields[0] : values;
    }
    for (std::size_t i = 0; i < targets.size(); ++i) {
        auto* value = b.make<ast::MultiAssign>(location);
        value->source = source;
        value->column = static_cast<int>(i) + 1;
        value->count = static_cast<int>(targets.size());
        out.push_back({targets[i], value});
    }
}

/// Reads the comma-separated assignments after SET.
ast::List<ast::Assignment> assignments(BuildContext& b, Cursor& c) {
    std::vector<ast::Assignment> items;
    do {
        assignment(b, c.enter(), items);
    } while (c.accept(sql::COMMA));
    return b.list(items);
}

/// Reads an optional OVERRIDING clause.
ast::Overriding overriding(Cursor& c) {
    if (!c.is_rule(sql::RuleOverriding)) return ast::Overriding::kNone;
    Cursor o = c.enter();
    o.skip();
    return o.is(sql::K_USER) ? ast::Overriding::kUser : ast::Overriding::kSystem;
}

/// Reads an optional RETURNING clause.
ast::Returning returning_clause(BuildContext& b, Cursor& c) {
    ast::Returning returning;
    if (!c.is_rule(sql::RuleReturningClause)) return returning;
    Cursor clause = c.enter().skipped(sql::K_RETURNING).skipped(sql::K_WITH).skipped(sql::LP);
    while (clause.is_rule(sql::RuleReturningAlias)) {
        Cursor option = clause.enter();
        std::string_view& name = option.is(sql::K_OLD) ? returning.old_alias : returning.new_alias;
        if (!name.empty())
            refuse(error(SqlState::kSyntaxError, "{} cannot be specified multiple times",
                         with_ascii_upper(b.raw(option.token())))
                       .at(b.place(option.token())));
        option.skip();
        option.accept(sql::K_AS);
        name = ident(b, option);
        clause.skip();  // COMMA or RP
    }
    returning.targets = targets(b, clause);
    return returning;
}

void insert_source(BuildContext& b, Cursor& c, ast::InsertStatement& insert) {
    if (c.accept(sql::K_DEFAULT)) {
        c.accept(sql::K_VALUES);
        return;
    }
    insert.overriding = overriding(c);
    if (c.accept(sql::LP)) {
        if (c.is_rule(sql::RuleQuery)) {
            insert.source = query(b, c.enter());
            c.accept(sql::RP);
            insert.source = optional_tail(b, insert.source, c);
            return;
        }
        insert.columns = target_columns(b, c);
        insert.overriding = overriding(c);
    }
    if (c.is_rule(sql::RuleQuery)) {
        insert.source = query(b, c.enter());
    } else if (c.is_rule(sql::RuleWithClause)) {
        const ast::WithClause* with = with_clause(b, c.enter());
        insert.source = select_statement(b, c.enter(), with);
    } else {
        Cursor open = c.enter();
        insert.source = simple_select(b, open);
    }
}

const ast::OnConflict* on_conflict(BuildContext& b, Cursor c) {
    auto* conflict = b.make<ast::OnConflict>(b.place(c.token()));
    c.accept(sql::K_ON);
    c.accept(sql::K_CONFLICT);
    if (c.is(sql::LP)) {
        conflict->arbiter = index_elements(b, c);
        if (c.accept(sql::K_WHERE)) conflict->arbiter_where = expr_next(b, c);
    } else if (c.accept(sql::K_ON)) {
        c.accept(sql::K_CONSTRAINT);
        conflict->constraint = ident(b, c);
    }
    c.accept(sql::K_DO);
    if (c.accept(sql::K_NOTHING)) return conflict;
    conflict->do_update = true;
    c.accept(sql::K_UPDATE);
    c.accept(sql::K_SET);
    conflict->assignments = assignments(b, c);
    if (c.accept(sql::K_WHERE)) conflict->where = expr_next(b, c);
    return conflict;
}

const ast::Expr* where_or_current(BuildContext& b, Cursor c) {
    c.accept(sql::K_WHERE);
    if (c.is_rule(sql::RuleExpr)) return expr_next(b, c);
    auto* current = b.make<ast::CurrentOf>(b.place(c.token()));
    c.accept(sql::K_CURRENT);
    c.accept(sql::K_OF);
    current->cursor = ident(b, c);
    return current;
}

void merge_row(BuildContext& b, Cursor c, ast::MergeWhen& when) {
    if (c.is(sql::K_DEFAULT)) return;
    if (c.accept(sql::LP)) when.columns = target_columns(b, c);
    when.overriding = overriding(c);
    c.accept(sql::K_VALUES);
    std::vector<const ast::Expr*> values;
    when.values = values_row(b, c.enter(), values);
}

ast::MergeWhen merge_when(BuildContext& b, Cursor c) {
    ast::MergeWhen when;
    c.accept(sql::K_WHEN);
    when.matched = !c.accept(sql::K_NOT);
    c.accept(sql::K_MATCHED);
    if (c.accept(sql::K_BY)) {
        when.matched = when.by_source = c.is(sql::K_SOURCE);
        c.skip();
    }
    if (c.is_rule(sql::RuleMergeCondition)) {
        Cursor condition = c.enter();
        condition.accept(sql::K_AND);
        when.condition = expr_next(b, condition);
    }
    c.accept(sql::K_THEN);
    if (!c.is(sql::K_DO) && c.is(sql::K_INSERT) == when.matched) b.syntax_error(c.token());
    if (c.accept(sql::K_INSERT)) {
        when.action = ast::MergeWhen::Action::kInsert;
        merge_row(b, c.enter(), when);
    } else if (c.accept(sql::K_UPDATE)) {
        when.action = ast::MergeWhen::Action::kUpdate;
        c.accept(sql::K_SET);
        when.assignments = assignments(b, c);
    } else if (c.accept(sql::K_DELETE)) {
        when.action = ast::MergeWhen::Action::kDelete;
    }
    return when;
}

}  // namespace

const ast::Statement* insert(BuildContext& b, Cursor c, const ast::WithClause* with) {
    auto* insert = b.make<ast::InsertStatement>(b.place(c.token()));
    insert->with = with;
    c.accept(sql::K_INSERT);
    c.accept(sql::K_INTO);
    insert->relation = relation_name(b, c.enter());
    if (c.accept(sql::K_AS)) insert->alias = ident(b, c);
    insert_source(b, c, *insert);
    if (c.is_rule(sql::RuleOnConflict)) insert->on_conflict = on_conflict(b, c.enter());
    insert->returning = returning_clause(b, c);
    return insert;
}

// A column, a call, or an expression in parentheses.
ast::IndexElement index_element(BuildContext& b, Cursor c) {
    ast::IndexElement element;
    element.location = b.place(c.token());
    std::uint32_t first = c.token();
    bool enclosed = c.peek().is_rule(sql::RuleParenthesis);
    const bool has_own_syntax = c.peek().is_rule(sql::RuleSqlFunction);
    const ast::Expr* value = primary(b, c.enter());
    const auto* column = value->try_as<ast::ColumnRef>();
    if (!enclosed && column != nullptr && column->parts.size() == 1 && !column->star) {
        element.column = column->parts[0];
    } else {
        const bool call_like = value->is<ast::TypeCast>()
                                   ? b.type(first) == sql::K_CAST
                                   : has_own_syntax || value->is<ast::FunctionCall>() ||
                                         value->is<ast::SqlValueFunction>() ||
                                         value->is<ast::JsonQuery>();
        if (!enclosed && !call_like) b.syntax_error(column != nullptr ? first + 1 : first);
        element.expr = value;
    }
    if (c.accept(sql::K_COLLATE)) element.collation = object_name(b, c.enter());
    if (c.is_rule(sql::RuleOperatorClass)) element.operator_class = object_name(b, c.enter());
    if (c.is_rule(sql::RuleOptionList)) element.class_options = storage_options(b, c.enter());
    if (c.accept(sql::K_ASC)) element.direction = ast::SortDirection::kAscending;
    if (c.accept(sql::K_DESC)) element.direction = ast::SortDirection::kDescending;
    if (c.accept(sql::NULLS_LA)) {
        element.nulls = c.is(sql::K_FIRST) ? ast::NullsOrder::kFirst : ast::NullsOrder::kLast;
    }
    return element;
}

ast::List<ast::IndexElement> index_elements(BuildContext& b, Cursor& c) {
    c.accept(sql::LP);
    const ast::List<ast::IndexElement> elements = comma_list(b, c, index_element);
    c.accept(sql::RP);
    return elements;
}

const ast::Statement* update(BuildContext& b, Cursor c, const ast::WithClause* with) {
    auto* update = b.make<ast::UpdateStatement>(b.place(c.token()));
    update->with = with;
    c.accept(sql::K_UPDATE);
    update->relation = target_table(b, c);
    c.accept(sql::K_SET);
    update->assignments = assignments(b, c);
    if (c.accept(sql::K_FROM)) update->from = from_list(b, c);
    if (c.is_rule(sql::RuleWhereOrCurrent)) update->where = where_or_current(b, c.enter());
    update->returning = returning_clause(b, c);
    return update;
}

const ast::Statement* remove(BuildContext& b, Cursor c, const ast::WithClause* with) {
    auto* remove = b.make<ast::DeleteStatement>(b.place(c.token()));
    remove->with = with;
    c.accept(sql::K_DELETE);
    c.accept(sql::K_FROM);
    remove->relation = target_table(b, c);
    if (c.accept(sql::K_USING)) remove->using_tables = from_list(b, c);
    if (c.is_rule(sql::RuleWhereOrCurrent)) remove->where = where_or_current(b, c.enter());
    remove->returning = returning_clause(b, c);
    return remove;
}

const ast::Statement* merge(BuildContext& b, Cursor c, const ast::WithClause* with) {
    auto* merge = b.make<ast::MergeStatement>(b.place(c.token()));
    merge->with = with;
    c.accept(sql::K_MERGE);
    c.accept(sql::K_INTO);
    merge->relation = target_table(b, c);
    c.accept(sql::K_USING);
    merge->source = table_ref(b, c.enter());
    c.accept(sql::K_ON);
    merge->condition = expr_next(b, c);
    merge->when = rule_list(b, c, sql::RuleMergeWhen, merge_when);
    merge->returning = returning_clause(b, c);
    return merge;
}

}  // namespace aerolith::build
