#pragma once

#include <string>
#include <string_view>

#include "wire/peer.h"

namespace aerolith {

/// Runs the SCRAM-SHA-256 SASL exchange. Returns false if the password is wrong. An unknown role, or one without a
/// SCRAM verifier, goes through the same messages and fails at the end, so that clients cannot learn which roles exist.
/// The caller must send `last_message` if it admits the client: that message reveals that the password is right.
Result<bool> exchange_scram(Peer& peer, std::string_view user, const std::string& verifier,
                            std::string_view mock_secret, std::string& last_message);
/// Returns the error 08006 for a client that disconnects instead of answering, as psql does to prompt for a password.
Error peer_gone();

}  // namespace aerolith
