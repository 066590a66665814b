#include "common/statement_boundary.h"

#include <unwind.h>

#include <cstdint>
#include <cstring>
#include <exception>
#include <new>

extern "C" {
// Defined by the linker around the code that aerolith_vital() places in the section vital_text.
extern const char __start_vital_text[] __attribute__((weak));
extern const char __stop_vital_text[] __attribute__((weak));
}

namespace aerolith {
namespace {

/// Reads the exception table that GCC makes for a function (LSDA; "Exception Handling Tables" by
/// Ian Lance Taylor describes it).
class CallSites {
  public:
    explicit CallSites(const std::uint8_t* table) : at_(table) {}

    /// Returns whether an exception can propagate through the call at `call_offset`. The C++ runtime terminates the
    /// process if the table does not list the call, which is how noexcept is implemented.
    bool let_pass(std::uint64_t call_offset) {
        constexpr std::uint8_t kOmitted = 0xFF;
        if (*at_++ != kOmitted) return false;  // explicit landing pad base: not GCC's
        if (*at_++ != kOmitted) read_uleb();
        encoding_ = *at_++;
        const std::uint64_t length = read_uleb();
        for (const std::uint8_t* end = at_ + length; at_ < end;) {
            const std::uint64_t start = read_number(), size = read_number();
            read_number();  // landing pad
            read_uleb();    // action
            if (call_offset < start) return false;
            if (call_offset < start + size) return true;
        }
        return false;
    }

  private:
    std::uint64_t read_uleb() {
        std::uint64_t value = 0;
        for (int shift = 0;; shift += 7) {
            const std::uint8_t byte = *at_++;
            value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
            if (byte < 0x80) return value;
        }
    }
    template <class T>
    std::uint64_t read_fixed() {
        T value;
        std::memcpy(&value, at_, sizeof value);
        at_ += sizeof value;
        return value;
    }
    std::uint64_t read_number() {
        switch (encoding_ & 0x0F) {
            case 0x01:
                return read_uleb();
            case 0x02:
                return read_fixed<std::uint16_t>();
            case 0x03:
                return read_fixed<std::uint32_t>();
            default:
                return read_fixed<std::uint64_t>();
        }
    }

    const std::uint8_t* at_;
    std::uint8_t encoding_ = 0;
};

template <class Function>
std::uintptr_t address(Function* function) {
    return reinterpret_cast<std::uintptr_t>(function);
}

_Unwind_Reason_Code look_at_frame(_Unwind_Context* frame, void* found) {
    const std::uintptr_t start = _Unwind_GetRegionStart(frame);
    if (start == address(&detail::run_guarded)) {
        *static_cast<bool*>(found) = true;
        return _URC_END_OF_STACK;
    }
    if (start == address(&detail::run_vital)) return _URC_END_OF_STACK;
    int is_exact = 0;
    const std::uintptr_t at = _Unwind_GetIPInfo(frame, &is_exact) - (is_exact ? 0 : 1);
    if (at >= address(__start_vital_text) && at < address(__stop_vital_text))
        return _URC_END_OF_STACK;
    const auto* table = static_cast<const std::uint8_t*>(_Unwind_GetLanguageSpecificData(frame));
    if (table && !CallSites(table).let_pass(at - start)) return _URC_END_OF_STACK;
    return _URC_NO_REASON;
}

}  // namespace

bool can_end_statement() {
    bool found = false;
    _Unwind_Backtrace(look_at_frame, &found);
    return found;
}

namespace detail {

[[gnu::noinline]] void run_vital(void (*body)(void*), void* argument) {
    body(argument);
    asm volatile("");  // prevents a tail call: this frame must stay on the stack
}

[[gnu::noinline]] std::optional<Error> run_guarded(void (*body)(void*), void* argument) {
    try {
        body(argument);
        return {};
    } catch (StatementFailure& failure) {
        return std::move(failure.error);
    } catch (const std::bad_alloc&) {
        return Error(SqlState::kOutOfMemory, "out of memory");
    } catch (const std::exception& failure) {
        return error(SqlState::kInternalError, "internal error: {}", failure.what());
    }
}

}  // namespace detail
}  // namespace aerolith
