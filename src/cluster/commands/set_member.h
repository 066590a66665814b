#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"
#include "security/ed25519.h"

namespace aerolith {

/// A node's public key as a field of a log entry, a request or a stored record.
struct MemberKey {
    PublicKey bytes{};

    void fields(auto& archive) {
        for (std::uint8_t& byte : bytes) archive(byte);
    }
};

/// Records the peer address and the public key of a cluster member. An empty address marks the node as removed; that
/// record is kept so that its id is never reused. Body: the fields in order.
struct SetMember {
    static constexpr CommandKind kId = CommandKind::kSetMember;

    std::uint64_t node = 0;
    std::string_view address;
    std::optional<MemberKey> key{};  ///< `nullopt` leaves the recorded key unchanged

    void fields(auto& archive) { archive(node, address, key); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::member(node), address);
        if (key) context.put_state(state_names::member_key(node), encode_fields(*key));
        return {};
    }
};

}  // namespace aerolith
