#pragma once

#include <array>
#include <map>
#include <mutex>
#include <optional>
#include <shared_mutex>

#include "cluster/raft/raft_types.h"
#include "security/ed25519.h"

namespace aerolith {

/// This node's signature, and the judgement over others'. Thread-safe.
class Signatures {
  public:
    virtual ~Signatures() = default;
    virtual Ed25519Signature sign(std::string_view bytes) const = 0;
    /// In PEM form, of a node that is known; empty when there is none.
    virtual std::string certificate_of(RaftNode) const { return {}; }
    /// False too for a node whose key is not known (yet).
    virtual bool is_of(RaftNode node, std::string_view bytes,
                       const Ed25519Signature& signature) const = 0;
};

/// Ed25519, by the keys of the nodes' certificates. What was found genuine lately is known: members
/// sign several statements in one go.
class NodeSignatures final : public Signatures {
  public:
    explicit NodeSignatures(const SigningKey& own, std::map<RaftNode, PublicKey> keys = {})
        : own_(own), keys_(std::move(keys)) {}

    /// A node has shown a certificate of the cluster's authority with this key.
    void learn(RaftNode node, const PublicKey& key, std::string certificate_pem);
    std::optional<PublicKey> key_of(RaftNode node) const;
    /// Empty when it is not known.
    std::string certificate_of(RaftNode node) const override;

    Ed25519Signature sign(std::string_view bytes) const override { return own_.sign(bytes); }
    bool is_of(RaftNode node, std::string_view bytes,
               const Ed25519Signature& signature) const override;

  private:
    struct Genuine {
        PublicKey key{};
        Ed25519Signature signature{};
        std::string bytes;
        bool operator==(const Genuine&) const = default;
    };
    static constexpr std::size_t kRemembered = 64;
    Genuine& place_of(const Ed25519Signature& signature) const {
        return genuine_[signature[0] % kRemembered];
    }

    SigningKey own_;
    mutable std::shared_mutex mutex_;
    std::map<RaftNode, PublicKey> keys_;
    std::map<RaftNode, std::string> certificates_;
    mutable std::mutex genuine_mutex_;
    mutable std::array<Genuine, kRemembered> genuine_;
};

}  // namespace aerolith
