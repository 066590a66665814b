// The shortest path functions of the pgrouting extension (pgrouting.org), on Boost.Graph. The edges come from a query,
// which runs as the calling role.
#include <boost/graph/astar_search.hpp>
#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <map>
#include <set>

#include "extensions/support/definitions.h"
#include "functions/set/value_rows.h"
#include "types/record/record.h"

namespace aerolith {
namespace pgrouting {
namespace {

using Id = std::int64_t;
using Vertex = std::size_t;

/// A row of a query, whose columns are found by their names.
class NamedRow {
  public:
    explicit NamedRow(std::string_view record) : fields_(read_record(record)) {}

    Result<Id> id(std::string_view name) const { return integer_of(*TRY(find(name, true))); }
    /// Returns -1 for an absent column that is not required.
    Result<double> number(std::string_view name, bool is_required = true) const {
        const RecordField* field = TRY(find(name, is_required));
        if (!field) return -1.0;
        if (field->type == type_oid::kFloat8) return field->value.as<double>();
        if (field->type == type_oid::kFloat4) return double{field->value.as<float>()};
        if (field->type == type_oid::kNumeric)
            return std::strtod(printed_text(field->type, field->value, {}).c_str(), nullptr);
        return static_cast<double>(TRY(integer_of(*field)));
    }

    static Result<Id> integer_of(const RecordField& field) {
        if (field.is_null)
            return error(SqlState::kInternalError, "{} must not be NULL", field.name);
        if (field.type == type_oid::kInt2) return Id{field.value.as<std::int16_t>()};
        if (field.type == type_oid::kInt4) return Id{field.value.as<std::int32_t>()};
        if (field.type == type_oid::kInt8) return field.value.as<Id>();
        return error(SqlState::kInternalError, "{} cannot have the type {}", field.name,
                     format_type({field.type}));
    }

  private:
    Result<const RecordField*> find(std::string_view name, bool is_required) const {
        const auto field = std::ranges::find(fields_, name, &RecordField::name);
        if (field != fields_.end() && field->is_null)
            return error(SqlState::kInternalError, "{} must not be NULL", name);
        if (field != fields_.end()) return &*field;
        if (is_required)
            return error(SqlState::kInternalError, "the query has no column \"{}\"", name);
        return nullptr;
    }

    std::vector<RecordField> fields_;
};

Status each_row(EvalContext& context, const Value& query,
                const std::function<Status(const NamedRow&)>& each) {
    std::string_view text = query.as<std::string_view>();
    text = text.substr(0, text.find_last_not_of("; \t\r\n") + 1);
    TRY(context.read_query(
        fmt::format("SELECT pgr_row FROM ({}\n) pgr_row", text), {},
        [&](const Chunk& chunk) -> Status {
            if (chunk.columns.size() != 1 || chunk.columns[0].type().oid != type_oid::kRecord)
                return Error(SqlState::kInvalidParameterValue,
                             "the argument must be one query, without a column named pgr_row");
            for (std::size_t row = 0; row < chunk.size; ++row)
                if (!chunk.columns[0].is_null(row))
                    TRY(each(NamedRow(chunk.columns[0].at(row).as<std::string_view>())));
            return {};
        }));
    return {};
}

/// Returns a vertex, or the distinct elements of an array.
Result<std::set<Id>> ids_of(const Value& value) {
    if (value.type().oid == type_oid::kInt8) return std::set{value.as<Id>()};
    std::set<Id> ids;
    const ArrayView array(value.as<std::string_view>());
    for (auto element = array.elements(); element.next();)
        ids.insert(TRY(NamedRow::integer_of(
            {"a vertex", array.element_type(), element.is_null(), element.datum()})));
    return ids;
}

class Network {
  public:
    struct Link {
        Id id = -1;
        double cost = 0;
    };
    /// The last step of the best path to a vertex.
    struct Arrival {
        Vertex from = 0;
        Link link;
    };
    using Estimate = std::function<double(Vertex)>;

