#include "cluster/enrolment/founding_vote.h"

#include <algorithm>

#include "security/digest.h"
#include "security/secure_random.h"

namespace aerolith {

/// A ballot is the candidate's key and a random part, in hexadecimal digits.
static bool is_ballot_of(std::string_view ballot, const WaitingNode& node) {
    return ballot.starts_with(to_hex(bytes_of(node.key.bytes)));
}

bool FoundingVote::is_candidate() const {
    return is_ballot_of(self_.ballot, self_);
}

Status FoundingVote::vote(std::string ballot) {
    TRY(disk_.replace_file(file_, ballot));
    self_.ballot = std::move(ballot);
    return {};
}

Result<WaitingNode> FoundingVote::answer(const JoinRequest& request) {
    const std::lock_guard lock(mutex_);
    // A late request of this node itself must not revive a ballot that it has given up.
    if (self_.ballot.empty() && !request.ballot.empty() && !is_ballot_of(request.ballot, self_))
        TRY(vote(request.ballot));
    return self_;
}

JoinRequest FoundingVote::begin_round() {
    const std::lock_guard lock(mutex_);
    at_begin_ = self_.ballot;
    return {self_.key, self_.has_data, is_candidate() ? self_.ballot : ""};
}

Status FoundingVote::check_candidacy(const std::vector<WaitingNode>& nodes,
                                     bool is_complete) const {
    constexpr SqlState kWait = SqlState::kCannotConnectNow;
    if (self_.expects == 0)
        return Error(kWait,
                     "no member has answered, and without --expect this node founds no cluster");
    if (!is_complete)
        return Error(kWait, "a cluster is founded only when every address answers as a new node");
    if (nodes.size() < self_.expects)
        return error(kWait, "{} of the {} expected nodes have answered", nodes.size(),
                     self_.expects);
    if (std::ranges::count(nodes, self_.expects, &WaitingNode::expects) < std::ssize(nodes))
        return Error(kWait, "the new nodes differ in --expect");
    if (std::ranges::count(nodes, true, &WaitingNode::has_data) > 1)
        return Error(self_.has_data ? SqlState::kObjectNotInPrerequisiteState : kWait,
                     "more than one of the new nodes holds a standalone database")
            .hint("Start all nodes but one with empty data directories.");
    if (nodes.front().key.bytes != self_.key.bytes)
        return Error(kWait, "another node is about to found the cluster");
    return {};
}

Status FoundingVote::end_round(std::vector<WaitingNode> nodes, bool is_complete) {
    const auto rank = [](const WaitingNode& node) {
        return std::pair(!node.has_data, node.key.bytes);
    };
    std::ranges::sort(nodes, {}, rank);
    nodes.erase(std::ranges::unique(nodes, {}, rank).begin(), nodes.end());
    const std::lock_guard lock(mutex_);
    // Only a reply that was requested after the vote shows that the candidate has given up.
    const auto has_given_up = [&](const WaitingNode& node) {
        return is_ballot_of(at_begin_, node) && node.ballot != at_begin_;
    };
    if (!is_candidate() && self_.ballot == at_begin_ && std::ranges::any_of(nodes, has_given_up))
        TRY(vote({}));
    if (Status may_found = check_candidacy(nodes, is_complete); !may_found.ok()) {
        if (is_candidate()) TRY(vote({}));
        return may_found;
    }
    if (self_.ballot.empty())
        TRY(vote(to_hex(bytes_of(self_.key.bytes)) + to_hex(secure_random_bytes(16))));
    if (is_candidate() &&
        std::ranges::count(nodes, self_.ballot, &WaitingNode::ballot) == std::ssize(nodes))
        return {};
    const auto is_bound = [&](const WaitingNode& node) {
        return !node.ballot.empty() && std::ranges::none_of(nodes, [&](const WaitingNode& other) {
            return is_ballot_of(node.ballot, other);
        });
    };
    if (std::ranges::none_of(nodes, is_bound))
        return Error(SqlState::kCannotConnectNow, "this node is collecting votes");
    return Error(SqlState::kCannotConnectNow,
                 "a node has voted for a founder that does not answer; start that node or, if its "
                 "disk is lost, stop all nodes and delete cluster/vote in their data directories");
}

}  // namespace aerolith
