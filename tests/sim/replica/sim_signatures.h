#pragma once

#include "cluster/signing/signatures.h"
#include "common/bytes.h"

namespace aerolith::sim {

/// Fast fake signatures: a hash that includes the signer's ID. Simulated nodes can sign only through their
/// own instance. Ed25519 is tested separately.
class SimSignatures final : public Signatures {
  public:
    explicit SimSignatures(RaftNode self) : self_(self) {}

    Ed25519Signature sign(std::string_view bytes) const override { return of(self_, bytes); }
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
