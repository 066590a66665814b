// A node that was offline while a quarantine ended still rejects the formerly quarantined node. If that node is now the
// leader, the log cannot deliver the change, so the other peers have to be asked.
#include "cluster/membership/cluster_membership.h"
#include "cluster/raft/raft_configuration.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {

constexpr std::int64_t kLeaderlessNanos = 3'000'000'000;
constexpr std::chrono::seconds kStandingsAnswer{1};

}  // namespace

Result<std::string> ClusterMembership::encode_admin_states() const {
    ByteWriter answer;
    // First, so that the states read next are at least this new
    answer.put(replica_.applied_index());
    for (const auto& [node, standing] : TRY(read_admin_states(store_)))
        answer.put(node).put(encode_admin_state(standing));
    return answer.take();
}

Result<ClusterMembership::ReportedAdminStates> ClusterMembership::fetch_admin_states(
    RaftNode other) const {
    const std::string answer =
        TRY(network_.call(other, PeerService::kMembers, encode_fields(MemberRequest::kAdminStates),
                          Deadline::after(kStandingsAnswer)));
    ByteReader reader(answer);
    ReportedAdminStates told;
    told.index = TRY(reader.get<RaftIndex>());
    while (!reader.at_end()) {
        const auto node = TRY(reader.get<RaftNode>());
        told.standings[node] = decode_admin_state(TRY(reader.get<std::uint8_t>()));
    }
    return told;
}

bool ClusterMembership::has_ended(RaftNode node) const {
    std::lock_guard lock(ended_mutex_);
    return replica_.applied_index() < ended_at_ && ended_.contains(node);
}

/// Believes that a quarantine has ended only if more peers report it than can be Byzantine.
void ClusterMembership::recheck_quarantines() {
    const std::int64_t now = current_clock().monotonic_nanos();
    if (replica_.leadership().leader != 0 || led_at_ == 0) led_at_ = now;
    if (now - led_at_ < kLeaderlessNanos) return;
    led_at_ = now;
    std::map<RaftNode, std::size_t> said;
    for (const auto& [node, why] : refusals())
        if (why == PeerRefusal::kQuarantined) said[node] = 0;
    if (said.empty()) return;
    RaftIndex told_at = UINT64_MAX;
    for (const RaftNode other : reachable_voters()) {
        if (other == configuration_.node) continue;
        const Result<ReportedAdminStates> told = fetch_admin_states(other);
        if (!told.ok() || told->index <= replica_.applied_index()) continue;
        told_at = std::min(told_at, told->index);
        for (auto& [node, count] : said) {
            const auto found = told->standings.find(node);
            count += found == told->standings.end() || !found->second.quarantined;
        }
    }
    const std::size_t voters = count_voters(replica_.status().configuration);
    const std::size_t liars = max_faulty_voters(configuration_.replication.mode, voters);
    std::lock_guard lock(ended_mutex_);
    ended_.clear();
    for (const auto& [node, count] : said)
        if (count > liars) ended_.insert(node);
    ended_at_ = told_at;
}

}  // namespace aerolith
