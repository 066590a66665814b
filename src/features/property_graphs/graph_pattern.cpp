#include "features/property_graphs/graph_pattern.h"

#include "planner/bind/call/calls.h"
#include "planner/logical/make.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// Returns whether `tables` has lost a member.
bool keep_common_tables(ElementTables& tables, const ElementTables& allowed) {
    return std::erase_if(tables, [&](std::size_t table) { return !allowed.contains(table); }) > 0;
}

class PatternAnalyzer {
  public:
    PatternAnalyzer(BindContext& context, const GraphSchema& graph)
        : context_(context), graph_(graph) {
        pattern.groups.emplace_back();
    }

    Status add_path(const ast::PathPattern& syntax, bool is_alone) {
        if (!syntax.variable.empty() && !names_.emplace(syntax.variable, kPathName).second)
            return conflict(syntax.variable, syntax.location);
        pattern.paths.push_back({syntax.variable});
        const std::size_t earlier_hops = pattern.groups[0].hops.size();
        OpenChain chain;
        for (const ast::PathFactor* factor : syntax.factors) TRY(add_factor(*factor, chain));
        PatternPath& path = pattern.paths.back();
        path.chain = TRY(close(chain));
        const bool is_one_search =
            path.groups.size() == 1 && pattern.groups[0].hops.size() == earlier_hops + 1;
        path.needs_selection = syntax.is_shortest && !is_one_search;
        if (path.needs_selection && !is_alone)
            return not_supported("ANY SHORTEST on a compound path beside other paths",
                                 syntax.location)
                .hint("Put the path into a GRAPH_TABLE of its own, and join the results.");
        for (const std::size_t group : path.groups) {
            GraphSearchRules& rules = pattern.groups[group].rules;
            if (syntax.is_shortest)
                rules.paths = GraphSearchRules::Paths::kShortest;
            else if (rules.max_steps == GraphSearchRules::kUnbounded)
                return Error(SqlState::kSyntaxError,
                             "a quantifier without an upper bound can match infinitely many paths")
                    .hint("Give it a bound, as in {1,5}, or begin the path with ANY SHORTEST.")
                    .at(syntax.location);
        }
        return {};
    }

    /// Removes the tables that no match can use, until nothing changes (arc consistency).
    void narrow_tables() {
        for (PatternVariable& variable : pattern.variables) variable.tables = variable.labeled;
        for (bool has_changed = true; std::exchange(has_changed, false);)
            for (PatternGroup& group : pattern.groups)
                for (PatternHop& hop : group.hops) has_changed |= narrow(hop);
    }

    GraphPattern pattern;

  private:
    using Factor = ast::PathFactor;
    static constexpr std::size_t kPathName = SIZE_MAX, kMaxElements = 256;

    struct OpenChain {
        std::size_t group = 0;
        std::optional<PatternChain> done = {};  // up to its last vertex
        std::optional<PatternHop> hop = {};     // from there to the next vertex
    };

    static Error conflict(std::string_view name, int location) {
        return error(SqlState::kDuplicateAlias,
                     "graph variable \"{}\" has conflicting declarations", name)
            .detail(
                "A variable is a vertex, an edge or a path, and one in a quantified pattern cannot "
                "be declared outside it.")
            .at(location);
    }

    Result<std::size_t> declare(const Factor& element, std::size_t group) {
        if (++elements_ > kMaxElements)
            return error(SqlState::kStatementTooComplex,
                         "graph pattern has more than {} vertices and edges", kMaxElements)
                .hint("Use a quantifier for a repeated pattern.");
        const bool is_edge = element.kind == Factor::Kind::kEdge;
        ElementTables tables = TRY(graph_.matching(element.labels, is_edge));
        const std::size_t fresh = pattern.variables.size();
        const std::size_t known = element.variable.empty()
                                      ? fresh
                                      : names_.emplace(element.variable, fresh).first->second;
        if (known == fresh) {
            pattern.variables.push_back({element.variable, is_edge, group, std::move(tables)});
            return fresh;
        }
        if (known == kPathName || pattern.variables[known].is_edge != is_edge ||
            pattern.variables[known].group != group)
            return conflict(element.variable, element.location);
        keep_common_tables(pattern.variables[known].labeled, tables);
        pattern.variables[known].needs_identity = true;
        return known;
    }

    Status add_vertex(const Factor& element, OpenChain& chain) {
        const std::size_t vertex = TRY(declare(element, chain.group));
        if (chain.done) {
            PatternHop hop = chain.hop.value_or(PatternHop());
            hop.left = chain.done->last;
            hop.right = chain.done->last = vertex;
            chain.done->edges += hop.kind == PatternHop::Kind::kEdge;
            pattern.groups[chain.group].hops.push_back(std::move(hop));
            chain.hop.reset();
        } else {
            chain.done = PatternChain{vertex, vertex};
        }
        return {};
    }

