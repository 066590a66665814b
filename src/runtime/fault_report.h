#pragma once

namespace aerolith {

/// Installs handlers for fatal signals (SIGSEGV, SIGABRT and others) that print the running statement and a backtrace
/// to standard error; `./dev backtrace` symbolizes it. A stack overflow aborts only the statement instead, provided
/// that the statement reaches an abort point before the stack reserve runs out.
void report_faults();

/// Gives the calling thread an alternate signal stack, so that handlers can run after a stack overflow.
void use_signal_stack();

}  // namespace aerolith
