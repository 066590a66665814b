#pragma once

#include <string_view>
#include <vector>

#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_layout.h"
#include "common/bytes.h"

namespace aerolith {

/// A request to the leader to change which nodes store which rows.
struct PlacementChange {
    enum class Kind : std::uint8_t {
        /// Places the history of a ledger table, which is the only span, on all nodes with `labels`.
        kAssignHistory = 1,
        kMove = 2,
        /// Sets the IndexRules of a table. Each span is an index, and the first is the table.
        kAssign = 7,
        /// Removes the nodes `lost`, and rebuilds their groups from surviving replicas; see plan_group_repairs().
        kRepair = 8,
        /// Sets `rules`, which have the default policy, and creates the shards `starts`, in one log entry.
        kAssignMany = 9
    };
    struct Span {
        std::string_view start, end;
        void fields(auto& archive) { archive(start, end); }
    };
    struct Rule {
        std::uint32_t index = 0;
        IndexRule rule;
        void fields(auto& archive) { archive(index, rule); }
    };

    Kind kind = Kind::kAssign;
    /// For kAssign: the caller has used write_index_rule(). Existing rules keep their policy, and new ones are tentative.
    bool is_transactional = false;
    std::vector<Span> spans;
    std::uint32_t replicas = 0;  ///< for kAssign: the replication factor
    /// The labels that a node must have to store the rows; see node_labels.h.
    std::string_view labels;
    RaftNode node = 0;  ///< for kMove: the source
    RaftNode to = 0;    ///< for kMove: the destination
    /// For kAssign, IndexRule::family.
    RaftIndex index = 0;
    std::set<RaftNode> lost{};
    std::set<std::uint32_t>
        colocated{};  ///< for kAssign: the indexes that are divided like the table
    std::vector<Rule> rules{};
    std::vector<ShardStart> starts{};

    /// Returns the rule of an element of `spans`, which is not tentative. REQUIRES: each span begins with an index id.
    IndexRule rule_of(const Span& span) const {
        const auto id = [](const Span& of) { return load_big<std::uint32_t>(of.start.data()); };
        return {{replicas, std::string(labels)},
                index,
                &span == &spans.front(),
                false,
                colocated.contains(id(span)) ? id(spans.front()) : 0};
    }

    void fields(auto& archive) {
        archive(kind, is_transactional, spans, replicas, labels, node, to, index, lost, colocated,
                rules, starts);
    }
};

}  // namespace aerolith
