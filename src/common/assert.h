#pragma once

namespace aerolith {

/// Ends the running statement with XX000 and the place, or the process.
///
/// A statement ends where only that statement can be wrong: in parser, planner, functions, executor
/// and session, on the fibers and threads that work for it. The process ends where going on could
/// lose or spoil what others have: in storage, txn, cluster and runtime, in what is marked vital()
/// or noexcept, and on threads of the node's own (common/statement_boundary.h).
[[noreturn]] void assertion_failed(const char* condition, const char* file, int line);

/// Whether DEBUG_ASSERT evaluates its condition.
#ifdef AEROLITH_DEBUG_ASSERTS
inline constexpr bool kDebugAsserts = true;
#else
inline constexpr bool kDebugAsserts = false;
#endif

}  // namespace aerolith

/// An invariant of our own code; stays on in release builds. Input of users never reaches one.
#define ASSERT(condition)                                                 \
    do {                                                                  \
        if (!(condition)) [[unlikely]]                                    \
            ::aerolith::assertion_failed(#condition, __FILE__, __LINE__); \
    } while (false)
#define UNREACHABLE() ::aerolith::assertion_failed("unreachable", __FILE__, __LINE__)

/// An ASSERT for debug and sanitizer builds, used for documented preconditions and expensive checks. Other builds
/// type-check the condition without evaluating it, so the program must not depend on its side effects.
#define DEBUG_ASSERT(...)                                                   \
    do {                                                                    \
        if (::aerolith::kDebugAsserts && !(__VA_ARGS__))                    \
            ::aerolith::assertion_failed(#__VA_ARGS__, __FILE__, __LINE__); \
    } while (false)
