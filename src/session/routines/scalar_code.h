#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

class FunctionSql;

/// An expression over integers and truth values alone, as loops count and test: steps of a stack
/// machine, without the vectors that others are computed in. Immutable.
class ScalarCode {
  public:
    /// Null: something else is in it. The expression outlives it.
    static std::shared_ptr<const ScalarCode> compile(const Expr& expr);

    /// Into `into`, which may be one of the variables. The same errors as the functions that it
    /// stands for: 22003, 22012.
    Status evaluate(const std::vector<Value>& variables, FunctionSql& sql, Value& into) const;
    Type type() const { return type_; }
    bool calls_routines() const { return calls_routines_; }

  private:
    enum class Op : std::uint8_t {
        kPush,
        kCall,
        kAdd,
        kSubtract,
        kMultiply,
        kDivide,
        kModulo,
        kNegate,
        kEqual,
        kNotEqual,
        kLess,
        kLessEqual,
        kGreater,
        kGreaterEqual,
        kConvert,
        kAnd,
        kOr,
        kNot,
        kIsNull,
        kIsNotNull,
        kSkipIfFalse,  // the rest of an AND
        kSkipIfTrue
    };
    /// Where the last operand of a step is; one before it is on top of the stack.
    enum class Source : std::uint8_t { kNone, kConstant, kVariable, kStack };
    struct Step {
        Op op = Op::kPush;
        Physical type = Physical::kInt64;  // of what it gives
        Source source = Source::kNone;
        Physical source_type = Physical::kInt64;
        bool is_null = false;
        std::uint32_t at = 0;  // a variable's place, or the step to go on with
        std::int64_t constant = 0;
        const Expr* call = nullptr;
    };
    struct Cell {  // not initialised: there is a stack of them in every run
        std::int64_t value;
        bool is_null;
    };
    class Builder;

    Status interpret(const std::vector<Value>& variables, FunctionSql& sql, Value& into) const;
    static void store(Cell cell, Type type, Value& into);
    static Status call(const Expr& call, const Cell* arguments, FunctionSql& sql, Cell& result);

    std::vector<Step> steps_;
    Type type_;
    bool calls_routines_ = false;
    /// A variable plus a variable or a constant. Counters and totals are most of what loops
    /// compute, and cost less than setting up the stack.
    bool is_sum_ = false;
};

}  // namespace aerolith
