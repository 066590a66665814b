
#include "cluster/commands/group_commit.h"
#include "txn/protocol/group_layout.h"
#include "txn/protocol/leader_errors.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

Result<OracleTime> LeaderTerm::issue_timestamps(std::uint32_t count, CancelToken& cancel) {
    // In byzantine mode, the replicas would reject the commits below the oracle's mark.
    if (parts_.byzantine) return FieldReader::corrupt();
    const Timestamp last = TRY(commits_.issue_timestamps(count, ended_, cancel));
    xids_.note_issued(last);
    const std::optional<Timestamp> system = latest(cancel);
    if (!system) return no_leader_error();
    return OracleTime{{last.value - count + 1}, *system};
}

// The epochs are read last. A lock that is lost later goes to a transaction whose snapshot includes these timestamps.
std::string LeaderTerm::take(RaftNode, const IssueTimestampsRequest& request, CancelToken& cancel) {
    std::vector<Timestamp> certified;
    for (const std::string& each : request.certifications) certified.push_back(certify(each));
    const Result<OracleTime> first = issue_timestamps(std::max(request.count, 1u), cancel);
    if (!first.ok()) return failure(first.error());
    IssueTimestampsAnswer answer{*first, {}, std::move(certified)};
    const std::lock_guard lock(mutex_);
    for (const auto& [node, registered] : registered_)
        if (!being_dropped_.contains(node))
            answer.epochs.push_back({node, term_, registered.incarnation, dropped_at_[node]});
    return done(answer);
}

std::string LeaderTerm::take(RaftNode, const NewestTimestampRequest&, CancelToken& cancel) {
    if (parts_.byzantine) return failure(FieldReader::corrupt());
    const auto newest = commits_.newest_timestamp();
    if (!newest) {
        const Result<OracleTime> issued = issue_timestamps(1, cancel);
        return issued.ok() ? done(NewestTimestampAnswer{*issued}) : failure(issued.error());
    }
    xids_.note_issued(newest->timestamp);
    const std::optional<Timestamp> system = latest(cancel);
    if (!system) return stale();
    return done(NewestTimestampAnswer{{newest->timestamp, *system}, newest->is_final});
}

}  // namespace aerolith
