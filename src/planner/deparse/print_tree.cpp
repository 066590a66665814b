#include "planner/deparse/print_tree.h"

#include "catalog/table_options.h"
#include "catalog/tree_codec.h"
#include "functions/text/text_functions.h"
#include "parser/ast/notify.h"
#include "planner/bind/argument_names.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/stored/display_form.h"
#include "planner/bind/stored/partition_conditions.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/deparser.h"

namespace aerolith {
namespace {

/// Binds and prints one tree.
class TreePrinter {
  public:
    TreePrinter(const BoundTree& tree, const PrintOptions& options)
        : tree_(tree),
          options_(options),
          environment_{options.names.catalog, {}, {}, options.eval, parser_},
          deparser(options.names,
                   options.has_standard_formats ? standard_format_ : options.eval.format(),
                   options.pretty) {}

    Result<std::string> expression(const RelationDescriptor* table) {
        const std::shared_ptr<const ast::Expr> root = TRY(decode_expression(tree_.nodes));
        const ExprPtr bound = TRY(bind_for_display(context, tree_, *root, table));
        if (table) name_rows(*table);
        return deparser.print(*bound, false);
    }

    Result<std::string> statement(const ast::Statement& root, const RelationDescriptor* table,
                                  const std::vector<std::string>* columns) {
        const auto query = TRY(bind_for_display(context, tree_, root, table));
        if (!query) return notify(root.as<ast::NotifyStatement>());
        if (tree_.kind == BoundTree::Kind::kRuleAction) name_rows(*table);
        return deparser.print(*query, columns);
    }

  private:
    void name_rows(const RelationDescriptor& table) {
        if (tree_.parameters.empty()) deparser.name_row(table);
        for (const BoundParameter& row : tree_.parameters)
            deparser.name_row(table, row.name, row.name == "new" ? kNewRowOffset : 0);
    }

    std::string notify(const ast::NotifyStatement& syntax) const {
        std::string text = "\n NOTIFY " + options_.names.quoted(syntax.channel);
        if (!syntax.payload.empty()) quote_literal(syntax.payload, text += ", ");
        return text;
    }

    const BoundTree& tree_;
    const PrintOptions& options_;
    const bool is_routine_ = tree_.kind == BoundTree::Kind::kRoutineStatement;
    const FormatSettings standard_format_;
    Parser parser_;
    BindEnvironment environment_;
    ArgumentNames arguments_{tree_.label, tree_.parameters};
    ParameterTypes parameters_{is_routine_ ? arguments_.parameter_types() : std::vector<Oid>(),
                               false};

  public:
    BindContext context{environment_, parameters_};
    Deparser deparser;

  private:
    const InsideTree inside_{context, tree_, is_routine_ ? &arguments_ : nullptr};
};

std::vector<std::string> names_of_columns(const auto& relation) {
    std::vector<std::string> names;
    names.reserve(relation.columns.size());
    for (const auto& column : relation.columns) names.push_back(column.name);
    return names;
}

}  // namespace

Result<std::string> print_tree(const BoundTree& tree, const RelationDescriptor* table,
                               const PrintOptions& options) {
    TreePrinter printer(tree, options);
    if (!tree.is_statement()) return printer.expression(table);
    const std::shared_ptr<const ast::Statement> root = TRY(decode_statement(tree.nodes));
    const std::vector<std::string> columns = names_of_columns(*table);
    return printer.statement(*root, table,
                             tree.kind == BoundTree::Kind::kQuery ? &columns : nullptr);
}

Result<std::vector<std::string>> print_table_options(const RelationDescriptor& table,
                                                     const PrintOptions& options) {
    std::vector<std::string> all = table_options(table, options.names.catalog);
    if (table.expiry)
        all.push_back("ttl_expiration_expression=" +
                      TRY(print_tree(*table.expiry, &table, options)));
    return all;
}

Result<std::string> print_system_view(const VirtualTable& view, const PrintOptions& options) {
    const BoundTree no_symbols{.kind = BoundTree::Kind::kQuery};
    const std::vector<RawStatement> parsed = TRY(Parser().parse(view.view_sql));
    const std::vector<std::string> columns = names_of_columns(view);
    return TreePrinter(no_symbols, options).statement(*parsed.front().statement, nullptr, &columns);
}

Result<std::string> print_standard_body(const FunctionDescriptor& routine,
                                        const PrintOptions& options) {
    const bool is_value = routine.standard_body == 'r';
    std::string text = is_value ? "RETURN " : "BEGIN ATOMIC";
    for (const StoredTree& tree : routine.statements) {
        const std::shared_ptr<const ast::Statement> root = TRY(decode_statement(tree->nodes));
        TreePrinter printer(*tree, options);
        const auto query = TRY(bind_for_display(printer.context, *tree, *root, nullptr));
        for (std::uint32_t i = 0; i < tree->parameters.size(); ++i)
            if (const std::string& name = tree->parameters[i].name; !name.empty())
                printer.deparser.name_parameter(i, routine.name, name);
        const std::string one = printer.deparser.print_in_body(*query, is_value);
        text += is_value ? one : "\n " + one.substr(one.find_first_not_of(' ')) + ";";
    }
    return is_value ? text : text + "\nEND";
}

Result<std::string> print_key(const IndexColumn& key, const RelationDescriptor& table,
                              const PrintOptions& options) {
    if (key.number != 0) return options.names.quoted(table.column(key.number).name);
    return print_tree(*key.expression, &table, options);
}

Result<std::string> print_partition_condition(const RelationDescriptor& table,
                                              const PrintOptions& options) {
    const BoundTree no_symbols;
    TreePrinter printer(no_symbols, options);
    printer.context.keep_written_form();
    const ExprPtr condition =
        TRY(bind_partition_condition(printer.context, table, numbered_row(table)));
    printer.deparser.name_row(table);
    return condition ? printer.deparser.print(*condition, false) : std::string();
}

}  // namespace aerolith
