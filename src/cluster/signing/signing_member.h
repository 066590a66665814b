#pragma once

#include "cluster/signing/certificate.h"
#include "cluster/signing/signing_guards.h"

namespace aerolith {

struct SigningOptions {
    Replication replication{ReplicationMode::kUnsigned};
    /// The cluster name, which is included in every signature.
    std::string cluster;
    /// REQUIRES: not null, unless the mode is kUnsigned.
    std::shared_ptr<const Signatures> signatures;
    SigningGuards guards;
};

/// The identity, keys and current term of one member of a group, shared by the components of its SigningGate.
struct SigningMember {
    const SigningOptions options;
    const std::uint64_t group;
    const RaftNode self;
    const Digest context =
        signing_context(options.cluster, group, signed_name(options.replication));
    RaftTerm term = 0;
    bool leads = false;         ///< whether this member is the leader in `term`
    std::uint64_t refused = 0;  ///< see CertificateStatus::refused

    bool signs() const { return options.replication.mode != ReplicationMode::kUnsigned; }
    bool is_byzantine_mode() const {
        return options.replication.mode == ReplicationMode::kByzantine;
    }
    bool guards(SigningGuards::Guard guard) const { return options.guards.on(guard); }
    /// REQUIRES: signs().
    AttestationVerifier verifier() const {
        return {options.replication.mode, context, *options.signatures};
    }
    /// Counts a rejected message and returns false.
    bool refuse() {
        ++refused;
        return false;
    }
};

}  // namespace aerolith
