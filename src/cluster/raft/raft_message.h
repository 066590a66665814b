#pragma once

#include <variant>

#include "cluster/raft/raft_configuration.h"

namespace aerolith {

/// Replicates the entries that follow (prev_index, prev_term). Without entries it is a heartbeat.
struct AppendEntries {
    RaftIndex prev_index = 0;
    RaftTerm prev_term = 0;
    RaftIndex commit = 0;
    std::vector<RaftEntry> entries;
    bool operator==(const AppendEntries&) const = default;

    /// Returns the size of the entries' data.
    std::size_t data_bytes() const {
        std::size_t bytes = 0;
        for (const RaftEntry& entry : entries) bytes += entry.data->size();
        return bytes;
    }
};

/// If `rejected` is 0, the follower has durably stored all entries up to `last_index`. Otherwise `rejected` is the
/// prev_index that did not match, and `last_index` is a hint for where to retry.
struct AppendEntriesResult {
    RaftIndex rejected = 0;
    RaftIndex last_index = 0;
    std::uint16_t features = 0;
    std::uint16_t capacity = 0;
    bool operator==(const AppendEntriesResult&) const = default;
};

struct RequestVote {
    RaftNode candidate = 0;
    RaftIndex last_index = 0;
    RaftTerm last_term = 0;
    bool disrupt_leader = false;
    bool pre_vote = false;
    bool operator==(const RequestVote&) const = default;
};

struct RequestVoteResult {
    bool granted = false;
    bool pre_vote = false;
    std::uint16_t features = 0;
    std::uint16_t capacity = 0;
    bool operator==(const RequestVoteResult&) const = default;
};

struct InstallSnapshot {
    RaftSnapshot snapshot;
    bool operator==(const InstallSnapshot&) const = default;
};

/// Makes the receiver start an election immediately, to complete a leadership transfer.
struct TimeoutNow {
    RaftIndex last_index = 0;
    RaftTerm last_term = 0;
    bool operator==(const TimeoutNow&) const = default;
};

/// A message between two replicas of a Raft group. The position of each alternative in Body is its type number on the
/// wire and must never change.
struct RaftMessage {
    using Body = std::variant<AppendEntries, AppendEntriesResult, RequestVote, RequestVoteResult,
                              InstallSnapshot, TimeoutNow>;
    std::uint64_t group = 0;
    RaftNode from = 0;
    RaftNode to = 0;
    RaftTerm term = 0;
    Body body;
    bool operator==(const RaftMessage&) const = default;
};

/// Encodes the message as version(u8) body_type(u8) group(u64) from(u64) to(u64) term(u64), then the body's fields in
/// order.
std::string encode_message(const RaftMessage& message);
/// Decodes and validates a message. Safe for untrusted input: rejects decreasing entry terms, unknown entry kinds,
/// invalid configurations and indexes that could overflow.
Result<RaftMessage> decode_message(std::string_view bytes);

}  // namespace aerolith
