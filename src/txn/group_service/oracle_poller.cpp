#include "txn/group_service/oracle_poller.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith {

/// Returns how often the time of an idle cluster advances, for the work that waits for a timestamp to age. Each step
/// costs every node a few messages for each other node. A commit's lifetime can begin this long before the commit.
static std::chrono::seconds idle_timestamp_interval(std::size_t nodes) {
    return std::clamp(std::chrono::seconds(nodes), std::chrono::seconds(5), kCommitLifetime / 3);
}

Result<OracleTime> OraclePoller::poll(bool is_busy, CancelToken& cancel) {
    DEBUG_ASSERT(!host_.byzantine);
    const RaftIndex applied = host_.find(kSystemGroup)->applied_index();
    const bool advances =
        is_busy || (advance_at_.passed() && host_.system.leads(host_.system.current()));
    if (!advances && final_at_ != 0 && final_at_ == applied) return newest_;
    final_at_ = 0;
    const OracleTime time = TRY(advances ? host_.now(cancel) : read_newest(applied, cancel));
    if (time.timestamp > newest_.timestamp)
        advance_at_ = Deadline::after(idle_timestamp_interval(host_.members().size()));
    newest_.raise(time);
    return time;
}

Result<OracleTime> OraclePoller::read_newest(RaftIndex applied, CancelToken& cancel) {
    const Reply reply = TRY(host_.system.ask(NewestTimestampRequest{}, cancel));
    const auto answer = TRY(reply.as<NewestTimestampAnswer>());
    TRY(host_.system.reach(answer.newest, cancel));
    if (answer.is_final) final_at_ = applied;
    return answer.newest;
}

}  // namespace aerolith
