#pragma once

#include "common/result.h"

namespace aerolith {

/// Prints the message, detail, context and hint of a failed command to standard error.
void report_failure(const Error& error);

/// Reports the failure of a command, if any, and returns the exit code of the program.
int report_outcome(const Status& outcome);

}  // namespace aerolith
