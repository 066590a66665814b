#include "functions/numeric/decimals.h"

#include <span>

#include "types/number_loops.h"
#include "types/numeric/numeric.h"
#include "types/numeric/small_numeric.h"
#include "types/vector.h"

namespace aerolith {
namespace {

constexpr int kMaxWideBits = 127;

/// A numeric vector as scaled integers of up to 127 bits (Vector::make_wide_decimals()). As in decimals.h, a function
/// on such operands returns false if the rows must be computed one by one instead.
class WideOperand {
  public:
    /// Returns false unless all values fit in 128 bits and share one scale.
    bool load(const Vector& numerics, std::size_t count) {
        if (numerics.is_constant()) count = 1, step_ = 0;
        if (numerics.wide_form() && numerics.is_flat()) {
            form = *numerics.wide_form();
            values_ = &numerics.wide_decimals().get_at<__int128>(0);
            return true;
        }
        room_ = std::make_unique_for_overwrite<__int128[]>(count);
        values_ = room_.get();
        if (numerics.wide_form())
            return gather<__int128>(numerics.wide_decimals(), *numerics.wide_form(), count);
        if (numerics.decimal_form())
            return gather<std::int64_t>(numerics.decimals(), *numerics.decimal_form(), count);
        return decode(numerics.view(), count);
    }

    /// Returns the factor that converts the values to `scale`, or nullopt if a sum might then overflow.
    std::optional<__int128> rescale(int scale) {
        constexpr int kMaxDigits = 37;
        if (scale - form.scale > kMaxDigits) return std::nullopt;
        const UInt128 factor = power_of_ten(scale - form.scale);
        form = {scale, form.bits + WideNumeric::width_of(factor - 1)};
        return form.bits < kMaxWideBits ? std::optional(static_cast<__int128>(factor))
                                        : std::nullopt;
    }

    __int128 operator[](std::size_t row) const { return values_[row * step_]; }

    DecimalForm form;

  private:
    template <class Integer>
    bool gather(const VectorView& view, DecimalForm theirs, std::size_t count) {
        form = theirs;
        for (std::size_t row = 0; row < count; ++row) room_[row] = view.get<Integer>(row);
        return true;
    }

    bool decode(const VectorView& view, std::size_t count) {
        std::optional<int> scale;
        UInt128 bits = 0;
        for (std::size_t row = 0; row < count; ++row) {
            room_[row] = 0;
            if (view.is_null(row)) continue;
            const auto wide = WideNumeric::decode(view.get<std::string_view>(row));
            if (!wide || wide->scale != scale.value_or(wide->scale)) return false;
            scale = wide->scale;
            room_[row] = wide->value;
            bits |= wide->magnitude();
        }
        form = {scale.value_or(0), WideNumeric::width_of(bits)};
        return true;
    }

    std::unique_ptr<__int128[]> room_;
    const __int128* values_ = nullptr;
    std::size_t step_ = 1;
};

/// Adds two numeric vectors if `sign` is 1, and subtracts the second from the first if it is -1. Returns false if the
/// rows must be computed one by one instead.
bool add_wide_decimals(std::span<const Vector> operands, int sign, std::size_t count, Vector& out) {
    WideOperand left, right;
    if (!left.load(operands[0], count) || !right.load(operands[1], count)) return false;
    const int scale = std::max(left.form.scale, right.form.scale);
    const auto left_factor = left.rescale(scale), right_factor = right.rescale(scale);
    if (!left_factor || !right_factor) return false;
    const __int128 a = *left_factor, b = sign * *right_factor;
    __int128* sums =
        out.make_wide_decimals(count, {scale, std::max(left.form.bits, right.form.bits) + 1});
    for (std::size_t row = 0; row < count; ++row) sums[row] = left[row] * a + right[row] * b;
    return true;
}

bool multiply_wide_decimals(std::span<const Vector> operands, std::size_t count, Vector& out) {
    WideOperand left, right;
    if (!left.load(operands[0], count) || !right.load(operands[1], count)) return false;
    const DecimalForm form{left.form.scale + right.form.scale, left.form.bits + right.form.bits};
    if (form.scale > kNumericMaxScale || form.bits > kMaxWideBits) return false;
    __int128* products = out.make_wide_decimals(count, form);
    for (std::size_t row = 0; row < count; ++row) products[row] = left[row] * right[row];
    return true;
}

constexpr int kMaxDecimalBits = 63;
/// For fewer rows, converting to the integer form costs more than it saves.
constexpr std::size_t kMinDecimals = 16;

/// A numeric vector as a contiguous array of scaled integers, or as a single integer if the vector is constant.
class DecimalOperand {
  public:
    /// Returns false unless all values fit in 64 bits and share one scale.
    bool load(const Vector& numerics, std::size_t count) {
        if (numerics.wide_form()) return false;
        is_constant = numerics.is_constant();
        if (is_constant) count = 1;
        if (!numerics.decimal_form()) return decode(numerics.view(), count);
        form = *numerics.decimal_form();
        const VectorView view = numerics.decimals();
        values = {&view.get_at<std::int64_t>(0), count};
        if (!view.selection) return true;
        std::int64_t* picked = make_room(count);
        for (std::size_t row = 0; row < count; ++row) picked[row] = view.get<std::int64_t>(row);
        return true;
    }

