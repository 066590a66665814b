#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <span>

#include "executor/keys/key_batch.h"
#include "executor/spill/row_store.h"
#include "planner/logical/graph_search.h"

namespace aerolith {

/// The part of a graph that a search has read so far, as adjacency lists in both directions. Vertices and steps
/// are numbered from 0. It does not spill to disk.
class StepGraph {
  public:
    static constexpr std::uint32_t kNone = KeyTable::kNone;
    /// Along the steps, or against them. Used as an index.
    enum Way : std::uint8_t { kForward, kBackward };

    /// `types` are those of the rows of GraphSearchRules::kAllSteps.
    StepGraph(const GraphSearchRules& rules, const std::vector<Type>& types);

    /// Returns the number of the vertex in each row, and adds the vertices that are new.
    std::vector<std::uint32_t> number_vertices(const Chunk& keys);
    /// Adds the steps in `rows`, except those of a vertex that is complete. Fails with 54000 beyond 2^31 steps.
    Status add_steps(const Chunk& rows);
    /// Declares that all steps by which `way` leaves the vertex have been added.
    void set_complete(std::uint32_t vertex, Way way) { vertices_[vertex].is_complete[way] = true; }
    bool is_complete(std::uint32_t vertex, Way way) const {
        return vertices_[vertex].is_complete[way];
    }

    /// first_step() and next_step() list the steps by which `way` leaves a vertex, and then return kNone.
    std::uint32_t first_step(std::uint32_t vertex, Way way) const {
        return vertices_[vertex].first[way];
    }
    std::uint32_t next_step(std::uint32_t step, Way way) const { return steps_[step].next[way]; }
    /// Returns the vertex that `way` reaches by the step.
    std::uint32_t end_of(std::uint32_t step, Way way) const { return steps_[step].end[way]; }

    std::size_t step_count() const { return steps_.size(); }
    const std::vector<Type>& key_types() const { return keys_.types(); }
    /// Returns a copy of the keys of at most kVectorSize vertices.
    Chunk keys_of(std::span<const std::uint32_t> vertices) const;
    /// Returns the value columns, whose rows are the steps.
    const std::vector<Vector>& values() const { return values_.columns(); }

  private:
    struct Vertex {
        std::uint32_t first[2] = {kNone, kNone};
        bool is_complete[2] = {false, false};
    };
    struct Step {
        std::uint32_t end[2], next[2];
    };

    const GraphSearchRules& rules_;
    RowStore keys_, values_;
    KeyEncoder vertex_encoder_;
    KeyBatch batch_;
    KeyTable vertex_numbers_;
    std::vector<Vertex> vertices_;
    std::vector<Step> steps_;
};

using VertexSet = boost::unordered_flat_set<std::uint32_t>;

}  // namespace aerolith
