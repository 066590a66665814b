// A leader's part in the repair of a lost quorum; see docs/internals/group-repair.md.
#include "cluster/replica/pending_proposal.h"
#include "txn/group_leader/group_leader.h"
#include "txn/group_leader/justified_handover.h"

namespace aerolith {

// The lost entries may have granted, revoked or committed any lock.
Status GroupLeader::discard_earlier_locks(Timestamp now, CancelToken& cancel) {
    GroupCommit entry;
    entry.records = {{kRevocationRecord, encode_fields(now)},
                     {kLockRecord, encode_fields(now)},
                     {kLeaderRecord, {}}};
    PendingProposal proposal(*replica_, encode_entry(entry), {.term = term_});
    return proposal.await_or_fail(cancel, [this] { return is_current(); });
}

Result<ReadOwnership::Answer> GroupLeader::serve(const ReadOwnership&, CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    TRY(check_lease());
    return ReadOwnership::Answer{ownership_};
}

Result<bool> GroupLeader::serve(const CorrectOwnership& request, CancelToken& cancel) {
    Lock lock(mutex_);
    TRY(await_ownership(lock, cancel));
    if (encode_fields(ReadOwnership::Answer{ownership_}) != encode_fields(request.expected))
        return false;
    ChangeOwnership entry{request.next.state, {span_set_of(request.adopted), {}}, request.erased};
    TRY(justify_handover_step(host_.store, *replica_, is_checked_, entry,
                              {HandoverStep::Kind::kRepair}));
    TRY(change_ownership(lock, entry, cancel));
    return true;
}

}  // namespace aerolith
