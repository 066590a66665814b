#include "parser/build/operators.h"

// The grammar yields flat sequences of operands and operators. This file applies PostgreSQL's operator precedence to
// them (PostgreSQL manual, 4.1.6) by precedence climbing.

#include "parser/build/json.h"
#include "parser/build/json_table.h"
#include "parser/build/names.h"
#include "parser/build/primary.h"
#include "parser/build/xml.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

enum Precedence : int {
    kOr = 1,
    kAnd,
    kNot,
    kIs,
    kComparison,
    kPattern,  // BETWEEN, IN, LIKE, ILIKE, SIMILAR, OVERLAPS
    kOther = 8,
    kSum,
    kProduct,
    kPower,
    kAtTimeZone,
    kCollate,
    kSign,
};

int symbol_precedence(std::uint32_t token) {
    switch (token) {
        case sql::LT:
        case sql::GT:
        case sql::EQ:
        case sql::LE:
        case sql::GE:
        case sql::NE:
            return kComparison;
        case sql::OP:
            return kOther;
        case sql::PLUS:
        case sql::MINUS:
            return kSum;
        case sql::STAR:
        case sql::SLASH:
        case sql::PERCENT:
            return kProduct;
        case sql::CARET:
            return kPower;
        default:
            return 0;
    }
}

int word_precedence(std::uint32_t token) {
    switch (token) {
        case sql::K_OR:
            return kOr;
        case sql::K_AND:
            return kAnd;
        case sql::K_NOT:  // NOT IN, NOT LIKE, etc.; operand() handles prefix NOT
        case sql::K_IN:
        case sql::K_LIKE:
        case sql::K_ILIKE:
        case sql::K_SIMILAR:
        case sql::K_BETWEEN:
        case sql::K_OVERLAPS:
            return kPattern;
        case sql::K_IS:
        case sql::K_ISNULL:
        case sql::K_NOTNULL:
            return kIs;
        case sql::AT_LA:
        case sql::AT_LOCAL:
            return kAtTimeZone;
        case sql::K_COLLATE:
            return kCollate;
        default:
            return 0;
    }
}

const ast::Expr* operand(BuildContext& b, Cursor& c, bool restricted) {
    if (c.is_rule(sql::RulePrimary)) return primary(b, c.enter());
    int location = b.place(c.token());
    std::uint32_t token = c.symbol();
    if (c.is_rule(sql::RuleQualifiedOperator)) {
        ast::ObjectName name = operator_or_qualified(b, c);
        return make_operator(b, ast::OperatorKind::kPlain, name, nullptr,
                             climb(b, c, kOther + 1, restricted), location);
    }
    switch (token) {
        case sql::PLUS:
            c.skip();
            return make_operator(b, ast::OperatorKind::kPlain, plain_name(b, "+", location),
                                 nullptr, climb(b, c, kSign, restricted), location);
        case sql::MINUS:
            c.skip();
            return negate(b, climb(b, c, kSign, restricted), location);
        case sql::OP: {
            ast::ObjectName name = plain_name(b, b.arena().copy(b.raw(c.take_token())), location);
            return make_operator(b, ast::OperatorKind::kPlain, name, nullptr,
                                 climb(b, c, kOther + 1, restricted), location);
        }
        case sql::K_NOT:
            c.skip();
            return make_not(b, climb(b, c, kNot, restricted), location);
        default:
            b.syntax_error(c.token());
    }
}

// op ANY (subquery), op ALL (array)
const ast::Expr* quantified(BuildContext& b, Cursor& c, const ast::Expr* left, ast::ObjectName name,
                            int location) {
    bool all = c.is(sql::K_ALL);
    c.skip();
    std::uint32_t token = c.token();
    Cursor inner = only_parenthesis(b, c.enter(), token);
    if (const ast::SelectStatement* query = query_in_parenthesis(b, inner)) {
        auto* link =
            make_sublink(b, all ? ast::SubLinkKind::kAll : ast::SubLinkKind::kAny, query, location);
        link->test = left;
        link->operator_name = name;
        return link;
    }
    inner.accept(sql::LP);
    if (!inner.is_rule(sql::RuleExpr)) b.syntax_error(inner.token());
    const ast::Expr* right = expr_next(b, inner);
    if (!inner.is(sql::RP)) b.syntax_error(inner.token());
    return make_operator(b, all ? ast::OperatorKind::kAll : ast::OperatorKind::kAny, name, left,
                         right, location);
}

