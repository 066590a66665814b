#pragma once

#include "functions/vectorise.h"
#include "types/numeric/numeric.h"

namespace aerolith {

/// If the operands and the result together take at least this many bytes, an operation is slow enough that the kernel
/// checks for cancellation after each row.
constexpr std::size_t kSlowNumericBytes = 64;

// Adapters that turn functions over decoded Numeric values into kernels.
template <auto fn>
Status numeric_unary(EvalContext& context, std::string_view value, std::string& out) {
    using R = decltype(fn(Numeric()));
    if constexpr (std::is_same_v<R, Numeric>)
        encode_numeric(fn(decode_numeric(value)), out);
    else
        encode_numeric(TRY(fn(decode_numeric(value))), out);
    if (value.size() + out.size() >= kSlowNumericBytes) TRY(context.check_interrupts());
    return {};
}

template <auto fn>
Status numeric_binary(EvalContext& context, std::string_view left, std::string_view right,
                      std::string& out) {
    encode_numeric(TRY(fn(decode_numeric(left), decode_numeric(right))), out);
    if (left.size() + right.size() + out.size() >= kSlowNumericBytes)
        TRY(context.check_interrupts());
    return {};
}

/// Kernel for a binary operator with three implementations, tried in order: `decimals` for the whole vector, `small`
/// for one row of 64-bit values, and the general `fn`.
template <auto decimals, auto small, auto fn>
Status numeric_arithmetic(EvalContext& context, std::span<const Vector> arguments,
                          std::size_t count, Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    if (decimals(arguments, count, out)) return {};
    const VectorView lefts = arguments[0].view(), rights = arguments[1].view();
    auto* results = out.data<std::string_view>();
    char* room = static_cast<char*>(out.heap().allocate(count * SmallNumeric::kMaxBytes, 1));
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row, room += SmallNumeric::kMaxBytes) {
        if (has_nulls && out.is_null(row)) continue;
        const auto left = lefts.get<std::string_view>(row),
                   right = rights.get<std::string_view>(row);
        const auto l = SmallNumeric::decode(left), r = SmallNumeric::decode(right);
        if (const auto result = l && r ? small(*l, *r) : std::nullopt) [[likely]] {
            results[row] = result->encode(room);
            continue;
        }
        bytes.clear();
        TRY(numeric_binary<fn>(context, left, right, bytes));
        results[row] = out.copy_bytes(bytes);
        if (bytes.size() >= detail::kLargeValue) TRY(detail::check_vector_memory(out, count));
    }
    return {};
}

template <auto fn>
constexpr ScalarKernel kNumericUnary = vectorise<numeric_unary<fn>>;
template <auto fn>
constexpr ScalarKernel kNumericBinary = vectorise<numeric_binary<fn>>;

}  // namespace aerolith
