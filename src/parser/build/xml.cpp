#include "parser/build/xml.h"

#include <algorithm>

#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"
#include "parser/build/types.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

using XmlExprForm = ast::XmlExpr::Form;

/// If the operand at `c` is only a call `word`(...), returns a cursor at its first argument.
std::optional<Cursor> xml_clause(Cursor c, std::uint32_t word) {
    for (const std::uint32_t rule : {std::uint32_t{sql::RuleExpr}, std::uint32_t{sql::RulePrimary},
                                     std::uint32_t{sql::RuleSqlFunction}}) {
        if (!c.is_rule(rule)) continue;
        Cursor after = c = c.peek();
        after.skip();
        if (!after.done()) return {};
    }
    if (!c.is_rule(sql::RuleXmlFunction)) return {};
    c = c.peek();
    if (!c.accept(word) || !c.accept(sql::LP)) return {};
    return c;
}

ast::List<ast::FunctionArgument> xml_items(BuildContext& b, Cursor c, bool are_namespaces) {
    std::vector<ast::FunctionArgument> items;
    for (; c.is_rule(sql::RuleXmlItem); c.accept(sql::COMMA)) {
        Cursor item = c.enter();
        const int location = b.place(item.token());
        if (item.is(sql::K_DEFAULT) && !are_namespaces) b.syntax_error(item.token());
        const bool is_default = item.accept(sql::K_DEFAULT);
        const ast::Expr* value = expr_next(b, item);
        if (are_namespaces && !is_default && item.done()) b.syntax_error(item.token());
        items.push_back({value, item.accept(sql::K_AS) ? ident(b, item) : "", location});
    }
    return b.list(items);
}

/// The grammar accepts `x::type` where PostgreSQL requires parentheses around it.
const ast::Expr* xml_operand(BuildContext& b, Cursor& c) {
    for (Cursor part = c.peek(); !part.done(); part.skip())
        if (part.is(sql::TYPECAST)) b.syntax_error(part.token());
    return primary(b, c.enter());
}

/// BY REF and BY VALUE mean the same, because a value has no node identity.
const ast::Expr* xml_passing(BuildContext& b, Cursor c) {
    while (!c.is_rule(sql::RulePrimary)) c.skip();
    return xml_operand(b, c);
}

void xml_element(BuildContext& b, Cursor& c, ast::XmlExpr& element) {
    c.accept(sql::K_NAME);
    element.name = ident(b, c);
    if (!c.accept(sql::COMMA)) return;
    Cursor list = c.enter();
    if (const std::optional<Cursor> attributes = xml_clause(list, sql::K_XMLATTRIBUTES)) {
        element.items = xml_items(b, *attributes, false);
        list.skip();
        list.accept(sql::COMMA);
    }
    element.arguments = rule_list(b, list, sql::RuleExpr, expr);
}

void xml_root(BuildContext& b, Cursor& c, ast::XmlExpr& root) {
    const ast::Expr* value = expr_next(b, c);
    c.accept(sql::COMMA);
    c.accept(sql::K_VERSION);
    const std::uint32_t first = c.token();
    const ast::Expr* version = expr_next(b, c);
    if (c.is(sql::K_VALUE)) {
        if (b.type(first) != sql::K_NO || c.token() != first + 1) b.syntax_error(c.token());
        version = b.make<ast::Constant>(b.place(first));
        c.skip();
    }
    root.arguments = b.list(std::vector{value, version});
    if (!c.accept(sql::COMMA)) return;
    c.accept(sql::K_STANDALONE);
    if (!c.accept(sql::K_NO))
        root.standalone = ast::XmlStandalone::kYes;
    else
        root.standalone =
            c.is(sql::K_VALUE) ? ast::XmlStandalone::kNoValue : ast::XmlStandalone::kNo;
}

void xml_serialize(BuildContext& b, Cursor& c, ast::XmlExpr& call) {
    call.is_document = c.is(sql::K_DOCUMENT);
    c.skip();
    call.arguments = b.one(expr_next(b, c));
    c.accept(sql::K_AS);
    call.type = type_name(b, c.enter());
    const bool is_negated = c.accept(sql::K_NO);
    if (!c.is(sql::IDENT)) return;
    if (with_ascii_upper(b.raw(c.token())) != "INDENT") b.syntax_error(c.token());
    call.indents = !is_negated;
}

