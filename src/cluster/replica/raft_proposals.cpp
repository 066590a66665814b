#include "cluster/replica/raft_proposals.h"

namespace aerolith {

Error lost_proposal() {
    return Error(SqlState::kCannotConnectNow,
                 "could not commit because another node has become the leader")
        .hint("The transaction might succeed if retried.");
}

Error rejected_commit() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access because the replicas rejected the commit")
        .hint("The transaction might succeed if retried.");
}

void RaftProposals::add(RaftIndex index, RaftTerm term, Replica::OnApplied done) {
    pending_.emplace(index, Pending{term, std::move(done)});
}

void RaftProposals::applied(RaftIndex index, RaftTerm term, bool is_rejected) {
    // Terms never decrease along a log, so no proposal of an earlier term can follow this entry.
    for (auto next = pending_.begin(); next != pending_.end();) {
        const bool here = next->first == index && next->second.term == term;
        if (!here && next->first > index && next->second.term >= term) return;
        Replica::OnApplied done = std::move(next->second.done);
        next = pending_.erase(next);
        if (!done) continue;
        if (here)
            done(is_rejected ? Status(rejected_commit()) : Status());
        else
            done(Status(lost_proposal()));
    }
}

void RaftProposals::give_up(RaftIndex last, const Error& error) {
    while (!pending_.empty() && pending_.begin()->first <= last) {
        Replica::OnApplied done = std::move(pending_.begin()->second.done);
        pending_.erase(pending_.begin());
        if (done) done(Status(error.clone()));
    }
}

}  // namespace aerolith
