#include "plpgsql/scalar_code.h"

#include <array>
#include <boost/container/small_vector.hpp>
#include <limits>
#include <optional>
#include <string_view>
#include "common/fast_paths.h"
#include "plpgsql/function_sql.h"

namespace aerolith {
namespace {

constexpr std::size_t kDeepest = 16;

std::optional<Physical> width_of(Oid type) {
    switch (type) {
        case type_oid::kBool:
            return Physical::kBool;
        case type_oid::kInt2:
            return Physical::kInt16;
        case type_oid::kInt4:
            return Physical::kInt32;
        case type_oid::kInt8:
            return Physical::kInt64;
        default:
            return std::nullopt;
    }
}

[[gnu::always_inline]] inline std::int64_t number_of(const Value& value, Physical type) {
    switch (type) {
        case Physical::kBool:
            return value.as<bool>();
        case Physical::kInt16:
            return value.as<std::int16_t>();
        case Physical::kInt32:
            return value.as<std::int32_t>();
        default:
            return value.as<std::int64_t>();
    }
}

template <class T>
bool fits(std::int64_t value) {
    return value >= std::numeric_limits<T>::min() && value <= std::numeric_limits<T>::max();
}

bool fits(std::int64_t value, Physical type) {
    if (type == Physical::kInt16) return fits<std::int16_t>(value);
    return type != Physical::kInt32 || fits<std::int32_t>(value);
}

[[gnu::cold]] Error zero_divisor() {
    return {SqlState::kDivisionByZero, "division by zero"};
}

[[gnu::cold]] Error out_of_range(Physical type) {
    return error(SqlState::kNumericValueOutOfRange, "{} out of range",
                 type == Physical::kInt16   ? "smallint"
                 : type == Physical::kInt32 ? "integer"
                                            : "bigint");
}

}  // namespace

class ScalarCode::Builder {
  public:
    explicit Builder(ScalarCode& code) : code_(code), steps_(code.steps_) {}

    bool add(const Expr& expr) {
        const std::optional<Physical> type = width_of(expr.type.oid);
        if (!type || ++depth_ > kDeepest) return false;
        const bool known = add_node(expr, *type);
        --depth_;
        return known;
    }

  private:
    bool add_node(const Expr& expr, Physical type) {
        Step step;
        step.type = step.source_type = type;
        switch (expr.kind) {
            case ExprKind::kConstant:
                step.source = Source::kConstant;
                step.is_null = expr.value().is_null();
                if (!step.is_null) step.constant = number_of(expr.value(), type);
                steps_.push_back(step);
                return true;
            case ExprKind::kParameter:
                step.source = Source::kVariable;
                step.at = expr.get<ParameterRef>().index;
                steps_.push_back(step);
                return true;
            case ExprKind::kAnd:
            case ExprKind::kOr:
                return add_connected(expr);
            case ExprKind::kNot:
            case ExprKind::kIsNull:
            case ExprKind::kIsNotNull:
                step.op = expr.kind == ExprKind::kNot      ? Op::kNot
                          : expr.kind == ExprKind::kIsNull ? Op::kIsNull
                                                           : Op::kIsNotNull;
                if (!add(*expr.children[0])) return false;
                steps_.push_back(step);
                return true;
            case ExprKind::kFunction:
                return add_call(expr, step);
            default:
                return false;
        }
    }