    /// Returns the factor that converts the values to `scale`, or nullopt if they might then overflow.
    std::optional<std::int64_t> rescale(int scale) {
        constexpr int kMaxDigits = 18;
        if (scale - form.scale > kMaxDigits) return std::nullopt;
        std::int64_t factor = 1;
        for (; form.scale < scale; ++form.scale) factor *= 10;
        form.bits += factor == 1 ? 0 : magnitude_bits(factor);
        return form.bits < kMaxDecimalBits ? std::optional(factor) : std::nullopt;
    }

    std::span<const std::int64_t> values;
    DecimalForm form;
    bool is_constant = false;

  private:
    std::int64_t* make_room(std::size_t count) {
        room_ = std::make_unique_for_overwrite<std::int64_t[]>(count);
        values = {room_.get(), count};
        return room_.get();
    }

    bool decode(const VectorView& view, std::size_t count) {
        std::int64_t* decoded = make_room(count);
        std::optional<int> scale;
        for (std::size_t row = 0; row < count; ++row) {
            decoded[row] = 0;
            if (view.is_null(row)) continue;
            const auto small = SmallNumeric::decode(view.get<std::string_view>(row));
            if (!small || small->scale != scale.value_or(small->scale)) return false;
            scale = small->scale;
            decoded[row] = small->value;
        }
        const auto [least, greatest] = range_of(values);
        form = {scale.value_or(0), std::max(magnitude_bits(least), magnitude_bits(greatest))};
        return true;
    }

    std::unique_ptr<std::int64_t[]> room_;
};

bool are_worth_it(std::span<const Vector> operands, std::size_t count) {
    return count >= kMinDecimals && !(operands[0].is_constant() && operands[1].is_constant());
}

/// `sign` (1 or -1) is applied to the second operand.
bool add_narrow(std::span<const Vector> operands, std::int64_t sign, std::size_t count,
                Vector& out) {
    DecimalOperand left, right;
    if (!left.load(operands[0], count) || !right.load(operands[1], count)) return false;
    const int scale = std::max(left.form.scale, right.form.scale);
    const auto left_factor = left.rescale(scale), right_factor = right.rescale(scale);
    if (!left_factor || !right_factor) return false;
    std::int64_t* sums =
        out.make_decimals(count, {scale, std::max(left.form.bits, right.form.bits) + 1});
    if (left.is_constant)
        scale_and_shift(right.values, sign * *right_factor, left.values[0] * *left_factor, sums);
    else if (right.is_constant)
        scale_and_shift(left.values, *left_factor, sign * right.values[0] * *right_factor, sums);
    else
        scale_and_add(left.values, *left_factor, right.values.data(), sign * *right_factor, sums);
    return true;
}

bool multiply_narrow(std::span<const Vector> operands, std::size_t count, Vector& out) {
    DecimalOperand left, right;
    if (!left.load(operands[0], count) || !right.load(operands[1], count)) return false;
    const DecimalForm form{left.form.scale + right.form.scale, left.form.bits + right.form.bits};
    if (form.scale > kNumericMaxScale || form.bits > kMaxDecimalBits) return false;
    if (left.is_constant) std::swap(left, right);
    if (right.is_constant)
        scale_and_shift(left.values, right.values[0], 0, out.make_decimals(count, form));
    else
        multiply_pairs(left.values, right.values.data(), out.make_decimals(count, form));
    return true;
}

bool add_signed(std::span<const Vector> operands, int sign, std::size_t count, Vector& out) {
    return are_worth_it(operands, count) && (add_narrow(operands, sign, count, out) ||
                                             add_wide_decimals(operands, sign, count, out));
}

}  // namespace

bool add_decimals(std::span<const Vector> operands, std::size_t count, Vector& out) {
    return add_signed(operands, 1, count, out);
}

bool subtract_decimals(std::span<const Vector> operands, std::size_t count, Vector& out) {
    return add_signed(operands, -1, count, out);
}

bool multiply_decimals(std::span<const Vector> operands, std::size_t count, Vector& out) {
    return are_worth_it(operands, count) &&
           (multiply_narrow(operands, count, out) || multiply_wide_decimals(operands, count, out));
}

bool widen_to_decimals(const Vector& integers, std::size_t count, Vector& out) {
    if (count < kMinDecimals) return false;
    bool fits = false;
    dispatch_physical(integers.physical(), [&]<class T>() {
        if constexpr (std::is_integral_v<T> && sizeof(T) > 1) {
            const VectorView view = integers.view();
            std::vector<T> gathered(view.selection ? count : 0);
            for (std::size_t row = 0; row < gathered.size(); ++row)
                gathered[row] = view.get<T>(row);
            const std::span<const T> values(gathered.empty() ? &view.get<T>(0) : gathered.data(),
                                            count);
            const auto [least, greatest] = range_of(values);
            const int bits = std::max(magnitude_bits(least), magnitude_bits(greatest));
            fits = bits <= kMaxDecimalBits;
            if (fits) widen(values, out.make_decimals(count, {0, bits}));
        }
    });
    return fits;
}

}  // namespace aerolith
