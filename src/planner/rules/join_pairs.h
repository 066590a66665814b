#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <vector>

namespace aerolith {

/// A set of relations, with one bit per relation.
using JoinSet = std::uint64_t;

/// Returns whether a join condition connects `left` and `right`: one of `edges`, the relation sets that the conditions
/// read, overlaps both and contains no other relation.
inline bool are_joined(std::span<const JoinSet> edges, JoinSet left, JoinSet right) {
    for (const JoinSet edge : edges) {
        if ((edge & left) && (edge & right) && !(edge & ~(left | right))) return true;
    }
    return false;
}

/// Enumerates the joins without cross products in a hypergraph by growing sets along its edges. This is DPhyp
/// (Moerkotte and Neumann, "Dynamic programming strikes back", 2008). An edge is the set of relations that a condition
/// reads, and may be split between the two sides in any way.
template <class Visit>
class JoinPairs {
  public:
    /// Calls `visit(left, right)` once for each pair of connected sets that an edge joins. `left` contains the lowest
    /// relation. A set appears as a side only after all pairs that form it. Uses 2^relations bits of memory.
    static void each(std::size_t relations, std::span<const JoinSet> edges, Visit visit) {
        JoinPairs pairs(relations, edges, visit);
        for (std::size_t i = relations; i-- > 0;) {
            const JoinSet first = JoinSet{1} << i;
            pairs.grow(first, up_to(first), [&](JoinSet left) { pairs.find_partners(left); });
        }
    }

  private:
    JoinPairs(std::size_t relations, std::span<const JoinSet> edges, Visit& visit)
        : adjacent_(relations), visit_(visit), is_connected_(JoinSet{1} << relations) {
        for (std::size_t i = 0; i < relations; ++i) is_connected_[JoinSet{1} << i] = true;
        for (const JoinSet edge : edges) {
            if (std::popcount(edge) != 2) {
                wide_edges_.push_back(edge);
                continue;
            }
            adjacent_[number_of(edge)] |= edge;
            adjacent_[number_of(edge - lowest(edge))] |= edge;
        }
    }

    static JoinSet lowest(JoinSet set) { return set & -set; }
    static std::size_t number_of(JoinSet set) {
        return static_cast<std::size_t>(std::countr_zero(set));
    }
    static JoinSet up_to(JoinSet relation) { return relation | (relation - 1); }

    JoinSet adjacent_to(JoinSet set) const {
        JoinSet found = 0;
        for (JoinSet rest = set; rest; rest &= rest - 1) found |= adjacent_[number_of(rest)];
        return found & ~set;
    }

    /// Returns, for each edge that leaves `set` and avoids `excluded`, its lowest relation outside `set`.
    JoinSet neighbours(JoinSet set, JoinSet excluded) const {
        JoinSet found = adjacent_to(set) & ~excluded;
        for (const JoinSet edge : wide_edges_) {
            const JoinSet beyond = edge & ~set;
            if ((edge & set) && !(beyond & excluded)) found |= lowest(beyond);
        }
        return found;
    }

    /// Calls `take` for `set` and each of its extensions that is connected, visiting subsets before supersets.
    void grow(JoinSet set, JoinSet excluded, const auto& take) {
        if (is_connected_[set]) take(set);
        const JoinSet near = neighbours(set, excluded);
        for (JoinSet some = lowest(near); some; some = (some - near) & near)
            grow(set | some, excluded | near, take);
    }

    void find_partners(JoinSet left) {
        const JoinSet excluded = left | up_to(lowest(left)), near = neighbours(left, excluded);
        const JoinSet adjacent = adjacent_to(left);
        for (JoinSet rest = near; rest; rest &= rest - 1) {
            const JoinSet first = lowest(rest);
            grow(first, excluded | (near & up_to(first)), [&](JoinSet right) {
                if (!(adjacent & right) && !are_joined(wide_edges_, left, right)) return;
                is_connected_[left | right] = true;
                visit_(left, right);
            });
        }
    }

    std::vector<JoinSet> adjacent_;  // per relation: its neighbors through binary edges
    std::vector<JoinSet> wide_edges_;  // the edges that do not have exactly two relations
    Visit& visit_;
    std::vector<bool> is_connected_;
};

template <class Visit>
void each_join_pair(std::size_t relations, std::span<const JoinSet> edges, Visit visit) {
    JoinPairs<Visit>::each(relations, edges, std::move(visit));
}

}  // namespace aerolith
