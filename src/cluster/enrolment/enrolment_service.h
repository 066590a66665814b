#pragma once

#include "cluster/enrolment/certificate_renewal.h"
#include "cluster/enrolment/join_token.h"
#include "cluster/enrolment/peer_directory.h"
#include "cluster/replica/pending_proposal.h"
#include "security/certificate.h"

namespace aerolith {

/// A member's part in joining by token: manages the tokens, and gives new nodes their numbers and certificates. Any
/// member accepts requests, and relays them to the leader. Also runs the node's PeerDirectory and CertificateRenewal.
/// Must be registered as the handler of PeerService::kEnrolment. Thread-safe.
class EnrolmentService final : public PeerHandler {
  public:
    explicit EnrolmentService(EnrolmentHost host)
        : host_(std::move(host)), directory_(host_), renewal_(host_) {}

    /// Starts the background work.
    void start();
    /// REQUIRES: the replicas and the network have been stopped, because the work can be waiting for them.
    void stop();

    /// Returns a new token that enrols up to `uses` nodes before `expires_at`, in microseconds since 1970. Like the next
    /// two methods, blocks until this node has applied the change, and fails with 0A000 in byzantine mode and with 57P03
    /// without a leader. Fails with 55000 if the cluster does not hold the CA's key.
    Result<std::string> create_token(std::int64_t expires_at, std::uint32_t uses,
                                     CancelToken& cancel);
    /// Deletes a token, and rejects the nodes that it has enrolled and that are not members yet. Fails with 42704 if there
    /// is no such token.
    Status revoke_token(std::string_view id, CancelToken& cancel);
    /// Stores the private key of the cluster's CA on all nodes. Fails with F0000 if it is another key.
    Status adopt_authority(std::string_view key_pem, CancelToken& cancel);
    /// Returns the tokens in this node's applied state.
    Result<std::vector<JoinToken>> tokens() const;
    /// See PeerDirectory.
    Status check_enrolled(RaftNode node, const std::optional<PublicKey>& key) {
        return directory_.check_enrolled(node, key);
    }

    void received(RaftNode, std::string_view) override {}
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    using Record = std::optional<EnrolmentRecord>;

    Status check_mode() const;
    /// Sends a request to the current leader, which may be this node.
    Result<std::string> ask_leader(const std::string& request, CancelToken& cancel);
    /// Like ask_leader(), but retries after transient errors, and waits until this node has applied the change.
    Status change(EnrolmentRequest kind, std::string_view body, CancelToken& cancel);
    /// On a founder, moves the first record from its file into the replicated state. Returns whether that remains to do.
    Result<bool> finish_founding();

    // --- On the leader
    /// Logs the record as `edit` leaves it. Fails with 57P03 if this node does not lead, or another update is running.
    Status update(const std::function<Status(Record&)>& edit, CancelToken& cancel);
    Status edit(Record& record, EnrolmentRequest kind, std::string_view body) const;
    Result<std::string> enrol(std::string_view request, CancelToken& cancel);
    /// Uses the token up once, unless it has enrolled this key before. Returns the node's number.
    Result<RaftNode> assign_number(EnrolmentRecord& record, JoinToken& token,
                                   const JoinRequest& request) const;
    Result<CertificatePair> authority_with(std::string key_pem) const;

    const EnrolmentHost host_;
    PeerDirectory directory_;
    CertificateRenewal renewal_;
    std::atomic<bool> is_updating_ = false, is_stopping_ = false;
    std::optional<PendingProposal>
        last_update_;  // accessed by the caller that has set is_updating_
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