    /// Recognizes the built-in integer functions by name, such as int4pl, int84lt and int8.
    bool add_call(const Expr& expr, Step step) {
        if (expr.call().function->routine) return add_routine(expr, step);
        std::string_view name = expr.call().function->signature.name;
        if (!name.starts_with("int")) return false;
        name.remove_prefix(3);
        const std::size_t digits = std::min(name.find_first_not_of("248"), name.size());
        if (digits == 0 || digits > 2) return false;
        name.remove_prefix(digits);
        static constexpr std::pair<std::string_view, Op> kOps[] = {
            {"pl", Op::kAdd},       {"mi", Op::kSubtract}, {"mul", Op::kMultiply},
            {"div", Op::kDivide},   {"mod", Op::kModulo},  {"um", Op::kNegate},
            {"eq", Op::kEqual},     {"ne", Op::kNotEqual}, {"lt", Op::kLess},
            {"le", Op::kLessEqual}, {"gt", Op::kGreater},  {"ge", Op::kGreaterEqual},
            {"", Op::kConvert}};
        const auto* found = std::ranges::find(kOps, name, &std::pair<std::string_view, Op>::first);
        if (found == std::end(kOps)) return false;
        step.op = found->second;
        const std::size_t wanted = step.op == Op::kNegate || step.op == Op::kConvert ? 1 : 2;
        if (expr.children.size() != wanted) return false;
        for (const ExprPtr& child : expr.children)
            if (child->type.oid == type_oid::kBool || !add(*child)) return false;
        if (wanted == 2) step.source = Source::kStack;
        if (wanted == 2 && expr.children[1]->children.empty()) {  // a leaf operand needs no push
            steps_.back().op = step.op;
            steps_.back().type = step.type;
            return true;
        }
        steps_.push_back(step);
        return true;
    }

    bool add_routine(const Expr& expr, Step step) {
        const std::size_t depth = depth_;
        for (const ExprPtr& argument : expr.children) {
            if (!add(*argument)) return false;
            ++depth_;  // it stays on the stack
        }
        depth_ = depth;
        step.op = Op::kCall;
        step.call = &expr;
        steps_.push_back(step);
        return code_.calls_routines_ = true;
    }

    /// Compiles a chain of AND or OR with short-circuit evaluation.
    bool add_connected(const Expr& expr) {
        const bool all = expr.kind == ExprKind::kAnd;
        std::vector<std::size_t> skips;
        for (std::size_t i = 0; i < expr.children.size(); ++i) {
            if (!add(*expr.children[i])) return false;
            if (i > 0)
                steps_.push_back({all ? Op::kAnd : Op::kOr, Physical::kBool, Source::kStack});
            if (i + 1 == expr.children.size()) break;
            skips.push_back(steps_.size());
            steps_.push_back({all ? Op::kSkipIfFalse : Op::kSkipIfTrue, Physical::kBool});
        }
        for (std::size_t skip : skips) steps_[skip].at = static_cast<std::uint32_t>(steps_.size());
        return true;
    }

