#include "cluster/commands/approve.h"

#include <algorithm>

#include "cluster/membership/node_labels.h"
#include "security/digest.h"

namespace aerolith {

std::string ClusterChange::id() const {
    constexpr std::size_t kBytes = 16;
    const Digest hash = digest_of(encode_fields(*this));
    return to_hex(bytes_of(hash).substr(0, kBytes));
}

static std::string words_for_change(const ClusterChange& change) {
    using enum ClusterChange::Kind;
    const RaftNode node = change.node;
    switch (change.kind) {
        case kAdmit: {
            // The fingerprint is that of the key's SubjectPublicKeyInfo (RFC 8410), which OpenSSL can compute.
            std::string encoded("\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00", 12);
            encoded.append(change.key.begin(), change.key.end());
            const Digest fingerprint = digest_of(encoded);
            const RaftNode old = replaced_node(change.labels);
            return fmt::format("{} node {} at {} with labels \"{}\" and key {}",
                               old ? fmt::format("replace node {} by", old) : "admit", node,
                               change.address, change.labels, to_hex(bytes_of(fingerprint)));
        }
        case kMove:
            return fmt::format("move node {} to {}", node, change.address);
        case kDrain:
            return fmt::format("drain node {}", node);
        case kResume:
            return fmt::format("resume node {}", node);
        case kDecommission:
            return fmt::format("remove node {}", node);
        case kCancelRemoval:
            return fmt::format("cancel the removal of node {}", node);
        case kQuarantine:
            return fmt::format("quarantine node {}", node);
        case kEndQuarantine:
            return fmt::format("end the quarantine of node {}", node);
        case kLabel:
            return fmt::format("set the labels of node {} to \"{}\"", node, change.labels);
        case kUpgrade:
            return fmt::format("upgrade the cluster to version {}", change.version);
        case kReplicate:
            return fmt::format("set the replication mode to {}", name_of(change.mode));
    }
    UNREACHABLE();
}

// A faulty member chooses the text, so it must not contain control sequences for the operator's terminal.
std::string ClusterChange::describe() const {
    std::string words = words_for_change(*this);
    std::ranges::replace_if(
        words, [](char c) { return c < ' ' || c > '~'; }, '?');
    return words;
}

std::string Approve::signed_bytes(std::string_view cluster) const {
    return encode_fields(std::string_view("aerolith approval"), cluster, node, signed_at,
                         changes_made, withdraws, change);
}

}  // namespace aerolith
