#include "parser/build/merge.h"

#include "parser/ast/merge.h"
#include "parser/ast/table_ref.h"
#include "parser/build/dml.h"
#include "parser/build/from.h"
#include "parser/build/operators.h"
#include "parser/build/select.h"

namespace aerolith::build {

namespace {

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
