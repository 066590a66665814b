#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

class CancelToken;

/// Enables failpoints, the named places where a test can pause the server. A failpoint is armed
/// while a file with its name exists in `directory`. An empty `directory` disables them, which is
/// the default. REQUIRES: no other thread can reach a failpoint.
void set_failpoint_directory(std::string directory);

/// Returns immediately, without a system call if failpoints are disabled, unless `name` is armed.
/// Otherwise appends one byte to the failpoint's file and waits until that file is deleted, or
/// returns the error of `cancel`. A fiber parks and frees its thread, so hold no mutex.
/// tests/harness/README.md lists the names.
Status failpoint(std::string_view name, CancelToken& cancel);

/// Returns whether `name` is armed, for a failpoint that changes the server's behaviour instead of pausing it.
bool is_failpoint_armed(std::string_view name);

}  // namespace aerolith
