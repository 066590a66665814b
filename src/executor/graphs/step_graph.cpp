#include "executor/graphs/step_graph.h"

#include "executor/expression/slices.h"
#include "executor/keys/key_columns.h"

namespace aerolith {
namespace {

template <class T>
std::vector<T> part_of_step(const std::vector<T>& row, std::size_t first, std::size_t count) {
    const std::span part = std::span(row).subspan(first, count);
    return {part.begin(), part.end()};
}

/// A store of scaled integers would encode all of its numerics again at the first read after each addition.
void add_encoded_rows(Chunk rows, RowStore& store) {
    for (Vector& column : rows.columns)
        if (column.decimal_form()) column = column.flatten(rows.size);
    store.add(rows);
}

}  // namespace

StepGraph::StepGraph(const GraphSearchRules& rules, const std::vector<Type>& types)
    : rules_(rules),
      keys_(part_of_step(types, 0, rules.key_width)),
      values_(part_of_step(types, types.size() - rules.value_count, rules.value_count)),
      vertex_encoder_(key_columns(keys_.types())) {}

std::vector<std::uint32_t> StepGraph::number_vertices(const Chunk& keys) {
    std::vector<std::uint32_t> numbers;
    batch_.encode(vertex_encoder_, keys.columns, keys.size);
    vertex_numbers_.find_or_insert(batch_, false, numbers);
    Selection fresh;
    for (std::uint32_t row = 0; row < keys.size; ++row) {
        if (numbers[row] < vertices_.size()) continue;
        vertices_.emplace_back();
        fresh.push_back(row);
    }
    if (!fresh.empty()) add_encoded_rows(select_rows(keys, std::move(fresh)), keys_);
    return numbers;
}

Status StepGraph::add_steps(const Chunk& rows) {
    if (steps_.size() + rows.size > INT32_MAX)
        return Error(SqlState::kProgramLimitExceeded, "graph search reaches too many edges")
            .hint("Restrict the pattern with labels, conditions or an upper bound.");
    const std::size_t width = rules_.key_width;
    const auto columns = [&](std::size_t first, std::size_t count) {
        return Chunk{part_of_step(rows.columns, first, count), rows.size};
    };
    const std::vector<std::uint32_t> from = number_vertices(columns(0, width)),
                                     to = number_vertices(columns(width, width));
    Selection added;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
        Vertex &begin = vertices_[from[row]], &end = vertices_[to[row]];
        if (begin.is_complete[kForward] || end.is_complete[kBackward]) continue;
        const auto step = static_cast<std::uint32_t>(steps_.size());
        steps_.push_back({{to[row], from[row]},
                          {std::exchange(begin.first[kForward], step),
                           std::exchange(end.first[kBackward], step)}});
        added.push_back(row);
    }
    if (added.empty()) return {};
    const Chunk values = columns(2 * width, rules_.value_count);
    add_encoded_rows(select_rows(values, std::move(added)), values_);
    return {};
}

Chunk StepGraph::keys_of(std::span<const std::uint32_t> vertices) const {
    Chunk keys = keys_.chunk_of(std::make_shared<Selection>(vertices.begin(), vertices.end()));
    for (Vector& column : keys.columns) column = column.flatten(keys.size);
    return keys;
}

}  // namespace aerolith
