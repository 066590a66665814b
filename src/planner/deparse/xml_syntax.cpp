#include "planner/deparse/xml_syntax.h"

#include "functions/text/text_functions.h"
#include "functions/xml/sql_xml.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

std::string shown_xml_name(const Expr& name) {
    return quoted_name(identifier_of_xml_name(name.value().as<std::string_view>()));
}

}  // namespace

bool XmlSyntax::covers(const Expr& expr) {
    if (expr.kind != ExprKind::kFunction) return false;
    const Oid function = expr.call().function->spec->oid;
    return function >= xml_function::kConcat && function <= xml_function::kStableForest;
}

std::string XmlSyntax::item(const Expr& expr) const {
    if (expr.is_null_constant() && expr.type.oid == type_oid::kUnknown) return "NULL::unknown";
    return value(expr, true);
}

std::string XmlSyntax::named_items(std::span<const ExprPtr> names_and_values) const {
    std::string text;
    for (std::size_t i = 0; i < names_and_values.size(); i += 2)
        text += (i ? ", " : "") + item(*names_and_values[i + 1]) + " AS " +
                shown_xml_name(*names_and_values[i]);
    return text;
}

std::string XmlSyntax::call(const Expr& expr) const {
    const std::span<const ExprPtr> arguments = expr.children;
    const auto number = [&](std::size_t at) { return arguments[at]->value().as<std::int32_t>(); };
    const auto flag = [&](std::size_t at) { return arguments[at]->value().as<bool>(); };
    const auto rest = [&](std::size_t from) {
        std::string text;
        for (const ExprPtr& argument : arguments.subspan(from)) text += ", " + item(*argument);
        return text + ')';
    };
    const auto form_and_value = [&] {
        return (flag(1) ? "DOCUMENT " : "CONTENT ") + value(*arguments[0], true);
    };
    switch (expr.call().function->spec->oid) {
        case xml_function::kConcat:
            return "XMLCONCAT(" + rest(0).substr(2);
        case xml_function::kElement:
        case xml_function::kStableElement: {
            const auto attributes = arguments.subspan(2, 2 * static_cast<std::size_t>(number(1)));
            return "XMLELEMENT(NAME " + shown_xml_name(*arguments[0]) +
                   (attributes.empty() ? "" : ", XMLATTRIBUTES(" + named_items(attributes) + ')') +
                   rest(2 + attributes.size());
        }
        case xml_function::kForest:
        case xml_function::kStableForest:
            return "XMLFOREST(" + named_items(arguments) + ')';
        case xml_function::kParse:
            return "XMLPARSE(" + form_and_value() +
                   (flag(2) ? " PRESERVE WHITESPACE)" : " STRIP WHITESPACE)");
        case xml_function::kPi:
            return "XMLPI(NAME " + shown_xml_name(*arguments[0]) + rest(1);
        case xml_function::kRoot: {
            constexpr const char* kEndings[] = {")", ", STANDALONE YES)", ", STANDALONE NO)",
                                                ", STANDALONE NO VALUE)"};
            return "XMLROOT(" + value(*arguments[0], true) + ", VERSION " +
                   (arguments[1]->is_null_constant() ? "NO VALUE" : value(*arguments[1], false)) +
                   kEndings[number(2)];
        }
        case xml_function::kSerialize:
            return "XMLSERIALIZE(" + form_and_value() + " AS " +
                   type({static_cast<Oid>(number(3)), number(4)}) + (flag(2) ? " INDENT)" : ")");
        default:
            return value(*arguments[0], false) + " IS DOCUMENT";
    }
}

void print_xml_table(const ast::TableRef& ref, const TableRecord& table,
                     const FromItemPrinter& printer) {
    const auto& syntax = ref.as<ast::XmlTable>();
    const SetFunctionItem& rows = table.functions.front();
    const auto& value = printer.value;
    std::string text = syntax.lateral || printer.is_lateral ? "LATERAL XMLTABLE(" : "XMLTABLE(";
    std::size_t at = 3;
    for (const ast::FunctionArgument& space : syntax.namespaces) {
        const std::string uri = value(*rows.arguments[at + 1], true);
        text += at == 3 ? "XMLNAMESPACES (" : ", ";
        text += space.name.empty() ? "DEFAULT " + uri : uri + " AS " + quoted_name(space.name);
        at += 2;
    }
    if (!syntax.namespaces.empty()) text += "), ";
    text += '(' + value(*rows.arguments[1], true) + ") PASSING (" +
            value(*rows.arguments[0], true) + ") COLUMNS ";
    auto default_value = table.values.begin();
    for (std::size_t i = 0; i < syntax.columns.size(); ++i, at += 3) {
        const ast::XmlTableColumn& column = syntax.columns[i];
        text += (i ? ", " : "") + quoted_name(column.name) + ' ' +
                (column.type ? printer.type(rows.columns[i].type) : "FOR ORDINALITY");
        if (column.default_value) text += " DEFAULT (" + value(**default_value++, true) + ')';
        if (column.path) text += " PATH (" + value(*rows.arguments[at + 2], true) + ')';
        if (column.not_null) text += " NOT NULL";
    }
    printer.out += text + ')';
}

}  // namespace aerolith