    /// A negative cost means that the edge has no such direction.
    Status load(EvalContext& context, const Value& query, bool is_directed, bool has_positions) {
        std::vector<std::pair<Vertex, Vertex>> ends;
        std::vector<Link> links;
        TRY(each_row(context, query, [&](const NamedRow& row) -> Status {
            const Id id = TRY(row.id("id"));
            const Vertex source = add_vertex(TRY(row.id("source"))),
                         target = add_vertex(TRY(row.id("target")));
            if (has_positions) {
                positions.resize(ids.size());
                positions[source] = {TRY(row.number("x1")), TRY(row.number("y1"))};
                positions[target] = {TRY(row.number("x2")), TRY(row.number("y2"))};
            }
            for (const bool is_forward : {true, false}) {
                const double cost =
                    TRY(row.number(is_forward ? "cost" : "reverse_cost", is_forward));
                if (!(cost >= 0)) continue;
                if (is_forward || !is_directed)
                    ends.emplace_back(source, target), links.push_back({id, cost});
                if (!is_forward || !is_directed)
                    ends.emplace_back(target, source), links.push_back({id, cost});
            }
            return {};
        }));
        graph_ = Graph(boost::edges_are_unsorted_multi_pass, ends.begin(), ends.end(),
                       links.begin(), ids.size());
        return {};
    }

    std::optional<Vertex> find(Id id) const {
        const auto found = vertices_.find(id);
        return found == vertices_.end() ? std::nullopt : std::optional(found->second);
    }

    /// Fills `costs` and `arrivals` by A*, which is Dijkstra's algorithm if `estimate` is 0. Calls `visit` for each vertex
    /// once its cost is final, and stops when that returns false.
    void search(Vertex start, const Estimate& estimate, const std::function<bool(Vertex)>& visit) {
        costs.assign(ids.size(), 0);
        arrivals.assign(ids.size(), {});
        try {
            boost::astar_search(graph_, start, estimate,
                                boost::weight_map(boost::get(&Link::cost, graph_))
                                    .distance_map(costs.data())
                                    .visitor(Visitor{{}, *this, visit}));
        } catch (
            const Stop&) {  // NOLINT(bugprone-empty-catch): the only way to end a search of Boost.Graph
        }
    }

    std::vector<Id> ids;
    std::vector<std::pair<double, double>> positions;
    std::vector<double> costs;
    std::vector<Arrival> arrivals;

  private:
    using Graph = boost::compressed_sparse_row_graph<boost::directedS, boost::no_property, Link>;
    struct Stop {};
    struct Visitor : boost::default_astar_visitor {
        void examine_vertex(Vertex vertex, const Graph&) const {
            stop_point();
            if (!visit(vertex)) throw Stop();
        }
        void edge_relaxed(Graph::edge_descriptor edge, const Graph& graph) const {
            network.arrivals[boost::target(edge, graph)] = {boost::source(edge, graph),
                                                            graph[edge]};
        }
        Network& network;
        const std::function<bool(Vertex)>& visit;
    };

    Vertex add_vertex(Id id) {
        const auto [entry, is_new] = vertices_.emplace(id, ids.size());
        if (is_new) ids.push_back(id);
        return entry->second;
    }

