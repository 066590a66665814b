#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <vector>

namespace aerolith {

/// A bit for each relation.
using JoinSet = std::uint64_t;

/// Whether an edge lies within the two, and in part in each.
inline bool are_joined(std::span<const JoinSet> edges, JoinSet left, JoinSet right) {
    for (const JoinSet edge : edges) {
        if ((edge & left) && (edge & right) && !(edge & ~(left | right))) return true;
    }
    return false;
}

/// The joins without a product in a hypergraph, found by growing sets along its edges instead of
/// trying all: DPhyp of Moerkotte and Neumann, "Dynamic programming strikes back", 2008. An edge is
/// the relations that a condition reads, which may be divided among the sides in any way.
template <class Visit>
class JoinPairs {
  public:
    /// `visit(left, right)`, once for each pair of connected sets that are joined; the left has the
    /// lowest relation. A set is a side only after all pairs that make it. Takes 2^relations bits.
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

    /// Of each edge that leaves the set and can still be had whole, the lowest relation beyond.
    JoinSet neighbours(JoinSet set, JoinSet excluded) const {
        JoinSet found = adjacent_to(set) & ~excluded;
        for (const JoinSet edge : wide_edges_) {
            const JoinSet beyond = edge & ~set;
            if ((edge & set) && !(beyond & excluded)) found |= lowest(beyond);
        }
        return found;
    }

    /// Those that are connected of the set and of all that it can become, the parts of each before it.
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

    std::vector<JoinSet> adjacent_;    // by relation: those at its edges of two
    std::vector<JoinSet> wide_edges_;  // the others
    Visit& visit_;
    std::vector<bool> is_connected_;
};

template <class Visit>
void each_join_pair(std::size_t relations, std::span<const JoinSet> edges, Visit visit) {
    JoinPairs<Visit>::each(relations, edges, std::move(visit));
}

}  // namespace aerolith
