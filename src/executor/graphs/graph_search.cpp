#include "executor/graphs/graph_search.h"

#include "executor/expression/slices.h"
#include "executor/graphs/step_loader.h"
#include "executor/spill/row_spool.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

/// Collects the paths from one chunk of source rows, and pushes them in chunks.
class PathWriter {
  public:
    PathWriter(const PhysicalGraphSearch& node, const StepGraph& graph, const Chunk& sources,
               PushTarget& target, EvalContext& eval)
        : node_(node), graph_(graph), sources_(sources), target_(target), eval_(eval) {}

    /// Adds the path of `length` steps from source `row` to `end`. `steps` is read only if the steps have values. Returns
    /// false if no more rows are needed.
    Result<bool> add(std::uint32_t row, std::uint32_t end, std::size_t length,
                     std::span<const std::uint32_t> steps) {
        const std::size_t count = node_.rules.value_count;
        if (rows_.empty())
            for (const Type& type : std::span(node_.types).last(1 + count))
                computed_.emplace_back(type);
        computed_[0].data<std::int64_t>()[rows_.size()] = static_cast<std::int64_t>(length);
        for (std::size_t i = 0; i < count; ++i)
            TRY(write_list(graph_.values()[i], steps, computed_[1 + i]));
        rows_.push_back(row);
        ends_.push_back(end);
        if (rows_.size() < kVectorSize && bytes_ < kVectorBytes) return true;
        return flush();
    }

    Result<bool> flush() {
        if (rows_.empty()) return true;
        TRY(eval_.check_interrupts());
        Chunk out = select_rows(sources_, std::exchange(rows_, {}));
        Chunk keys = graph_.keys_of(std::exchange(ends_, {}));
        std::ranges::move(keys.columns, std::back_inserter(out.columns));
        std::ranges::move(computed_, std::back_inserter(out.columns));
        computed_.clear();
        bytes_ = 0;
        return target_.push(out);
    }

  private:
    Status write_list(const Vector& values, std::span<const std::uint32_t> steps, Vector& lists) {
        ArrayBuilder list(values.type().oid);
        for (std::size_t i = 0; i < steps.size(); ++i) {
            const std::uint32_t step = steps[node_.rules.is_reversed ? steps.size() - 1 - i : i];
            if (values.is_null(step))
                list.add_null();
            else
                list.add(values.at(step));
            if (list.bytes() > kMaxArrayBytes) return array_too_large();
        }
        bytes_ += list.bytes();
        lists.set_value(rows_.size(), list.to_value(lists.type()));
        return {};
    }

    const PhysicalGraphSearch& node_;
    const StepGraph& graph_;
    const Chunk& sources_;
    PushTarget& target_;
    EvalContext& eval_;
    Selection rows_, ends_;
    std::vector<Vector> computed_;  // the lengths, and the lists
    std::size_t bytes_ = 0;
};

/// For each chunk of source rows, loads the steps near them, and then finds the paths of each row in memory.
class GraphSearchOperator final : public Operator {
  public:
    GraphSearchOperator(const PhysicalGraphSearch& node, ExecContext& context)
        : node_(node),
          rules_(node.rules),
          context_(context),
          sources_(make_operator_tree(node.child(), context)),
          loader_(node, context) {}

    Status run(PushTarget& target) override {
        // A run that has failed may have left the steps of a vertex incomplete.
        loader_.restart(std::exchange(has_finished_, false) && node_.has_constant_steps);
        // A join below may push single rows, which would each need their own lookups.
        RowSpool sources(node_.child().types, context_.temp, context_.settings.work_mem_bytes);
        TRY(sources.fill(*sources_));
        CallbackTarget searches([&](const Chunk& rows) { return search(rows, target); });
        TRY(sources.read(searches, context_.eval));
        if (context_.worker.statistics) context_.note(node_, loader_.notes());
        has_finished_ = true;
        return {};
    }