    std::unordered_map<Id, Vertex> vertices_;
    Graph graph_;
};

Value real(double number) {
    return Value::of<double>({type_oid::kFloat8}, number);
}

double no_estimate(Vertex) {
    return 0;
}

/// `arguments` are the heuristic, the factor and epsilon of pgr_aStar.
Network::Estimate estimate_to(const Network& network, const std::set<Vertex>& goals,
                              std::span<const Value> arguments) {
    if (arguments.empty()) return no_estimate;
    return [&, heuristic = static_cast<std::size_t>(arguments[0].as<std::int32_t>()),
            factor = arguments[1].as<double>() * arguments[2].as<double>()](Vertex from) {
        double least = HUGE_VAL;
        for (const Vertex goal : goals) {
            const double dx =
                std::fabs(network.positions[goal].first - network.positions[from].first) * factor;
            const double dy =
                std::fabs(network.positions[goal].second - network.positions[from].second) * factor;
            least = std::min(least,
                             std::array{0.0, std::max(dx, dy), std::min(dx, dy), dx * dx + dy * dy,
                                        std::hypot(dx, dy), dx + dy}[heuristic]);
        }
        return std::isfinite(least) ? least : 0;
    };
}

Status check_heuristic(std::span<const Value> arguments) {
    if (arguments.empty() ||
        (arguments[0].as<std::int32_t>() >= 0 && arguments[0].as<std::int32_t>() <= 5 &&
         arguments[1].as<double>() > 0 && arguments[2].as<double>() >= 1))
        return {};
    return Error(SqlState::kInternalError,
                 "the heuristic must be from 0 to 5, the factor positive, and epsilon at least 1");
}

/// Which of the columns start_vid and end_vid a result has.
struct PathColumns {
    bool has_start = true, has_end = true;

    std::vector<std::string> names() const {
        std::vector<std::string> all{"seq",  "path_seq", "start_vid", "end_vid",
                                     "node", "edge",     "cost",      "agg_cost"};
        std::erase_if(all, [&](const std::string& name) {
            return (name == "start_vid" && !has_start) || (name == "end_vid" && !has_end);
        });
        return all;
    }

