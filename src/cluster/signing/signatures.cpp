#include "cluster/signing/signatures.h"

#include "security/cluster_certificate.h"

namespace aerolith {

void NodeSignatures::learn(RaftNode node, const PublicKey& key, std::string certificate_pem) {
    std::unique_lock lock(mutex_);
    if (const auto pin = pinned_.find(node); pin != pinned_.end() && pin->second != key) return;
    keys_[node] = key;
    certificates_[node] = std::move(certificate_pem);
}

void NodeSignatures::pin(std::map<RaftNode, PublicKey> keys) {
    std::unique_lock lock(mutex_);
    pinned_ = std::move(keys);
    for (const auto& [node, key] : pinned_) {
        const auto learned = keys_.find(node);
        if (learned == keys_.end() || learned->second == key) continue;
        keys_.erase(learned);
        certificates_.erase(node);
    }
}

std::string NodeSignatures::certificate_of(RaftNode node) const {
    std::shared_lock lock(mutex_);
    const auto found = certificates_.find(node);
    return found == certificates_.end() ? "" : found->second;
}

void NodeSignatures::offer_certificate(RaftNode node, const std::string& pem) const {
    if (key_of(node)) return;
    const Result<NodeCertificate> certificate = read_node_certificate(pem, authority_pem_);
    std::unique_lock lock(mutex_);
    const auto pin = pinned_.find(node);
    if (!certificate.ok() || certificate->node != node || pin == pinned_.end() ||
        pin->second != certificate->key)
        return;
    keys_[node] = certificate->key;
    certificates_[node] = pem;
}

std::optional<PublicKey> NodeSignatures::key_of(RaftNode node) const {
    std::shared_lock lock(mutex_);
    const auto found = keys_.find(node);
    if (found == keys_.end()) return std::nullopt;
    return found->second;
}

bool NodeSignatures::is_of(RaftNode node, std::string_view bytes,
                           const Ed25519Signature& signature) const {
    const std::optional<PublicKey> key = key_of(node);
    return key && verify(*key, bytes, signature);
}

Ed25519Signature NodeSignatures::sign_and_cache(std::string_view bytes) const {
    const Ed25519Signature signature = sign(bytes);
    std::lock_guard lock(genuine_mutex_);
    place_of(signature) = {own_key(), signature, std::string(bytes)};
    return signature;
}

bool NodeSignatures::verify(const PublicKey& key, std::string_view bytes,
                            const Ed25519Signature& signature) const {
    Genuine claimed{key, signature, std::string(bytes)};
    {
        std::lock_guard lock(genuine_mutex_);
        if (place_of(signature) == claimed) return true;
    }
    if (!is_signed_by(key, bytes, signature)) return false;
    std::lock_guard lock(genuine_mutex_);
    place_of(signature) = std::move(claimed);
    return true;
}

}  // namespace aerolith
