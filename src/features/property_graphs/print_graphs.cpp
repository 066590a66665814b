#include "features/property_graphs/from_items.h"

#include <fmt/ranges.h>

#include "parser/ast/graph.h"

namespace aerolith {
namespace {

void print_element_table(const ast::GraphElementTable& element, const TableRecord& part,
                         const FromItemPrinter& printer) {
    auto value = part.values.begin();
    const auto columns = [&](std::size_t count) {
        std::vector<std::string> names;
        while (names.size() < count) names.push_back(printer.value(**value++, false));
        return fmt::format("({})", fmt::join(names, ", "));
    };
    printer.line(printer.relation(part.relation) + " AS " + printer.quoted(element.alias), 0, 0, 8);
    if (!element.key.empty()) printer.out += " KEY " + columns(element.key.size());
    for (const ast::GraphEndpoint* end : {&element.source, &element.destination}) {
        if (!element.is_edge) break;
        printer.line(end == &element.source ? "SOURCE KEY " : "DESTINATION KEY ", 0, 0, 12);
        printer.out += columns(end->columns.size());
        printer.out += " REFERENCES " + printer.quoted(end->vertex.name) + " ";
        printer.out += columns(end->referenced.size());
    }
    for (const ast::GraphLabel& label : element.labels) {
        std::vector<std::string> properties;
        for (const ast::Target& property : label.properties)
            properties.push_back(printer.value(**value++, true) + " AS " +
                                 printer.quoted(property.alias));
        printer.line("LABEL " + printer.quoted(label.name), 0, 0, 12);
        printer.out += properties.empty()
                           ? " NO PROPERTIES"
                           : fmt::format(" PROPERTIES ({})", fmt::join(properties, ", "));
    }
}

class PatternPrinter {
  public:
    PatternPrinter(const TableRecord& table, const FromItemPrinter& printer)
        : printer_(printer), value_(table.values.begin()) {
        for (const TableRecord& variable : std::span(table.parts).subspan(1))
            names_[variable.alias] = printer.declare(variable, true);
    }

    std::string path(const ast::PathPattern& path) {
        std::string text = path.variable.empty() ? "" : printer_.quoted(path.variable) + " = ";
        if (path.is_shortest) text += "ANY SHORTEST ";
        return text + factors(path.factors);
    }

    std::string where(const ast::Expr* condition) {
        return condition ? " WHERE " + next_value(false) : "";
    }
    std::string next_value(bool shows_cast) { return printer_.value(**value_++, shows_cast); }

  private:
    std::string labels(const ast::LabelExpr& label) const {
        using enum ast::LabelExpr::Kind;
        if (label.kind == kName) return printer_.quoted(label.name);
        if (label.kind == kWildcard) return "%";
        std::vector<std::string> operands;
        for (const ast::LabelExpr* operand : label.operands)
            operands.push_back(operand->operands.empty() ? labels(*operand)
                                                         : "(" + labels(*operand) + ")");
        if (label.kind == kNot) return "!" + operands[0];
        return fmt::format("{}", fmt::join(operands, label.kind == kAnd ? " & " : " | "));
    }

    std::string filler(const ast::PathFactor& factor) {
        std::string text = factors(factor.factors);
        if (!factor.variable.empty()) text = printer_.quoted(names_.at(factor.variable));
        if (factor.labels) text += " IS " + labels(*factor.labels);
        text += where(factor.where);
        return text.substr(text.starts_with(' '));
    }

    std::string factors(ast::List<const ast::PathFactor*> list) {
        using Factor = ast::PathFactor;
        std::string text;
        for (const Factor* factor : list) {
            if (factor->kind != Factor::Kind::kEdge) {
                text += "(" + filler(*factor) + ")";
            } else {
                if (text.ends_with('-')) text += ' ';  // -- would begin a comment
                text += factor->direction == Factor::Direction::kLeft ? "<-[" : "-[";
                text += filler(*factor);
                text += factor->direction == Factor::Direction::kRight ? "]->" : "]-";
            }
            if (factor->is_quantified)
                text += fmt::format("{{{},{}}}", factor->min,
                                    factor->max < 0 ? "" : std::to_string(factor->max));
        }
        return text;
    }

    const FromItemPrinter& printer_;
    std::vector<ExprPtr>::const_iterator value_;
    std::map<std::string_view, std::string> names_;  // a variable must not hide another table
};

}  // namespace

void print_graph_definition(const ast::TableRef& ref, const TableRecord& table,
                            const FromItemPrinter& printer) {
    const ast::List<ast::GraphElementTable> elements = ref.as<ast::PropertyGraph>().elements;
    for (const TableRecord& part : table.parts) printer.declare(part, false);
    printer.out += "PROPERTY GRAPH (";
    for (const bool is_edge : {false, true}) {
        bool is_first = true;
        for (std::size_t i = 0; i < elements.size(); ++i) {
            if (elements[i].is_edge != is_edge) continue;
            if (std::exchange(is_first, false))
                printer.line(is_edge ? "EDGE TABLES (" : "VERTEX TABLES (", 0, 0, 4);
            else
                printer.out += ',';
            print_element_table(elements[i], table.parts[i], printer);
        }
        if (!is_first) printer.out += ')';
    }
    printer.out += ')';
}

void print_graph_table(const ast::TableRef& ref, const TableRecord& table,
                       const FromItemPrinter& printer) {
    const auto& syntax = ref.as<ast::GraphTable>();
    PatternPrinter pattern(table, printer);
    std::vector<std::string> paths, columns;
    for (const ast::PathPattern& path : syntax.paths) paths.push_back(pattern.path(path));
    const std::string where = pattern.where(syntax.where);
    for (const TableRecord::Column& column : table.columns)
        columns.push_back(pattern.next_value(true) + " AS " + printer.quoted(column.name));
    printer.out += fmt::format("GRAPH_TABLE ({} MATCH {}{} COLUMNS ({}))",
                               printer.relation(table.parts[0].relation), fmt::join(paths, ", "),
                               where, fmt::join(columns, ", "));
}

}  // namespace aerolith
