#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/raft_message.h"
#include "cluster/signing/attestation.h"

namespace aerolith {

/// A replica's view of its group's term and leader, in byzantine mode; see TermAgreement.
struct TermReport {
    RaftTerm term = 0;
    RaftNode leader = 0;          ///< 0 unless the sender is a voter with a live, proven leader
    RaftTerm wanted = 0;          ///< the highest term that the sender wants to enter
    bool lists_receiver = false;  ///< the receiver is a voter in the sender's configuration
    bool wants_reply = false;
    /// The sender's own AttestationKind::kComplaint, and those of other nodes that it has honoured.
    std::vector<SignedAttestation> complaints;
    bool operator==(const TermReport&) const = default;
};

/// The envelope in which one replica sends Raft messages and related data to another replica of its group.
struct RaftFrame {
    std::int64_t sent_at = 0;  ///< monotonic nanoseconds on the sender's clock
    /// Lease acknowledgement for the leader of `echo_term`: `echo` is the `sent_at` of that leader's latest processed
    /// frame. Both are 0 in frames to other nodes.
    RaftTerm echo_term = 0;
    std::int64_t echo = 0;
    /// The sender is transferring leadership and has given up its lease, so an election need not wait for it.
    bool released = false;
    std::vector<RaftMessage> messages;
    /// The highest log index for which the sender knows a quorum certificate (signing/certificate.h).
    RaftIndex certified = 0;
    /// Signed attestations that authenticate `messages`.
    std::vector<SignedAttestation> statements;
    /// Encoded proofs that nodes are Byzantine; see signing/evidence.h.
    std::vector<std::string> evidence;
    /// The quorum certificates and other proofs for `messages`, as an encoded Backing. Used only in byzantine mode.
    std::string backing;
    std::optional<TermReport> report{};
};

/// Encodes the frame as version(u8) sent_at(i64) echo_term(u64) echo(i64) released(u8) count(u32) message(u32 size,
/// bytes)* certified(u64) count(u32) attestation* count(u32) evidence(u32 size, bytes)* backing(u32 size, bytes)
/// [ term(u64) leader(u64) wanted(u64) lists_receiver(u8) wants_reply(u8) count(u32) attestation* ].
std::string encode_frame(const RaftFrame& frame);
/// Decodes a frame. Safe for untrusted input: returns an error if it is malformed.
Result<RaftFrame> decode_frame(std::string_view bytes);

/// Splits an AppendEntries message into messages with at most `bytes` of entry data each; a larger entry gets a message
/// of its own. Returns other messages unchanged.
std::vector<RaftMessage> split_by_bytes(RaftMessage message, std::size_t bytes);

}  // namespace aerolith
