#include "cluster/signing/append_verifier.h"

namespace aerolith {
namespace {

/// Returns the configuration at the index that all attestations reach: `encoded` if the links contain a configuration
/// change, otherwise `at_beginning`.
std::optional<RaftConfiguration> members_of(const Certificate& proof, const std::string& encoded,
                                            const RaftConfiguration& at_beginning) {
    RaftIndex reached = UINT64_MAX;
    for (const SignedAttestation& each : proof.statements)
        reached = std::min(reached, each.statement.index);
    if (reached < proof.index || reached - proof.index > proof.links.size()) return std::nullopt;
    for (RaftIndex count = reached - proof.index; count > 0; --count) {
        const ChainLink& link = proof.links[count - 1];
        if (link.kind != RaftEntryKind::kConfiguration) continue;
        Result<RaftConfiguration> members = decode_configuration(encoded);
        if (!members.ok() || link.content != digest_of(encoded)) return std::nullopt;
        return std::move(members).value();
    }
    return at_beginning;
}

/// Returns the part of a proof that vouches for the configuration and the term of the snapshot, which its chain head does
/// not reveal. A term that is too low does no harm; see admit_entries().
Certificate vouching_for(const RaftSnapshot& snapshot, Certificate proof) {
    const auto change =
        std::ranges::find(proof.links, RaftEntryKind::kConfiguration, &ChainLink::kind);
    const RaftIndex last = proof.index + static_cast<RaftIndex>(change - proof.links.begin());
    const Digest configuration = digest_of(encode_configuration(snapshot.configuration));
    std::erase_if(proof.statements, [&](const SignedAttestation& each) {
        const Attestation& said = each.statement;
        const bool is_later = said.index > proof.index;
        return said.index > last || said.configuration != configuration ||
               snapshot.term > (is_later ? proof.links.front().term : said.term);
    });
    return proof;
}

}  // namespace

void AppendVerifier::take_log_proofs(RaftNode from, Backing& backing) {
    previous_.insert(backing.previous.begin(), backing.previous.end());
    if (backing.snapshot)
        snapshots_.insert_or_assign(
            from, std::pair(std::move(*backing.snapshot), std::move(backing.snapshot_members)));
}

bool AppendVerifier::admit_entries(RaftMessage& message, AppendEntries& append) {
    if (member_.is_byzantine_mode()) {
        if (!follows(message, append)) return member_.refuse();
        // The heads are equal, so the terms can differ only after a snapshot with a false one.
        if (previous_.contains(append.prev_index) && log_.chain().head_at(append.prev_index))
            append.prev_term = log_.chain().term_at(append.prev_index);
        if (matched_in_ != message.term) matched_ = 0;
        matched_in_ = message.term;
        leader_ = message.from;
    }
    // Verify attestations in the message's term, which the core has not reached yet.
    const RaftTerm before = std::exchange(member_.term, message.term);
    const bool led = std::exchange(member_.leads, false);
    RaftIndex prev = append.prev_index;
    std::span<const RaftEntry> entries(append.entries);
    if (prev < log_.chain().base_index()) {  // earlier entries are certified
        const auto skipped = std::min<RaftIndex>(log_.chain().base_index() - prev, entries.size());
        entries = entries.subspan(skipped);
        prev += skipped;
    }
    const bool fits = prev == append.prev_index ? log_.chain().term_at(prev) == append.prev_term
                                                : prev == log_.chain().base_index();
    // The leader's log conflicts with a certified local entry.
    const bool differs = member_.guards(SigningGuards::kCertified) && !fits &&
                         log_.chain().head_at(prev) &&
                         prev <= (member_.is_byzantine_mode() ? certificates_.confirmed_index()
                                                              : certificates_.certified_index());
    bool backed = !differs;
    if (fits && !entries.empty()) {
        const RaftIndex last = prev + entries.size();
        std::vector<ChainLink> links = log_.links_after(prev, entries);
        const SignedAttestation* said = attestations_.segment(message.term, last, message.from);
        backed = (said && said->statement.head == links.back().head &&
                  is_accountable(said->statement, entries)) ||
                 !member_.guards(SigningGuards::kSegments);
        backed = backed && (member_.is_byzantine_mode() ? may_replace(message, prev, entries, links)
                                                        : keeps_certified(prev + 1, links));
        if (backed && !member_.is_byzantine_mode()) {
            log_.stage(prev, std::move(links));
            certificates_.advance();
        }
    } else if (!member_.is_byzantine_mode()) {
        certificates_.advance();
    }
    append.commit = std::min(append.commit, certificates_.certified());
    log_.unstage();
    member_.term = before;
    member_.leads = led;
    if (backed && fits && (!entries.empty() || previous_.contains(append.prev_index)))
        matched_ = std::max(matched_, append.prev_index + append.entries.size());
    return backed || member_.refuse();
}

// After a restart, a node may not know the configurations before its applied index. The entries of the current term
// follow the leader's, and the unconfirmed ones follow this member's.
bool AppendVerifier::is_accountable(const Attestation& segment,
                                    std::span<const RaftEntry> entries) const {
    if (!member_.is_byzantine_mode()) return true;
    const RaftEntry* change = nullptr;
    for (const RaftEntry& entry : entries) {
        if (entry.term > segment.term) return false;
        if (entry.kind == RaftEntryKind::kConfiguration) change = &entry;
    }
    if (entries.back().term < segment.term || segment.index <= certificates_.confirmed_index())
        return true;
    if (const RaftIndex prev = segment.index - entries.size(); !change)
        return log_.configuration_at(prev).empty() ||
               segment.configuration == log_.members_at(prev);
    const Result<RaftConfiguration> members = decode_configuration(*change->data);
    return members.ok() && segment.configuration == digest_of(encode_configuration(*members));
}

bool AppendVerifier::admit_snapshot(const RaftMessage& message, const InstallSnapshot& install) {
    const SignedAttestation* said =
        attestations_.segment(message.term, install.snapshot.index, message.from);
    if (member_.is_byzantine_mode() && member_.guards(SigningGuards::kCertificates) &&
        !is_confirmed(message, install))
        return member_.refuse();
    return (said && install.snapshot.data->ends_with(bytes_of(said->statement.head))) ||
           member_.refuse();
}

std::vector<RaftMessage> AppendVerifier::take_truncation_messages() {
    is_replacing_ = !forerunners_.empty();
    return std::exchange(forerunners_, {});
}

void AppendVerifier::bound(RaftMessage& message) const {
    auto* result = std::get_if<AppendEntriesResult>(&message.body);
    if (member_.is_byzantine_mode() && result && result->rejected == 0 &&
        message.term == member_.term)
        result->last_index = std::min(
            result->last_index,
            std::max(matched_in_ == member_.term ? matched_ : 0, certificates_.confirmed_index()));
}

bool AppendVerifier::keeps_certified(RaftIndex first, const std::vector<ChainLink>& links) const {
    if (!member_.guards(SigningGuards::kCertified)) return true;
    for (std::size_t i = 0; i < links.size(); ++i) {
        if (first + i == log_.applied().index && links[i].head != log_.applied().head) return false;
        const ChainLink* own = log_.chain().at(first + i);
        if (!own) continue;
        if (own->head == links[i].head) continue;
        return first + i > certificates_.certified_index() && own->term != links[i].term;
    }
    return true;
}

bool AppendVerifier::may_replace(const RaftMessage& message, RaftIndex prev,
                                 std::span<const RaftEntry> entries,
                                 const std::vector<ChainLink>& links) {
    RaftIndex first = prev + 1;
    for (const ChainLink& link : links) {
        const ChainLink* own = log_.chain().at(first);
        if (!own) return true;
        if (own->head != link.head) break;
        ++first;
    }
    if (first == prev + 1 + links.size()) return true;
    if (member_.guards(SigningGuards::kCertified) && first <= certificates_.confirmed_index())
        return false;
    // Within a term the log only grows.
    if (log_.chain().term_at(log_.chain().last_index()) == message.term) return false;
    if (first <= certificates_.certificate().index && member_.guards(SigningGuards::kCertified) &&
        !elections_.has_higher_base(message, prev, entries, links))
        return false;
    if (log_.chain().term_at(first) == links[first - prev - 1].term) replace_from(message, first);
    return true;
}

/// Returns whether the local log matches the leader's at prev_index. If not, queues a rejection that sends the leader
/// back to the certified or confirmed index.
bool AppendVerifier::follows(const RaftMessage& message, const AppendEntries& append) {
    const Digest* own = log_.chain().head_at(append.prev_index);
    const auto told = previous_.find(append.prev_index);
    if (told == previous_.end() || !own || *own == told->second) return true;
    const RaftIndex back = append.prev_index > certificates_.certified_index()
                               ? certificates_.certified_index()
                               : certificates_.confirmed_index();
    if (append.prev_index > back) {
        AppendEntriesResult result;
        result.rejected = append.prev_index;
        result.last_index = back;
        replies_.push_back({message.group, member_.self, message.from, message.term, result});
    }
    return false;
}

/// The core identifies entries by index and term, which a Byzantine leader may have used twice. A dummy entry of
/// another term makes the core drop its own, and the real entry then replaces the dummy.
void AppendVerifier::replace_from(const RaftMessage& message, RaftIndex first) {
    AppendEntries other{first - 1, log_.chain().term_at(first - 1), 0, {}};
    other.entries.push_back(
        {message.term, RaftEntryKind::kBarrier, std::make_shared<const std::string>()});
    forerunners_.push_back(
        {message.group, message.from, message.to, message.term, std::move(other)});
}

/// A snapshot replaces all data, so it must be confirmed by a quorum and be ahead of the local certificate.
bool AppendVerifier::is_confirmed(const RaftMessage& message,
                                  const InstallSnapshot& install) const {
    const RaftSnapshot& snapshot = install.snapshot;
    const auto found = snapshots_.find(message.from);
    if (found == snapshots_.end()) return false;
    const auto& [proof, encoded] = found->second;
    const auto signers = members_of(proof, encoded, snapshot.configuration);
    if (proof.index != snapshot.index || snapshot.index <= certificates_.certificate().index ||
        snapshot.index <= std::min(certificates_.confirmed_index(), log_.chain().last_index()) ||
        !snapshot.data->ends_with(bytes_of(proof.head)) || !signers)
        return false;
    const AttestationVerifier judge = member_.verifier();
    if (!judge.certifies(proof, AttestationKind::kCertAck, *signers)) return false;
    // A log that ends before this node's admission is no better than an empty one, and its voters may all have left.
    if (!find_member(log_.members(), member_.self)) return true;
    // Require at least one honest signer among the voters known here, even if the group has since grown by one member
    // and tolerates one more fault.
    const std::size_t known = count_voters(log_.members());
    const Certificate vouching =
        member_.guards(SigningGuards::kConfirmedSnapshots) ? vouching_for(snapshot, proof) : proof;
    const auto signers_in = [&](const RaftConfiguration& members) {
        return judge.count_signers(vouching, AttestationKind::kCertAck, members);
    };
    // Most of those voters may have been replaced while this node was down.
    return signers_in(log_.members()) > known / 3 ||
           (planned_.size() >= known &&
            signers_in(planned_) >= quorum_of(ReplicationMode::kByzantine, planned_.size()));
}

}  // namespace aerolith
