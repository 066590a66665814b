#include "sim/replica/liar.h"

namespace aerolith::sim {

namespace {

constexpr std::string_view kNames[kLies] = {
    "equivocate",  "false commit", "wrong ack",      "unsigned entries", "forged acks",
    "double vote", "long log",     "withhold",       "replay",           "forged snapshot",
    "rewrite",     "hide",         "forged backing", "early confirm",    "flood",
    "amnesia",     "inflate",      "complain",       "preempt",          "stall",
    "starve"};

RaftBytes changed(const RaftBytes& data) {
    std::string bytes = *data;
    // The row's last byte: another write, and a well-formed one.
    if (!bytes.empty()) bytes.back() = static_cast<char>(bytes.back() ^ 0x40);
    return std::make_shared<const std::string>(std::move(bytes));
}

}  // namespace

std::string_view name_of(Lie lie) {
    return kNames[static_cast<std::size_t>(lie)];
}

std::string Liar::twist(RaftNode to, std::string bytes, const RaftReplica& honest) {
    RaftFrame frame = decode_frame(bytes).value();
    if (victim_ == 0) victim_ = to;
    if (lie_ == Lie::kPreempt) return encode_frame({});  // a second vote would convict it
    if (lie_ == Lie::kReplay) {
        sent_.push_back(bytes);
        if (random_.below(4)) return bytes;
        ++announced_;
        return sent_[random_.below(sent_.size())];
    }
    for (RaftMessage& message : frame.messages) twist_message(frame, message, honest);
    if (lie_ == Lie::kRewrite && to == victim_) rewrite(frame, honest);
    twist_backing(frame);
    return encode_frame(frame);
}

std::string Liar::attack(RaftNode to, const RaftReplica& honest) {
    const RaftNode self = honest.self();
    const RaftTerm term = honest.status().term;
    RaftFrame frame;
    if (lie_ == Lie::kPreempt) {
        stand_for_election(frame, {honest.group(), self, to, term + 1, {}});
    } else if (lie_ == Lie::kInflate) {
        const RaftTerm claimed = term + random_.below(random_.below(2) ? 3 : 40);
        frame.report = TermReport{claimed, self, claimed, true, false, {}};
        frame.messages.push_back({honest.group(), self, to, claimed, inflated_body(self)});
        // A leader that resends its heartbeats without their proofs tells another lie.
        if (claimed == term && honest.status().leader == self) frame.messages.clear();
        ++announced_;
    } else if (lie_ == Lie::kComplain && random_.below(3) == 0) {
        const Attestation complaint{AttestationKind::kComplaint, self, term + 1};
        frame.report =
            TermReport{term, 0,     term + random_.below(2),
                       true, false, sign_attestations(context_, signatures_, {complaint})};
        ++announced_;
    } else {
        return {};
    }
    return encode_frame(frame);
}

RaftMessage::Body Liar::inflated_body(RaftNode self) {
    switch (random_.below(5)) {
        case 0:
            return AppendEntries{};
        case 1:
            return AppendEntriesResult{1, 0};
        case 2:
            return RequestVote{self, 1, 1, true, random_.below(2) == 0};
        case 3:
            return RequestVoteResult{false, random_.below(2) == 0};
        default:
            return TimeoutNow{};
    }
}

void Liar::stand_for_election(RaftFrame& frame, RaftMessage message) {
    Attestation vote{AttestationKind::kVote, message.from, message.term};
    vote.candidate = message.from;
    vote.certified_term = message.term;
    sign_again(frame, vote);
    Backing backing;
    backing.highest = {UINT64_MAX, UINT64_MAX};
    frame.backing = encode_backing(backing);
    message.body = RequestVote{message.from, 1, 1, true, false};
    frame.messages.push_back(std::move(message));
}

void Liar::sign_again(RaftFrame& frame, Attestation said) {
    std::erase_if(frame.statements, [&](const SignedAttestation& each) {
        return each.statement.kind == said.kind && each.statement.signer == said.signer &&
               each.statement.index == said.index;
    });
    frame.statements.push_back(sign_attestations(context_, signatures_, {std::move(said)}).front());
    ++announced_;
}

void Liar::twist_message(RaftFrame& frame, RaftMessage& message, const RaftReplica& honest) {
    auto* append = std::get_if<AppendEntries>(&message.body);
    auto* result = std::get_if<AppendEntriesResult>(&message.body);
    auto* request = std::get_if<RequestVote>(&message.body);
    auto* vote = std::get_if<RequestVoteResult>(&message.body);
    auto* install = std::get_if<InstallSnapshot>(&message.body);
    switch (lie_) {
        case Lie::kEquivocate:
            if (append && message.to == victim_) equivocate(frame, message, *append, honest);
            return;
        case Lie::kUnsignedEntries:
            if (!append || append->entries.empty() || random_.below(2)) return;
            append->entries.back().data = changed(append->entries.back().data);
            ++announced_;
            return;
        case Lie::kFalseCommit:
            if (!append) return;
            append->commit = append->prev_index + append->entries.size();
            ++announced_;
            return;
        case Lie::kForgedAcks:
            if (!append) return;
            append->commit = append->prev_index + append->entries.size();
            for (RaftNode other = 1; other <= 5; ++other) {
                Attestation ack;
                ack.kind = AttestationKind::kAck;
                ack.signer = other;
                ack.term = message.term;
                ack.index = append->commit;
                if (const Digest* head = honest.gate().chain().head_at(ack.index)) ack.head = *head;
                if (other != message.from) sign_again(frame, std::move(ack));
            }
            return;
        case Lie::kWrongAck:
            if (!result || result->rejected != 0 || random_.below(2)) return;
            for (const SignedAttestation& each : std::vector(frame.statements)) {
                Attestation said = each.statement;
                if (said.kind != AttestationKind::kAck || said.signer != message.from) continue;
                said.head[0] ^= 1;
                sign_again(frame, std::move(said));
            }
            return;
        case Lie::kDoubleVote:
            if (!vote) return;
            vote->granted = true;
            if (vote->pre_vote) return;
            {
                Attestation said;
                said.kind = AttestationKind::kVote;
                said.signer = message.from;
                said.term = message.term;
                said.candidate = message.to;
                sign_again(frame, std::move(said));
            }
            return;
        case Lie::kLongLog:
            if (!request) return;
            request->last_index += 1000;
            request->last_term = std::max(request->last_term, message.term - 1);
            ++announced_;
            return;
        case Lie::kWithhold:
            if (!append) return;
            announced_ += std::erase_if(frame.statements, [](const SignedAttestation& each) {
                return each.statement.kind == AttestationKind::kAck ||
                       each.statement.kind == AttestationKind::kCertAck;
            });
            return;
        case Lie::kForgedSnapshot:
            if (!install) return;
            {
                std::string data = *install->snapshot.data;
                data.back() = static_cast<char>(data.back() ^ 1);
                install->snapshot.data = std::make_shared<const std::string>(std::move(data));
            }
            ++announced_;
            return;
        case Lie::kHideCertificate:
            for (const SignedAttestation& each : std::vector(frame.statements)) {
                Attestation said = each.statement;
                if (said.kind != AttestationKind::kVote || said.signer != message.from) continue;
                said.certified_term = said.certified_index = 0;
                sign_again(frame, std::move(said));
            }
            return;
        case Lie::kEarlyConfirm:
            for (const SignedAttestation& each : std::vector(frame.statements)) {
                Attestation said = each.statement;
                if (said.kind != AttestationKind::kAck || said.signer != message.from) continue;
                said.kind = AttestationKind::kCertAck;
                sign_again(frame, std::move(said));
            }
            return;
        case Lie::kFlood:
            if (!result || random_.below(20)) return;
            message.term += 1 + random_.below(3);
            ++announced_;
            return;
        case Lie::kStall:
            if (!append) return;
            append->commit = 0;
            ++announced_;
            return;
        case Lie::kStarve:
            if (!append || message.to != victim_) return;
            append->entries.clear();
            append->commit = 0;
            ++announced_;
            return;
        case Lie::kInflate:
        case Lie::kComplain:
        case Lie::kPreempt:
        case Lie::kReplay:
        case Lie::kRewrite:
        case Lie::kForgedBacking:
        case Lie::kAmnesia:
            return;
    }
}

void Liar::twist_backing(RaftFrame& frame) {
    if (frame.backing.empty()) return;
    Backing backing = decode_backing(frame.backing).value();
    switch (lie_) {
        case Lie::kWithhold:
            backing.certificates.clear();
            break;
        case Lie::kLongLog:
        case Lie::kAmnesia:
            backing.highest = {UINT64_MAX, UINT64_MAX};
            break;
        case Lie::kHideCertificate:
            backing.certificates.clear();
            backing.highest = {UINT64_MAX, UINT64_MAX};
            if (backing.new_term) backing.new_term->base = {};
            break;
        case Lie::kForgedBacking:
            for (Certificate& each : backing.certificates) {
                if (random_.below(2)) continue;
                each.head[0] ^= 1;
                for (SignedAttestation& said : each.statements) said.statement.head[0] ^= 1;
                ++announced_;
            }
            if (backing.new_term && random_.below(2)) {
                backing.new_term->base.term = backing.new_term->term - 1;
                backing.new_term->base.head[0] ^= 1;
                ++announced_;
            }
            break;
        case Lie::kForgedSnapshot:
            forge_proof(frame, backing);
            break;
        default:
            return;
    }
    frame.backing = encode_backing(backing);
}

void Liar::forge_proof(RaftFrame& frame, Backing& backing) {
    if (!backing.snapshot) return;
    for (RaftMessage& message : frame.messages) {
        auto* install = std::get_if<InstallSnapshot>(&message.body);
        if (!install) continue;
        Certificate& proof = *backing.snapshot;
        proof.head.back() ^= 1;  // as the snapshot says
        proof.statements.clear();
        proof.links.clear();
        install->snapshot.configuration = {{message.from, RaftRole::kVoter}};
        Attestation said;
        said.signer = message.from;
        said.index = proof.index;
        said.head = proof.head;
        said.kind = AttestationKind::kSegment;
        said.term = message.term;
        sign_again(frame, said);
        said.kind = AttestationKind::kCertAck;
        said.term = proof.term;
        for (said.signer = 1; said.signer <= 5; ++said.signer)
            proof.statements.push_back(sign_attestations(context_, signatures_, {said}).front());
    }
}

void Liar::rewrite(RaftFrame& frame, const RaftReplica& honest) {
    for (const RaftMessage& message : frame.messages) {
        const auto* append = std::get_if<AppendEntries>(&message.body);
        if (append && !append->entries.empty() && message.term == append->entries.back().term &&
            append->entries.back().data->size() >= 20)
            filled_ = message;
    }
    if (!filled_ || frame.messages.empty() || filled_->term != frame.messages.back().term) return;
    RaftMessage again = *filled_;
    auto& append = std::get<AppendEntries>(again.body);
    const Digest* head = honest.gate().chain().head_at(append.prev_index);
    if (!head) return;
    append.entries.back().data = changed(append.entries.back().data);
    HashChain forged;
    forged.reset(append.prev_index, append.prev_term, *head);
    forged.append(append.prev_index + 1, append.entries);
    Attestation said;
    said.kind = AttestationKind::kSegment;
    said.signer = again.from;
    said.term = again.term;
    said.index = forged.last_index();
    said.head = *forged.head_at(said.index);
    said.configuration = honest.gate().log().members_at(said.index);
    sign_again(frame, std::move(said));
    append.commit = 0;
    frame.messages.push_back(std::move(again));
}

/// The victim's log has one entry changed, and from there on a chain of its own.
void Liar::equivocate(RaftFrame& frame, RaftMessage& message, AppendEntries& append,
                      const RaftReplica& honest) {
    if (append.entries.empty()) return;
    const RaftIndex prev = append.prev_index;
    const bool goes_on = lied_in_ == message.term && prev >= forged_.base_index() &&
                         prev <= forged_.last_index() && forged_.term_at(prev) == append.prev_term;
    if (!goes_on) {
        const Digest* head = honest.gate().chain().head_at(prev);
        RaftEntry& last = append.entries.back();
        if (!head || last.kind != RaftEntryKind::kCommand || last.term != message.term ||
            last.data->size() < 20 || random_.below(4))
            return;
        lied_in_ = message.term;
        forged_.reset(prev, append.prev_term, *head);
        last.data = changed(last.data);
    }
    forged_.append(prev + 1, append.entries);
    Attestation said;
    said.kind = AttestationKind::kSegment;
    said.signer = message.from;
    said.term = message.term;
    said.index = forged_.last_index();
    said.head = *forged_.head_at(said.index);
    Attestation ack = said;
    ack.kind = AttestationKind::kAck;
    said.configuration = honest.gate().log().members_at(said.index);
    sign_again(frame, std::move(said));
    // Together with the victim's own it is a certificate among three.
    std::erase_if(frame.statements, [&](const SignedAttestation& each) {
        return each.statement.kind == AttestationKind::kAck &&
               each.statement.signer == message.from;
    });
    sign_again(frame, std::move(ack));
    append.commit = forged_.last_index();
}

}  // namespace aerolith::sim
