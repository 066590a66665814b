#include "cluster/replica/append_admission.h"

#include "cluster/replica/append_rules.h"
#include "cluster/replica/configuration_rule.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

bool AppendAdmission::hold(RaftFrame& frame, const RaftMessage& message, const RaftCore& core) {
    // Further frames are dropped, and the leader retransmits their entries.
    constexpr std::size_t kMaxFrames = 256, kMaxBytes = 16u << 20;
    if (!gate_.is_byzantine_mode() || !options_.guards.on(SigningGuards::kAdmission) ||
        !std::holds_alternative<AppendEntries>(message.body))
        return false;
    auto found = held_.find(message.from);
    if (found == held_.end() || found->second.term != message.term) {
        if (admits(message, core)) return false;
        found = held_.insert_or_assign(message.from, Held{message.term, clock_.monotonic_nanos()})
                    .first;
    }
    Held& held = found->second;
    if (held.frames.size() == kMaxFrames || held.bytes >= kMaxBytes) return true;
    frame.messages.erase(frame.messages.begin(),
                         frame.messages.begin() + (&message - frame.messages.data()));
    held.bytes += encode_frame(frame).size();
    held.frames.push_back(std::move(frame));
    return true;
}

std::vector<std::pair<RaftNode, RaftFrame>> AppendAdmission::release(const RaftCore& core) {
    std::vector<std::pair<RaftNode, RaftFrame>> released;
    for (auto each = held_.begin(); each != held_.end();) {
        std::vector<RaftFrame>& frames = each->second.frames;
        if (!admits(frames.front().messages.front(), core)) {
            ++each;
            continue;
        }
        for (RaftFrame& frame : frames) released.emplace_back(each->first, std::move(frame));
        each = held_.erase(each);
    }
    return released;
}

// Most waits are for a commit of the system group that this node is about to apply.
std::int64_t AppendAdmission::due() const {
    constexpr std::int64_t kMinPauseNanos = 100'000, kMaxPauseNanos = 50'000'000;
    std::int64_t due = INT64_MAX;
    for (const auto& [sender, held] : held_) {
        const std::int64_t now = clock_.monotonic_nanos();
        due = std::min(due, now + std::clamp(now - held.since, kMinPauseNanos, kMaxPauseNanos));
    }
    return due;
}

bool AppendAdmission::admits(const RaftMessage& message, const RaftCore& core) {
    const auto& append = std::get<AppendEntries>(message.body);
    const HashChain& chain = gate_.chain();
    // The leader must receive the rejection of a message that does not continue this log.
    const bool continues = append.prev_index < chain.base_index() ||
                           chain.term_at(append.prev_index) == append.prev_term;
    if (append.entries.empty() || !continues) return true;
    const bool votes = is_voter(gate_.log().members(), message.to);
    // The message's copies of confirmed entries are not appended, and may be forged.
    const RaftIndex confirmed = gate_.certificates().confirmed_index();
    const std::function<const RaftEntry*(RaftIndex)> earlier = [&](RaftIndex index) {
        return index > std::max(append.prev_index, confirmed)
                   ? &append.entries[index - append.prev_index - 1]
                   : core.entry(index);
    };
    const RaftIndex appended_after = std::max({append.prev_index, confirmed, chain.base_index()});
    RaftIndex index = append.prev_index;
    for (const RaftEntry& entry : append.entries) {
        if (++index <= confirmed) continue;
        OfferedEntry offer{message.group,
                           index,
                           entry,
                           earlier,
                           store_,
                           clock_.wall_micros(),
                           options_.replication.changes};
        // No certificate exempts a configuration: the leader can send another one at a certified index.
        if (!admits_configuration(offer, core, votes)) return message.term < core.status().term;
        if (!votes) continue;
        const auto justifies = [&] {
            if (index <= appended_after) return true;
            if (entry.kind != RaftEntryKind::kConfiguration)
                return is_justified(offer, {}, options_);
            return is_justified(offer, configuration_before(append, index, appended_after),
                                options_);
        };
        if (may_append(offer) && justifies()) continue;
        if (const RaftEntry* own = core.entry(index); own && *own == entry) continue;
        if (message.term < core.status().term) return true;  // the core rejects it
        verify_certificates();
        const auto [term, certified_index] = certified_;
        // Within a term, a leader cannot get a quorum for a second log.
        if (by_quorum_.first == message.term && index <= by_quorum_.second) continue;
        // The leader could show one honest voter's acknowledgement of one log to the voters of another.
        offer.was_certified = index <= certified_index && entry.term <= term;
        if (!justifies() || !(offer.was_certified || is_vouched_for(message.term, index)))
            return false;
        offer.was_certified = true;
        if (!may_append(offer) && options_.guards.on(SigningGuards::kTimestampBound)) return false;
    }
    return true;
}

RaftConfiguration AppendAdmission::configuration_before(const AppendEntries& append,
                                                        RaftIndex index,
                                                        RaftIndex appended_after) const {
    while (--index > appended_after) {
        const RaftEntry& entry = append.entries[index - append.prev_index - 1];
        if (entry.kind != RaftEntryKind::kConfiguration) continue;
        if (Result<RaftConfiguration> members = decode_configuration(*entry.data); members.ok())
            return std::move(*members);
    }
    return gate_.log().configuration_at(appended_after);
}

bool AppendAdmission::admits_configuration(const OfferedEntry& offer, const RaftCore& core,
                                           bool votes) const {
    if (offer.group != kSystemGroup || offer.entry.kind != RaftEntryKind::kConfiguration ||
        !options_.guards.on(SigningGuards::kSystemVoters))
        return true;
    if (const RaftEntry* own = core.entry(offer.index); own && *own == offer.entry) return true;
    const Result<bool> is_justified = is_justified_system_configuration(offer, options_);
    if (is_justified.ok()) return *is_justified;
    // A new node has no state yet, and has to trust the leader.
    return !votes ||
           max_faulty_voters(options_.replication.mode, count_voters(gate_.log().members())) == 0;
}

// After all clocks were set back, some voters can have an entry that the others would never append, and no certificate.
bool AppendAdmission::is_vouched_for(RaftTerm term, RaftIndex index) const {
    const std::set<RaftNode> voters = voters_of(gate_.log().members());
    std::size_t signers = 0;
    for (const RaftNode voter : voters) {
        const SignedAttestation* ack = gate_.attestations().acks().of(voter, term);
        signers += ack && ack->statement.index >= index;
    }
    return signers > max_faulty_voters(options_.replication.mode, voters.size());
}

// The group may have changed since this node's last configuration, so one honest signer has to suffice.
void AppendAdmission::verify_certificates() {
    const ReplicationMode mode = options_.replication.mode;
    const AttestationVerifier verifier{mode, gate_.context(), *options_.signatures};
    const RaftConfiguration& members = gate_.log().members();
    for (const auto& [sender, certificate] : gate_.certificates().unmatched()) {
        if (certificate.rank() <= by_quorum_) continue;
        const std::size_t signers =
            verifier.count_signers(certificate, AttestationKind::kAck, members);
        if (signers > max_faulty_voters(mode, count_voters(members)))
            certified_ = std::max(certified_, certificate.rank());
        if (signers >= quorum_of(mode, count_voters(members))) by_quorum_ = certificate.rank();
    }
}

}  // namespace aerolith
