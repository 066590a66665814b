#include "txn/group_leader/staged_handover.h"

#include "txn/group_leader/group_leader.h"

namespace aerolith {

// A chunk's record is named by its hash, because each attempt of a handover can export less history.
std::string handover_chunk_prefix(GroupId from) {
    return SpanVersions::kChunkRecord + encode_fields(from);
}

Result<bool> GroupLeader::serve(const StageHandover& request, CancelToken& cancel) {
    const std::string name =
        handover_chunk_prefix(request.from) + LoggedWrites::hash(request.bytes);
    Lock lock(mutex_);
    // The adoption erases the chunks, so none may follow it in the log.
    TRY(await_ownership(lock, cancel));
    if (ownership_.clock.of(request.from) >= request.handover) return true;
    std::string stored;
    if (TRY(host_.store.get_state(state_names::group_record(group(), name), stored))) {
        TRY(check_lease());
        return true;
    }
    GroupCommit entry;
    entry.records.push_back({name, std::string(request.bytes)});
    const auto is_logged = std::make_shared<bool>(false);
    propose(entry, [is_logged] { *is_logged = true; });
    const auto has_been_logged = [&] { return *is_logged; };
    return await_condition(lock, has_been_logged, cancel);
}

}  // namespace aerolith
