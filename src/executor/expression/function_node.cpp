#include <optional>

#include "catalog/native_code.h"
#include "common/machine.h"
#include "executor/expression/nodes.h"
#include "executor/expression/slices.h"
#include "executor/operators/correlated_loop.h"
#include "functions/function.h"
#include "functions/text/masking.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Evaluates a function whose arguments are one dictionary-encoded vector and constants. The function is called once
/// per dictionary entry, and the result is a dictionary vector with the same codes.
class DictionaryCall {
  public:
    /// Returns the result, or nullopt if the caller must evaluate the function per row.
    /// REQUIRES: `function` is built in and not volatile.
    std::optional<Vector> values(const ScalarFunction& function, EvalContext& context,
                                 std::span<const Vector> arguments, std::size_t count,
                                 Type result) {
        const auto coded = std::ranges::find_if_not(arguments, &Vector::is_constant);
        if (coded == arguments.end() || coded->dictionary_size() == 0 ||
            !std::all_of(coded + 1, arguments.end(), std::mem_fn(&Vector::is_constant)))
            return std::nullopt;
        if (!std::ranges::equal(arguments, arguments_, &Vector::shares_buffer)) {
            *this = {};
            for (const Vector& argument : arguments)
                arguments_.push_back(&argument == &*coded ? argument.dictionary() : argument);
        }
        // Wait for as many rows as entries, so that this never costs much more than evaluating per row.
        const std::size_t entries = coded->dictionary_size();
        rows_ += count;
        if (rows_ >= entries && !std::exchange(is_tried_, true)) {
            Vector all(result);
            // Errors are ignored here: they may come from a dictionary entry that no row uses.
            if (call_function(function, context, arguments_, entries, all).ok()) {
                values_ = all.flatten(entries);
                values_->seal_as_dictionary(entries);
            }
        }
        return values_ ? std::optional(values_->slice(coded->codes())) : std::nullopt;
    }

  private:
    std::vector<Vector> arguments_;  // the constants, and the dictionary's entries
    std::size_t rows_ = 0;           // rows seen with these arguments
    bool is_tried_ = false;
    std::optional<Vector> values_;
};

bool makes_bytes(const ExprPtr& expr) {
    return expr->kind == ExprKind::kFunction &&
           physical_of_type(expr->type.oid) == Physical::kBytes;
}

class FunctionNode final : public Evaluator {
  public:
    FunctionNode(const Expr& expr, ExecContext& context)
        : function_(*expr.call().function),
          volatile_(expr.call().function->spec->volatility == Volatility::kVolatile),
          slices_(physical_of_type(expr.type.oid) != Physical::kBytes &&
                  volatility_of(expr) != Volatility::kVolatile &&
                  std::ranges::any_of(expr.children, makes_bytes)),
          by_entries_(!function_.routine && function_.spec->volatility == Volatility::kImmutable),
          type_(expr.type),
          children_(by_entries_ && physical_of_type(expr.type.oid) != Physical::kBytes
                        ? make_argument_nodes(expr.children, context)
                        : make_evaluators(expr.children, context)),
          context_(context) {
        arguments_.resize(children_.size());
    }

    Result<Vector> evaluate(const Chunk& chunk) override {
        if (!slices_ || chunk.size < 2) return evaluate_whole(chunk);
        SlicedAttempt attempt(context_);
        Result<Vector> whole = evaluate_whole(chunk);
        if (whole.ok() || !attempt.failed()) return whole;
        return evaluate_halves(chunk);
    }

