#pragma once

namespace aerolith {

/// Installs handlers for fatal signals (SIGSEGV, SIGABRT and others) that print the running statement and a backtrace
/// to standard error; `./dev backtrace` symbolizes it. A stack overflow aborts only the statement instead, provided
/// that the statement reaches a point where it can be aborted (such as an allocation) before it has also used up the
/// reserve area below its stack.
void report_faults();

/// Gives the calling thread an alternate signal stack, so that handlers can run after a stack overflow.
void use_signal_stack();

}  // namespace aerolith
