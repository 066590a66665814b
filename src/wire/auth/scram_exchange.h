#pragma once

#include <string>
#include <string_view>

#include "wire/peer.h"

namespace aerolith {

/// Runs the SCRAM-SHA-256 SASL exchange. Returns false if the password is wrong. An unknown role, or one without a
/// SCRAM verifier, goes through the same messages and fails at the end, so that clients cannot learn which roles exist.
Result<bool> exchange_scram(Peer& peer, std::string_view user, const std::string& verifier,
                            std::string_view mock_secret);

}  // namespace aerolith