    /// Ends the chain with a vertex, which may be an implicit one.
    Result<PatternChain> close(OpenChain& chain) {
        if (!chain.done || chain.hop) TRY(add_vertex(Factor(), chain));
        return *chain.done;
    }

    Status add_unquantified(const Factor& factor, OpenChain& chain) {
        TRY(check_stack_depth());
        if (factor.kind == Factor::Kind::kVertex) TRY(add_vertex(factor, chain));
        if (factor.kind == Factor::Kind::kEdge) {
            TRY(close(chain));
            chain.hop = PatternHop{.kind = PatternHop::Kind::kEdge,
                                   .inner = TRY(declare(factor, chain.group)),
                                   .direction = factor.direction};
        }
        for (const Factor* inner : factor.factors) TRY(add_factor(*inner, chain));
        if (factor.where) pattern.conditions.emplace_back(factor.where, chain.group);
        return {};
    }

    Status add_factor(const Factor& factor, OpenChain& chain) {
        if (!factor.is_quantified) return add_unquantified(factor, chain);
        if (chain.group != 0) return not_supported("a nested quantifier", factor.location);
        TRY(close(chain));
        OpenChain body{pattern.groups.size()};
        pattern.groups.emplace_back();
        TRY(add_unquantified(factor, body));
        PatternGroup& group = pattern.groups.back();
        group.chain = TRY(close(body));
        if (group.chain.edges == 0)
            return Error(SqlState::kSyntaxError, "a quantified pattern must contain an edge")
                .at(factor.location);
        group.rules.min_steps = factor.min;
        if (factor.max != Factor::kUnbounded) group.rules.max_steps = factor.max;
        group.repetitions = context_.new_output("repetitions", {type_oid::kInt8});
        pattern.paths.back().groups.push_back(body.group);
        chain.hop = PatternHop{.kind = PatternHop::Kind::kRepetition, .inner = body.group};
        return {};
    }

    /// Returns whether a variable has lost a table.
    bool narrow(PatternHop& hop) {
        const auto tables = [&](std::size_t variable) -> ElementTables& {
            return pattern.variables[variable].tables;
        };
        ElementTables left, right, edges;
        if (hop.kind == PatternHop::Kind::kSame) {
            left = tables(hop.right);
            right = tables(hop.left);
        } else if (hop.kind == PatternHop::Kind::kRepetition) {
            const PatternGroup& group = pattern.groups[hop.inner];
            left = tables(group.chain.first);
            right = tables(group.chain.last);
            if (group.rules.min_steps == 0) {
                left.merge(ElementTables(tables(hop.right)));
                right.merge(ElementTables(tables(hop.left)));
            }
        } else {
            hop.uses.clear();
            for (const std::size_t table : tables(hop.inner)) {
                const GraphElement& edge = graph_.elements[table];
                for (const bool is_reversed : {false, true}) {
                    using enum Factor::Direction;
                    const std::size_t from = is_reversed ? edge.destination : edge.source,
                                      to = is_reversed ? edge.source : edge.destination;
                    if (hop.direction == (is_reversed ? kRight : kLeft) ||
                        !tables(hop.left).contains(from) || !tables(hop.right).contains(to))
                        continue;
                    hop.uses.push_back(
                        {table, is_reversed, is_reversed && hop.direction == kAny && from == to});
                    left.insert(from);
                    right.insert(to);
                    edges.insert(table);
                }
            }
        }
        bool has_changed = keep_common_tables(tables(hop.left), left);
        has_changed |= keep_common_tables(tables(hop.right), right);
        return (hop.kind == PatternHop::Kind::kEdge &&
                keep_common_tables(tables(hop.inner), edges)) ||
               has_changed;
    }

    BindContext& context_;
    const GraphSchema& graph_;
    std::map<std::string_view, std::size_t> names_;  // positions in `variables`, or kPathName
    std::size_t elements_ = 0;
};

}  // namespace

Result<GraphPattern> GraphPattern::analyze(BindContext& context, const GraphSchema& graph,
                                           ast::List<ast::PathPattern> paths) {
    PatternAnalyzer analyzer(context, graph);
    for (const ast::PathPattern& path : paths) TRY(analyzer.add_path(path, paths.size() == 1));
    analyzer.narrow_tables();
    return std::move(analyzer.pattern);
}

Result<ExprPtr> GraphPattern::length_of(BindContext& context, const PatternPath& path) const {
    ExprPtr length = make_constant(Value::int8(path.chain.edges));
    for (const std::size_t group : path.groups) {
        ExprPtr edges =
            TRY(call_builtin(context, "int8mul",
                             expr_list(make_column(groups[group].repetitions),
                                       make_constant(Value::int8(groups[group].chain.edges))),
                             -1));
        length = TRY(
            call_builtin(context, "int8pl", expr_list(std::move(length), std::move(edges)), -1));
    }
    return length;
}

}  // namespace aerolith