ast::XmlTableColumn xml_column(BuildContext& b, Cursor c) {
    ast::XmlTableColumn column;
    column.location = b.place(c.token());
    column.name = ident(b, c);
    if (c.is(sql::K_FOR)) return column;
    column.type = type_name(b, c.enter());
    bool has_nullability = false;
    while (!c.done()) {
        Cursor option = c.enter();
        const auto reject = [location = b.place(option.token())](std::string message) {
            refuse(Error(SqlState::kSyntaxError, std::move(message)).at(location));
        };
        if (option.is(sql::K_NOT) || option.is(sql::K_NULL)) {
            if (std::exchange(has_nullability, true))
                reject(fmt::format(
                    "conflicting or redundant NULL / NOT NULL declarations for column \"{}\"",
                    column.name));
            column.not_null = option.is(sql::K_NOT);
        } else if (option.accept(sql::K_DEFAULT)) {
            if (column.default_value) reject("only one DEFAULT value is allowed");
            column.default_value = expr(b, option.enter());
        } else if (const std::string_view word = ident(b, option); word == "path") {
            if (column.path) reject("only one PATH value per column is allowed");
            column.path = expr(b, option.enter());
        } else {
            reject(fmt::format("unrecognized column option \"{}\"", word));
        }
    }
    return column;
}

}  // namespace

const ast::Expr* xml_function(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const std::uint32_t word = c.take_symbol();
    const std::uint32_t opening = c.token();
    if (!c.accept(sql::LP)) b.syntax_error(opening);
    if (word == sql::K_XMLEXISTS) {
        const ast::Expr* path = xml_operand(b, c);
        return make_call(b, "xmlexists", {path, xml_passing(b, c.enter())}, location);
    }
    auto* call = b.make<ast::XmlExpr>(location);
    switch (word) {
        case sql::K_XMLCONCAT:
            call->arguments = expr_list(b, c.enter());
            break;
        case sql::K_XMLELEMENT:
            call->form = XmlExprForm::kElement;
            xml_element(b, c, *call);
            break;
        case sql::K_XMLFOREST:
            call->form = XmlExprForm::kForest;
            call->items = xml_items(b, c, false);
            break;
        case sql::K_XMLPARSE:
            call->form = XmlExprForm::kParse;
            call->is_document = c.is(sql::K_DOCUMENT);
            c.skip();
            call->arguments = b.one(expr_next(b, c));
            call->preserves_whitespace = c.is(sql::K_PRESERVE);
            break;
        case sql::K_XMLPI:
            call->form = XmlExprForm::kPi;
            c.accept(sql::K_NAME);
            call->name = ident(b, c);
            if (c.accept(sql::COMMA)) call->arguments = b.one(expr_next(b, c));
            break;
        case sql::K_XMLROOT:
            call->form = XmlExprForm::kRoot;
            xml_root(b, c, *call);
            break;
        case sql::K_XMLSERIALIZE:
            call->form = XmlExprForm::kSerialize;
            xml_serialize(b, c, *call);
            break;
        default:  // XMLATTRIBUTES, XMLNAMESPACES and XMLTABLE are not expressions
            b.syntax_error(opening);
    }
    return call;
}

const ast::Expr* xml_document_test(BuildContext& b, const ast::Expr* value, int location) {
    auto* test = b.make<ast::XmlExpr>(location);
    test->form = XmlExprForm::kIsDocument;
    test->arguments = b.one(value);
    return test;
}

bool is_xml_table(Cursor table) {
    return table.is_rule(sql::RuleSqlFunction) && xml_clause(table, sql::K_XMLTABLE);
}

ast::XmlTable* xml_table(BuildContext& b, Cursor& from) {
    auto* table = b.make<ast::XmlTable>(b.place(from.token()));
    Cursor c = *xml_clause(from, sql::K_XMLTABLE);
    from.skip();
    if (from.is(sql::WITH_LA)) b.syntax_error(from.token());
    if (const std::optional<Cursor> namespaces = xml_clause(c, sql::K_XMLNAMESPACES)) {
        table->namespaces = xml_items(b, *namespaces, true);
        c.skip();
        if (!c.accept(sql::COMMA)) b.syntax_error(c.token());
    }
    table->row_path = xml_operand(b, c);
    if (c.is(sql::COMMA)) b.syntax_error(c.token());
    table->document = xml_passing(b, c.enter());
    c.accept(sql::K_COLUMNS);
    table->columns = rule_list(b, c, sql::RuleXmlColumn, xml_column);
    return table;
}

}  // namespace aerolith::build
