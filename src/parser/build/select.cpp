#include "parser/build/select.h"

#include "parser/ast/create_table.h"
#include "parser/ast/expressions.h"
#include "parser/ast/sort.h"
#include "parser/ast/table_ref.h"
#include "parser/build/calls.h"
#include "parser/build/create_table.h"
#include "parser/build/dml.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::SelectStatement* select_operand(BuildContext& b, Cursor c) {
    if (!c.accept(sql::LP)) return simple_select(b, c);
    return const_cast<ast::SelectStatement*>(query(b, c.enter()));
}

// INTERSECT binds more tightly than UNION and EXCEPT. All three are left-associative.
ast::SelectStatement* set_operations(BuildContext& b, ast::SelectStatement* first, Cursor& c) {
    std::vector<ast::SelectStatement*> operands{first};
    std::vector<ast::SelectStatement*> pending;
    auto reduce = [&] {
        ast::SelectStatement* operation = pending.back();
        pending.pop_back();
        operation->right = operands.back();
        operands.pop_back();
        operation->left = operands.back();
        operands.back() = operation;
    };
    while (c.is_rule(sql::RuleSetOperation)) {
        Cursor part = c.enter();
        auto* operation = b.make<ast::SelectStatement>(b.place(part.token()));
        operation->set_operation = part.is(sql::K_UNION)       ? ast::SetOperation::kUnion
                                   : part.is(sql::K_INTERSECT) ? ast::SetOperation::kIntersect
                                                               : ast::SetOperation::kExcept;
        part.skip();
        operation->all = part.accept(sql::K_ALL);
        part.accept(sql::K_DISTINCT);
        bool tight = operation->set_operation == ast::SetOperation::kIntersect;
        while (!pending.empty() &&
               (!tight || pending.back()->set_operation == ast::SetOperation::kIntersect)) {
            reduce();
        }
        pending.push_back(operation);
        operands.push_back(select_operand(b, part.enter()));
    }
    while (!pending.empty()) reduce();
    return operands.back();
}

void limit_clause(BuildContext& b, Cursor c, ast::SelectStatement& select) {
    std::uint32_t word = c.symbol();
    std::uint32_t token = c.token();
    int location = b.place(token);
    c.skip();
    const ast::Expr*& slot = word == sql::K_OFFSET ? select.offset : select.limit;
    if (slot != nullptr) {
        refuse(error(SqlState::kSyntaxError, "multiple {} clauses not allowed",
                     word == sql::K_OFFSET ? "OFFSET" : "LIMIT")
                   .at(location));
    }
    if (word != sql::K_FETCH) {
        if (c.is(sql::K_ALL)) {
            slot = b.make<ast::Constant>(b.place(c.token()));
        } else {
            slot = expr_next(b, c);
            if (c.is(sql::COMMA)) {
                refuse(error(SqlState::kSyntaxError, "LIMIT #,# syntax is not supported")
                           .hint("Use separate LIMIT and OFFSET clauses.")
                           .at(location));
            }
        }
        return;
    }
    c.skip();
    bool negative = c.is(sql::MINUS);
    int sign = b.place(c.token());
    if (c.is(sql::PLUS) || c.is(sql::MINUS)) c.skip();
    if (c.is_rule(sql::RulePrimary)) {
        slot = primary(b, c.enter());
        if (negative) slot = negate(b, slot, sign);
    } else {
        slot = integer_constant(b, 1, -1);
    }
    c.skip();
    select.with_ties = c.accept(sql::K_WITH);
}

ast::LockingClause locking_clause(BuildContext& b, Cursor c) {
    ast::LockingClause lock;
    lock.location = b.place(c.token());
    c.accept(sql::K_FOR);
    if (c.accept(sql::K_NO)) {
        lock.strength = ast::LockStrength::kNoKeyUpdate;
        c.skip();
    } else if (c.accept(sql::K_KEY)) {
        lock.strength = ast::LockStrength::kKeyShare;
    } else if (c.is(sql::K_SHARE)) {
        lock.strength = ast::LockStrength::kShare;
    }
    c.skip();
    if (c.accept(sql::K_OF)) lock.relations = relation_names(b, c.enter());
    if (c.accept(sql::K_NOWAIT)) lock.wait = ast::LockWait::kNoWait;
    if (c.accept(sql::K_SKIP)) lock.wait = ast::LockWait::kSkipLocked;
    return lock;
}