const ast::Expr* symbol_operator(BuildContext& b, Cursor& c, const ast::Expr* left, int precedence,
                                 bool restricted) {
    int location = b.place(c.token());
    ast::ObjectName name;
    if (c.is_rule()) {
        name = operator_or_qualified(b, c);
    } else {
        std::string_view symbol = b.raw(c.take_token());
        name = plain_name(b, symbol == "!=" ? "<>" : b.arena().copy(symbol), location);
    }
    if (c.is(sql::K_ANY) || c.is(sql::K_ALL) || c.is(sql::K_SOME))
        return quantified(b, c, left, name, location);
    const ast::Expr* right = climb(b, c, precedence + 1, restricted);
    return make_operator(b, ast::OperatorKind::kPlain, name, left, right, location);
}

const ast::Expr* bool_chain(BuildContext& b, Cursor& c, const ast::Expr* left, ast::BoolKind kind) {
    std::uint32_t word = kind == ast::BoolKind::kAnd ? sql::K_AND : sql::K_OR;
    int precedence = kind == ast::BoolKind::kAnd ? kAnd : kOr;
    auto* result = b.make<ast::BoolExpr>(b.place(c.token()));
    result->op = kind;
    std::vector<const ast::Expr*> arguments;
    const auto* inner = left->try_as<ast::BoolExpr>();
    if (inner != nullptr && inner->op == kind) {
        arguments.assign(inner->arguments.begin(), inner->arguments.end());
        result->location = inner->location;
    } else {
        arguments.push_back(left);
    }
    while (c.accept(word)) arguments.push_back(climb(b, c, precedence + 1, false));
    result->arguments = b.list(arguments);
    return result;
}

const ast::Expr* overlaps(BuildContext& b, Cursor& c, const ast::Expr* left) {
    int location = b.place(c.take_token());
    const ast::Expr* right = climb(b, c, kPattern + 1, false);
    std::vector<const ast::Expr*> arguments;
    for (const ast::Expr* side : {left, right}) {
        const auto* row = side->try_as<ast::RowExpr>();
        if (row == nullptr || row->fields.size() != 2) {
            refuse(error(SqlState::kSyntaxError,
                         "wrong number of parameters on {} side of OVERLAPS expression",
                         side == left ? "left" : "right")
                       .at(location));
        }
        arguments.insert(arguments.end(), row->fields.begin(), row->fields.end());
    }
    return make_call(b, "overlaps", b.list(arguments), location);
}

const ast::Expr* at_time_zone(BuildContext& b, Cursor& c, const ast::Expr* left) {
    int location = b.place(c.take_token());
    if (c.accept(sql::K_LOCAL)) return make_call(b, "timezone", {left}, location);
    c.accept(sql::K_TIME);
    c.accept(sql::K_ZONE);
    return make_call(b, "timezone", {climb(b, c, kAtTimeZone + 1, false), left}, location);
}

