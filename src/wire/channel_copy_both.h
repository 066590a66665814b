#pragma once

#include <memory>

#include "session/copy_both.h"
#include "wire/channel.h"

namespace aerolith {

/// Returns the CopyBoth mode of a replication connection. `channel` must outlive the result.
std::unique_ptr<CopyBoth> make_copy_both(Channel& channel);

}  // namespace aerolith