    void add_path(const Network& network, Vertex start, Vertex end, PendingRows& rows) const {
        std::vector<Network::Arrival> steps{{end, {}}};
        while (steps.back().from != start) steps.push_back(network.arrivals[steps.back().from]);
        double total = 0;
        for (auto step = steps.rbegin(); step != steps.rend(); total += step++->link.cost) {
            std::vector<Value> row{
                Value::int4(static_cast<std::int32_t>(rows.size() + 1)),
                Value::int4(static_cast<std::int32_t>(step - steps.rbegin() + 1))};
            if (has_start) row.push_back(Value::int8(network.ids[start]));
            if (has_end) row.push_back(Value::int8(network.ids[end]));
            row.insert(row.end(), {Value::int8(network.ids[step->from]), Value::int8(step->link.id),
                                   real(step->link.cost), real(total)});
            rows.push_back(std::move(row));
        }
    }
};

/// The arguments are the edges, the vertices or a query of their combinations, `directed`, and those of estimate_to().
Result<std::unique_ptr<SetSource>> shortest_paths(EvalContext& context,
                                                  std::span<const Value> arguments) {
    const bool has_combinations = arguments[1].type().oid == type_oid::kText;
    const std::span<const Value> options = arguments.subspan(has_combinations ? 2 : 3);
    TRY(check_heuristic(options.subspan(1)));
    PathColumns columns;
    std::map<Id, std::set<Id>> wanted;
    if (has_combinations) {
        TRY(each_row(context, arguments[1], [&](const NamedRow& row) -> Status {
            const Id source = TRY(row.id("source"));
            wanted[source].insert(TRY(row.id("target")));
            return {};
        }));
    } else {
        columns = {arguments[1].type().oid != type_oid::kInt8,
                   arguments[2].type().oid != type_oid::kInt8};
        for (const Id start : TRY(ids_of(arguments[1]))) wanted[start] = TRY(ids_of(arguments[2]));
    }
    Network network;
    TRY(network.load(context, arguments[0], options[0].as<bool>(), options.size() > 1));
    PendingRows rows;
    for (const auto& [start_id, end_ids] : wanted) {
        const std::optional<Vertex> start = network.find(start_id);
        std::set<Vertex> goals, reached;
        for (const Id id : end_ids)
            if (const auto goal = network.find(id); goal && goal != start) goals.insert(*goal);
        if (!start || goals.empty()) continue;
        network.search(*start, estimate_to(network, goals, options.subspan(1)), [&](Vertex vertex) {
            if (goals.contains(vertex)) reached.insert(vertex);
            return reached.size() < goals.size();
        });
        for (const Id id : end_ids)
            if (const auto goal = network.find(id); goal && reached.contains(*goal))
                columns.add_path(network, *start, *goal, rows);
    }
    return listed_rows(std::move(rows), columns.names());
}

/// The arguments are the edges, the start, the distance, `directed` and, for an array of starts, `equicost`.
Result<std::unique_ptr<SetSource>> driving_distance(EvalContext& context,
                                                    std::span<const Value> arguments) {
    const bool has_many = arguments.size() > 4;
    Network network;
    TRY(network.load(context, arguments[0], arguments[3].as<bool>(), false));
    std::map<std::tuple<Id, double, Id>, Network::Link> found;  // by start, total cost and vertex
    std::map<Id, std::pair<double, Id>>
        nearest;  // the total cost from the nearest start, by vertex
    const auto add = [&](Id start, double total, Id vertex, Network::Link link) {
        found[{start, total, vertex}] = link;
        auto& best = nearest.try_emplace(vertex, total, start).first->second;
        best = std::min(best, {total, start});
    };
    for (const Id id : TRY(ids_of(arguments[1]))) {
        add(id, 0, id, {});
        const std::optional<Vertex> start = network.find(id);
        if (!start) continue;
        network.search(*start, no_estimate, [&](Vertex vertex) {
            const bool is_within = network.costs[vertex] <= arguments[2].as<double>();
            if (is_within && vertex != start)
                add(id, network.costs[vertex], network.ids[vertex], network.arrivals[vertex].link);
            return is_within;
        });
    }
    PendingRows rows;
    for (const auto& [key, link] : found) {
        const auto [start, total, vertex] = key;
        if (has_many && arguments[4].as<bool>() && nearest.at(vertex).second != start) continue;
        rows.push_back({Value::int4(static_cast<std::int32_t>(rows.size() + 1)),
                        Value::int8(vertex), Value::int8(link.id), real(link.cost), real(total)});
        if (has_many) rows.back().insert(rows.back().begin() + 1, Value::int8(start));
    }
    std::vector<std::string> names{"seq", "node", "edge", "cost", "agg_cost"};
    if (has_many) names.insert(names.begin() + 1, "from_v");
    return listed_rows(std::move(rows), std::move(names));
}

std::string_view version() {
    return "3.4.2";
}

}  // namespace
}  // namespace pgrouting

BuiltInExtension pgrouting_extension() {
    constexpr std::string_view kSteps =
        "OUT node int8, OUT edge int8, OUT cost float8, OUT agg_cost float8) -> setof record";
    BuiltInExtension extension{"pgrouting", pgrouting::version(),
                               "shortest paths in a network of edges"};
    extension.required = {"postgis"};
    extension.functions = {{"pgr_version() -> text", vectorise<pgrouting::version>}};
    const auto add = [&](std::string head, auto open) {
        extension.functions.push_back(
            set_function(head.append(kSteps), open, NativeFunction::kVolatile));
    };
    for (const auto& [vertices, columns] :
         {std::pair{"int8, int8", ""},
          {"int8, anyarray", "OUT end_vid int8, "},
          {"anyarray, int8", "OUT start_vid int8, "},
          {"anyarray, anyarray", "OUT start_vid int8, OUT end_vid int8, "},
          {"text", "OUT start_vid int8, OUT end_vid int8, "}})
        for (const auto& [name, options] :
             {std::pair{"dijkstra", ""},
              {"astar", "heuristic int4 = 5, factor float8 = 1.0, epsilon float8 = 1.0, "}})
            add(fmt::format(
                    "pgr_{}(text, {}, directed bool = true, {}OUT seq int4, OUT path_seq int4, {}",
                    name, vertices, options, columns),
                pgrouting::shortest_paths);
    add("pgr_drivingdistance(text, int8, float8, directed bool = true, OUT seq int4, ",
        pgrouting::driving_distance);
    add("pgr_drivingdistance(text, anyarray, float8, directed bool = true, equicost bool = false, "
        "OUT seq int4, OUT from_v int8, ",
        pgrouting::driving_distance);
    return extension;
}

}  // namespace aerolith
