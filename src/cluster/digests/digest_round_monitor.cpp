#include "cluster/digests/digest_round_monitor.h"

#include "runtime/timeout_scale.h"

namespace aerolith {
namespace {

Deadline next_round_check() {
    return Deadline::after(std::chrono::seconds(1));
}

Deadline round_stall_deadline() {
    return Deadline::after(std::chrono::seconds(10) * failure_timeout_scale);
}

}  // namespace

DigestRoundMonitor::DigestRoundMonitor(DigestService& digests, MvccStore& store, RaftIndex index)
    : digests_(digests),
      store_(store),
      index_(index),
      next_check_(next_round_check()),
      stalled_at_(round_stall_deadline()) {}

Status DigestRoundMonitor::check(CancelToken& cancel) {
    if (!next_check_.passed()) return {};
    next_check_ = next_round_check();
    const DigestQuorum jury = digests_.jury();
    std::set<RaftNode> missing{digests_.self()};
    for (const RaftMember& member : jury.members)
        if (jury.has_vote(member.id)) missing.insert(member.id);
    const std::vector<DigestRound> rounds = TRY(stored_rounds(store_));
    for (const DigestRound& round : rounds) {
        const auto has_answered = [&](RaftNode node) { return round.answers.contains(node); };
        if (round.index >= index_ && std::ranges::all_of(missing, has_answered) &&
            !round.is_agreed(jury) && round.has_differences())
            return error(SqlState::kDataCorrupted,
                         "the rows of the nodes differ at entry {} of the log, and no quorum "
                         "agrees on them",
                         round.index)
                .hint("aerolith.digest_buckets shows where the rows differ.");
    }
    if (!rounds.empty() && rounds.back().index >= index_)
        for (const auto& [node, answer] : rounds.back().answers) missing.erase(node);
    // The caller is about to see the complete round.
    if (missing.empty() && rounds.back().is_agreed(jury)) return {};
    if (std::ranges::any_of(missing,
                            [&](RaftNode node) { return digests_.is_computing(node, cancel); }))
        stalled_at_ = round_stall_deadline();
    if (!stalled_at_.passed()) return {};
    return Error(SqlState::kCannotConnectNow, "could not get digests from a quorum of the nodes")
        .detail(fmt::format("Nodes that have neither sent digests nor are computing them: {}.",
                            fmt::join(missing, ", ")))
        .hint(
            "This does not indicate corrupt data. Check these nodes with \"aerolith cluster "
            "status\" and in their logs, then try again.");
}

}  // namespace aerolith