const ast::Expr* is_test(BuildContext& b, Cursor& c, const ast::Expr* left, bool restricted,
                         bool& ends_in_operand) {
    int location = b.place(c.token());
    std::uint32_t word = c.take_symbol();
    bool negated = word == sql::K_NOTNULL || (word == sql::K_IS && c.accept(sql::K_NOT));
    if (word != sql::K_IS || c.accept(sql::K_NULL)) {
        auto* test = b.make<ast::NullTest>(location);
        test->operand = left;
        test->negated = negated;
        return test;
    }
    if (c.accept(sql::K_DISTINCT)) {
        c.accept(sql::K_FROM);
        ends_in_operand = true;
        auto kind = negated ? ast::OperatorKind::kNotDistinct : ast::OperatorKind::kDistinct;
        return make_operator(b, kind, plain_name(b, "=", location), left,
                             climb(b, c, kIs + 1, restricted), location);
    }
    if (c.accept(sql::K_DOCUMENT)) {
        const ast::Expr* test = xml_document_test(b, left, location);
        return negated ? make_not(b, test, location) : test;
    }
    if (c.is(sql::K_TRUE) || c.is(sql::K_FALSE) || c.is(sql::K_UNKNOWN)) {
        using Kind = ast::BooleanTestKind;
        auto* test = b.make<ast::BooleanTest>(location);
        test->operand = left;
        test->test = c.is(sql::K_TRUE)    ? (negated ? Kind::kNotTrue : Kind::kTrue)
                     : c.is(sql::K_FALSE) ? (negated ? Kind::kNotFalse : Kind::kFalse)
                                          : (negated ? Kind::kNotUnknown : Kind::kUnknown);
        c.skip();
        return test;
    }
    if (c.accept(sql::JSON_TEST)) {
        const ast::Expr* test = json_test(b, c, left, location);
        return negated ? make_not(b, test, location) : test;
    }
    std::vector<const ast::Expr*> arguments{left};
    if (!c.is(sql::K_NORMALIZED)) {
        const int form_location = b.place(c.token());
        arguments.push_back(text_constant(b, with_ascii_upper(ident(b, c)), form_location));
    }
    c.accept(sql::K_NORMALIZED);
    const ast::Expr* test = make_call(b, "is_normalized", b.list(arguments), location);
    return negated ? make_not(b, test, location) : test;
}

const ast::Expr* in_list(BuildContext& b, Cursor& c, const ast::Expr* left, bool negated,
                         int location) {
    std::uint32_t token = c.token();
    if (!c.is_rule(sql::RulePrimary)) b.syntax_error(token);
    Cursor inner = only_parenthesis(b, c.enter(), token);
    if (const ast::SelectStatement* query = query_in_parenthesis(b, inner)) {
        auto* link = make_sublink(b, ast::SubLinkKind::kAny, query, location);
        link->test = left;
        return negated ? make_not(b, link, location) : link;
    }
    inner.accept(sql::LP);
    auto* op =
        make_operator(b, ast::OperatorKind::kIn, plain_name(b, negated ? "<>" : "=", location),
                      left, nullptr, location);
    op->list = rule_list(b, inner, sql::RuleExpr, expr);
    if (op->list.empty() || !inner.is(sql::RP)) b.syntax_error(inner.token());
    return op;
}

const ast::Expr* between(BuildContext& b, Cursor& c, const ast::Expr* left, bool negated,
                         int location) {
    using Kind = ast::OperatorKind;
    bool symmetric = c.accept(sql::K_SYMMETRIC);
    if (!symmetric) c.accept(sql::K_ASYMMETRIC);
    const ast::Expr* low = climb(b, c, 0, true);
    if (!c.accept(sql::K_AND)) b.syntax_error(c.token());
    const ast::Expr* high = climb(b, c, kPattern + 1, false);
    auto* op = b.make<ast::Operator>(location);
    op->op_kind = symmetric ? (negated ? Kind::kNotBetweenSymmetric : Kind::kBetweenSymmetric)
                            : (negated ? Kind::kNotBetween : Kind::kBetween);
    op->name = plain_name(b,
                          symmetric ? (negated ? "NOT BETWEEN SYMMETRIC" : "BETWEEN SYMMETRIC")
                                    : (negated ? "NOT BETWEEN" : "BETWEEN"),
                          location);
    op->left = left;
    op->list = b.list(std::vector<const ast::Expr*>{low, high});
    return op;
}

const ast::Expr* like_match(BuildContext& b, Cursor& c, const ast::Expr* left, bool negated,
                            int location) {
    bool ilike = c.symbol() == sql::K_ILIKE;
    c.skip();
    ast::ObjectName name =
        plain_name(b, ilike ? (negated ? "!~~*" : "~~*") : (negated ? "!~~" : "~~"), location);
    if (c.is(sql::K_ANY) || c.is(sql::K_ALL) || c.is(sql::K_SOME))
        return quantified(b, c, left, name, location);
    const ast::Expr* pattern = climb(b, c, kPattern + 1, false);
    if (c.accept(sql::K_ESCAPE)) {
        pattern = make_call(b, "like_escape", {pattern, climb(b, c, kPattern + 1, false)}, location,
                            false);
    }
    return make_operator(b, ilike ? ast::OperatorKind::kILike : ast::OperatorKind::kLike, name,
                         left, pattern, location);
}

