#include "parser/build/calls.h"

#include "parser/build/names.h"
#include "parser/build/operators.h"

namespace aerolith::build {

namespace {

ast::SortItem sort_item(BuildContext& b, Cursor c) {
    ast::SortItem item;
    item.location = b.place(c.token());
    item.expr = expr_next(b, c);
    if (c.accept(sql::K_ASC)) {
        item.direction = ast::SortDirection::kAscending;
    } else if (c.accept(sql::K_DESC)) {
        item.direction = ast::SortDirection::kDescending;
    } else if (c.accept(sql::K_USING)) {
        item.direction = ast::SortDirection::kUsing;
        item.using_operator = operator_or_qualified(b, c);
    }
    if (c.accept(sql::NULLS_LA)) {
        item.nulls = c.is(sql::K_FIRST) ? ast::NullsOrder::kFirst : ast::NullsOrder::kLast;
    }
    return item;
}

ast::FrameBound frame_bound(BuildContext& b, Cursor c) {
    using Kind = ast::FrameBound::Kind;
    if (c.accept(sql::K_CURRENT)) return {Kind::kCurrentRow, nullptr};
    if (c.accept(sql::K_UNBOUNDED)) {
        return {c.is(sql::K_PRECEDING) ? Kind::kUnboundedPreceding : Kind::kUnboundedFollowing,
                nullptr};
    }
    const ast::Expr* offset = expr_next(b, c);
    return {c.is(sql::K_PRECEDING) ? Kind::kOffsetPreceding : Kind::kOffsetFollowing, offset};
}

void frame(BuildContext& b, Cursor c, ast::WindowDefinition& window) {
    using Kind = ast::FrameBound::Kind;
    int location = b.place(c.token());
    auto fail = [&](std::string_view what) {
        refuse(error(SqlState::kWindowingError, "{}", what).at(location));
    };
    window.has_frame = true;
    window.mode = c.is(sql::K_ROWS)    ? ast::FrameMode::kRows
                  : c.is(sql::K_RANGE) ? ast::FrameMode::kRange
                                       : ast::FrameMode::kGroups;
    c.skip();
    bool between = c.accept(sql::K_BETWEEN);
    location = b.place(c.token());
    window.start = frame_bound(b, c.enter());
    window.end = {Kind::kCurrentRow, nullptr};
    if (between) {
        c.accept(sql::K_AND);
        if (window.start.kind == Kind::kUnboundedFollowing)
            fail("frame start cannot be UNBOUNDED FOLLOWING");
        location = b.place(c.token());
        window.end = frame_bound(b, c.enter());
    }
    Kind start = window.start.kind;
    Kind end = window.end.kind;
    if (start == Kind::kUnboundedFollowing) fail("frame start cannot be UNBOUNDED FOLLOWING");
    if (end == Kind::kUnboundedPreceding) fail("frame end cannot be UNBOUNDED PRECEDING");
    if (!between && start == Kind::kOffsetFollowing) {
        fail("frame starting from following row cannot end with current row");
    }
    if (start == Kind::kCurrentRow && end == Kind::kOffsetPreceding) {
        fail("frame starting from current row cannot have preceding rows");
    }
    if (start == Kind::kOffsetFollowing &&
        (end == Kind::kOffsetPreceding || end == Kind::kCurrentRow)) {
        fail("frame starting from following row cannot have preceding rows");
    }
    if (!c.accept(sql::K_EXCLUDE)) return;
    window.exclusion = c.is(sql::K_CURRENT) ? ast::FrameExclusion::kCurrentRow
                       : c.is(sql::K_GROUP) ? ast::FrameExclusion::kGroup
                       : c.is(sql::K_TIES)  ? ast::FrameExclusion::kTies
                                            : ast::FrameExclusion::kNone;
}

}  // namespace

const ast::Expr* call(BuildContext& b, ast::ObjectName name, Cursor c, int location) {
    ast::FunctionCall* call = plain_call(b, name, c.enter(), location);
    if (c.is(sql::K_WITHIN)) {
        int within = b.place(c.take_token());
        c.accept(sql::K_GROUP);
        c.accept(sql::LP);
        const auto reject = [&](std::string_view what) {
            refuse(
                error(SqlState::kSyntaxError, "cannot use {} with WITHIN GROUP", what).at(within));
        };
        if (!call->order_by.empty()) reject("multiple ORDER BY clauses");
        if (call->distinct) reject("DISTINCT");
        if (call->variadic) reject("VARIADIC");
        call->order_by = sort_clause(b, c.enter());
        call->within_group = true;
        c.accept(sql::RP);
    }
    filter_and_window(b, c, *call);
    return call;
}

// [FILTER (WHERE ...)] [OVER ...]
void filter_and_window(BuildContext& b, Cursor& c, ast::FunctionCall& call) {
    if (c.accept(sql::K_FILTER)) {
        c.accept(sql::LP);
        c.accept(sql::K_WHERE);
        call.filter = expr_next(b, c);
        c.accept(sql::RP);
    }
    if (!c.accept(sql::K_OVER)) return;
    int place_of_window = b.place(c.token());
    ast::WindowDefinition over;
    if (c.is_rule(sql::RuleWindowSpec)) {
        over = window(b, c.enter(), place_of_window);
    } else {
        over.name = ident(b, c);
        over.location = place_of_window;
    }
    call.over = b.keep(over);
}

// Builds a call from its name and arguments only, which is the form allowed in FROM.
ast::FunctionCall* plain_call(BuildContext& b, ast::ObjectName name, Cursor c, int location) {
    auto* call = b.make<ast::FunctionCall>(location);
    call->name = name;
    c.accept(sql::LP);
    call->star = c.accept(sql::STAR);
    call->distinct = c.accept(sql::K_DISTINCT);
    c.accept(sql::K_ALL);
    std::vector<ast::FunctionArgument> arguments;
    while (c.is_rule(sql::RuleArgument)) {
        if (call->variadic) b.syntax_error(c.token() - 1);
        arguments.push_back(argument(b, c.enter(), call->variadic));
        c.accept(sql::COMMA);
    }
    call->arguments = b.list(arguments);
    if (c.is_rule(sql::RuleSortClause)) call->order_by = sort_clause(b, c.enter());
    return call;
}

ast::FunctionArgument argument(BuildContext& b, Cursor c, bool& variadic) {
    ast::FunctionArgument result;
    variadic = c.accept(sql::K_VARIADIC);
    result.location = b.place(c.token());
    std::uint32_t first = c.token();
    const ast::Expr* value = expr_next(b, c);
    if (c.done()) {
        result.value = value;
        return result;
    }
    const auto* name = value->try_as<ast::ColumnRef>();
    if (name == nullptr || name->parts.size() != 1 || name->star || c.token() != first + 1)
        b.syntax_error(c.token());
    c.skip();
    result.name = name->parts[0];
    result.value = expr_next(b, c);
    return result;
}

ast::List<ast::SortItem> sort_clause(BuildContext& b, Cursor c) {
    c.accept(sql::K_ORDER);
    c.accept(sql::K_BY);
    return comma_list(b, c, sort_item);
}

ast::WindowDefinition window(BuildContext& b, Cursor c, int location) {
    ast::WindowDefinition window;
    window.location = location;
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleWindowReference)) window.reference = ident(b, c);
    if (c.accept(sql::K_PARTITION)) {
        c.accept(sql::K_BY);
        window.partition_by = expr_list(b, c.enter());
    }
    if (c.is_rule(sql::RuleSortClause)) window.order_by = sort_clause(b, c.enter());
    if (c.is_rule(sql::RuleFrame)) frame(b, c.enter(), window);
    return window;
}

}  // namespace aerolith::build
