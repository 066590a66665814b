#include "parser/build/from.h"

#include "parser/ast/json.h"
#include "parser/ast/select.h"
#include "parser/build/calls.h"
#include "parser/build/graphs.h"
#include "parser/build/json_table.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"
#include "parser/build/select.h"
#include "parser/build/sql_functions.h"
#include "parser/build/types.h"
#include "parser/build/xml.h"

namespace aerolith::build {

namespace {

// Stores plain column names in `names`. If the columns have types, returns them as column definitions instead.
ast::List<ast::ColumnDefinitionItem> alias_columns(BuildContext& b, Cursor c,
                                                   ast::List<ast::Identifier>& names) {
    std::vector<ast::Identifier> plain;
    std::vector<ast::ColumnDefinitionItem> typed;
    c.accept(sql::LP);
    while (c.is_rule(sql::RuleAliasColumn)) {
        std::uint32_t after_name = c.token() + 1;
        Cursor column = c.enter();
        ast::Identifier name = identifier_at(b, column);
        bool has_type = !column.done();
        if (has_type ? !plain.empty() : !typed.empty()) b.syntax_error(after_name);
        if (has_type) {
            ast::ColumnDefinitionItem item{
                name.name, type_name(b, column.enter()), {}, name.location};
            if (column.accept(sql::K_COLLATE)) item.collation = object_name(b, column.enter());
            typed.push_back(item);
        } else {
            plain.push_back(name);
        }
        c.accept(sql::COMMA);
    }
    names = b.list(plain);
    return b.list(typed);
}

void alias(BuildContext& b, Cursor& c, ast::TableRef& ref) {
    if (!c.is_rule(sql::RuleTableAlias) && !c.is_rule(sql::RuleSystemTimeAlias)) return;
    Cursor a = c.enter();
    a.accept(sql::K_AS);
    if (!a.is_rule(sql::RuleAliasColumns)) ref.alias.name = ident(b, a);
    if (!a.is_rule(sql::RuleAliasColumns)) return;
    std::uint32_t token = a.token();
    ast::List<ast::ColumnDefinitionItem> columns = alias_columns(b, a.enter(), ref.alias.columns);
    if (ref.kind == ast::TableRefKind::kFunction) {
        static_cast<ast::FunctionRef&>(ref).columns = columns;
    } else if (!columns.empty() || ref.alias.name.empty()) {
        b.syntax_error(columns.empty() ? token : token + 2);
    }
}

// A subquery, or joins in parentheses.
const ast::TableRef* parenthesised_table(BuildContext& b, Cursor& c, int location) {
    c.accept(sql::LP);
    const ast::SelectStatement* subquery = nullptr;
    if (c.is_rule(sql::RuleNestedQuery)) {
        subquery = nested_query(b, c.enter());
    } else {
        const ast::TableRef* inner = table_ref(b, c.enter());
        const auto* inner_query = inner->try_as<ast::SubqueryRef>();
        bool bare = inner_query != nullptr && inner->alias.name.empty() && !inner_query->lateral;
        if (bare) {
            subquery = optional_tail(b, inner_query->query, c);
        } else if (!inner->is<ast::JoinRef>() || c.is_rule(sql::RuleQueryTail)) {
            b.syntax_error(c.token());
        } else {
            c.accept(sql::RP);
            if (c.done()) return inner;
            if (!inner->alias.name.empty()) b.syntax_error(c.token());
            auto* aliased = b.make<ast::JoinRef>(inner->location);
            *aliased = inner->as<ast::JoinRef>();
            alias(b, c, *aliased);
            return aliased;
        }
    }
    c.accept(sql::RP);
    auto* ref = b.make<ast::SubqueryRef>(location);
    ref->query = subquery;
    alias(b, c, *ref);
    return ref;
}

void system_time_clause(BuildContext& b, Cursor& c, ast::RelationRef& ref) {
    if (!c.is_rule(sql::RuleSystemTime)) return;
    auto* clause = b.make<ast::TableSample>(b.place(c.token()));
    std::vector<const ast::Expr*> times;
    for (Cursor s = c.enter(); !s.done(); s.skip()) {
        if (!s.is_rule()) continue;
        Cursor time = s.peek();
        times.push_back(climb(b, time, 0, true));
    }
    clause->arguments = b.list(times);
    ref.sample = clause;
}

void sample(BuildContext& b, Cursor& c, ast::RelationRef& ref) {
    if (!c.is_rule(sql::RuleTableSample)) return;
    Cursor s = c.enter();
    auto* sample = b.make<ast::TableSample>(b.place(s.token()));
    s.accept(sql::K_TABLESAMPLE);
    sample->method = object_name(b, s.enter());
    s.accept(sql::LP);
    sample->arguments = expr_list(b, s.enter());
    s.accept(sql::RP);
    if (s.accept(sql::K_REPEATABLE)) sample->repeatable = enclosed_expr(b, s);
    ref.sample = sample;
}

void rows_from(BuildContext& b, Cursor c, ast::FunctionRef& ref) {
    ref.rows_from = true;
    std::vector<ast::TableFunction> functions;
    for (; !c.done(); c.skip()) {
        if (!c.is_rule(sql::RuleRowsFromItem)) continue;
        Cursor item = c.peek();
        ast::TableFunction function;
        function.call = expr_next(b, item);
        ast::List<ast::Identifier> names;
        if (item.accept(sql::K_AS)) function.columns = alias_columns(b, item.enter(), names);
        functions.push_back(function);
    }
    ref.functions = b.list(functions);
}

ast::FunctionRef* function_table(BuildContext& b, Cursor& c, bool lateral) {
    auto* ref = b.make<ast::FunctionRef>(b.place(c.token()));
    ref->lateral = lateral;
    if (c.is_rule(sql::RuleRowsFrom)) {
        rows_from(b, c.enter(), *ref);
    } else if (c.is_rule(sql::RuleSqlFunction)) {
        ref->functions = b.one(ast::TableFunction{sql_function(b, c.enter()), {}});
    } else {
        int location = b.place(c.token());
        std::vector<std::string_view> parts{ident(b, c)};
        dotted_tail(b, c, parts);
        ref->functions = b.one(
            ast::TableFunction{plain_call(b, {b.list(parts), location}, c.enter(), location), {}});
    }
    if (c.accept(sql::WITH_LA)) {
        ref->with_ordinality = true;
        c.accept(sql::K_ORDINALITY);
    }
    return ref;
}

// Builds a FROM item that starts with a name: a relation or a function call.
const ast::TableRef* named_table(BuildContext& b, Cursor& c) {
    Cursor ahead = c;
    int location = b.place(c.token());
    std::vector<std::string_view> parts{ident(b, ahead)};
    dotted_tail(b, ahead, parts);
    if (ahead.is_rule(sql::RuleCallArguments)) {
        ast::FunctionRef* function = function_table(b, c, false);
        if (c.is_rule(sql::RuleSystemTime)) b.syntax_error(c.token());
        alias(b, c, *function);
        return function;
    }
    c = ahead;
    auto* ref = b.make<ast::RelationRef>(location);
    ref->name = relation_name({b.list(parts), location});
    c.accept(sql::STAR);
    system_time_clause(b, c, *ref);
    alias(b, c, *ref);
    sample(b, c, *ref);
    return ref;
}

// Builds a FromItem that has its own syntax, or returns null if `c` is not at one.
ast::TableRef* computed_table(BuildContext& b, Cursor& c, bool lateral) {
    if (c.is_rule(sql::RuleGraphTable)) return graph_table(b, c.enter());
    if (c.is_rule(sql::RuleGraphDefinition)) return graph_definition(b, c.enter());
    if (is_json_table(c)) return json_table(b, c);
    if (!is_xml_table(c)) return nullptr;
    ast::XmlTable* table = xml_table(b, c);
    table->lateral = lateral;
    return table;
}

const ast::TableRef* table_primary(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    if (c.is(sql::LP)) return parenthesised_table(b, c, location);
    if (c.is(sql::K_ONLY)) {
        auto* ref = b.make<ast::RelationRef>(location);
        ref->only = true;
        c.skip();
        bool enclosed = c.accept(sql::LP);
        ref->name = relation_name(b, c.enter());
        ref->location = ref->name.location;
        if (enclosed) c.accept(sql::RP);
        system_time_clause(b, c, *ref);
        alias(b, c, *ref);
        sample(b, c, *ref);
        return ref;
    }
    if (c.accept(sql::K_LATERAL)) {
        if (c.accept(sql::LP)) {
            auto* ref = b.make<ast::SubqueryRef>(b.place(c.token() - 1));
            ref->lateral = true;
            ref->query = query(b, c.enter());
            c.accept(sql::RP);
            alias(b, c, *ref);
            return ref;
        }
        Cursor function = c.enter();
        if (ast::TableRef* item = computed_table(b, function, true)) {
            alias(b, c, *item);
            return item;
        }
        ast::FunctionRef* ref = function_table(b, function, true);
        ref->location = location;
        alias(b, c, *ref);
        return ref;
    }
    if (ast::TableRef* item = computed_table(b, c, false)) {
        alias(b, c, *item);
        return item;
    }
    if (c.is_rule(sql::RuleSqlFunction) && is_bare_name(c.peek())) return named_table(b, c);
    if (c.is_rule(sql::RuleSqlFunction) || c.is_rule(sql::RuleRowsFrom)) {
        ast::FunctionRef* ref = function_table(b, c, false);
        alias(b, c, *ref);
        return ref;
    }
    return named_table(b, c);
}

const ast::TableRef* join(BuildContext& b, Cursor c, const ast::TableRef* left) {
    auto* join = b.make<ast::JoinRef>(b.place(c.token()));
    join->left = left;
    bool cross = c.accept(sql::K_CROSS);
    join->natural = c.accept(sql::K_NATURAL);
    if (c.is_rule(sql::RuleJoinType)) {
        Cursor type = c.enter();
        join->join = type.is(sql::K_LEFT)    ? ast::JoinKind::kLeft
                     : type.is(sql::K_RIGHT) ? ast::JoinKind::kRight
                     : type.is(sql::K_FULL)  ? ast::JoinKind::kFull
                                             : ast::JoinKind::kInner;
    }
    if (c.accept(sql::ASOF_LA)) {
        join->join = c.accept(sql::K_LEFT) ? ast::JoinKind::kAsofLeft : ast::JoinKind::kAsof;
        if (!c.accept(sql::K_OUTER)) c.accept(sql::K_INNER);
    }
    c.accept(sql::K_JOIN);
    join->right = cross || join->natural ? table_primary(b, c.enter()) : table_ref(b, c.enter());
    if (c.accept(sql::K_ON)) join->on = expr_next(b, c);
    if (c.accept(sql::K_USING)) {
        join->using_columns = identifiers(b, c.enter());
        if (c.accept(sql::K_AS)) join->using_alias = ident(b, c);
    }
    return join;
}

}  // namespace

ast::List<const ast::TableRef*> from_list(BuildContext& b, Cursor& c) {
    return comma_list(b, c, table_ref);
}

const ast::TableRef* table_ref(BuildContext& b, Cursor c) {
    b.check_stack();
    const ast::TableRef* left = table_primary(b, c.enter());
    while (c.is_rule(sql::RuleJoinTail)) left = join(b, c.enter(), left);
    return left;
}

ast::RelationRef* relation(BuildContext& b, Cursor c) {
    auto* ref = b.make<ast::RelationRef>(b.place(c.token()));
    ref->only = c.accept(sql::K_ONLY);
    c.accept(sql::LP);
    ref->name = relation_name(b, c.enter());
    ref->location = ref->name.location;
    return ref;
}

}  // namespace aerolith::build
