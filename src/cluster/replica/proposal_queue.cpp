#include "cluster/replica/proposal_queue.h"

namespace aerolith {
namespace {

Error not_leading() {
    return Error(SqlState::kCannotConnectNow, "this node is not the leader of the Raft group");
}

}  // namespace

std::optional<RaftUpdate> ProposalQueue::submit_batch(RaftCore& core) {
    while (!waiting_.empty()) {
        const RaftTerm term = core.status().term;
        if (waiting_.front().term != term) {
            Proposal late = std::move(waiting_.front());
            waiting_.pop_front();
            late.done(Status(not_leading()));
            continue;
        }
        std::vector<RaftBytes> commands;
        std::size_t bytes = 0;
        for (const Proposal& proposal : waiting_) {
            if (!commands.empty() && bytes + proposal.entry->size() > kProposalBytes) break;
            if (commands.size() >= max_batch_) break;
            if (proposal.term != term) break;
            bytes += proposal.entry->size();
            commands.push_back(proposal.entry);
        }
        const std::size_t count = commands.size();
        RaftUpdate update = core.propose(std::move(commands));
        if (update.outcome == RaftOutcome::kBusy) return std::nullopt;
        for (std::size_t i = 0; i < count; ++i) {
            Proposal proposal = std::move(waiting_.front());
            waiting_.pop_front();
            if (update.outcome != RaftOutcome::kOk) {
                proposal.done(Status(not_leading()));
                continue;
            }
            if (proposal.index) *proposal.index = update.proposed + i;
            if (!proposal.quiet) announcer_.add_urgent(update.proposed + i);
            appended_.add(update.proposed + i, term, std::move(proposal.done));
        }
        return update;
    }
    return std::nullopt;
}

void ProposalQueue::fail_all(const Error& error) {
    for (Proposal& proposal : std::exchange(waiting_, {})) proposal.done(Status(error.clone()));
}

}  // namespace aerolith
