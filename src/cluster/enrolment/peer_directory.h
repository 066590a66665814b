#pragma once

#include "cluster/enrolment/enrolment_host.h"
#include "cluster/enrolment/join_token.h"

namespace aerolith {

/// Durably records the keys that a node accepts while it lacks the cluster's state: after its enrolment, and while it
/// installs a snapshot.
Status write_peer_keys(Disk& disk, const NodeIdentity& identity,
                       const std::vector<EnrolledNode>& keys);

/// Learns the addresses and keys that this node's applied state lacks, because its peers have moved or joined while it
/// could not receive the log. Asks the connected members, and whichever members answer at the addresses of --join.
class PeerDirectory {
  public:
    explicit PeerDirectory(const EnrolmentHost& host) : host_(host) {}

    /// If the nodes hold the CA's key, a certificate proves nothing, because a removed node could have issued it. Then
    /// fails with 28000 unless the key is that of a member, or of a node that a listed token has enrolled. Fails with
    /// 57P03 instead while the node lacks the cluster's state. Thread-safe.
    Status check_enrolled(RaftNode node, const std::optional<PublicKey>& key);
    /// Returns the keys of the members in the applied state, without those of removed nodes. Thread-safe.
    Result<std::vector<EnrolledNode>> member_keys() const;
    /// Returns the response to EnrolmentRequest::kDirectory. Thread-safe.
    Result<std::string> answer() const;
    /// Asks other nodes if a peer is not connected, with exponential backoff. May block for seconds, but ends early once
    /// `is_stopping` is set. Not thread-safe.
    Status run(const std::atomic<bool>& is_stopping);

  private:
    using Keys = std::set<std::pair<RaftNode, PublicKey>>;

    /// Reads the keys from the applied state, and at first from the file. Returns whether that state is complete and
    /// has the CA's key. REQUIRES: mutex_ is held.
    Result<bool> refresh();
    /// Calls write_peer_keys() if the members have changed.
    Status store_member_keys();
    /// Returns the nodes to which this node should be connected.
    Result<std::set<RaftNode>> expected_peers(const Keys& enrolled) const;
    /// Takes the keys from a response, and adds its addresses to `addresses`.
    Status learn(std::string_view response, AddressBook& addresses);

    const EnrolmentHost& host_;
    std::mutex mutex_;
    bool has_read_file_ = false;  // under mutex_
    bool is_closed_ = false;      // whether check_enrolled() can fail; under mutex_
    Keys members_;   // only grows, because removed nodes are rejected by number; under mutex_
    Keys enrolled_;  // by the listed tokens; under mutex_

    // Accessed only by run().
    Keys checked_;        // enrolled_ when the open connections were last checked
    std::string stored_;  // the encoded keys that were last written
    std::set<RaftNode> missing_;
    std::chrono::milliseconds delay_{0};
    Deadline next_{0};
};

}  // namespace aerolith
