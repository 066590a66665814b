#include "sim/transactions/lying_member.h"

#include "cluster/commands/set_group_placement.h"
#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/handover_proof.h"
#include "sim/transactions/message_fuzzer.h"
#include "txn/byzantine/cuts.h"
#include "txn/byzantine/decisions.h"

namespace aerolith::sim {

Result<std::string> LyingMember::called(RaftNode from, std::string_view request,
                                        CancelToken& cancel) {
    if (lie_ == GroupLie::kGarbage) {
        std::string reply = TRY(honest_.called(from, request, cancel));
        if (tells_()) mutate_message(reply, honest_.groups().host().runtime.random);
        return reply;
    }
    ByteReader reader(request);
    const auto kind = TRY(reader.get<GroupMessage>());
    const auto group = TRY(reader.get<GroupId>());
    if (!honest_.groups().host().find(group)) return honest_.called(from, request, cancel);
    if (lie_ == GroupLie::kCensor && (kind == LockKeys::kKind || kind == PrepareShare::kKind) &&
        tells_())
        return no_leader_error();
    if (auto reply = invent_reply(kind, group)) return *reply;
    if (auto altered = alter_request(kind, group, reader.rest()))
        return honest_.called(from, *altered, cancel);
    if (kind == JoinCut::kKind &&
        (lie_ == GroupLie::kFalseResolve || lie_ == GroupLie::kLowTimestamp))
        forge_outcome(group, TRY(decode_fields<JoinCut>(reader.rest())).order.id);
    if (kind == FinishCommit::kKind &&
        (lie_ == GroupLie::kFalseResolve || lie_ == GroupLie::kLowTimestamp)) {
        const ResolveCommit outcome = TRY(decode_fields<FinishCommit>(reader.rest())).outcome;
        if (outcome.commit) TRY(honest_.groups().host().system.reach(*outcome.commit, cancel));
        forge_outcome(group, outcome.id);
    }
    if (kind == PrepareShare::kKind && lie_ == GroupLie::kMalformedEntry && honest_.leader(group) &&
        tells_())
        honest_.groups().host().find(group)->propose(malformed_entry(group), {}, [](auto&) {});
    const bool forges_cuts = lie_ == GroupLie::kForgedCut || lie_ == GroupLie::kForgedOrder;
    if (kind == PrepareShare::kKind && (forges_cuts || lie_ == GroupLie::kForgedDecision) &&
        tells_()) {
        Result<std::string> vote = honest_.called(from, request, cancel);
        const CommitId id = TRY(decode_fields<PrepareShare>(reader.rest())).vote.id;
        (void)(forges_cuts ? forge_cut(group, id, cancel) : forge_decision(group, id, cancel));
        return vote;
    }
    if (kind == PrepareShare::kKind || kind == CheckShare::kKind) abuse_leadership(group);
    if (kind == AdoptKeys::kKind && lie_ == GroupLie::kFalseAdoption && honest_.leader(group) &&
        tells_()) {
        log_empty_adoption(group, TRY(decode_fields<AdoptKeys>(reader.rest())));
        return encode_fields(true);
    }
    // The group's leader sends this request just before the true handover.
    if (kind == ReadHorizon::kKind &&
        from == honest_.groups().host().find(group)->leadership().leader &&
        lie_ == GroupLie::kFalseHandover && tells_())
        TRY(forge_handover(group, cancel));
    return honest_.called(from, request, cancel);
}

std::optional<std::string> LyingMember::invent_reply(GroupMessage kind, GroupId group) {
    if (lie_ == GroupLie::kFalseVote && kind == PrepareShare::kKind && tells_())
        return encode_fields(GroupVote{GroupVote::Kind::kAccepted, {}});
    if (lie_ == GroupLie::kFalseVote && kind == CheckShare::kKind && tells_())
        return encode_fields(
            CheckShare::Answer{CheckShare::Answer::State::kValid,
                               honest_.groups().host().find(group)->applied_index(),
                               {}});
    if (lie_ == GroupLie::kFalseRows && kind == ReadAtMember::kKind && tells_())
        return encode_fields(ReadAtMember::Answer());
    if (lie_ == GroupLie::kFalseCut && kind == JoinCut::kKind && tells_())
        return encode_fields(honest_.groups().host().system.visible());
    if (lie_ == GroupLie::kFalseCut && kind == ConfirmCut::kKind && tells_())
        return encode_fields(CutSignature{honest_.groups().host().system.self()});
    if (lie_ != GroupLie::kFalseHandover) return std::nullopt;
    if (kind == AdoptKeys::kKind && tells_()) return encode_fields(true);
    if ((kind == ConfirmAdoption::kKind || kind == ConfirmRelease::kKind) && tells_())
        return encode_fields(HandoverSignature{honest_.groups().host().system.self()});
    return std::nullopt;
}

std::optional<std::string> LyingMember::alter_request(GroupMessage kind, GroupId group,
                                                      std::string_view body) {
    if (lie_ == GroupLie::kFalseVote && kind == PrepareShare::kKind && tells_()) {
        PrepareShare request = decode_fields<PrepareShare>(body).value();
        request.vote.share->writes.clear();
        request.vote.share->parts.clear();
        return encode_fields(kind, group, request);
    }
    if (lie_ != GroupLie::kGrantRows || kind != LockKeys::kKind || !tells_()) return std::nullopt;
    // A lock with another name conflicts with nothing.
    LockKeys request = decode_fields<LockKeys>(body).value();
    for (KeyLock& lock : request.locks) lock.key += encode_fields(request.transaction);
    return encode_fields(kind, group, request);
}

void LyingMember::forge_outcome(GroupId group, const CommitId& id) {
    const CommitGroupsHost& host = honest_.groups().host();
    const auto leader = honest_.leader(group);
    const PendingCommitPtr commit = leader ? leader->prepared(id.transaction) : nullptr;
    const CheckedShares shares = read_checked_shares(host.store, group).value();
    if (!commit || !shares.contains(id.name()) || !tells_()) return;
    const GroupDecision decision =
        read_group_decision(host.store, group, shares.at(id.name())).value();
    const bool drops_writes =
        lie_ == GroupLie::kFalseResolve && decision.kind == GroupDecision::Kind::kCommitted;
    GroupCommit entry;
    entry.records.push_back({checked_records::kPrepare + id.name(), {}});
    entry.commit = drops_writes ? decision.at : Timestamp{commit->time.timestamp.value - 1};
    if (!drops_writes) entry.logged = LoggedWrites{0, LoggedWrites::hash(commit->share.writes)};
    host.find(group)->propose(encode_entry(entry), {}, [](const Status&) {});
}

Status LyingMember::forge_decision(GroupId group, const CommitId& id, CancelToken& cancel) {
    const CommitGroupsHost& host = honest_.groups().host();
    const CheckedShares shares = TRY(read_checked_shares(host.store, group));
    if (!shares.contains(id.name()) || id.transaction.node == host.system.self()) return {};
    const CheckedShare& share = shares.at(id.name());
    const bool is_ahead = host.runtime.random.below(8) == 0;
    const RaftIndex index = share.index + (is_ahead ? 1'000'000 : 0);
    const std::string key = decision_key(group, index);
    SystemLockOwner owner(host.locks);
    owner.lock_timeout = kGroupWaitSlice;
    TRY(lock_decision_rows(honest_.groups(), owner, {key}, cancel));
    if (TRY(is_prepare_decided(host.store, group, index))) return {};
    const RaftNode named = host.runtime.random.below(2) == 0 ? share.gateway : host.system.self();
    WriteTransactionBuilder writes({});
    writes.add(WriteEffect::kInsertNew, key,
               encode_fields(CommittedShare{named, share.digest, share.scope}), Timestamp());
    if (is_ahead)
        writes.add(WriteEffect::kReplace, handover_mark_key(group, index, host.system.self()), {});
    return commit_in_system_group(host, owner, std::move(writes), cancel);
}

// The gateway takes the cut for an abort, and commits its writes again.
Status LyingMember::forge_cut(GroupId group, const CommitId& id, CancelToken& cancel) {
    const CommitGroupsHost& host = honest_.groups().host();
    const RaftNode self = host.system.self();
    const std::optional<CheckedShare> share = TRY(read_checked_share(host.store, group, id.name()));
    if (!share || share->gateway == self) return {};
    const SigningOptions& signing = host.find(kSystemGroup)->signing();
    const bool names_victim = host.runtime.random.below(2) == 0;
    CutOrder order{id, share->index, share->digest, share->scope};
    order.signature.node = names_victim ? share->gateway : self;
    order.signature.bytes = signing.signatures->sign(signed_order(signing.cluster, group, order));
    if (lie_ == GroupLie::kForgedOrder) {
        TRY(honest_.called(self, encode_fields(JoinCut::kKind, group, JoinCut{order}), cancel));
        return {};
    }
    CutBuilder builder(signing.guards);
    builder.add(order);
    GroupCut cut = builder.cut();
    const Ed25519Signature own =
        signing.signatures->sign(cut.signed_bytes(signing.cluster, builder.key(group), {}));
    cut.signatures = {{self, own}, {order.signature.node, own}};
    if (host.runtime.random.below(3) == 0) cut.signatures.pop_back();
    WriteTransactionBuilder writes({});
    writes.add(WriteEffect::kInsertNew, builder.key(group), encode_fields(cut), Timestamp());
    SystemLockOwner owner(host.locks);
    return commit_in_system_group(host, owner, std::move(writes), cancel);
}

std::string LyingMember::malformed_entry(GroupId group) {
    const CommitGroupsHost& host = honest_.groups().host();
    ChangeOwnership change{GroupOwnership::read(host.store, group).value()};
    const std::string name = CommitId{host.system.visible(), {1, 1}}.name();
    GroupCommit entry;
    switch (host.runtime.random.below(10)) {
        case 0:
            entry.records = {{checked_records::kPrepare + name, encode_fields("")},
                             {checked_records::kShare + name, encode_fields(CheckedShare())}};
            return encode_entry(entry);
        case 1:
            entry.records = {{GroupLeader::kHoldRecord + name, "?"}};
            return encode_entry(entry);
        case 2:
            entry.records = {
                {GroupLeader::kLeaderRecord, encode_fields(LeaderIdentity{1, UINT64_MAX})}};
            return encode_entry(entry);
        case 3:
            return checked_epoch_entry({UINT32_MAX, false});
        case 4:
            change.next.adopted_at = {UINT64_MAX};
            return encode_entry(change);
        case 5:
            change.erased.add({{}, data_keys().start});
            return encode_entry(change);
        case 6:
            return "?";
        default:
            change.adopted.chunks = {"missing"};
            change.adopted.chunk_prefix = SpanVersions::kChunkRecord;
            return encode_entry(change);
    }
}

void LyingMember::abuse_leadership(GroupId group) {
    const CommitGroupsHost& host = honest_.groups().host();
    const RaftNode self = host.system.self();
    const std::shared_ptr<RaftReplica> replica =
        host.find(lie_ == GroupLie::kShrinkGroups ? kSystemGroup : group);
    if (replica->leadership().leader != self) return;
    const GroupId other = group == kFirstCommitGroup ? group + 1 : kFirstCommitGroup;
    if (lie_ == GroupLie::kStolenKeys && tells_()) {
        const GroupOwnership victim = GroupOwnership::read(host.store, other).value();
        AdoptKeys theft{other, {}, {}, {}, {victim.owned, {}}};
        theft.clock.raise(other, victim.clock.of(other) + 1);
        log_empty_adoption(group, theft);
    }
    if (lie_ == GroupLie::kEarlyErasure && tells_()) log_early_erasure(group, other);
    if (lie_ == GroupLie::kRemoveVoters && tells_()) {
        const RaftNode victim = self % 4 + 1;
        replica->request([victim](RaftCore& core) { return core.remove_member(victim); },
                         [](RaftOutcome) {});
    }
    if (lie_ == GroupLie::kShrinkGroups && tells_()) {
        SetGroupPlacement entry{GroupDirectory::read(host.store).value(), {}};
        if (!entry.directory->find(group)) return;
        entry.directory->groups[group - kFirstCommitGroup].members = {self};
        replica->propose(encode_entry(entry), {}, [](const Status&) {});
    }
}

void LyingMember::log_empty_adoption(GroupId group, const AdoptKeys& request) {
    const CommitGroupsHost& host = honest_.groups().host();
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    ChangeOwnership change{GroupOwnership::read(host.store, group).value(),
                           {request.rows.keys, {}}};
    HandoverStep& step = change.step.emplace(request.step());
    // With the true digest, the signatures are valid, and the rows do not match them.
    if (step.digest.empty() || host.runtime.random.below(2) == 0)
        step.digest = digest_of_versions({});
    const SigningOptions& signing = replica->signing();
    const std::string bytes = signed_release(signing.cluster, group, request.rows.keys, step, {});
    step.signatures.insert(step.signatures.begin(),
                           {replica->self(), {}, signing.signatures->sign(bytes)});
    GroupOwnership& next = change.next;
    next.owned.add_all(request.rows.keys);
    next.adopted_at = std::max(next.adopted_at, step.time);
    for (GroupId each = 0; each < step.clock.counts.size(); ++each)
        next.clock.raise(each, step.clock.of(each));
    for (const HandoverSignature& each : step.signatures)
        next.horizon = std::max(next.horizon, each.horizon);
    replica->propose(encode_entry(change), {}, [](const Status&) {});
}

void LyingMember::log_early_erasure(GroupId group, GroupId recipient) {
    const CommitGroupsHost& host = honest_.groups().host();
    const std::shared_ptr<RaftReplica> replica = host.find(group);
    ChangeOwnership change{GroupOwnership::read(host.store, group).value()};
    GroupOwnership& next = change.next;
    if (!next.outgoing) {
        if (next.owned.empty()) return;
        next.outgoing = std::exchange(next.owned, {});
        next.recipient = recipient;
        next.clock.raise(group, next.clock.of(group) + 1);
        change.step = HandoverStep{HandoverStep::Kind::kRelease};
        replica->propose(encode_entry(change), {}, [](const Status&) {});
    }
    const SigningOptions& signing = replica->signing();
    const std::string bytes =
        signed_adoption(signing.cluster, next.recipient, group, next.clock.of(group));
    change.erased = *std::exchange(next.outgoing, std::nullopt);
    change.step = HandoverStep{HandoverStep::Kind::kErasure,
                               {{replica->self(), {}, signing.signatures->sign(bytes)}}};
    replica->propose(encode_entry(change), {}, [](const Status&) {});
}

Status LyingMember::forge_handover(GroupId group, CancelToken& cancel) {
    const GroupOwnership state = TRY(GroupOwnership::read(honest_.groups().host().store, group));
    if (!state.outgoing) return {};
    const Timestamp now = honest_.groups().host().system.visible();
    const AdoptKeys empty{group, state.clock, {now, now}, state.horizon, {*state.outgoing, {}}};
    (void)honest_.groups().client().call_all<AdoptKeys>({{state.recipient, empty}}, cancel);
    return {};
}

}  // namespace aerolith::sim
