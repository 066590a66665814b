#pragma once

#include "cluster/membership/cluster_membership.h"
#include "cluster/signing/signatures.h"

namespace aerolith {

class TlsPeerNetwork;

/// The components of a running node that enrolment uses. All must outlive their users.
struct EnrolmentHost {
    const NodeConfiguration& configuration;
    NodeIdentity identity;
    RaftReplica& system;  ///< the system group's replica
    ClusterMembership& membership;
    MvccStore& store;
    TlsPeerNetwork& network;
    NodeSignatures& signatures;
    Runtime& runtime;
    MembershipHost::Report report;  ///< may be empty

    void log(Severity severity, const std::string& message) const {
        if (report) report(severity, message);
    }
};

/// The kind of a request for PeerService::kEnrolment from a member. A request is kind(u8) followed by:
///   kJoin       binding(32 bytes) SignedJoinRequest, relayed to the leader; response: a sealed JoinReply
///   kDirectory  nothing; see PeerDirectory
///   kCreate     a JoinToken
///   kRevoke     the token's id
///   kAdopt      the CA's private key in PEM format
/// The response to the last three is the leader's applied index(u64).
enum class EnrolmentRequest : std::uint8_t { kJoin = 1, kDirectory, kCreate, kRevoke, kAdopt };

}  // namespace aerolith
