#pragma once

#include "cluster/commands/change_ownership.h"
#include "cluster/signing/signing_member.h"

// The signatures that justify the steps of a handover in byzantine mode; see docs/internals/byzantine-groups.md.
namespace aerolith {

/// Returns the hash of the rows of a handover.
std::string digest_of_versions(const std::vector<SpanVersions::Version>& versions);

/// Returns the bytes that a member of `step.from` signs to confirm the release of `keys`. `horizon` is the signer's.
std::string signed_release(std::string_view cluster, std::uint64_t recipient, const SpanSet& keys,
                           const HandoverStep& step, Timestamp horizon);
/// Returns the bytes that a member of `recipient` signs to confirm the adoption of the handover `count` of `from`.
std::string signed_adoption(std::string_view cluster, std::uint64_t recipient, std::uint64_t from,
                            std::uint64_t count);

/// Returns whether this node's replica of the system group justifies the step of an entry of `group`, which for adoptions
/// and erasures takes f + 1 signatures. With `may_be_old`, also accepts removed signers and finished repairs. An error
/// means that the store has failed. REQUIRES: `change.step` is set.
Result<bool> is_justified_handover(MvccStore& store, const SigningOptions& signing,
                                   std::uint64_t group, const ChangeOwnership& change,
                                   bool may_be_old = false);

}  // namespace aerolith
