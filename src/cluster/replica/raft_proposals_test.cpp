#include "cluster/replica/raft_proposals.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("proposals of two terms at one index both get their outcome") {
    constexpr RaftIndex kIndex = 7;
    for (const RaftTerm committed : {1u, 2u, 3u}) {
        RaftProposals proposals;
        std::map<RaftTerm, bool> succeeded;
        for (const RaftTerm term : {1u, 3u})
            proposals.add(kIndex, term, [&succeeded, term](const Status& status) {
                CHECK(succeeded.emplace(term, status.ok()).second);
            });
        proposals.applied(kIndex - 1, 1);
        CHECK(succeeded.empty());
        proposals.applied(kIndex, committed);
        CHECK(succeeded == std::map<RaftTerm, bool>{{1, committed == 1}, {3, committed == 3}});
    }
}

}  // namespace aerolith
