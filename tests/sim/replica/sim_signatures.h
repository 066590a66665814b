#pragma once

#include "cluster/signing/signatures.h"
#include "common/bytes.h"

namespace aerolith::sim {

/// Fast fake signatures: a hash that includes the signer's ID. Simulated nodes can sign only through their
/// own instance. Ed25519 is tested separately.
class SimSignatures : public Signatures {
  public:
    explicit SimSignatures(RaftNode self) : self_(self) {}

    /// Returns the node's public key, which begins with its ID.
    static PublicKey key_of(RaftNode node) {
        PublicKey key{};
        store_little(reinterpret_cast<char*>(key.data()), node);
        return key;
    }

    Ed25519Signature sign(std::string_view bytes) const override { return of(self_, bytes); }
    PublicKey own_key() const override { return key_of(self_); }
    bool verify(const PublicKey& key, std::string_view bytes,
                const Ed25519Signature& signature) const override {
        return is_of(load_little<RaftNode>(reinterpret_cast<const char*>(key.data())), bytes,
                     signature);
    }
    bool is_of(RaftNode node, std::string_view bytes,
               const Ed25519Signature& signature) const override {
        return of(node, bytes) == signature;
    }

  private:
    static Ed25519Signature of(RaftNode node, std::string_view bytes) {
        std::string all;
        append_little(all, node);
        all.append(bytes);
        Ed25519Signature signature{};
        std::ranges::copy(digest_of(all), signature.begin());
        return signature;
    }

    RaftNode self_;
};

}  // namespace aerolith::sim
