#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/raft_message.h"
#include "cluster/signing/statement.h"

namespace aerolith {

/// A group in which nothing happens rests: its leader sends no heartbeats, and the others do not
/// count on any while they hear of the leader's node.
enum class RaftRest : std::uint8_t {
    kNone = 0,
    kProposed = 1,  ///< a leader's, to a member that has all it has
    kAgreed = 2,    ///< the answer
    kAwake = 3      ///< a member's that does not rest, to a leader that seems to; without messages
};

/// What one node tells another of a group in one go.
struct RaftFrame {
    std::int64_t sent_at = 0;  ///< monotonic nanoseconds of the sender
    /// To the leader of a term: the sent_at of its latest frame that was acted upon, else 0.
    RaftTerm echo_term = 0;
    std::int64_t echo = 0;
    /// The sender hands its leadership over: its lease is void, an election need not wait for it.
    bool released = false;
    std::vector<RaftMessage> messages;
    /// How far the sender knows of certificates.
    RaftIndex certified = 0;
    /// Which back the messages.
    std::vector<SignedStatement> statements;
    /// Of who has lied, see signing/evidence.h.
    std::vector<std::string> evidence;
    RaftRest rest = RaftRest::kNone;
    /// In byzantine mode an encoded Backing.
    std::string backing;
    /// In byzantine mode: the sender no longer follows the leader of this term. 0: none.
    RaftTerm deposed = 0;
};

/// Version(u8) sent_at(i64) echo_term(u64) echo(i64) released(u8) count(u32) message(u32 size,
/// bytes)* certified(u64) count(u32) statement* count(u32)
/// evidence(u32 size, bytes)* rest(u8) backing(u32 size, bytes) [ deposed(u64) ].
std::string encode_frame(const RaftFrame& frame);
/// Survives any input.
Result<RaftFrame> decode_frame(std::string_view bytes);

/// Entries of a message are cut into several messages so that none has many more bytes than this.
std::vector<RaftMessage> split_by_bytes(RaftMessage message, std::size_t bytes);

}  // namespace aerolith
