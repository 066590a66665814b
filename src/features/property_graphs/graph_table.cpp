#include "features/property_graphs/from_items.h"

#include "features/property_graphs/graph_pattern.h"
#include "functions/text/text_functions.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/query/plain_select.h"
#include "planner/bind/resolve.h"
#include "planner/logical/make.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Binds the expressions of GRAPH_TABLE once, against a table of properties for each variable. The element tables are
/// scanned afterwards, for the properties that the expressions read.
class GraphTableBinder {
  public:
    GraphTableBinder(BindContext& context, const GraphSchema& graph, GraphPattern pattern,
                     const Scope& outer)
        : context_(context), graph_(graph), pattern_(std::move(pattern)), scope_(&outer) {
        scope_.bind_own_call = std::bind_front(&GraphTableBinder::bind_graph_function, this);
    }

    Result<LogicalPtr> bind(const ast::GraphTable& syntax, Scope& outer) {
        written_.parts.emplace_back().relation = graph_.view->oid;
        for (std::size_t at = 0; at < pattern_.variables.size(); ++at) TRY(declare(at));
        for (const auto& [condition, group] : pattern_.conditions)
            TRY(add_condition(*condition, group, ExprPlace::kWhere));
        has_paths_ = true;
        if (syntax.where) TRY(add_condition(*syntax.where, 0, ExprPlace::kGraphTable));
        std::vector<ProjectItem> columns = TRY(bind_columns(syntax));
        if (!scope_.inner_aggregates.empty())
            return not_supported("an aggregate of graph variables inside a subquery",
                                 scope_.inner_aggregates[0].call->location);
        LogicalPtr matches;
        if (context_.recorder.is_on()) {
            auto unexpanded = std::make_unique<LogicalValues>();
            for (const auto& [id, source] : sources_)
                unexpanded->columns.push_back(source.property.column);
            matches = std::move(unexpanded);
        } else {
            matches = TRY(plan_pattern(context_, graph_, pattern_, std::move(conditions_)));
        }
        return add_from_item(context_, syntax, std::move(matches), std::move(columns),
                             std::move(written_), outer);
    }

  private:
    struct PropertySource {
        std::size_t variable;
        VariableProperty property;
        bool is_read = false;
    };

    Status declare(std::size_t at) {
        const PatternVariable& variable = pattern_.variables[at];
        if (variable.name.empty()) return {};
        ScopeTable& table = scope_.tables.emplace_back();
        TableRecord& part = written_.parts.emplace_back();
        table.alias = part.alias = variable.name;
        // Labels that exclude each other match nothing, which is no error.
        const ElementTables tables = variable.labeled.empty()
                                         ? TRY(graph_.matching(nullptr, variable.is_edge))
                                         : variable.labeled;
        for (const VariableProperty& property : graph_.new_properties(context_, tables)) {
            const OutputColumn& column = property.column;
            table.columns.push_back(
                {column.name, column.id, column.type, scope_.tables.size() - 1});
            part.columns.push_back({column.id, column.name});
            sources_.emplace(column.id, PropertySource{at, property});
        }
        return {};
    }

    /// Binds path_length(path) and count(variable of a quantified pattern).
    Result<ExprPtr> bind_graph_function(const ast::FunctionCall& call) {
        const std::string_view function = call.name.base();
        const bool is_plain = call.arguments.size() == 1 && !call.distinct && !call.filter &&
                              !call.over && !call.variadic && call.order_by.empty();
        for (const ast::FunctionArgument& argument : call.arguments) {
            const auto* name = argument.value->try_as<ast::ColumnRef>();
            if (!name || name->parts.size() != 1) continue;
            const auto path = std::ranges::find(pattern_.paths, name->parts[0], &PatternPath::name);
            const auto variable =
                std::ranges::find(pattern_.variables, name->parts[0], &PatternVariable::name);
            if (path != pattern_.paths.end() && is_plain && function == "path_length") {
                if (!has_paths_) return not_supported("path_length() inside a path", call.location);
                return context_.recorder.verbatim(
                    TRY(pattern_.length_of(context_, *path)),
                    fmt::format("path_length({})", quoted_name(path->name)));
            }
            if (variable != pattern_.variables.end() && is_plain && function == "count") {
                // The ordinary aggregate is what is printed, and what reports a misplaced call.
                if (!has_paths_ || variable->group == 0 || context_.recorder.is_on()) break;
                return make_column(pattern_.groups[variable->group].repetitions);
            }
            if ((path != pattern_.paths.end() || variable != pattern_.variables.end()) &&
                !name->star && !TRY(scope_.find_column(name->parts[0], name->location)).expr)
                return not_supported(fmt::format("{}() of a graph variable", function),
                                     call.location)
                    .hint("Use properties, as in a.id <> b.id or array_agg(e.id).");
        }
        return ExprPtr();
    }

    Status add_condition(const ast::Expr& syntax, std::size_t group, ExprPlace place) {
        ExprPtr condition = TRY(bind_boolean(context_, syntax, scope_, place, "WHERE"));
        TRY(prepare(condition, group));
        std::vector<ExprPtr> conjuncts;
        split_conjunction(std::move(condition), conjuncts);
        for (ExprPtr& conjunct : conjuncts)
            conditions_.push_back({std::move(conjunct), group, has_paths_});
        return {};
    }

