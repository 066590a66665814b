#include "cluster/groups/start_member_change.h"

namespace aerolith {

namespace {

RaftUpdate carry_out(const MemberChange& change, RaftCore& core) {
    switch (change.kind) {
        case MemberChange::Kind::kAdd:
            return core.add_member(change.node);
        case MemberChange::Kind::kPromote:
            return core.change_role(change.node, RaftRole::kVoter);
        case MemberChange::Kind::kDemote:
            return core.change_role(change.node, RaftRole::kStandby);
        case MemberChange::Kind::kRetire:
            return core.change_role(change.node, RaftRole::kSpare);
        case MemberChange::Kind::kRemove:
            return core.remove_member(change.node);
        case MemberChange::Kind::kHandOver:
            break;
    }
    return {};
}

}  // namespace

void start_member_change(RaftReplica& replica, MemberChange change,
                         std::shared_ptr<std::atomic<bool>> is_changing) {
    is_changing->store(true);
    auto done = [changing = std::move(is_changing)](RaftOutcome) { changing->store(false); };
    if (change.kind == MemberChange::Kind::kHandOver)
        return replica.transfer_leadership(change.node, std::move(done));
    replica.request([change](RaftCore& core) { return carry_out(change, core); }, std::move(done));
}

}  // namespace aerolith
