#include "cluster/membership/peer_claims.h"

#include <doctest/doctest.h>

namespace aerolith {

TEST_CASE("a claim of removal needs f + 1 peers, however often each repeats it") {
    PeerClaims claims;
    claims.set_faulty_peers(2);
    for (const RaftNode peer : {2, 3, 2, 3}) CHECK(!claims.record_removal(peer));
    CHECK(claims.record_removal(4));
    CHECK(PeerClaims().record_removal(2));
}

TEST_CASE("a count of mode changes needs f + 1 peers whose last claims agree") {
    constexpr ReplicationMode kMode = ReplicationMode::kByzantine;
    const Replication genuine{kMode, 2}, forged{kMode, 4};
    PeerClaims claims;
    claims.set_faulty_peers(1);
    for (const Replication& claim : {genuine, genuine, forged, forged}) {
        claims.record_replication(2, claim);
        CHECK(!claims.proven_replication(kMode));
    }
    claims.record_replication(3, genuine);
    CHECK(!claims.proven_replication(kMode));
    claims.record_replication(4, genuine);
    CHECK(claims.proven_replication(kMode) == genuine);
    CHECK(!claims.proven_replication(ReplicationMode::kCrash));
}

}  // namespace aerolith
