#pragma once

namespace aerolith {

/// Reports a failed assertion: aborts the running statement with XX000 and the source location, or aborts the process.
///
/// Only the statement is aborted where the failure cannot affect other sessions: in the parser, planner, functions,
/// executor and session, on the fibers and threads that run the statement. The process is aborted where continuing
/// could lose or corrupt shared state: in storage, txn, cluster and runtime, in a vital() critical section, in noexcept
/// code, and on the node's background threads. See common/statement_boundary.h.
[[noreturn]] void assertion_failed(const char* condition, const char* file, int line);

namespace detail {
extern const bool kDebugAsserts;
}

/// Returns whether DEBUG_ASSERT evaluates its condition: whether the process started with the environment variable
/// AEROLITH_DEBUG_ASSERTS=1. May return false during static initialization.
inline bool debug_asserts_enabled() {
    return detail::kDebugAsserts;
}

}  // namespace aerolith

/// Checks an internal invariant, also in release builds. User input must never be able to violate one.
#define ASSERT(condition)                                                 \
    do {                                                                  \
        if (!(condition)) [[unlikely]]                                    \
            ::aerolith::assertion_failed(#condition, __FILE__, __LINE__); \
    } while (false)
#define UNREACHABLE() ::aerolith::assertion_failed("unreachable", __FILE__, __LINE__)

/// An ASSERT for documented preconditions and expensive checks. Every build contains it, and every test enables it; see
/// debug_asserts_enabled(). The program must not depend on side effects of the condition.
#define DEBUG_ASSERT(...)                                                                       \
    do {                                                                                        \
        if (::aerolith::debug_asserts_enabled()) [[unlikely]] {                                 \
            if (!(__VA_ARGS__)) ::aerolith::assertion_failed(#__VA_ARGS__, __FILE__, __LINE__); \
        }                                                                                       \
    } while (false)
