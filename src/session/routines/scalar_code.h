#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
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
    /// `into` is then as it was.
    Status evaluate(const std::vector<Value>& variables, FunctionSql& sql, Value& into) const {
        return add_up(variables, into) ? Status() : interpret(variables, sql, into);
    }
    /// The same for a variable plus a variable or a constant: counters and totals are most of what
    /// loops compute, and cost less than setting up the stack. False: it is none, or needs a closer
    /// look.
    [[gnu::always_inline]] bool add_up(const std::vector<Value>& variables, Value& into) const {
        if (!sum_) return false;
        std::int64_t left = 0, right = sum_->constant, total = 0;
        if (!read(variables[sum_->left.at], sum_->left.is_wide, left) ||
            (sum_->right && !read(variables[sum_->right->at], sum_->right->is_wide, right)) ||
            __builtin_add_overflow(left, right, &total))
            return false;
        if (type_.oid == type_oid::kInt8)
            into.set(type_, total);
        else if (std::in_range<std::int32_t>(total))
            into.set(type_, static_cast<std::int32_t>(total));
        else
            return false;
        return true;
    }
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
    struct Sum {
        struct Term {
            std::uint32_t at;
            bool is_wide;  // bigint, not integer
        };
        Term left;
        std::optional<Term> right;  // else the constant
        std::int64_t constant = 0;
    };
    class Builder;

    std::optional<Sum> as_sum() const;
    static bool read(const Value& value, bool is_wide, std::int64_t& number) {
        number = is_wide ? value.as<std::int64_t>() : value.as<std::int32_t>();
        return !value.is_null();
    }
    Status interpret(const std::vector<Value>& variables, FunctionSql& sql, Value& into) const;
    static void store(Cell cell, Type type, Value& into);
    static Status call(const Expr& call, const Cell* arguments, FunctionSql& sql, Cell& result);

    std::vector<Step> steps_;
    Type type_;
    bool calls_routines_ = false;
    std::optional<Sum> sum_;
};

}  // namespace aerolith
