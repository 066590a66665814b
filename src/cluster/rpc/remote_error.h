#pragma once

#include "common/error.h"
#include "envelope.pb.h"

namespace aerolith {

/// Converts an error for sending in a response. Each string is truncated to 1 MB.
proto::Failure encode_remote_error(const Error& error);
/// Converts an error received from a peer. An unknown SQLSTATE becomes XX000.
Error decode_remote_error(const proto::Failure& failure);

}  // namespace aerolith
