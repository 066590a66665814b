#pragma once

#include "cluster/shards/shard_map.h"
#include "cluster/shards/span_set.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// Which keys a commit group owns, according to its own log; see docs/internals/cross-group-commit.md. The replicas of a
// node share one store but apply their logs independently, so after a move two of them can claim the same keys.

/// The commit group that owns all data_keys() in a new cluster.
inline constexpr std::uint64_t kFirstCommitGroup = kSystemGroup + 1;
/// Returns the keys that the shard map assigns to commit groups.
KeySpan data_keys();
/// Returns the keys of the group's journal.
KeySpan journal_keys(std::uint64_t group);
/// Returns the journals of all commit groups, data_keys(), and the keys of temporary tables.
SpanSet keys_outside_system_group();
/// Returns the set of the keys in `span`.
SpanSet span_set_of(KeySpan span);

/// A vector clock: for each commit group, the number of its handovers of keys that precede a state.
struct HandoverClock {
    /// The name of its state_names::group_record(). A node keeps the record of a group that it has left.
    static constexpr std::string_view kRecord = "n";

    std::vector<std::uint64_t> counts;  ///< by group id
    std::uint64_t index = 0;            ///< of the log entry that has stored the clock
    void fields(auto& archive) { archive(counts, index); }

    std::uint64_t of(std::uint64_t group) const {
        return group < counts.size() ? counts[group] : 0;
    }
    void raise(std::uint64_t group, std::uint64_t count);
};

struct GroupOwnership {
    /// The name of the state_names::group_record() with the fields().
    static constexpr std::string_view kRecord = "o";

    SpanSet owned;
    /// Keys that the group no longer serves. It keeps their rows until it knows that `recipient` has adopted them.
    std::optional<SpanSet> outgoing;
    std::uint64_t recipient = 0;
    Timestamp adopted_at;  ///< at or above all commits that earlier owners have made for the keys
    Timestamp horizon;     ///< the highest GC horizon at which adopted rows were copied
    void fields(auto& archive) { archive(owned, outgoing, recipient, adopted_at, horizon); }
    HandoverClock clock;

    /// Decodes the values of the two records, which are empty if they do not exist.
    static Result<GroupOwnership> decode(std::uint64_t group, std::string_view record,
                                         std::string_view clock);
    /// Returns the state at the applied index of this node's replica. If the replica applies entries meanwhile, `clock`
    /// can be older than the rest.
    static Result<GroupOwnership> read(MvccStore& store, std::uint64_t group);
    /// Like read(), without the horizon of this node's last snapshot, so that the result is the same on all replicas.
    static Result<GroupOwnership> read_logged(MvccStore& store, std::uint64_t group);
    /// Returns the keys whose rows are part of the group's state: `owned` and `outgoing`.
    SpanSet held() const;
};

/// Returns the oldest snapshot at which `key` can be read. The node that a group has adopted rows from may have
/// collected more garbage than this one.
Timestamp group_horizon(const MvccStore& store, const GroupOwnership& ownership,
                        std::string_view key);

/// The clocks of a node's replicas, by group.
using HandoverClocks = std::map<std::uint64_t, HandoverClock>;
Result<HandoverClocks> read_handover_clocks(MvccStore& store);
/// Like read_handover_clocks(), from the store's StateCache.
Result<std::shared_ptr<const HandoverClocks>> cached_handover_clocks(MvccStore& store);
/// Returns whether another replica knows of a handover by `group` that the group's own replica has not applied. The
/// store may then lack rows that the replica owns, or have newer ones.
bool is_overtaken(const HandoverClocks& clocks, std::uint64_t group);

/// Returns the keys that a replica of `group` in the given state must not write, because they have a later owner on this
/// node. REQUIRES: no replica applies entries meanwhile.
Result<SpanSet> keys_of_later_owners(MvccStore& store, std::uint64_t group,
                                     const GroupOwnership& state);
/// Returns the keys that the replicas of other groups hold. Their rows stay when `group` gives them up.
/// REQUIRES: no replica applies entries meanwhile.
Result<SpanSet> keys_held_by_others(MvccStore& store, std::uint64_t group);

}  // namespace aerolith
