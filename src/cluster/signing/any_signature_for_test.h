#pragma once

#include "cluster/signing/signing_member.h"

namespace aerolith::testing {

/// Accepts every signature, as if a faulty member had signed whatever a test logs in its name.
class AnySignature final : public Signatures {
  public:
    static SigningOptions options() { return {.signatures = std::make_shared<AnySignature>()}; }

    Ed25519Signature sign(std::string_view) const override { return {}; }
    PublicKey own_key() const override { return {}; }
    bool verify(const PublicKey&, std::string_view, const Ed25519Signature&) const override {
        return true;
    }
    bool is_of(RaftNode, std::string_view, const Ed25519Signature&) const override { return true; }
};

}  // namespace aerolith::testing
