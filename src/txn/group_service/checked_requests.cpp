// The requests of PeerService::kGroups in byzantine mode.
#include "txn/byzantine/decisions.h"
#include "txn/byzantine/endorsed_transaction.h"
#include "txn/byzantine/handover_check.h"
#include "txn/byzantine/share_check.h"
#include "txn/group_service/group_service.h"

namespace aerolith {

static Result<GroupVote> prepare_checked_share(CommitGroups& groups, GroupId group,
                                               const PrepareShare& request, CancelToken& cancel) {
    const std::shared_ptr<GroupLeader> leader = groups.leader(group);
    if (!leader) return no_leader_error();
    const CommitId& id = request.vote.id;
    if (const auto earlier = leader->prepared(id.transaction);
        earlier && earlier->id.attempt < id.attempt)
        (void)settle_checked_commit(groups, *leader, earlier->id, true,
                                    cancel);  // otherwise the vote stays undecided
    std::optional<CommitId> younger;
    Result<GroupVote> vote =
        leader->vote(request.vote, Deadline::after(kGroupWaitSlice), cancel, &younger);
    if (younger) (void)settle_checked_commit(groups, *leader, *younger, true, cancel);
    return vote;
}

static Result<bool> finish_checked_commit(CommitGroups& groups, GroupId group,
                                          const FinishCommit& request, CancelToken& cancel) {
    const std::shared_ptr<GroupLeader> leader = groups.leader(group);
    if (!leader || !leader->is_checked()) return no_leader_error();
    const ResolveCommit& outcome = request.outcome;
    if (outcome.commit) TRY(groups.host().system.reach(*outcome.commit, cancel));
    TRY(settle_checked_commit(groups, *leader, outcome.id, !outcome.commit, cancel));
    return leader->serve(request, cancel);
}

template <class Request>
static Result<std::string> serve_checked_request(const auto& serve, auto& server, GroupId group,
                                                 std::string_view body, CancelToken& cancel) {
    const Request request = TRY(decode_fields<Request>(body));
    return encode_fields(TRY(std::invoke(serve, server, group, request, cancel)));
}

// Another node must not be able to cancel the cut of other transactions. A session of this node must stay cancellable.
Result<std::string> GroupService::serve_join_cut(RaftNode from, GroupId group,
                                                 std::string_view body, CancelToken& cancel) {
    const JoinCut request = TRY(decode_fields<JoinCut>(body));
    std::unique_lock lock(mutex_);
    CutMaker& maker = cut_makers_.try_emplace(group, groups_, group).first->second;
    lock.unlock();
    return encode_fields(
        TRY(maker.serve(request, cancel, from == host_.system.self() ? cancel : stopping_)));
}

/// Returns whether an honest node can send the request in byzantine mode. A node acts only for its own transactions.
static Result<bool> is_permitted_request(RaftNode from, GroupMessage kind, std::string_view body) {
    FieldReader leading(body);
    switch (kind) {
        case LockKeys::kKind:
        case StageWrites::kKind: {
            GlobalTransactionId transaction;
            leading(transaction);
            return transaction.node == from;
        }
        case PrepareShare::kKind: {
            CommitId id;
            leading(id);
            return id.transaction.node == from;
        }
        case RequestGroupVote::kKind:  // recovers a commit from before the change of mode
            return !TRY(decode_fields<RequestGroupVote>(body)).share;
        case ReadGroupRows::kKind: {  // the members serve all but estimates
            const ReadGroupRows request = TRY(decode_fields<ReadGroupRows>(body));
            const RowReadRequest& read = request.read;
            return (read.kind == RowReadKind::kSize || read.kind == RowReadKind::kDivide) &&
                   std::max(read.at, read.seen) == Timestamp() && !request.only_index;
        }
        case ReadCurrentRow::kKind:
            return false;
        default:
            return true;
    }
}

std::optional<Result<std::string>> GroupService::serve_in_byzantine_mode(
    RaftNode from, GroupMessage kind, GroupId group, std::string_view body, CancelToken& cancel) {
    if (const Result<bool> is_permitted = is_permitted_request(from, kind, body);
        !is_permitted.ok() || !*is_permitted || body.size() > kMaxCheckedRequestBytes)
        return FieldReader::corrupt();
    if (group == kSystemGroup || !host_.find(group)) return std::nullopt;
    switch (kind) {
        case PrepareShare::kKind:
            return serve_checked_request<PrepareShare>(prepare_checked_share, groups_, group, body,
                                                       cancel);
        case FinishCommit::kKind:
            return serve_checked_request<FinishCommit>(finish_checked_commit, groups_, group, body,
                                                       cancel);
        case CheckShare::kKind:
            return serve_checked_request<CheckShare>(check_share, groups_, group, body, cancel);
        case ReadShare::kKind:
            return serve_checked_request<ReadShare>(read_share, groups_, group, body, cancel);
        case JoinCut::kKind:
            return serve_join_cut(from, group, body, cancel);
        case ConfirmCut::kKind:
            return serve_checked_request<ConfirmCut>(confirm_cut, groups_, group, body, cancel);
        case ReadAtMember::kKind:
            return serve_checked_request<ReadAtMember>(&MemberReads::serve, groups_.member_reads(),
                                                       group, body, cancel);
        case ConfirmRelease::kKind:
            return serve_checked_request<ConfirmRelease>(confirm_release, groups_, group, body,
                                                         cancel);
        case ConfirmAdoption::kKind:
            return serve_checked_request<ConfirmAdoption>(confirm_adoption, groups_, group, body,
                                                          cancel);
        case ConfirmResolved::kKind:
            return serve_checked_request<ConfirmResolved>(confirm_resolved, groups_, group, body,
                                                          cancel);
        case ReadHorizon::kKind:
            return serve_checked_request<ReadHorizon>(read_member_horizon, groups_, group, body,
                                                      cancel);
        default:
            return std::nullopt;
    }
}

}  // namespace aerolith
