#include "cluster/replica/term_admission.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// Node 1 of four voters, in term 5 under the leader 2. Node 4 is faulty.
struct GuardedVoter {
    static constexpr RaftMillis kTimeoutMillis = 100;
    static constexpr std::int64_t kTimeout = 100'000'000;
    static constexpr TermAdmission::Proofs kStanding{.is_standing = true};

    GuardedVoter() {
        enter(5);
        admission.note_leader({5, 2}, now);
    }
    /// Moves this node and the honest ones to `term`.
    void enter(RaftTerm term) {
        agreement.set_state(term, members);
        admission.note_new_term(now);
        report(2, term, term);
        report(3, term, term);
    }
    void report(RaftNode from, RaftTerm term, RaftTerm wanted, RaftNode leader = 0) {
        agreement.note_report(from, {term, leader, wanted, true, false, {}}, now);
        agreement.join_others();
    }
    bool admits(RaftNode from, RaftTerm term, RaftMessage::Body body,
                TermAdmission::Proofs proofs = {}) {
        const RaftMessage message{1, from, 1, term, std::move(body)};
        return admission.passes_bars(message, now) && admission.admits(message, proofs, now);
    }

    RaftConfiguration members{
        {1, RaftRole::kVoter}, {2, RaftRole::kVoter}, {3, RaftRole::kVoter}, {4, RaftRole::kVoter}};
    std::int64_t now = 1000 * kTimeout;
    TermAgreement agreement{1, kTimeoutMillis};
    ComplaintBudget budget{kTimeoutMillis};
    TermAdmission admission{1, kTimeoutMillis, agreement, budget};
};

TEST_CASE_FIXTURE(GuardedVoter, "a term ends only if f + 1 voters want that") {
    report(4, UINT64_MAX, UINT64_MAX);
    report(9, 8, 8);  // not a voter
    CHECK(agreement.wanted() == 5);
    CHECK(agreement.agreed() == 5);
    agreement.want(6);
    CHECK(agreement.agreed() == 5);  // the others could still go on without this node
    report(3, 5, 7);
    CHECK(agreement.wanted() == 7);
    CHECK(agreement.agreed() == 7);
}

TEST_CASE_FIXTURE(GuardedVoter, "one complaint ends only one term") {
    agreement.want(50);
    enter(6);
    CHECK(agreement.wanted() == 6);
}

TEST_CASE_FIXTURE(GuardedVoter, "no message of a single member raises the term") {
    for (const RaftTerm term : {RaftTerm{6}, RaftTerm{7}, RaftTerm{UINT64_MAX}}) {
        CHECK_FALSE(admits(4, term, AppendEntries{}));
        CHECK_FALSE(admits(4, term, AppendEntriesResult{}));
        CHECK_FALSE(admits(4, term, RequestVote{4, 0, 0, true}, kStanding));
        CHECK_FALSE(admits(4, term, RequestVoteResult{false, true}));
        CHECK_FALSE(admits(4, term, RequestVoteResult{true, false}));
        CHECK_FALSE(admits(2, term, TimeoutNow{}));
    }
    members.pop_back();
    enter(5);
    CHECK(admits(3, 9, AppendEntries{}));  // three voters tolerate no fault
}

TEST_CASE_FIXTURE(GuardedVoter, "a member follows only a leader that is elected or vouched for") {
    CHECK(admits(2, 5, AppendEntries{}));
    CHECK_FALSE(admits(4, 5, AppendEntries{}));
    CHECK(admits(3, 8, AppendEntries{}, {.is_elected = true}));
    report(4, 9, 9, 4);
    CHECK_FALSE(admits(4, 9, AppendEntries{}));
    report(3, 9, 9, 4);
    CHECK(admits(4, 9, AppendEntries{}));
}

TEST_CASE_FIXTURE(GuardedVoter, "a candidate is admitted once, and only for the next term") {
    now += kTimeout;
    CHECK_FALSE(admits(3, 7, RequestVote{3}, kStanding));
    CHECK_FALSE(admits(3, 6, RequestVote{3}));
    CHECK(admits(3, 6, RequestVote{3}, kStanding));
    CHECK_FALSE(admits(3, 6, RequestVote{3}, kStanding));
}

TEST_CASE_FIXTURE(GuardedVoter, "a leader can transfer its leadership, but not to itself") {
    const TermAdmission::Proofs released{.is_standing = true, .is_released = true};
    CHECK_FALSE(admits(2, 6, RequestVote{2, 0, 0, true}, released));
    CHECK(admits(3, 6, RequestVote{3, 0, 0, true}, released));
}

TEST_CASE_FIXTURE(GuardedVoter, "a frequent candidate waits until the others have had a chance") {
    for (RaftTerm term = 6; term <= 9; ++term) {
        now += kTimeout;
        CHECK(admits(4, term, RequestVote{4}, kStanding));
        enter(term);
        admission.note_candidacy(term, 4);
    }
    now += kTimeout;
    CHECK_FALSE(admits(4, 10, RequestVote{4}, kStanding));
    CHECK(admits(3, 10, RequestVote{3}, kStanding));
    now += 4 * kTimeout;
    CHECK(admits(4, 10, RequestVote{4}, kStanding));
}

TEST_CASE_FIXTURE(GuardedVoter, "a member that the others go on without asks for a term") {
    CHECK(agreement.term_to_rejoin(now) == 0);
    report(2, 5, 5, 4);
    report(3, 5, 5, 4);
    CHECK(agreement.term_to_rejoin(now) == 6);
    agreement.set_state(9, members);
    CHECK(agreement.term_to_rejoin(now) == 9);
    CHECK(agreement.term_to_rejoin(now + 3 * kTimeout) == 0);  // it is merely cut off
}

TEST_CASE_FIXTURE(GuardedVoter, "a follower notices that its leader serves too few others") {
    report(2, 5, 5, 2);
    report(3, 5, 5, 2);
    report(4, 5, 5);
    CHECK_FALSE(agreement.are_others_leaderless(now));
    report(3, 5, 5);
    CHECK(agreement.are_others_leaderless(now));
}

TEST_CASE_FIXTURE(GuardedVoter, "the period between two complaints doubles, and decays") {
    int honoured = 0;
    for (int timeouts = 0; timeouts < 1000; ++timeouts, now += kTimeout) {
        if (!budget.allows(4, 2, now)) continue;
        budget.spend(4, 2, 1, now);
        ++honoured;
    }
    CHECK(honoured == 7);  // after 0, 10, 30, 70, 150, 310 and 630 timeouts
    CHECK(budget.allows(3, 2, now));
    CHECK(budget.allows(4, 3, now));
    now += 20'000 * kTimeout;
    budget.spend(4, 2, 1, now);
    CHECK(budget.allows(4, 2, now + 10 * kTimeout));
}

TEST_CASE_FIXTURE(GuardedVoter, "a deposed leader is barred, but one node bars only f leaders") {
    budget.spend(4, 2, 1, now);
    budget.spend(4, 3, 1, now);
    budget.spend(4, 3, 1, now);
    CHECK(budget.barred(now) == std::set<RaftNode>{3});
    now += kTimeout;
    CHECK_FALSE(admits(3, 6, RequestVote{3}, kStanding));
    now += 9 * kTimeout;
    CHECK(budget.barred(now).contains(3));
    CHECK(admits(3, 6, RequestVote{3}, kStanding));  // the group may need its log
}

}  // namespace
}  // namespace aerolith
