#pragma once

#include <cstdint>

namespace aerolith {

/// Limits the recursion of the parser and the tree builder by stack usage, like PostgreSQL's max_stack_depth. The limit
/// is only kBudget bytes of a statement's 4 MB fiber stack, because ANTLR's prediction needs additional stack space.
class StackGuard {
  public:
    static constexpr std::uintptr_t kBudget = 1024 * 1024;

    StackGuard() = default;
    /// Returns a guard that measures stack usage from the caller's frame.
    static StackGuard here() {
        StackGuard guard;
        guard.limit_ = address() - kBudget;
        return guard;
    }
    bool exceeded() const { return address() < limit_; }
    /// Throws a ParseFailure with 54001 (stack depth limit exceeded).
    [[noreturn]] static void fail();

  private:
    [[gnu::always_inline]] static std::uintptr_t address() {
        return reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    }
    std::uintptr_t limit_ = 0;
};

}  // namespace aerolith
