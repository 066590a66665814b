#pragma once

#include <functional>
#include <string_view>

#include "common/result.h"
#include "runtime/clock.h"

namespace aerolith::migrate {

/// Makes SIGINT, SIGTERM and SIGHUP fail the next check_interrupt(), so that the caller can undo its work. The same
/// signal a second time ends the process.
void catch_interrupts();

/// Fails with 57014, once for each signal that was caught.
Status check_interrupt();

/// Calls `condition` at growing intervals until it returns true or fails. Fails with 55P03 and the message "timed out
/// waiting for <event>" after `deadline`.
Status poll_until(std::string_view event, Deadline deadline,
                  const std::function<Result<bool>()>& condition);

}  // namespace aerolith::migrate