    Result<std::vector<ProjectItem>> bind_columns(const ast::GraphTable& syntax) {
        for (const ast::Target& column : syntax.columns)
            if (const auto* all = column.expr->try_as<ast::ColumnRef>(); all && all->parts.empty())
                return not_supported("COLUMNS (*)", column.location)
                    .hint("Write variable.* for the properties of a variable.");
        std::vector<ProjectItem> columns =
            TRY(bind_target_list(context_, syntax.columns, scope_, ExprPlace::kGraphTable));
        if (columns.empty())
            return Error(SqlState::kSyntaxError, "GRAPH_TABLE must have at least one column")
                .at(syntax.location);
        for (ProjectItem& column : columns) TRY(prepare(column.expr, 0));
        return columns;
    }

    /// Notes the properties that an expression of `group` reads, and replaces its aggregates. For printing, only records
    /// it.
    Status prepare(ExprPtr& expr, std::size_t group) {
        if (context_.recorder.is_on()) {
            written_.values.push_back(expr->clone());
            return {};
        }
        for (const ColumnId id : columns_read_by(*expr)) {
            const auto source = sources_.find(id);
            if (source == sources_.end() || std::exchange(source->second.is_read, true)) continue;
            const auto& [variable, property, is_read] = source->second;
            TRY(property.check_usable());
            pattern_.variables[variable].properties.push_back(property.column);
        }
        Status status;
        rewrite(expr, [&](ExprPtr& node) {
            if (status.ok()) status = prepare_node(node);
        });
        TRY(std::move(status));
        for (const ColumnId id : columns_read_by(*expr)) {
            if (!sources_.contains(id) || variable_of(id).group == group) continue;
            if (group != 0)
                return not_supported(
                    "a reference from a quantified pattern to a variable outside it",
                    leftmost_location(*expr));
            return error(SqlState::kGroupingError,
                         "variable \"{}\" of a quantified pattern must be used in an aggregate "
                         "function",
                         variable_of(id).name)
                .at(leftmost_location(*expr));
        }
        return {};
    }

    const PatternVariable& variable_of(ColumnId property) const {
        return pattern_.variables[sources_.at(property).variable];
    }

    Status prepare_node(ExprPtr& node) {
        // Two elements can have equal properties, so a row of those does not stand for an element.
        if (node->kind == ExprKind::kRow &&
            std::ranges::count(scope_.tables, node->get<RowCall>().alias, &ScopeTable::alias) > 0)
            return not_supported("a graph variable as a value", node->location)
                .hint("Use its properties, as in a.id <> b.id.");
        if (node->kind == ExprKind::kGrouping)
            return not_supported("GROUPING in GRAPH_TABLE", node->location);
        if (node->kind == ExprKind::kAggregate) node = TRY(aggregate_along_path(node->clone()));
        return {};
    }

    /// Returns the array in which the search collects a property of a quantified pattern.
    Result<OutputColumn> list_of(const OutputColumn& property, PatternGroup& group) {
        for (const auto& [known, list] : group.lists)
            if (known.id == property.id) return list;
        const TypeInfo& type = type_info(property.type.oid);
        if (type.is_array() || type.array == kInvalidOid)
            return not_supported(fmt::format("an aggregate along a path over a property of type {}",
                                             format_type(property.type)));
        return group.lists.emplace_back(property, context_.new_output(property.name, {type.array}))
            .second;
    }

    /// Returns (SELECT aggregate FROM unnest(lists of the properties that it reads)).
    Result<ExprPtr> aggregate_along_path(ExprPtr aggregate) {
        auto steps = std::make_unique<LogicalSetFunction>();
        steps->alias = "path";
        std::vector<ProjectItem> replacements;
        std::set<std::size_t> groups;
        for (const ColumnId id : columns_read_by(*aggregate)) {
            if (!sources_.contains(id) || variable_of(id).group == 0) continue;
            groups.insert(variable_of(id).group);
            const OutputColumn& property = sources_.at(id).property.column;
            SetFunctionItem& item = steps->items.emplace_back();
            item.arguments.push_back(
                make_column(TRY(list_of(property, pattern_.groups[variable_of(id).group]))));
            item.function = TRY(resolve_function("pg_catalog", "unnest", item.arguments, false,
                                                 context_.coercer, aggregate->location))
                                .set;
            item.columns.push_back(context_.new_output(property.name, property.type));
            replacements.push_back({property, make_column(item.columns[0])});
        }
        if (groups.size() != 1)
            return Error(SqlState::kGroupingError,
                         "an aggregate in GRAPH_TABLE must read the variables of exactly one "
                         "quantified pattern")
                .hint("To aggregate over the matches, call it in the enclosing query.")
                .at(aggregate->location);
        const OutputColumn result = context_.new_output("", aggregate->type);
        auto total = make_above<LogicalAggregate>(std::move(steps));
        total->aggregates.push_back({result, std::move(aggregate)});
        substitute_items(*total, replacements);
        // Under a collation, min() and max() compute keys, which only a reference turns into values.
        return subquery_of(context_, SubqueryKind::kScalar, result.type, std::move(total),
                           make_column(result));
    }

    BindContext& context_;
    const GraphSchema& graph_;
    GraphPattern pattern_;
    Scope scope_;
    std::map<ColumnId, PropertySource> sources_;
    bool has_paths_ = false;  // false inside the paths, where they are not complete yet
    std::vector<PatternCondition> conditions_;
    TableRecord written_;
};

}  // namespace

Result<LogicalPtr> bind_graph_table(BindContext& context, const ast::TableRef& ref, Scope& scope) {
    const auto& syntax = ref.as<ast::GraphTable>();
    const GraphSchema graph = TRY(GraphSchema::open(context, syntax.graph, ref, scope));
    GraphPattern pattern = TRY(GraphPattern::analyze(context, graph, syntax.paths));
    return GraphTableBinder(context, graph, std::move(pattern), scope).bind(syntax, scope);
}

}  // namespace aerolith
