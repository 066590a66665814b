#pragma once

#include "plpgsql/program.h"

namespace aerolith::plpgsql {

/// A scope that puts a running routine, or a statement of one, on FunctionSql::call_stack.
class CallFrame {
  public:
    explicit CallFrame(const Activation& function, const EmbeddedSql* statement = nullptr)
        : function_(function),
          statement_(statement),
          outer_(std::exchange(function.sql.call_stack, this)) {}
    ~CallFrame() { function_.sql.call_stack = outer_; }
    CallFrame(const CallFrame&) = delete;
    CallFrame& operator=(const CallFrame&) = delete;

    /// Returns the CONTEXT lines of `function` at `step` and of its callers, innermost first.
    static std::string trace(const Activation& function, const Step* step) {
        std::string lines = function.context_line(step);
        for (const CallFrame* frame = function.sql.call_stack; frame; frame = frame->outer_) {
            const Activation& caller = frame->function_;
            if (&caller == &function || (frame->statement_ && !caller.program.is_procedural))
                continue;
            lines += '\n';
            lines += frame->statement_ ? frame->statement_->context_line()
                                       : caller.context_line(caller.current);
        }
        return lines;
    }

  private:
    const Activation& function_;
    const EmbeddedSql* statement_;
    const CallFrame* outer_;
};

}  // namespace aerolith::plpgsql
