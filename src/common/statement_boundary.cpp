#include "common/statement_boundary.h"

#include <dlfcn.h>
#include <unwind.h>

#include <atomic>
#include <cstdint>
#include <cstring>
#include <exception>
#include <new>

#include "common/catching_library.h"

extern "C" {
// Defined by the linker around the code that aerolith_vital() places in the section vital_text.
extern const char __start_vital_text[] __attribute__((weak));
extern const char __stop_vital_text[] __attribute__((weak));
}

namespace aerolith {
namespace {

/// Reads the exception table of a function (LSDA; "Exception Handling Tables" by Ian Lance Taylor describes it).
class CallSites {
  public:
    explicit CallSites(const std::uint8_t* table) : at_(table) {}

    /// Returns whether an exception is certain to propagate through the call at `call_offset`. To implement noexcept,
    /// GCC omits the call from the table, and Clang gives it a catch-all handler that terminates the process.
    /// With `may_catch`, a catch-all handler counts as propagating.
    bool let_pass(std::uint64_t call_offset, bool may_catch) {
        constexpr std::uint8_t kOmitted = 0xFF;
        if (*at_++ != kOmitted) return false;  // an explicit landing pad base: neither compiler's
        type_encoding_ = *at_++;
        if (type_encoding_ != kOmitted) {
            const std::uint64_t distance = read_uleb();
            types_end_ = at_ + distance;
        }
        const std::uint8_t encoding = *at_++;
        const std::uint64_t length = read_uleb();
        for (const std::uint8_t* end = at_ + length; at_ < end;) {
            const std::uint64_t start = read_number(encoding), size = read_number(encoding);
            read_number(encoding);  // landing pad
            const std::uint64_t action = read_uleb();
            if (call_offset < start) return false;
            if (call_offset < start + size)
                return action == 0 || may_catch || !catches_all(end + action - 1);
        }
        return false;
    }

  private:
    /// Returns whether the chain of actions that begins at `action` has a handler without a type.
    bool catches_all(const std::uint8_t* action) {
        const std::int64_t type_bytes = (type_encoding_ & 0x07) == 0x03 ? 4 : 8;
        for (;;) {
            at_ = action;
            const std::int64_t type = read_sleb();  // 0 for a cleanup
            const std::uint8_t* link = at_;
            const std::int64_t next = read_sleb();
            if (type > 0) {
                at_ = types_end_ - type * type_bytes;
                if (read_number(type_encoding_) == 0) return true;
            }
            if (next == 0) return false;
            action = link + next;
        }
    }
    std::int64_t read_sleb() {
        const std::uint8_t* first = at_;
        const std::uint64_t bits = read_uleb();
        const auto unused = 64 - 7 * (at_ - first);
        return static_cast<std::int64_t>(bits << unused) >> unused;
    }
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
    /// Reads a number in a DW_EH_PE encoding, without extending its sign.
    std::uint64_t read_number(std::uint8_t encoding) {
        switch (encoding & 0x07) {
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
    const std::uint8_t* types_end_ = nullptr;  ///< the type table grows downwards from here
    std::uint8_t type_encoding_ = 0;
};

template <class Function>
std::uintptr_t address(Function* function) {
    return reinterpret_cast<std::uintptr_t>(function);
}

/// The addresses of the library of allow_failures_in_library().
constinit std::atomic<std::uintptr_t> catching_start = 0, catching_end = 0;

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
    const bool may_catch = at < catching_end && at >= catching_start;
    if (table && !CallSites(table).let_pass(at - start, may_catch)) return _URC_END_OF_STACK;
    return _URC_NO_REASON;
}

}  // namespace

void allow_failures_in_library(const void* function) {
    dl_find_object library, server;
    // In a statically linked program, the range would cover the server's own handlers.
    if (_dl_find_object(const_cast<void*>(function), &library) != 0 ||
        _dl_find_object(reinterpret_cast<void*>(&look_at_frame), &server) != 0 ||
        library.dlfo_map_start == server.dlfo_map_start)
        return;
    catching_start = address(library.dlfo_map_start);
    catching_end = address(library.dlfo_map_end);
}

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