    ScalarCode& code_;
    std::vector<Step>& steps_;
    std::size_t depth_ = 0;
};

std::shared_ptr<const ScalarCode> ScalarCode::compile(const Expr& expr) {
    auto code = std::make_shared<ScalarCode>();
    if (!is_enabled(FastPath::kScalarCode) || !Builder(*code).add(expr)) return nullptr;
    count_hit(FastPath::kScalarCode);
    code->type_ = expr.type;
    code->sum_ = code->as_sum();
    return code;
}

std::optional<ScalarCode::Sum> ScalarCode::as_sum() const {
    if (steps_.size() != 2) return std::nullopt;
    const Step &left = steps_[0], &right = steps_[1];
    if (left.source != Source::kVariable || right.op != Op::kAdd || right.is_null ||
        left.source_type == Physical::kInt16 || right.source_type == Physical::kInt16)
        return std::nullopt;
    Sum sum{{left.at, left.source_type == Physical::kInt64}, {}, right.constant};
    if (right.source == Source::kVariable)
        sum.right = {right.at, right.source_type == Physical::kInt64};
    return sum;
}

[[gnu::always_inline]] inline void ScalarCode::store(Cell cell, Type type, Value& into) {
    if (cell.is_null) [[unlikely]]
        into = Value::null(type);
    else if (type.oid == type_oid::kInt8)
        into.set(type, cell.value);
    else if (type.oid == type_oid::kInt4)
        into.set(type, static_cast<std::int32_t>(cell.value));
    else if (type.oid == type_oid::kBool)
        into.set(type, cell.value != 0);
    else
        into.set(type, static_cast<std::int16_t>(cell.value));
}

[[gnu::noinline]] Status ScalarCode::call(const Expr& call, const Cell* arguments, FunctionSql& sql,
                                          Cell& result) {
    boost::container::small_vector<Value, 4> values(call.children.size());
    for (std::size_t i = 0; i < values.size(); ++i)
        store(arguments[i], call.children[i]->type, values[i]);
    const Value value =
        TRY(sql.call(*call.call().function->routine, {values.data(), values.size()}, call.type));
    // NOLINTNEXTLINE(clang-analyzer-core.CallAndMessage): only types with a width are compiled
    result = {value.is_null() ? 0 : number_of(value, *width_of(call.type.oid)), value.is_null()};
    return {};
}

[[gnu::noinline]] Status ScalarCode::interpret(const std::vector<Value>& variables,
                                               FunctionSql& sql, Value& into) const {
    std::array<Cell, kDeepest + 2> below;  // the top of the stack
    Cell* end = below.data();
    Cell top{0, false};
    for (const Step *step = steps_.data(), *last = step + steps_.size(); step < last; ++step) {
        Cell right{step->constant, step->is_null};
        if (step->source == Source::kVariable) {
            const Value& value = variables[step->at];
            right =
                value.is_null() ? Cell{0, true} : Cell{number_of(value, step->source_type), false};
        } else if (step->source == Source::kStack) {
            right = std::exchange(top, *--end);
        }
        bool overflows = false;
        switch (step->op) {
            case Op::kPush:
                *end++ = std::exchange(top, right);
                continue;
            case Op::kCall: {
                *end++ = top;
                end -= step->call->children.size();
                Cell result;
                TRY(call(*step->call, end, sql, result));
                top = result;
                continue;
            }
            case Op::kSkipIfFalse:
            case Op::kSkipIfTrue:
                if (!top.is_null && (top.value != 0) == (step->op == Op::kSkipIfTrue))
                    step = &steps_[step->at - 1];
                continue;
            case Op::kAnd:
            case Op::kOr: {
                // The left operand did not decide the result, or this step would have been skipped.
                const bool decides = !right.is_null && (right.value != 0) == (step->op == Op::kOr);
                top = decides ? right : Cell{step->op == Op::kAnd, top.is_null || right.is_null};
                continue;
            }
            case Op::kIsNull:
            case Op::kIsNotNull:
                top = {top.is_null == (step->op == Op::kIsNull), false};
                continue;
            case Op::kNot:
                top.value = !top.value;
                break;
            case Op::kConvert:
                break;
            case Op::kNegate:
                overflows = __builtin_sub_overflow(0, top.value, &top.value);
                break;
            case Op::kAdd:
                overflows = __builtin_add_overflow(top.value, right.value, &top.value);
                break;
            case Op::kSubtract:
                overflows = __builtin_sub_overflow(top.value, right.value, &top.value);
                break;
            case Op::kMultiply:
                overflows = __builtin_mul_overflow(top.value, right.value, &top.value);
                break;
            case Op::kDivide:
            case Op::kModulo:
                if (top.is_null || right.is_null) break;
                if (right.value == 0) return zero_divisor();
                if (step->op == Op::kModulo)
                    top.value = right.value == -1 ? 0 : top.value % right.value;
                else if (right.value == -1)
                    overflows = __builtin_sub_overflow(0, top.value, &top.value);
                else
                    top.value /= right.value;
                break;
            case Op::kEqual:
                top.value = top.value == right.value;
                break;
            case Op::kNotEqual:
                top.value = top.value != right.value;
                break;
            case Op::kLess:
                top.value = top.value < right.value;
                break;
            case Op::kLessEqual:
                top.value = top.value <= right.value;
                break;
            case Op::kGreater:
                top.value = top.value > right.value;
                break;
            case Op::kGreaterEqual:
                top.value = top.value >= right.value;
                break;
        }
        top.is_null |= right.is_null;
        if ((overflows || !fits(top.value, step->type)) && !top.is_null) [[unlikely]]
            return out_of_range(step->type);
    }
    store(top, type_, into);
    return {};
}

}  // namespace aerolith