  private:
    static constexpr std::uint32_t kNone = StepGraph::kNone;
    static constexpr StepGraph::Way kAhead = StepGraph::kForward;

    /// The end of a path in a breadth-first search.
    struct Visit {
        std::uint32_t vertex, step;
        std::size_t parent;
    };

    Result<bool> search(const Chunk& rows, PushTarget& target) {
        StepGraph& graph = loader_.graph();
        const std::vector<std::uint32_t> starts =
            graph.number_vertices(select_columns(rows, node_.start));
        TRY(loader_.load(starts));
        if (loader_.target_count() == 0) return false;
        PathWriter paths(node_, graph, rows, target, context_.eval);
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            const bool goes_on = TRY(rules_.paths == GraphSearchRules::Paths::kShortest
                                         ? find_shortest(graph, row, starts[row], paths)
                                         : find_all(graph, row, starts[row], paths));
            if (!goes_on) return false;
        }
        return paths.flush();
    }

    /// Breadth-first. A vertex can be visited once at each length below the minimum, and once at any other.
    Result<bool> find_shortest(const StepGraph& graph, std::uint32_t row, std::uint32_t start,
                               PathWriter& paths) {
        visits_.assign(1, {start, kNone, 0});
        VertexSet visited{start};
        std::size_t missing = loader_.target_count();
        for (std::size_t length = 0, begin = 0; begin < visits_.size(); ++length) {
            const std::size_t end = visits_.size();
            const bool is_long_enough = std::cmp_greater_equal(length, rules_.min_steps);
            for (std::size_t at = begin; at < end && is_long_enough; ++at) {
                if (!loader_.is_target(visits_[at].vertex)) continue;
                path_.resize(rules_.value_count > 0 ? length : 0);
                for (std::size_t i = path_.size(), back = at; i-- > 0; back = visits_[back].parent)
                    path_[i] = visits_[back].step;
                if (!TRY(paths.add(row, visits_[at].vertex, length, path_))) return false;
                if (--missing == 0) return true;
            }
            if (std::cmp_equal(length, rules_.max_steps)) break;
            if (!is_long_enough) visited = VertexSet();
            for (; begin < end; ++begin) {
                for (std::uint32_t step = graph.first_step(visits_[begin].vertex, kAhead);
                     step != kNone; step = graph.next_step(step, kAhead)) {
                    work_.add();
                    const std::uint32_t next = graph.end_of(step, kAhead);
                    if (visited.insert(next).second) visits_.push_back({next, step, begin});
                }
            }
        }
        return true;
    }

    /// Depth-first, so that the memory does not depend on the number of paths.
    Result<bool> find_all(const StepGraph& graph, std::uint32_t row, std::uint32_t start,
                          PathWriter& paths) {
        path_.clear();
        for (std::uint32_t end = start;; end = graph.end_of(path_.back(), kAhead)) {
            work_.add();
            if (std::ssize(path_) >= rules_.min_steps && loader_.is_target(end) &&
                !TRY(paths.add(row, end, path_.size(), path_)))
                return false;
            std::uint32_t step =
                std::ssize(path_) < rules_.max_steps ? graph.first_step(end, kAhead) : kNone;
            for (; step == kNone; path_.pop_back()) {
                if (path_.empty()) return true;
                step = graph.next_step(path_.back(), kAhead);
            }
            path_.push_back(step);
        }
    }

    const PhysicalGraphSearch& node_;
    const GraphSearchRules& rules_;
    ExecContext& context_;
    OperatorPtr sources_;
    StepLoader loader_;
    bool has_finished_ = false;

    std::vector<std::uint32_t> path_;  // steps
    std::vector<Visit> visits_;
    WorkCounter work_;
};

}  // namespace

OperatorPtr make_graph_search(const PhysicalGraphSearch& node, ExecContext& context) {
    return std::make_unique<GraphSearchOperator>(node, context);
}

}  // namespace aerolith