  private:
    Result<Vector> evaluate_whole(const Chunk& chunk) {
        if (volatile_ && context_.is_dry_run()) {
            if (context_.worker.skips_volatile) return Vector::constant(Value::null(type_));
            return not_in_dry_run();
        }
        bool all_constant = !volatile_;
        for (std::size_t i = 0; i < children_.size(); ++i) {
            arguments_[i] = TRY(children_[i]->evaluate(chunk));
            all_constant = all_constant && arguments_[i].is_constant();
        }
        if (chunk.size == 1 &&
            (context_.statement.running.plan || !std::exchange(was_called_, true)))
            return call_for_one();
        if (by_entries_ && chunk.size > 1) {
            if (auto values =
                    dictionary_.values(function_, context_.eval, arguments_, chunk.size, type_))
                return *std::move(values);
        }
        std::size_t count = all_constant ? 1 : chunk.size;
        if (out_.capacity() == 0)
            out_ = Vector(type_);
        else
            out_.reset();
        Status status = call_function(function_, context_.eval, arguments_, count, out_);
        if (!status.ok() && status.error().state() == SqlState::kOutOfMemory && count > 1) {
            context_.worker.needs_slices = context_.worker.takes_slices;
            if (!context_.worker.takes_slices) status = call_in_pieces(count);
        }
        for (Vector& argument : arguments_) argument = Vector();
        if (!status.ok()) return status.take_error();
        if (all_constant && chunk.size != 1) return Vector::constant(out_.value(0));
        return out_;
    }

    /// Evaluates one row without allocating or retaining a full vector. Used within a plan, and for the first call,
    /// which is usually the only one.
    Result<Vector> call_for_one() {
        Vector value(type_, kFewRows);
        Status status = call_function(function_, context_.eval, arguments_, 1, value);
        for (Vector& argument : arguments_) argument = Vector();
        if (!status.ok()) return status.take_error();
        return value;
    }

    /// The results are smaller than the arguments, so evaluating half the rows at a time saves memory.
    Result<Vector> evaluate_halves(const Chunk& chunk) {
        Vector all(type_, chunk.size);
        std::size_t half = chunk.size / 2;
        for (auto [from, to] : {std::pair<std::size_t, std::size_t>{0, half}, {half, chunk.size}}) {
            TRY(context_.eval.check_interrupts());
            Vector part = TRY(evaluate(rows_between(chunk, from, to)));
            copy_rows(part, 0, to - from, all, from);
        }
        return all;
    }

    /// No caller will retry with fewer rows, so evaluate row by row, up to an eighth of the machine's memory.
    Status call_in_pieces(std::size_t count) {
        static const std::size_t kMax = machine_memory_bytes() / 8;
        Vector all(type_, count);
        for (std::size_t row = 0; row < count; ++row) {
            TRY(context_.eval.check_interrupts());
            auto one = std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(row)});
            std::vector<Vector> arguments;
            arguments.reserve(arguments_.size());
            for (const Vector& argument : arguments_) arguments.push_back(argument.slice(one));
            out_.reset();
            TRY(call_function(function_, context_.eval, arguments, 1, out_));
            copy_rows(out_, 0, 1, all, row);
            if (all.heap().bytes_reserved() > kMax)
                return Error(SqlState::kOutOfMemory, "out of memory")
                    .detail(
                        fmt::format("The function results for {} rows would need more than {} MB.",
                                    count, kMax >> 20));
        }
        out_ = std::move(all);
        return {};
    }

    static constexpr std::size_t kFewRows = 64;

    const ScalarFunction& function_;
    bool was_called_ = false;
    bool volatile_;
    bool slices_;  // fixed-size result of large arguments
    bool by_entries_;
    Type type_;
    DictionaryCall dictionary_;
    Vector out_;
    std::vector<EvaluatorPtr> children_;
    std::vector<Vector> arguments_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_function_node(const Expr& expr, ExecContext& context) {
    if (const NativeFunction* native = called_native(expr); native && native->make_evaluator)
        return native->make_evaluator(expr, context);
    if (spreads_array(expr)) return make_variadic_node(expr, context);
    if (expr.call().function->spec->oid == kMaskedValueFunction)
        return make_mask_node(expr, context);
    if (EvaluatorPtr key = make_order_key_node(expr, context)) return key;
    if (expr.children.size() > 3) {
        if (EvaluatorPtr lazy = make_json_default_node(expr, context)) return lazy;
    }
    return std::make_unique<FunctionNode>(expr, context);
}

}  // namespace aerolith
