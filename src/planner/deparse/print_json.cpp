#include "parser/ast/json.h"
#include "planner/deparse/deparser.h"
#include "planner/from_item.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Prints the paths of a JSON_TABLE, in the order in which they were bound.
struct JsonPathPrinter {
    void put_path(const ast::JsonTablePath& path) {
        printer.out += syntax.path(**next_argument) + " AS ";
        next_argument += 2;
        // Renumber names that look generated, so that none is duplicated.
        const bool is_named = !path.name.empty() && !path.name.starts_with("json_table_path_");
        printer.out +=
            is_named ? printer.quoted(path.name) : fmt::format("json_table_path_{}", unnamed++);
    }

    void put_columns(const ast::JsonTablePath& path) {
        printer.line("COLUMNS (", 0, 4, 0);
        for (const ast::JsonQuery* column : path.columns) {
            const Expr& value = **next_column++;
            printer.line(printer.quoted(column->column), 0, 0, 0);
            if (!column->path) {
                printer.out += " FOR ORDINALITY,";
                continue;
            }
            printer.out += ' ' + printer.type(value.type);
            if (column->function == ast::JsonQueryKind::kExists) printer.out += " EXISTS";
            if (column->function == ast::JsonQueryKind::kQuery &&
                type_info(value.type.oid).category == 'S')
                printer.out += " FORMAT JSON";
            printer.out += " PATH " + syntax.path(*value.children[1]) + syntax.clauses(value) + ',';
        }
        for (const ast::JsonTablePath* nested : path.nested) {
            printer.line("NESTED PATH ", 0, 0, 0);
            put_path(*nested);
            put_columns(*nested);
            printer.out += ',';
        }
        printer.out.pop_back();
        printer.line(")", -4, 0, 0);
    }

    const FromItemPrinter& printer;
    const JsonSyntax& syntax;
    std::vector<ExprPtr>::const_iterator next_argument, next_column;
    int unnamed = 0;
};

}  // namespace

bool Deparser::put_json(const Expr& expr) {
    const std::string_view name = JsonSyntax::function_of(expr);
    if (name.empty()) return false;
    const bool is_test = name == "is_json";
    const auto operand_text = [&](const Expr& operand) {
        return text_of([&] { is_test ? put_paren(operand, true, expr) : put(operand, true); });
    };
    const JsonSyntax syntax{operand_text, [this](Type type) { return shown_type(type); }};
    if (is_test) open();
    const auto* aggregate = std::get_if<AggregateCall>(&expr.payload);
    out_ += syntax.call(expr, aggregate ? text_of([&] { put_keys(aggregate->order); }) : "");
    if (is_test) close();
    return true;
}

void print_json_table(const ast::TableRef& ref, const TableRecord& table,
                      const FromItemPrinter& printer) {
    const auto& syntax = ref.as<ast::JsonTable>();
    const JsonSyntax json{[&](const Expr& expr) { return printer.value(expr, true); },
                          printer.type};
    const std::vector<ExprPtr>& arguments = table.functions.front().arguments;
    JsonPathPrinter paths{printer, json, arguments.begin() + 2 + std::ssize(syntax.passing),
                          table.values.begin()};
    printer.out += printer.is_lateral ? "LATERAL JSON_TABLE(" : "JSON_TABLE(";
    printer.line(json.document(*arguments[0]) + ", ", 4, 0, 0);
    paths.put_path(*syntax.rows);
    for (std::size_t i = 0; i < syntax.passing.size(); ++i) {
        if (i == 0)
            printer.line("PASSING", 0, 0, 0);
        else
            printer.out += ',';
        printer.line(json.value(*arguments[2 + i]), 0, 0, 4);
        printer.out += " AS " + printer.quoted(syntax.passing[i].name);
    }
    paths.put_columns(*syntax.rows);
    if (syntax.reports_errors) printer.out += " ERROR ON ERROR";
    printer.line(")", -4, 0, 0);
}

}  // namespace aerolith
