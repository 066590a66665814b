#include "types/behaviours.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr int kDecimals = 2, kGroup = 3;

/// Parses money input, accepting the currency symbol and the sign in all positions that PostgreSQL allows.
class MoneyReader {
  public:
    explicit MoneyReader(std::string_view text) : text_(text), rest_(text) {}

    Result<std::int64_t> read() {
        skip_spaces();
        skip('$');
        skip_spaces();
        bool is_negative = skip('-') || skip('(');
        if (!is_negative) skip('+');
        skip_spaces();
        skip('$');
        skip_spaces();
        if (!read_cents()) return out_of_range();
        while (!rest_.empty()) {
            const char c = rest_.front();
            if (!is_space(c) && std::string_view(")-+$").find(c) == std::string_view::npos)
                return invalid_text("money", text_);
            is_negative = is_negative || c == '-';
            rest_.remove_prefix(1);
        }
        if (is_negative) return minus_cents_;
        if (minus_cents_ == std::numeric_limits<std::int64_t>::min()) return out_of_range();
        return -minus_cents_;
    }

  private:
    bool skip(char c) {
        const bool is_there = rest_.starts_with(c);
        if (is_there) rest_.remove_prefix(1);
        return is_there;
    }
    void skip_spaces() {
        while (!rest_.empty() && is_space(rest_.front())) rest_.remove_prefix(1);
    }
    bool at_digit() const { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9'; }

    /// Accumulates the negated value, so that INT64_MIN can be represented.
    bool add_digit(int digit) {
        return !__builtin_mul_overflow(minus_cents_, std::int64_t{10}, &minus_cents_) &&
               !__builtin_sub_overflow(minus_cents_, std::int64_t{digit}, &minus_cents_);
    }

    bool read_cents() {
        bool seen_point = false;
        int decimals = 0;
        for (; !rest_.empty(); rest_.remove_prefix(1)) {
            if (at_digit() && decimals < kDecimals) {
                if (!add_digit(rest_[0] - '0')) return false;
                decimals += seen_point;
            } else if (rest_[0] == '.' && !seen_point) {
                seen_point = true;
            } else if (rest_[0] != ',') {
                break;
            }
        }
        const bool rounds_up = at_digit() && rest_[0] >= '5';
        for (; decimals < kDecimals; ++decimals)
            if (!add_digit(0)) return false;
        while (at_digit()) rest_.remove_prefix(1);
        return !rounds_up || !__builtin_sub_overflow(minus_cents_, std::int64_t{1}, &minus_cents_);
    }

    Error out_of_range() const {
        return error(SqlState::kNumericValueOutOfRange,
                     "value \"{}\" is out of range for type money", text_);
    }

    std::string_view text_, rest_;
    std::int64_t minus_cents_ = 0;
};

Result<Datum> parse_money(std::string_view text, std::int32_t, const FormatSettings&,
                          std::string&) {
    return Datum::of(TRY(MoneyReader(text).read()));
}

void print_money(Datum value, const FormatSettings&, std::string& out) {
    const auto cents = value.as<std::int64_t>();
    const std::uint64_t size = cents < 0 ? std::uint64_t{0} - static_cast<std::uint64_t>(cents)
                                         : static_cast<std::uint64_t>(cents);
    std::string units = std::to_string(size / 100);
    for (std::size_t at = units.size(); at > kGroup; at -= kGroup) units.insert(at - kGroup, ",");
    fmt::format_to(std::back_inserter(out), "{}${}.{:02}", cents < 0 ? "-" : "", units, size % 100);
}

}  // namespace

/// money is a 64-bit count of cents, formatted as in the C locale.
void describe_money(TypeInfo& type) {
    describe_int8(type);
    type.parse = parse_money;
    type.print = print_money;
}

}  // namespace aerolith
