#pragma once

#include "common/error.h"

namespace aerolith {

/// Prints the message, detail, context and hint of a failed command to standard error.
void report_failure(const Error& error);

}  // namespace aerolith