void query_options(BuildContext& b, ast::SelectStatement& select, Cursor& c) {
    if (c.is_rule(sql::RuleSortClause)) {
        int location = b.place(c.token());
        ast::List<ast::SortItem> items = sort_clause(b, c.enter());
        if (!select.order_by.empty()) {
            refuse(error(SqlState::kSyntaxError, "multiple ORDER BY clauses not allowed")
                       .at(location));
        }
        select.order_by = items;
    }
    std::vector<ast::LockingClause> locking(select.locking.begin(), select.locking.end());
    while (!c.done()) {
        if (c.is_rule(sql::RuleLimitClause)) {
            limit_clause(b, c.enter(), select);
        } else {
            Cursor lock = c.enter();
            if (!lock.skipped(sql::K_FOR).is(sql::K_READ))
                locking.push_back(locking_clause(b, lock));  // FOR READ ONLY has no effect.
        }
    }
    select.locking = b.list(locking);
    if (!select.with_ties) return;
    if (select.order_by.empty()) {
        refuse(
            error(SqlState::kSyntaxError, "WITH TIES cannot be specified without ORDER BY clause"));
    }
    for (const ast::LockingClause& lock : locking) {
        if (lock.wait == ast::LockWait::kSkipLocked) {
            refuse(error(SqlState::kSyntaxError,
                         "SKIP LOCKED and WITH TIES options cannot be used together"));
        }
    }
}

ast::SelectStatement* tail(BuildContext& b, ast::SelectStatement* first, Cursor c) {
    ast::SelectStatement* select = set_operations(b, first, c);
    query_options(b, *select, c);
    return select;
}

const ast::IntoClause* into_clause(BuildContext& b, Cursor c) {
    auto* into = b.make<ast::IntoClause>();
    c.accept(sql::K_INTO);
    into->persistence = persistence(c);
    c.accept(sql::K_TABLE);
    into->location = b.place(c.token());
    into->relation = relation_name(b, c.enter());
    return into;
}

ast::GroupItem group_item(BuildContext& b, Cursor c) {
    using Kind = ast::GroupItem::Kind;
    int location = b.place(c.token());
    ast::GroupItem item{Kind::kSets, nullptr, {}, location};
    if (c.accept(sql::GROUPING_LA)) {
        c.accept(sql::K_SETS);
        c.accept(sql::LP);
        item.items = comma_list(b, c, group_item);
        return item;
    }
    Cursor inner = c.peek();
    if (inner.is_rule(sql::RulePrimary)) {
        Cursor primary = inner.enter();
        std::uint32_t word = b.type(primary.token());
        if (inner.done() && primary.is_rule(sql::RuleParenthesis)) {
            Cursor parenthesis = primary.enter();
            parenthesis.accept(sql::LP);
            if (parenthesis.is(sql::RP) && primary.done())
                return {Kind::kEmpty, nullptr, {}, location};
        } else if (inner.done() && (word == sql::K_ROLLUP || word == sql::K_CUBE)) {
            const ast::Expr* value = expr_next(b, c);
            const auto* call = value->try_as<ast::FunctionCall>();
            if (call == nullptr || call->name.qualified())
                return {Kind::kExpr, value, {}, location};
            item.kind = word == sql::K_CUBE ? Kind::kCube : Kind::kRollup;
            std::vector<ast::GroupItem> items;
            for (const ast::FunctionArgument& argument : call->arguments) {
                items.push_back({Kind::kExpr, argument.value, {}, argument.location});
            }
            item.items = b.list(items);
            return item;
        }
    }
    return {Kind::kExpr, expr_next(b, c), {}, location};
}

ast::WindowDefinition named_window(BuildContext& b, Cursor c) {
    const auto [name, location] = identifier_at(b, c);
    c.accept(sql::K_AS);
    ast::WindowDefinition definition = window(b, c.enter(), location);
    definition.name = name;
    return definition;
}

