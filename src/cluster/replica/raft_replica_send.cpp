// Sending messages to other replicas, including heartbeats while the replica is busy.
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Moves a snapshot to the last confirmed change of the configuration, if that is later. The receiver can verify only the
/// configuration that the confirmations name.
static void skip_configurations(RaftSnapshot& snapshot, const SigningGate& gate) {
    for (RaftIndex index = gate.certificates().provable(); index > snapshot.index; --index) {
        const ChainLink* link = gate.chain().at(index);
        if (!link || link->kind != RaftEntryKind::kConfiguration) continue;
        std::string data = snapshot.data->substr(0, sizeof(RaftNode));
        data.append(bytes_of(link->head));
        snapshot = {index, link->term, gate.log().configuration_at(index), index,
                    std::make_shared<const std::string>(std::move(data))};
        return;
    }
}

/// Duplicate Raft messages are harmless.
void RaftReplica::keep_alive(const Send& send) {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    std::lock_guard lock(mutex_);
    // A replica that installs a snapshot answers nothing, and the leader retains its log only for live members.
    if (needs_state() && status_.leader != 0 && status_.leader != self()) send(status_.leader, {});
    const std::int64_t silent = now - heartbeats_.sent_at();
    if (!is_stepped_ || silent < 3 * nanos(options_.raft.heartbeat) / 2 || silent > kBusyNanos)
        return;
    if (status_.state == RaftState::kLeader) return heartbeats_.repeat(now, send);
    // An idle standby has nothing to respond to, and an idle voter only every second heartbeat.
    const bool may_be_idle =
        !is_voter(status_.configuration, self()) || silent < 3 * nanos(options_.raft.heartbeat);
    if (is_dormant() || (may_be_idle && inbox_.frames.empty())) return;
    for (const RaftMember& member : status_.configuration)
        if (member.role == RaftRole::kVoter && member.id != self()) send(member.id, {});
}

/// Processes deferred acknowledgements, so that their senders receive the new commit index.
void RaftReplica::take_late() {
    std::map<RaftNode, RaftFrame> late;
    {
        std::lock_guard lock(mutex_);
        late.swap(inbox_.late);
    }
    for (auto& [from, frame] : late) take_frame(from, std::move(frame));
}

void RaftReplica::announce_commit() {
    const RaftIndex applied = machine_.applied().index;
    if (!announcer_.poll(applied, core_->leads(), runtime_.clock.monotonic_nanos())) return;
    take_late();
    thrifty_.release(outbox_);
    announcer_.set_announced(applied);
    take(core_->announce_commit());
}

/// Sends this turn's new certificates and confirmations to replicas that get no other message.
void RaftReplica::send_news() {
    if (!gate_.is_byzantine_mode()) return;
    for (const RaftMember& member : core_->status().configuration) {
        if (member.id == self() || !gate_.sender().has_news_for(member.id)) continue;
        RaftFrame frame;
        frame.sent_at = runtime_.clock.monotonic_nanos();
        frame.released = lease_.released();
        frame.certified = gate_.certified();
        gate_.sender().add_confirmation(frame.statements);
        frame.backing = gate_.sender().backing(member.id, {});
        send_(member.id, encode_frame(frame));
    }
}

/// Holds nothing back while other nodes wait for commits, because they need the entries first.
void RaftReplica::hold_back_appends() {
    if (!core_->leads()) return thrifty_.clear();
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (gate_.is_byzantine_mode() || announcer_.is_awaited(now)) return thrifty_.release(outbox_);
    const RaftConfiguration members = core_->status().configuration;
    const std::size_t quorum = count_voters(members) / 2 + 1;
    thrifty_.hold_back(outbox_, quorum - is_voter(members, self()), now);
}

void RaftReplica::send_messages(std::vector<RaftReplica*> replicas) {
    std::erase_if(replicas,
                  [](const RaftReplica* each) { return each->failed_ || each->write_first_; });
    std::vector<SigningGate*> gates;
    for (RaftReplica* each : replicas) {
        each->prepare_messages();
        gates.push_back(&each->gate_);
    }
    SigningGate::sign(std::move(gates));
    for (RaftReplica* each : replicas) each->send_signed_messages();
}

void RaftReplica::prepare_messages() {
    hold_back_appends();
    // The commit index is capped at the leader's applied index, so that no follower is ahead of its leader. Messages
    // with entries carry no new commit index: the follower would have to verify a certificate before each write.
    const RaftIndex applied = machine_.applied().index;
    const RaftIndex known = std::min(announcer_.announced(), applied);
    for (auto& [to, message] : std::exchange(unbacked_, {})) outbox_[to].push_back(message);
    for (auto& [to, messages] : outbox_) {
        std::erase_if(messages, [&, to = to](RaftMessage& message) {
            if (gate_.sender().may_send(message)) return false;
            unbacked_[to] = std::move(message);
            return true;
        });
        for (RaftMessage& message : messages) {
            if (auto* append = std::get_if<AppendEntries>(&message.body)) {
                append->commit = append->entries.empty() || gate_.is_byzantine_mode()
                                     ? std::min(append->commit, applied)
                                     : std::min(known, append->prev_index + append->entries.size());
            }
            if (auto* install = std::get_if<InstallSnapshot>(&message.body);
                install && gate_.is_byzantine_mode())
                skip_configurations(install->snapshot, gate_);
            gate_.appends().bound(message);
            gate_.sender().prepare(message);
        }
    }
    gate_.sender().prepare_own();
}

void RaftReplica::send_signed_messages() {
    const RaftTerm term = hard_state_.term;
    // Before a confirmation leaves: ReadQuorum relies on it.
    if (gate_.is_byzantine_mode()) certified_index_.store(gate_.certificates().highest_certified());
    std::erase_if(outbox_, [](const auto& each) { return each.second.empty(); });
    if (!outbox_.empty()) {
        std::lock_guard lock(mutex_);
        const std::int64_t now = runtime_.clock.monotonic_nanos();
        for (const auto& [to, messages] : outbox_) heartbeats_.note_sent(messages.back(), now);
    }
    for (auto& [to, messages] : std::exchange(outbox_, {})) {
        RaftFrame frame;
        frame.sent_at = runtime_.clock.monotonic_nanos();
        frame.released = lease_.released();
        frame.certified = gate_.signs() ? gate_.certified() : 0;
        frame.echo = lease_.echo_to(to, term);
        frame.echo_term = frame.echo == 0 ? 0 : term;
        // Split large batches into several frames to respect the network's message size limit.
        std::size_t bytes = 0;
        for (RaftMessage& message : messages) {
            const auto* append = std::get_if<AppendEntries>(&message.body);
            const std::size_t size = append ? append->data_bytes() : 0;
            if (bytes > 0 && bytes + size > kMessageBytes) {
                frame.backing = gate_.sender().backing(to, frame.messages);
                send_(to, encode_frame(frame));
                frame.messages.clear();
                frame.statements.clear();
                bytes = 0;
            }
            bytes += size;
            gate_.sender().accompany(message, frame.statements);
            frame.messages.push_back(std::move(message));
        }
        frame.backing = gate_.sender().backing(to, frame.messages);
        send_(to, encode_frame(frame));
    }
    send_news();
}

}  // namespace aerolith
