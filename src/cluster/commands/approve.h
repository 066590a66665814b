#pragma once

#include "cluster/commands/set_member.h"
#include "cluster/commands/set_replication.h"

namespace aerolith {

/// The canonical description of a change that needs approvals in byzantine mode. Fields that a kind does not use keep
/// their defaults.
struct ClusterChange {
    /// Stored on disk: never change or reuse a value.
    enum class Kind : std::uint8_t {
        kAdmit,
        kMove,  ///< changes the address
        kDrain,
        kResume,
        kDecommission,
        kCancelRemoval,
        kQuarantine,
        kEndQuarantine,
        kLabel,
        kUpgrade,
        kReplicate,
    };

    Kind kind = Kind::kAdmit;
    RaftNode node = 0;
    std::string labels{};  ///< all labels of the node after the change, in text form
    std::string address{};
    PublicKey key{};
    std::uint32_t version = 0;
    ReplicationMode mode{};

    /// Returns the id by which operators name the change: 128 bits of its hash, in hexadecimal. With fewer bits, a faulty
    /// member could find a harmless and a harmful change with one id.
    std::string id() const;
    /// Returns the change in words, such as "quarantine node 2". The result is printable ASCII.
    std::string describe() const;
    bool operator==(const ClusterChange&) const = default;
    void fields(auto& archive) {
        archive(kind, node, labels, address, version, mode);
        for (std::uint8_t& byte : key) archive(byte);
    }
};

/// Records that a member's operator approves a change, or withdraws that approval. Body: the fields in order.
struct Approve {
    static constexpr CommandKind kId = CommandKind::kApprove;

    RaftNode node = 0;
    /// Microseconds since 1970 on the node's clock. It must exceed that of the node's previous entry.
    std::int64_t signed_at = 0;
    /// The number of approved changes that the node has seen made. A later change makes an unlogged entry invalid.
    std::uint64_t changes_made = 0;
    bool withdraws = false;
    ClusterChange change{};
    Ed25519Signature signature{};

    /// Returns the bytes that `node` signs.
    std::string signed_bytes(std::string_view cluster) const;
    void fields(auto& archive) {
        archive(node, signed_at, changes_made, withdraws, change);
        for (std::uint8_t& byte : signature) archive(byte);
    }
    /// Does nothing: approvals exist only in a checked log, where GovernedState records them.
    Status apply(ApplyContext&) const { return {}; }
};

}  // namespace aerolith
