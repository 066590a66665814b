#include "planner/deparse/deparser.h"
#include "types/type_info.h"

namespace aerolith {

/// The next argument and column of a JSON_TABLE to print.
struct Deparser::JsonTablePlace {
    std::vector<ExprPtr>::const_iterator argument, column;
    int unnamed = 0;
};

JsonSyntax Deparser::json_syntax() {
    return {[this](const Expr& expr) { return text_of([&] { put(expr, true); }); },
            [this](Type type) { return shown_type(type); }};
}

bool Deparser::put_json(const Expr& expr) {
    const std::string_view name = JsonSyntax::function_of(expr);
    if (name.empty()) return false;
    JsonSyntax syntax = json_syntax();
    if (name == "is_json") {
        syntax.value = [&](const Expr& operand) {
            return text_of([&] { put_paren(operand, true, expr); });
        };
        open();
    }
    const auto* aggregate = std::get_if<AggregateCall>(&expr.payload);
    out_ += syntax.call(expr, aggregate ? text_of([&] { put_keys(aggregate->order); }) : "");
    if (name == "is_json") close();
    return true;
}

void Deparser::put_json_table(const TableRecord& table, const ast::JsonTable& syntax) {
    const std::vector<ExprPtr>& arguments = table.functions.front().arguments;
    JsonTablePlace place{arguments.begin() + 2 + std::ssize(syntax.passing), table.values.begin()};
    out_ += "JSON_TABLE(";
    keyword(json_syntax().document(*arguments[0]) + ", ", 4, 0, 0);
    put_json_path(*syntax.rows, place);
    for (std::size_t i = 0; i < syntax.passing.size(); ++i) {
        if (i == 0)
            keyword("PASSING", 0, 0, 0);
        else
            out_ += ',';
        keyword(json_syntax().value(*arguments[2 + i]), 0, 0, 4);
        out_ += " AS " + names_.quoted(syntax.passing[i].name);
    }
    put_json_columns(*syntax.rows, place);
    if (syntax.reports_errors) out_ += " ERROR ON ERROR";
    keyword(")", -4, 0, 0);
}

void Deparser::put_json_path(const ast::JsonTablePath& path, JsonTablePlace& place) {
    out_ += json_syntax().path(**place.argument) + " AS ";
    place.argument += 2;
    // Renumber names that look generated, so that none is duplicated.
    const bool is_named = !path.name.empty() && !path.name.starts_with("json_table_path_");
    out_ +=
        is_named ? names_.quoted(path.name) : fmt::format("json_table_path_{}", place.unnamed++);
}

void Deparser::put_json_columns(const ast::JsonTablePath& path, JsonTablePlace& place) {
    const JsonSyntax syntax = json_syntax();
    keyword("COLUMNS (", 0, 4, 0);
    for (const ast::JsonQuery* column : path.columns) {
        const Expr& value = **place.column++;
        keyword(names_.quoted(column->column), 0, 0, 0);
        if (!column->path) {
            out_ += " FOR ORDINALITY,";
            continue;
        }
        out_ += ' ' + shown_type(value.type);
        if (column->function == ast::JsonQueryKind::kExists) out_ += " EXISTS";
        if (column->function == ast::JsonQueryKind::kQuery &&
            type_info(value.type.oid).category == 'S')
            out_ += " FORMAT JSON";
        out_ += " PATH " + syntax.path(*value.children[1]) + syntax.clauses(value) + ',';
    }
    for (const ast::JsonTablePath* nested : path.nested) {
        keyword("NESTED PATH ", 0, 0, 0);
        put_json_path(*nested, place);
        put_json_columns(*nested, place);
        out_ += ',';
    }
    out_.pop_back();
    keyword(")", -4, 0, 0);
}

}  // namespace aerolith
