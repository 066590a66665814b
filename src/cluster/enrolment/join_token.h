#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/commands/set_member.h"
#include "cluster/signing/replication_mode.h"

// Join tokens, and the one request and reply in which a new node and a cluster prove that they know the same token.
// Neither sends the token. Both proofs cover the TLS exporter (RFC 9266), so they are worthless on another connection.
// See docs/internals/enrolment.md.
namespace aerolith {

/// The validity of the certificates that a cluster issues itself.
inline constexpr int kNodeCertificateDays = 90;

struct EnrolledNode {
    RaftNode node = 0;
    MemberKey key;

    void fields(auto& archive) { archive(node, key); }
};

/// A token as the cluster stores it. The token cannot be computed from this, and neither can a join request.
struct JoinToken {
    MemberKey request_key;  ///< verifies join requests
    std::string reply_key;  ///< authenticates replies
    /// Microseconds since 1970. `expires_at` is 0 if the token does not expire.
    std::int64_t created_at = 0, expires_at = 0;
    std::uint32_t max_uses = 0;  ///< 0 means no limit
    std::vector<EnrolledNode> nodes{};

    /// Returns the token's public name: 16 hexadecimal digits.
    std::string id() const;
    void fields(auto& archive) {
        archive(request_key, reply_key, created_at, expires_at, max_uses, nodes);
    }
};

/// The replicated state of a cluster whose nodes hold the key of its CA.
struct EnrolmentRecord {
    std::string authority_key_pem;
    RaftNode last_node = 0;  ///< the highest number that an enrolment has assigned
    std::vector<JoinToken> tokens{};

    void fields(auto& archive) { archive(authority_key_pem, last_node, tokens); }
};

/// Returns the applied record, or `nullopt` if the cluster does not hold the key of its CA.
Result<std::optional<EnrolmentRecord>> read_enrolment(MvccStore& store);

/// What a new node sends to each address of --join.
struct JoinRequest {
    MemberKey key;          ///< the node's public key
    bool has_data = false;  ///< as a standalone server
    std::string
        ballot{};  ///< if not empty, the sender wants to found the cluster; see FoundingVote

    void fields(auto& archive) { archive(key, has_data, ballot); }
};

struct SignedJoinRequest {
    std::string token_id, request, signature;

    /// Returns the request. Fails with 28000 unless it was made with `token` for the connection with this binding.
    Result<JoinRequest> verify(const JoinToken& token, std::string_view binding) const;
    void fields(auto& archive) { archive(token_id, request, signature); }
};

/// The reply of a node that belongs to no cluster either.
struct WaitingNode {
    MemberKey key;
    bool has_data = false;
    std::uint32_t expects = 0;  ///< its --expect; 0 if it has none
    std::string ballot{};       ///< the one that it votes for

    void fields(auto& archive) { archive(key, has_data, expects, ballot); }
};

/// The reply of a cluster.
struct NodeAdmission {
    struct Member {
        RaftNode node = 0;
        std::string address;

        void fields(auto& archive) { archive(node, address); }
    };

    std::string authority_pem, certificate_pem;
    Replication replication;
    std::vector<Member> members{};
    std::vector<EnrolledNode> keys{};  ///< of the members

    void fields(auto& archive) {
        archive(authority_pem, certificate_pem, replication.mode, replication.changes,
                replication.first, members, keys);
    }
};

/// Exactly one member is set.
struct JoinReply {
    std::optional<WaitingNode> waiting{};
    std::optional<NodeAdmission> admission{};

    /// Returns the encoded reply, authenticated with `token` for the connection with this binding.
    std::string seal(const JoinToken& token, std::string_view binding) const;
    void fields(auto& archive) { archive(waiting, admission); }
};

/// The secrets that are derived from a token. Thread-safe.
class JoinSecret {
  public:
    /// Returns a new token with 192 random bits.
    static std::string generate();
    /// Fails with 22023 if the token is too short or too uniform. An impostor can test guesses offline.
    static Result<JoinSecret> derive(std::string_view token);

    /// Returns the stored form, without limits.
    JoinToken stored() const { return {{request_key_.public_key()}, reply_key_}; }
    /// Returns the encoded SignedJoinRequest for the connection with this binding.
    std::string sign(const JoinRequest& request, std::string_view binding) const;
    /// Decodes the result of JoinReply::seal(). Fails with 08P01 unless the peer knows the token.
    Result<JoinReply> open(std::string_view reply, std::string_view binding) const;

  private:
    JoinSecret(const SigningKey& request_key, std::string reply_key)
        : request_key_(request_key), reply_key_(std::move(reply_key)) {}

    SigningKey request_key_;
    std::string reply_key_;
};

}  // namespace aerolith
