#pragma once

#include <cmath>
#include <string>
#include <vector>

#include "catalog/descriptors.h"

// Hints in the syntax of pg_hint_plan. See docs/guides/hints.md.
namespace aerolith {

struct LogicalOp;
struct LogicalScan;

/// The names of the relations below an operator, sorted and distinct. A name is an alias, followed by "#2" for the
/// second table with that alias, and so on.
using RelationNames = std::vector<std::string>;

std::string relation_name(std::string_view alias, std::uint32_t repetition);
RelationNames relation_names(const LogicalOp& op);
RelationNames united(const RelationNames& one, const RelationNames& other);

/// A relation, or the join of two trees.
struct JoinTree {
    RelationNames relations;
    std::vector<JoinTree> sides = {};
    bool is_directed = false;  ///< sides[0] is the outer side

    static JoinTree joining(JoinTree outer, JoinTree inner, bool is_directed);
    /// Returns the subtree that joins exactly these relations, or null.
    const JoinTree* find(const RelationNames& joined) const;
};

struct Hint {
    enum class Kind : std::uint8_t {
        kScan,
        kJoin,
        kMemoize,
        kLeading,
        kRows,
        kParallel,
        kPlacement,
        kSet
    };
    enum Method : unsigned {
        kSeqScan = 1,
        kIndexScan = 2,
        kIndexOnlyScan = 4,
        kBitmapScan = 8,
        kTidScan = 16,
        kNestLoop = 32,
        kHashJoin = 64,
        kMergeJoin = 128,
        kMemoize = 256,
        kLocal = 512,
        kDistributed = 1024,
    };
    /// Changes an estimate to clamp(estimate * factor + offset, low, high).
    struct Rows {
        double factor = 1, offset = 0, low = 1, high = 1e100;

        double of(double estimate) const {
            return std::clamp(estimate * factor + offset, low, high);
        }
    };

    Kind kind = Kind::kScan;
    RelationNames relations = {};  ///< empty for kSet, and for a kPlacement of all tables
    unsigned methods = 0;          ///< the allowed ones
    /// For kScan, the allowed indexes, or none for all. For kSet, the setting and its value.
    std::vector<std::string> names = {};
    JoinTree order = {};
    Rows rows = {};
    int workers = 0;
    bool is_hard = false;   ///< for kParallel: ignores the cost
    std::string text = {};  ///< as the user wrote it; empty if the server has made the hint

    bool allows(unsigned method) const { return (methods & method) != 0; }
};

/// The hints of one statement. Of several with the same kind and relations, the last counts.
struct PlanHints {
    std::vector<Hint> all;
    /// The hints are those of a pinned plan. If one cannot be used, the planner ignores all.
    bool is_pinned = false;
    bool reports_unusable = true;  ///< with a warning

    bool has(Hint::Kind kind) const { return std::ranges::count(all, kind, &Hint::kind) > 0; }
    /// Returns the hint for exactly these relations, or else for their aliases without numbers, or null.
    const Hint* find(Hint::Kind kind, const RelationNames& relations) const;
    /// Returns the subtree of a Leading hint that joins exactly these relations, or null.
    const JoinTree* find_order(const RelationNames& relations) const;
};

/// Parses the content of a hint comment. Appends a message to `problems` for each hint that it ignores.
PlanHints parse_hints(std::string_view text, std::vector<std::string>& problems);
/// Returns the syntax of hints of the kinds kScan, kJoin and kLeading, each with one method.
std::string print_hints(const PlanHints& hints);

/// Returns whether `index` or a partitioned index above it has the name. `parents` are the partitioned tables of the
/// statement.
bool has_name(const IndexDescriptor& index, std::string_view name,
              const std::vector<RelationPtr>& parents);
/// Returns the topmost partitioned index above `index`, or `index` itself.
const IndexDescriptor& root_index(const IndexDescriptor& index,
                                  const std::vector<RelationPtr>& parents);

}  // namespace aerolith
