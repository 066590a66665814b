#pragma once

#include <map>

#include "cluster/raft/libraft_convert.h"
#include "cluster/raft/raft_core.h"

namespace aerolith {

/// Implements RaftCore on libraft's raft_step(), with the workarounds of RaftGuards. libraft tracks only the terms of
/// the log; this class holds the entries.
class LibraftCore final : public RaftCore {
  public:
    LibraftCore(RaftOptions options, Clock& clock, Random& random, RaftGuards guards);
    ~LibraftCore() override;
    LibraftCore(const LibraftCore&) = delete;
    LibraftCore& operator=(const LibraftCore&) = delete;

    RaftUpdate start(RaftPersisted persisted) override;
    RaftUpdate receive(RaftMessage message) override;
    RaftUpdate tick() override;
    RaftUpdate raise_term(RaftTerm term) override;
    RaftUpdate entries_persisted(RaftIndex index, RaftTerm term) override;
    RaftUpdate snapshot_persisted() override;
    RaftUpdate snapshot_taken(RaftSnapshot snapshot, RaftIndex trailing) override;
    RaftUpdate deliver_through(RaftIndex index) override;
    RaftUpdate announce_commit() override;
    RaftIndex match_index(RaftNode member) const override;
    void extend_leadership() override {
        if (leads()) raft_.election_timer_start = now();
    }
    RaftUpdate propose(std::vector<RaftBytes> commands) override;
    RaftUpdate add_member(RaftNode id) override;
    RaftUpdate change_role(RaftNode id, RaftRole role) override;
    RaftUpdate remove_member(RaftNode id) override;
    RaftUpdate transfer_leadership(RaftNode to) override;
    RaftStatus status() const override;
    const RaftEntry* entry(RaftIndex index) const override { return log_.at(index); }
    bool leads() const override { return !stopped_ && raft_state(&raft_) == RAFT_LEADER; }

  private:
    RaftMillis now() { return static_cast<RaftMillis>(clock_.monotonic_nanos()) / 1'000'000; }
    bool member_of_group(const RaftMessage& message) const;
    /// Returns and resets the update accumulated for the current event.
    RaftUpdate finish();
    void stop(int code);

    /// Passes one event to libraft. Returns 0 or a libraft error code.
    int step(raft_event& event, LibraftEntries* packed = nullptr,
             std::span<const RaftEntry> payload = {});
    /// Like step(), for an event that must not fail. A fatal error stops the group.
    void step_or_stop(raft_event& event);
    /// Makes the result of step() for a request the update's outcome.
    void take_outcome(int code);
    void take_snapshot(raft_update& update);
    void take_entries(const raft_update& update, const LibraftEntries* packed,
                      std::span<const RaftEntry> payload);
    void take_message(const raft_message& message);
    void record_sent_commit(RaftNode member, RaftIndex commit);
    bool fill_from_log(RaftMessage& out, const raft_message& message);
    /// Adds newly committed entries to the update, and reports committed configurations to libraft.
    void settle();
    /// Reports to libraft that the configuration at `index` is committed.
    void report_configuration(RaftIndex index);

    void receive_part(const RaftMessage& message);
    void hear_refusal_of_snapshot(const RaftMessage& message, const AppendEntriesResult& result);
    void receive_vote_request(const RaftMessage& message);
    void submit(std::vector<RaftEntry> entries);
    void change_configuration(const RaftConfiguration& next);
    bool knows_its_role(RaftNode id) const;
    void promote(RaftNode id);
    /// Proposes the pending promotion to voter if the member has caught up.
    void finish_promotion();
    void nudge_promotion();

    RaftOptions options_;
    Clock& clock_;
    RaftGuards guards_;
    mutable raft raft_{};  // libraft's getters are not const
    RaftLog log_;
    RaftIndex commit_ = 0;
    RaftIndex settled_ = 0;     // the last index that is committed and reported to libraft
    RaftIndex handed_out_ = 0;  // last index delivered for applying
    // Last commit index sent to each member
    std::map<RaftNode, std::pair<RaftTerm, RaftIndex>> sent_commit_;
    std::map<RaftNode, RaftAnswers> answers_;
    std::map<RaftNode, RaftIndex> snapshot_sent_;  // index of the last snapshot sent
    std::optional<RaftSnapshot> installing_;
    RaftNode promoting_ = 0;
    RaftMillis nudge_at_ = 0;
    RaftMillis last_leader_contact_ = 0;
    const RaftMessage* receiving_ = nullptr;
    bool stopped_ = false;
    RaftUpdate update_;
};

}  // namespace aerolith