ast::SelectStatement* select_core(BuildContext& b, Cursor c) {
    auto* select = b.make<ast::SelectStatement>(b.place(c.token()));
    c.accept(sql::K_SELECT);
    std::uint32_t distinct_token = c.done() ? 0 : c.token();
    c.accept(sql::K_ALL);
    if (c.accept(sql::K_DISTINCT)) {
        select->distinct = true;
        if (c.accept(sql::K_ON)) {
            c.accept(sql::LP);
            select->distinct_on = expr_list(b, c.enter());
            c.accept(sql::RP);
        }
    }
    select->targets = targets(b, c);
    if (select->distinct && select->targets.empty()) b.syntax_error(distinct_token + 1);
    if (c.is_rule(sql::RuleIntoClause)) select->into = into_clause(b, c.enter());
    if (c.accept(sql::K_FROM)) select->from = from_list(b, c);
    if (c.is_rule(sql::RuleAsOfClause)) {
        Cursor as_of = c.enter();
        while (!as_of.is_rule(sql::RuleExpr)) as_of.skip();
        select->as_of = expr_next(b, as_of);
    }
    if (c.accept(sql::K_WHERE)) select->where = expr_next(b, c);
    if (c.accept(sql::K_GROUP)) {
        c.accept(sql::K_BY);
        c.accept(sql::K_ALL);
        select->group_distinct = c.accept(sql::K_DISTINCT);
        select->group_by = comma_list(b, c, group_item);
    }
    if (c.accept(sql::K_HAVING)) select->having = expr_next(b, c);
    if (c.accept(sql::K_WINDOW)) select->windows = comma_list(b, c, named_window);
    return select;
}

// TABLE name is SELECT * FROM name.
ast::SelectStatement* table_command(BuildContext& b, Cursor c, int location) {
    auto* select = b.make<ast::SelectStatement>(location);
    auto* star = b.make<ast::ColumnRef>(-1);
    star->star = true;
    select->targets = b.one(ast::Target{star, {}, -1});
    select->from = b.one<const ast::TableRef*>(relation(b, c));
    return select;
}

ast::Target target(BuildContext& b, Cursor c) {
    ast::Target target;
    target.location = b.place(c.token());
    if (c.is(sql::STAR)) {
        auto* star = b.make<ast::ColumnRef>(target.location);
        star->star = true;
        target.expr = star;
        return target;
    }
    target.expr = expr_next(b, c);
    c.accept(sql::K_AS);
    if (!c.done()) target.alias = ident(b, c);
    return target;
}

ast::CommonTableExpr common_table(BuildContext& b, Cursor c) {
    ast::CommonTableExpr table;
    table.location = b.place(c.token());
    table.name = ident(b, c);
    if (c.is_rule(sql::RuleColumnList)) table.columns = identifiers(b, c.enter());
    c.accept(sql::K_AS);
    bool negated = c.accept(sql::K_NOT);
    if (c.accept(sql::K_MATERIALIZED)) {
        table.materialize = negated ? ast::CteMaterialize::kNever : ast::CteMaterialize::kAlways;
    }
    c.accept(sql::LP);
    table.query = query_statement(b, c.enter());
    c.accept(sql::RP);
    if (c.is_rule(sql::RuleSearchClause)) {
        Cursor s = c.enter();
        ast::CteSearch search;
        search.location = b.place(s.token());
        s.skip();
        search.breadth_first = s.is(sql::K_BREADTH);
        while (!s.is_rule(sql::RuleColIdList)) s.skip();
        search.columns = identifiers(b, s.enter());
        s.accept(sql::K_SET);
        search.sequence_column = ident(b, s);
        table.search = b.keep(search);
    }
    if (c.is_rule(sql::RuleCycleClause)) {
        Cursor s = c.enter();
        ast::CteCycle cycle;
        cycle.location = b.place(s.token());
        s.skip();
        cycle.columns = identifiers(b, s.enter());
        s.accept(sql::K_SET);
        cycle.mark_column = ident(b, s);
        if (s.accept(sql::K_TO)) {
            cycle.mark_value = primary(b, s.enter());
            s.accept(sql::K_DEFAULT);
            cycle.mark_default = primary(b, s.enter());
        }
        s.accept(sql::K_USING);
        cycle.path_column = ident(b, s);
        table.cycle = b.keep(cycle);
    }
    return table;
}

}  // namespace

const ast::SelectStatement* query(BuildContext& b, Cursor c) {
    const ast::WithClause* with =
        c.is_rule(sql::RuleWithClause) ? with_clause(b, c.enter()) : nullptr;
    return select_statement(b, c.enter(), with);
}

