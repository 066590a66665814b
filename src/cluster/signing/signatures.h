#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <vector>

#include "cluster/raft/raft_types.h"
#include "security/ed25519.h"

namespace aerolith {

/// Signs with this node's key and verifies the signatures of other nodes. Thread-safe.
class Signatures {
  public:
    virtual ~Signatures() = default;
    virtual Ed25519Signature sign(std::string_view bytes) const = 0;
    /// Like sign(), for a signature that this node will soon pass to verify(), which is then cheap.
    virtual Ed25519Signature sign_and_cache(std::string_view bytes) const { return sign(bytes); }
    /// Returns the public key that verifies the results of sign().
    virtual PublicKey own_key() const = 0;
    /// Returns whether `signature` is a signature of `bytes` under `key`. Unlike is_of(), the result is the same on
    /// every node, so replicas may use it while they apply an entry; see member_keys.h.
    virtual bool verify(const PublicKey& key, std::string_view bytes,
                        const Ed25519Signature& signature) const = 0;
    /// Returns the node's X.509 certificate as PEM, or an empty string if it is not known.
    virtual std::string certificate_of(RaftNode) const { return {}; }
    /// Offers the X.509 certificate of a node that may never connect again. It may come from an untrusted source.
    virtual void offer_certificate(RaftNode, const std::string&) const {}
    /// Returns whether `signature` is the node's signature of `bytes`. Returns false if its key is not known yet.
    virtual bool is_of(RaftNode node, std::string_view bytes,
                       const Ed25519Signature& signature) const = 0;
};

/// Implements Signatures with Ed25519 and the keys of the nodes' X.509 certificates. Caches recent successful
/// verifications, because several attestations share one signature, and a leader verifies each commit twice.
class NodeSignatures final : public Signatures {
  public:
    /// `authority_pem` is the certificate of the cluster's CA, which only offer_certificate() needs.
    explicit NodeSignatures(const SigningKey& own, std::map<RaftNode, PublicKey> keys = {},
                            std::string authority_pem = {})
        : own_(own), authority_pem_(std::move(authority_pem)), keys_(std::move(keys)) {}

    /// Records a node's key and certificate. The caller must have verified them against the cluster's authority.
    /// Does nothing if another key is pinned for the node.
    void learn(RaftNode node, const PublicKey& key, std::string certificate_pem);
    /// Replaces the pinned keys, and discards the learned keys and certificates that differ from them.
    void pin(std::map<RaftNode, PublicKey> keys);
    std::optional<PublicKey> key_of(RaftNode node) const;
    std::string certificate_of(RaftNode node) const override;
    /// Learns the certificate if the node's key is pinned but not learned, and the CA has certified that key.
    void offer_certificate(RaftNode node, const std::string& pem) const override;

    Ed25519Signature sign(std::string_view bytes) const override { return own_.sign(bytes); }
    Ed25519Signature sign_and_cache(std::string_view bytes) const override;
    PublicKey own_key() const override { return own_.public_key(); }
    bool verify(const PublicKey& key, std::string_view bytes,
                const Ed25519Signature& signature) const override;
    bool is_of(RaftNode node, std::string_view bytes,
               const Ed25519Signature& signature) const override;

  private:
    struct Genuine {
        PublicKey key{};
        Ed25519Signature signature{};
        std::string bytes;
        bool operator==(const Genuine&) const = default;
    };
    static constexpr std::size_t kRemembered = 1024;
    Genuine& place_of(const Ed25519Signature& signature) const {
        return genuine_[(signature[0] + 256u * signature[1]) % kRemembered];
    }

    SigningKey own_;
    std::string authority_pem_;
    mutable std::shared_mutex mutex_;
    std::map<RaftNode, PublicKey> pinned_;
    mutable std::map<RaftNode, PublicKey> keys_;
    mutable std::map<RaftNode, std::string> certificates_;
    mutable std::mutex genuine_mutex_;
    mutable std::vector<Genuine> genuine_ = std::vector<Genuine>(kRemembered);
};

}  // namespace aerolith
