#include "runtime/fault_report.h"

#include <execinfo.h>
#include <signal.h>
#include <ucontext.h>
#include <unistd.h>

#include <cstring>
#include <memory>
#include <string_view>

#include "common/statement_meter.h"
#include "runtime/fiber.h"

namespace aerolith {
namespace {

// A sanitizer reports faults itself, but a statement that overflows its stack must still recover.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kIsSanitized = true;
#else
constexpr bool kIsSanitized = false;
#endif

struct sigaction sanitizer_action {};

void write_text(std::string_view text) {
    (void)!write(STDERR_FILENO, text.data(), text.size());
}

/// Cuts a statement that may have a credential before its first literal. A signal handler cannot run the lexer.
std::string_view before_credentials(std::string_view text) {
    for (const std::string_view word : {"password", "subscription", "changefeed", "master_key"})
        for (std::size_t at = 0; at + word.size() <= text.size(); ++at)
            if (strncasecmp(&text[at], word.data(), word.size()) == 0)
                return text.substr(0, text.find_first_of("'$"));
    return text;
}

void write_statement() {
    const StatementUse* use = StatementMeter::running_use();
    if (!use || use->text.empty()) return;
    constexpr std::size_t kMax = 4096;
    write_text(" in: ");
    write_text(before_credentials(use->text.substr(0, kMax)));
}

constexpr int kMaxFrames = 64;

/// Walks the stack using frame pointers, which all our code keeps. backtrace() stops at a call to an invalid address.
int frames_of(const ucontext_t& context, void** frames) {
#if defined(__x86_64__)
    const auto registers = context.uc_mcontext.gregs;
    const auto stack = static_cast<std::uintptr_t>(registers[REG_RSP]);
    auto frame = static_cast<std::uintptr_t>(registers[REG_RBP]);
    frames[0] = registers[REG_RIP] != 0 ? reinterpret_cast<void*>(registers[REG_RIP])
                                        : *reinterpret_cast<void**>(stack);
#elif defined(__aarch64__)
    const mcontext_t& registers = context.uc_mcontext;
    const std::uintptr_t stack = registers.sp;
    std::uintptr_t frame = registers.regs[29];
    frames[0] = reinterpret_cast<void*>(registers.pc != 0 ? registers.pc : registers.regs[30]);
#else
#error "unsupported processor architecture"
#endif
    int count = 1;
    std::uintptr_t below = stack - 1;
    while (count < kMaxFrames && frame > below && frame < stack + Fiber::kStackBytes &&
           frame % sizeof(void*) == 0) {
        auto* const saved = reinterpret_cast<std::uintptr_t*>(frame);
        frames[count++] = reinterpret_cast<void*>(saved[1]);
        below = std::exchange(frame, saved[0]);
    }
    return count;
}

/// Calls only async-signal-safe functions.
void on_fault(int signal, siginfo_t* info, void* context) {
    Fiber* fiber = Fiber::current();
    if (signal == SIGSEGV && fiber && StatementMeter::running_use() &&
        fiber->open_reserve(info->si_addr)) {
        StatementMeter::report_overflow();
        return;
    }
    if (kIsSanitized) {
        sigaction(signal, &sanitizer_action, nullptr);  // The instruction faults again.
        return;
    }
    write_text("PANIC: ");
    write_text(sigdescr_np(signal));
    write_statement();
    write_text("\n");
    constexpr int kHandler = 2;  // frames of the handler and its caller
    void* frames[kMaxFrames];
    int count = backtrace(frames, kMaxFrames);
    if (count <= kHandler) count = frames_of(*static_cast<ucontext_t*>(context), frames);
    backtrace_symbols_fd(frames, count, STDERR_FILENO);
    // The instruction faults again and produces the usual core dump.
    ::signal(signal, SIG_DFL);
    if (signal == SIGABRT) raise(SIGABRT);
}

class SignalStack {
  public:
    SignalStack() {
        stack_t stack{};
        stack.ss_sp = memory_.get();
        stack.ss_size = kBytes;
        sigaltstack(&stack, nullptr);
    }
    ~SignalStack() {
        stack_t none{};
        none.ss_flags = SS_DISABLE;
        sigaltstack(&none, nullptr);
    }

  private:
    static constexpr std::size_t kBytes = 64 * 1024;
    std::unique_ptr<char[]> memory_{new char[kBytes]};
};

}  // namespace

void report_faults() {
    void* frame = nullptr;
    backtrace(&frame, 1);  // loads the unwinder now: a handler must not
    struct sigaction action {};
    action.sa_sigaction = on_fault;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    if (kIsSanitized) {
        sigaction(SIGSEGV, &action, &sanitizer_action);
        return;
    }
    for (int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT})
        sigaction(signal, &action, nullptr);
}

void use_signal_stack() {
#if !defined(__SANITIZE_ADDRESS__)  // ASan gives each thread a signal stack.
    thread_local const SignalStack stack;
    (void)stack;
#endif
}

}  // namespace aerolith
