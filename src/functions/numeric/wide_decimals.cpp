#include "functions/numeric/wide_decimals.h"

#include "types/numeric/numeric.h"

namespace aerolith {
namespace {

constexpr int kMaxWideBits = 127;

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

}  // namespace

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

}  // namespace aerolith
