#include "cluster/signing/signing_gate.h"

#include "common/assert.h"

namespace aerolith {
namespace {
/// No honest group advances by this many terms while a member is away.
constexpr RaftTerm kTermsAhead = 1u << 20;
}  // namespace

SigningGate::SigningGate(SigningOptions options, std::uint64_t group, RaftNode self)
    : member_{std::move(options), group, self},
      log_(signing_context(member_.options.cluster, group,
                           name_of(member_.options.replication.first))) {
    DEBUG_ASSERT(!signs() || member_.options.signatures);
}

void SigningGate::begin(const ChainAnchor& anchor, const RaftConfiguration& members,
                        RaftIndex members_index, std::span<const RaftEntry> entries,
                        const ChainAnchor& applied) {
    if (!member_.signs()) return;
    log_.reset(anchor, members, members_index);
    appended({anchor.index + 1, {entries.begin(), entries.end()}});
    log_.set_recovered(applied);
    certificates_.restart_at(applied.index);
    attestations_.clear_own_acknowledgements();
    elections_.clear_accepted();
    held_.clear_released();
}

void SigningGate::set_term(RaftTerm term, bool leads) {
    if (term != member_.term) {
        held_.begin_term();
        sender_.begin_term();
    }
    if (leads && (!member_.leads || term != member_.term)) elections_.begin_leading();
    member_.term = term;
    member_.leads = leads;
}

void SigningGate::appended(const RaftAppend& append) {
    if (!member_.signs()) return;
    log_.extend(append);
    if (member_.is_byzantine_mode() && !appends_.end_replacement()) {
        elections_.accept_new_term();
        certify();
    }
}

void SigningGate::durable(RaftIndex index, RaftTerm term) {
    if (!member_.signs() || log_.chain().term_at(index) != term) return;  // replaced meanwhile
    log_.set_durable(index);
    certify();
}

void SigningGate::take(const std::vector<SignedAttestation>& statements) {
    attestations_.add_received(statements);
    certify();
}

void SigningGate::take_backing(RaftNode from, std::string_view bytes) {
    appends_.begin_frame();
    if (!member_.is_byzantine_mode() || bytes.empty()) return;
    Result<Backing> decoded = decode_backing(bytes);
    if (!decoded.ok()) {
        ++member_.refused;
        return;
    }
    certificates_.take_certificates(from, std::move(decoded->certificates));
    if (decoded->confirmation) certificates_.take_confirmation(std::move(*decoded->confirmation));
    elections_.take_election_proofs(from, *decoded);
    appends_.take_log_proofs(from, *decoded);
    elections_.accept_new_term();
    certify();
}

bool SigningGate::admit(RaftMessage& message) {
    if (!member_.signs() || message.term < member_.term) return true;  // the core rejects old terms
    if (message.term > member_.term + kTermsAhead) return member_.refuse();
    const bool of_leader = std::holds_alternative<AppendEntries>(message.body) ||
                           std::holds_alternative<InstallSnapshot>(message.body);
    if (of_leader && member_.leads && message.term == member_.term)
        return member_.refuse();  // two leaders in one term
    if (auto* append = std::get_if<AppendEntries>(&message.body))
        return appends_.admit_entries(message, *append);
    if (auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        if (member_.is_byzantine_mode() && message.term == member_.term)
            return held_.hold_result(message, *result);
        return admit_acknowledgement(message, *result);
    }
    if (auto* request = std::get_if<RequestVote>(&message.body)) {
        if (member_.is_byzantine_mode()) elections_.rewrite_vote_request(message, *request);
        return true;
    }
    if (const auto* install = std::get_if<InstallSnapshot>(&message.body))
        return appends_.admit_snapshot(message, *install);
    if (std::holds_alternative<RequestVoteResult>(message.body)) return admit_vote(message);
    return true;
}

void SigningGate::sign(std::vector<SigningGate*> gates) {
    std::erase_if(gates, [](const SigningGate* gate) { return !gate->sender_.has_prepared(); });
    if (gates.empty()) return;
    std::vector<GroupAttestations> prepared;
    for (SigningGate* gate : gates)
        prepared.push_back({gate->context(), gate->sender_.take_prepared()});
    auto all = sign_attestations(prepared, *gates.front()->member_.options.signatures);
    for (std::size_t i = 0; i < gates.size(); ++i) {
        gates[i]->attestations_.add_own(std::move(all[i]));
        gates[i]->certify();
    }
}

std::optional<Receipt> SigningGate::receipt(RaftIndex index, const RaftEntry& entry) {
    const Digest* previous = log_.chain().head_at(index - 1);
    if (!member_.signs() || !previous || !log_.chain().at(index) ||
        index > certificates_.certified())
        return std::nullopt;
    const AttestationQuorum& said =
        member_.is_byzantine_mode() ? attestations_.certacks() : attestations_.acks();
    const std::optional<SignedAttestation>& own =
        member_.is_byzantine_mode() ? attestations_.own_certack() : attestations_.own_ack();
    sender_.prepare_for_receipt();
    sign({this});
    std::vector<const SignedAttestation*> acks =
        said.covering(member_.term, index, member_.self,
                      [this](const Attestation& each) { return log_.agrees(each); });
    if (attestations_.reach_of(own) >= index) acks.push_back(&*own);
    const Digest configuration = log_.members_at(log_.chain().last_index());
    std::erase_if(acks, [&](const SignedAttestation* ack) {
        return !is_voter(log_.members(), ack->statement.signer) ||
               ack->statement.configuration != configuration;
    });
    std::ranges::sort(acks, {}, [](const SignedAttestation* ack) { return ack->statement.index; });
    const std::size_t quorum =
        quorum_of(member_.options.replication.mode, count_voters(log_.members()));
    // The acknowledgements must end at an entry of their own term.
    while (acks.size() > quorum &&
           log_.chain().term_at(acks.front()->statement.index) != member_.term)
        acks.erase(acks.begin());
    if (acks.size() < quorum || log_.chain().term_at(acks.front()->statement.index) != member_.term)
        return std::nullopt;
    acks.resize(quorum);
    Receipt receipt{member_.options.cluster,
                    member_.group,
                    member_.options.replication,
                    index,
                    *log_.chain().at(index),
                    {},
                    *previous};
    if (entry.data->size() <= Receipt::kMaxData) receipt.data = *entry.data;
    for (RaftIndex next = index + 1; next <= acks.back()->statement.index; ++next)
        receipt.links.push_back(*log_.chain().at(next));
    receipt.members = log_.members();
    for (const SignedAttestation* ack : acks) {
        receipt.acknowledgements.push_back(*ack);
        const RaftNode signer = ack->statement.signer;
        receipt.certificates[signer] = member_.options.signatures->certificate_of(signer);
    }
    return receipt;
}

void SigningGate::certify() {
    certificates_.advance();
    if (member_.is_byzantine_mode()) held_.release_results();
}

bool SigningGate::admit_acknowledgement(const RaftMessage& message,
                                        const AppendEntriesResult& result) {
    if (result.rejected != 0 || message.term > member_.term) return true;
    if (result.last_index < log_.chain().base_index())
        return true;  // cannot advance the commit index
    const SignedAttestation* ack = attestations_.acks().of(message.from, message.term);
    return (ack && ack->statement.index >= result.last_index && log_.agrees(ack->statement)) ||
           member_.refuse();
}

bool SigningGate::admit_vote(const RaftMessage& message) {
    const auto& result = std::get<RequestVoteResult>(message.body);
    if (result.granted && result.pre_vote && member_.is_byzantine_mode() &&
        member_.guards(SigningGuards::kTerms))
        return message.term == member_.term + 1 && held_.hold_pre_vote(message);
    if (!result.granted || result.pre_vote) return true;
    if (member_.is_byzantine_mode())
        return message.term == member_.term && held_.hold_vote(message);
    const auto vote = attestations_.votes().find({message.term, message.from});
    return (vote != attestations_.votes().end() &&
            vote->second.statement.candidate == member_.self) ||
           member_.refuse();
}

}  // namespace aerolith
