#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "planner/logical/expr.h"

namespace aerolith {

class FunctionSql;

/// An integer or Boolean expression compiled for a small stack machine. It avoids the cost of vectorized evaluation for
/// the counters and conditions of loops. Immutable.
class ScalarCode {
  public:
    /// Returns nullptr if the expression has an unsupported type or node. `expr` must outlive the result.
    static std::shared_ptr<const ScalarCode> compile(const Expr& expr);

    /// Stores the result in `into`, which may be one of the variables. Fails like the corresponding SQL functions, with
    /// 22003 or 22012, and then leaves `into` unchanged.
    Status evaluate(const std::vector<Value>& variables, FunctionSql& sql, Value& into) const {
        return add_up(variables, into) ? Status() : interpret(variables, sql, into);
    }
    /// Fast path for a variable plus a variable or a constant, which is most of what loops compute and costs less than
    /// setting up the stack. Returns false, leaving `into` unchanged, for any other expression, a NULL operand or an
    /// overflow.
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
        kSkipIfFalse,  // skips the rest of an AND
        kSkipIfTrue
    };
    /// The location of a step's last operand. The operand before it, if any, is on the stack.
    enum class Source : std::uint8_t { kNone, kConstant, kVariable, kStack };
    struct Step {
        Op op = Op::kPush;
        Physical type = Physical::kInt64;  // of the result
        Source source = Source::kNone;
        Physical source_type = Physical::kInt64;
        bool is_null = false;
        std::uint32_t at = 0;  // a variable's slot, or the target of a jump
        std::int64_t constant = 0;
        const Expr* call = nullptr;
    };
    struct Cell {  // left uninitialized: every run allocates a stack of these
        std::int64_t value;
        bool is_null;
    };
    struct Sum {
        struct Term {
            std::uint32_t at;
            bool is_wide;  // bigint, not integer
        };
        Term left;
        std::optional<Term> right;  // nullopt: add `constant`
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
