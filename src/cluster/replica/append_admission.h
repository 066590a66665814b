#pragma once

#include <map>
#include <vector>

#include "cluster/raft/raft_core.h"
#include "cluster/replica/raft_frame.h"
#include "cluster/signing/signing_gate.h"
#include "runtime/clock.h"

namespace aerolith {

class MvccStore;
struct OfferedEntry;

/// Delays a leader's entries in byzantine mode until may_append() and is_justified() allow them, so that no quorum forms
/// for an entry that never passes. The leader's later messages wait too. A leader whose entry a quorum delays for long therefore appears
/// dead, and is replaced without a complaint. Not thread-safe.
class AppendAdmission {
  public:
    /// The arguments must outlive this object.
    AppendAdmission(const SigningOptions& options, const SigningGate& gate, MvccStore& store,
                    Clock& clock)
        : options_(options), gate_(gate), store_(store), clock_(clock) {}

    /// Returns whether `message` must wait, and then moves `frame` into this object, without its earlier messages.
    /// REQUIRES: `message` is an element of `frame.messages`, and `core` has received the earlier ones.
    bool hold(RaftFrame& frame, const RaftMessage& message, const RaftCore& core);
    /// Returns the frames that can be processed again, with their senders, in their original order.
    std::vector<std::pair<RaftNode, RaftFrame>> release(const RaftCore& core);
    /// Returns when release() should next be called, in monotonic nanoseconds; INT64_MAX if no frame waits.
    std::int64_t due() const;

  private:
    /// The frames of one sender and term. The first message of the first frame is the cause.
    struct Held {
        RaftTerm term = 0;
        std::int64_t since = 0;
        std::size_t bytes = 0;
        std::vector<RaftFrame> frames{};
    };

    /// REQUIRES: the message is an AppendEntries.
    bool admits(const RaftMessage& message, const RaftCore& core);
    bool admits_configuration(const OfferedEntry& offer, const RaftCore& core, bool votes) const;
    /// Returns the configuration that precedes the entry of `append` at `index`. The log keeps its entries up to
    /// `appended_after`.
    RaftConfiguration configuration_before(const AppendEntries& append, RaftIndex index,
                                           RaftIndex appended_after) const;
    /// Returns whether an honest voter has acknowledged some log of `term` that reaches `index`.
    bool is_vouched_for(RaftTerm term, RaftIndex index) const;
    /// Raises `certified_` and `by_quorum_` to the certificates that other members have sent.
    void verify_certificates();

    const SigningOptions& options_;
    const SigningGate& gate_;
    MvccStore& store_;
    Clock& clock_;
    std::map<RaftNode, Held> held_;
    CertificateRank certified_;  // the highest that an honest voter has acknowledged
    CertificateRank by_quorum_;  // the highest that a quorum of the known voters has acknowledged
};

}  // namespace aerolith