const ast::Statement* query_statement(BuildContext& b, Cursor c) {
    const ast::WithClause* with =
        c.is_rule(sql::RuleWithClause) ? with_clause(b, c.enter()) : nullptr;
    switch (c.symbol()) {
        case sql::RuleInsertStatement:
            return insert(b, c.enter(), with);
        case sql::RuleUpdateStatement:
            return update(b, c.enter(), with);
        case sql::RuleDeleteStatement:
            return remove(b, c.enter(), with);
        case sql::RuleMergeStatement:
            return merge(b, c.enter(), with);
        default:
            return select_statement(b, c.enter(), with);
    }
}

/// Turns SELECT ... INTO into CREATE TABLE AS. In a set operation, INTO belongs to the leftmost SELECT.
const ast::Statement* top_query_statement(BuildContext& b, Cursor c) {
    const ast::Statement* query = query_statement(b, c);
    if (query->kind != ast::StatementKind::kSelect) return query;
    const auto* first = &query->as<ast::SelectStatement>();
    while (first->set_operation != ast::SetOperation::kNone) first = first->left;
    if (!first->into) return query;
    auto* create = b.make<ast::CreateTableAsStatement>(query->location);
    create->into = std::exchange(const_cast<ast::SelectStatement*>(first)->into, nullptr);
    create->query = query;
    return create;
}

const ast::SelectStatement* nested_query(BuildContext& b, Cursor c) {
    return c.is_rule(sql::RuleWithClause) ? query(b, c) : simple_select(b, c);
}

// Builds a SELECT that does not start with a parenthesis, and its optional queryTail.
ast::SelectStatement* simple_select(BuildContext& b, Cursor& c) {
    ast::SelectStatement* first = nullptr;
    if (c.is_rule(sql::RuleSelectCore)) {
        first = select_core(b, c.enter());
    } else if (c.is_rule(sql::RuleValuesClause)) {
        first = values_clause(b, c.enter());
    } else {
        int location = b.place(c.token());
        c.accept(sql::K_TABLE);
        first = table_command(b, c.enter(), location);
    }
    return optional_tail(b, first, c);
}

ast::SelectStatement* optional_tail(BuildContext& b, const ast::SelectStatement* first, Cursor& c) {
    auto* select = const_cast<ast::SelectStatement*>(first);
    return c.is_rule(sql::RuleQueryTail) ? tail(b, select, c.enter()) : select;
}

ast::SelectStatement* select_statement(BuildContext& b, Cursor c, const ast::WithClause* with) {
    b.check_stack();
    ast::SelectStatement* first = select_operand(b, c.enter());
    ast::SelectStatement* select = tail(b, first, c);
    if (with != nullptr) {
        if (select->with != nullptr) {
            refuse(error(SqlState::kSyntaxError, "multiple WITH clauses not allowed")
                       .at(with->location));
        }
        select->with = with;
    }
    return select;
}

ast::SelectStatement* values_clause(BuildContext& b, Cursor c) {
    auto* select = b.make<ast::SelectStatement>(b.place(c.token()));
    c.accept(sql::K_VALUES);
    std::vector<ast::ExprList> rows;
    std::vector<const ast::Expr*> values;  // scratch buffer, reused for each row
    do {
        rows.push_back(values_row(b, c.enter(), values));
    } while (c.accept(sql::COMMA));
    select->values = b.list(rows);
    return select;
}

ast::ExprList values_row(BuildContext& b, Cursor c, std::vector<const ast::Expr*>& values) {
    c.accept(sql::LP);
    values.clear();
    do {
        values.push_back(value_item(b, c.enter()));
    } while (c.accept(sql::COMMA));
    return b.list(values);
}

const ast::Expr* value_item(BuildContext& b, Cursor c) {
    if (c.is(sql::K_DEFAULT)) return b.make<ast::SetToDefault>(b.place(c.token()));
    return expr_next(b, c);
}

ast::List<ast::Target> targets(BuildContext& b, Cursor& c) {
    return rule_list(b, c, sql::RuleTarget, target);
}

const ast::WithClause* with_clause(BuildContext& b, Cursor c) {
    auto* with = b.make<ast::WithClause>(b.place(c.token()));
    c.skip();
    with->recursive = c.accept(sql::K_RECURSIVE);
    with->expressions = comma_list(b, c, common_table);
    return with;
}

}  // namespace aerolith::build