const ast::Expr* similar_match(BuildContext& b, Cursor& c, const ast::Expr* left, bool negated,
                               int location) {
    if (!c.accept(sql::K_TO)) b.syntax_error(c.token());
    std::vector<const ast::Expr*> arguments{climb(b, c, kPattern + 1, false)};
    if (c.accept(sql::K_ESCAPE)) arguments.push_back(climb(b, c, kPattern + 1, false));
    const ast::Expr* pattern =
        make_call(b, "similar_to_escape", b.list(arguments), location, false);
    return make_operator(b, ast::OperatorKind::kSimilar,
                         plain_name(b, negated ? "!~" : "~", location), left, pattern, location);
}

const ast::Expr* pattern_match(BuildContext& b, Cursor& c, const ast::Expr* left) {
    int location = b.place(c.token());
    bool negated = c.accept(sql::K_NOT);
    if (c.done() || c.is_rule()) b.syntax_error(c.token());
    switch (c.symbol()) {
        case sql::K_IN:
            c.skip();
            return in_list(b, c, left, negated, location);
        case sql::K_BETWEEN:
            c.skip();
            return between(b, c, left, negated, location);
        case sql::K_LIKE:
        case sql::K_ILIKE:
            return like_match(b, c, left, negated, location);
        case sql::K_SIMILAR:
            c.skip();
            return similar_match(b, c, left, negated, location);
        default:
            b.syntax_error(c.token());
    }
}

// Consumes one operator and its right operand if its precedence is at least `minimum`. Otherwise returns false.
bool binary(BuildContext& b, Cursor& c, const ast::Expr*& left, int minimum, bool restricted,
            int& last_nonassociative) {
    bool qualified = c.is_rule(sql::RuleQualifiedOperator);
    if (c.is_rule() && !qualified) b.syntax_error(c.token());
    std::uint32_t token = qualified ? static_cast<std::uint32_t>(sql::OP) : c.symbol();
    int precedence = symbol_precedence(token);
    bool is_symbol = precedence != 0;
    if (!is_symbol) precedence = word_precedence(token);
    if (token == sql::K_SIMILAR && !qualified) {  // SUBSTRING(a SIMILAR b ESCAPE c)
        Cursor ahead = c;
        ahead.skip();
        if (!ahead.is(sql::K_TO)) precedence = 0;
    }
    if (precedence == 0) {
        if (minimum == 0 && !restricted && token != sql::K_ESCAPE && token != sql::K_SIMILAR)
            b.syntax_error(c.token());
        return false;
    }
    if (restricted && !is_symbol && token != sql::K_IS) return false;
    if (precedence < minimum) return false;
    if (precedence == last_nonassociative) b.syntax_error(c.token());
    last_nonassociative = 0;
    if (is_symbol) {
        left = symbol_operator(b, c, left, precedence, restricted);
        if (precedence == kComparison) last_nonassociative = kComparison;
        return true;
    }
    bool ends_in_operand = false;
    switch (token) {
        case sql::K_OR:
            left = bool_chain(b, c, left, ast::BoolKind::kOr);
            return true;
        case sql::K_AND:
            left = bool_chain(b, c, left, ast::BoolKind::kAnd);
            return true;
        case sql::K_OVERLAPS:
            left = overlaps(b, c, left);
            return true;
        case sql::AT_LA:
        case sql::AT_LOCAL:
            left = at_time_zone(b, c, left);
            return true;
        case sql::K_IS:
        case sql::K_ISNULL:
        case sql::K_NOTNULL:
            left = is_test(b, c, left, restricted, ends_in_operand);
            if (ends_in_operand) last_nonassociative = kIs;
            return true;
        case sql::K_COLLATE: {
            auto* collate = b.make<ast::CollateExpr>(b.place(c.token()));
            c.skip();
            collate->operand = left;
            collate->collation = object_name(b, c.enter());
            left = collate;
            return true;
        }
        default:
            left = pattern_match(b, c, left);
            last_nonassociative = kPattern;
            return true;
    }
}

}  // namespace

