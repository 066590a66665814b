#pragma once

namespace aerolith {

/// Lets a statement be cancelled, paused or refused memory inside a C++ library whose C interface catches every
/// exception, which can_end_statement() otherwise forbids. `function` is any address in the shared object with that
/// interface. The library must be exception-safe. Its caller must take the StatementFailure from
/// std::current_exception() in the library's error callback, and throw it again once the call has returned.
/// Supports one library. Thread-safe.
void allow_failures_in_library(const void* function);

}  // namespace aerolith