const ast::Expr* expr(BuildContext& b, Cursor c) {
    const ast::Expr* result = climb(b, c, 0, false);
    if (!c.done()) b.syntax_error(c.token());
    return result;
}

ast::ExprList expr_list(BuildContext& b, Cursor c) {
    return comma_list(b, c, expr);
}

const ast::Expr* climb(BuildContext& b, Cursor& c, int minimum, bool restricted) {
    b.check_stack();
    const ast::Expr* left = operand(b, c, restricted);
    int last_nonassociative = 0;
    while (!c.done() && binary(b, c, left, minimum, restricted, last_nonassociative)) {
    }
    return left;
}

// Folds a minus sign into a numeric constant, as PostgreSQL does. -32768::int2 is still -(32768::int2).
const ast::Expr* negate(BuildContext& b, const ast::Expr* value, int location) {
    using Type = ast::Constant::Type;
    const auto* constant = value->try_as<ast::Constant>();
    if (constant == nullptr ||
        (constant->type != Type::kInteger && constant->type != Type::kNumeric)) {
        return make_operator(b, ast::OperatorKind::kPlain, plain_name(b, "-", location), nullptr,
                             value, location);
    }
    auto* negative = b.make<ast::Constant>(location);
    negative->type = constant->type;
    negative->integer = -constant->integer;
    if (constant->type == Type::kNumeric) {
        bool was_negative = constant->text.front() == '-';
        negative->text = was_negative ? constant->text.substr(1)
                                      : b.arena().copy("-" + std::string(constant->text));
    }
    b.note_negation(constant, negative);
    return negative;
}

ast::Operator* make_operator(BuildContext& b, ast::OperatorKind kind, ast::ObjectName name,
                             const ast::Expr* left, const ast::Expr* right, int location) {
    auto* op = b.make<ast::Operator>(location);
    op->op_kind = kind;
    op->name = name;
    op->left = left;
    op->right = right;
    return op;
}

const ast::Expr* make_not(BuildContext& b, const ast::Expr* value, int location) {
    auto* result = b.make<ast::BoolExpr>(location);
    result->op = ast::BoolKind::kNot;
    result->arguments = b.one(value);
    return result;
}

const ast::Expr* make_call(BuildContext& b, std::string_view name,
                           std::initializer_list<const ast::Expr*> arguments, int location,
                           bool sql_syntax) {
    return make_call(b, name, b.list(std::vector<const ast::Expr*>(arguments)), location,
                     sql_syntax);
}

const ast::Expr* make_call(BuildContext& b, std::string_view name, ast::ExprList arguments,
                           int location, bool sql_syntax) {
    auto* call = b.make<ast::FunctionCall>(location);
    call->name = system_name(b, name);
    call->name.location = location;
    call->sql_syntax = sql_syntax;
    std::vector<ast::FunctionArgument> items;
    for (const ast::Expr* value : arguments) items.push_back({value, {}, value->location});
    call->arguments = b.list(items);
    return call;
}

const ast::Expr* make_cast(BuildContext& b, const ast::Expr* value, const ast::TypeName* type,
                           int location) {
    auto* cast = b.make<ast::TypeCast>(location);
    cast->operand = value;
    cast->type = type;
    return cast;
}

ast::SubLink* make_sublink(BuildContext& b, ast::SubLinkKind kind,
                           const ast::SelectStatement* query, int location) {
    auto* link = b.make<ast::SubLink>(location);
    link->sub_kind = kind;
    link->query = query;
    return link;
}

const ast::Expr* expr_next(BuildContext& b, Cursor& c) {
    return expr(b, c.enter());
}

const ast::Expr* enclosed_expr(BuildContext& b, Cursor& c) {
    c.accept(sql::LP);
    const ast::Expr* value = expr_next(b, c);
    c.accept(sql::RP);
    return value;
}

const ast::Expr* restricted_expr(BuildContext& b, Cursor& c) {
    Cursor inner = c.enter();
    return climb(b, inner, 0, true);
}

}  // namespace aerolith::build
