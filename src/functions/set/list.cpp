#include <cmath>

#include "functions/datetime/fields.h"
#include "functions/datetime/zone_arithmetic.h"
#include "functions/families.h"
#include "functions/member_rows.h"
#include "functions/text/regex_search.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/datetime/datetime_text.h"
#include "types/datetime/interval_infinity.h"
#include "types/numeric/numeric_math.h"
#include "types/range/multirange.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Fills a one-column chunk with the values from `next`, which returns nullopt at the end.
template <class Next>
Status fill_chunk(Oid type, Chunk& out, Next&& next) {
    out.columns.clear();
    Vector& column = out.columns.emplace_back(Type{type, -1}, kVectorSize);
    auto* values = column.data<std::string_view>();
    for (out.size = 0; out.size < kVectorSize; ++out.size) {
        std::optional<std::string_view> value = TRY(next());
        if (!value) break;
        values[out.size] = column.copy_bytes(*value);
    }
    return {};
}

class RegexMatchRows final : public SetSource {
  public:
    RegexMatchRows(std::string_view text, std::shared_ptr<const Regex> regex, bool all)
        : text_(text), regex_(std::move(regex)), all_(all) {}

    Status next(EvalContext& context, Chunk& out) override {
        return fill_chunk(type_oid::kTextArray, out, [&] { return next_match(context); });
    }

  private:
    Result<std::optional<std::string_view>> next_match(EvalContext& context) {
        if (from_ > text_.size()) return std::optional<std::string_view>();
        std::vector<Regex::Span> spans = TRY(regex_->match(context, searched_, from_));
        from_ = all_ && !spans.empty() ? next_search_offset(text_, spans[0]) : text_.size() + 1;
        if (spans.empty()) return std::optional<std::string_view>();
        groups_.clear();
        append_groups(text_, spans, groups_);
        return std::optional(std::string_view(groups_));
    }

    std::string text_, groups_;
    RegexText searched_{text_};
    std::shared_ptr<const Regex> regex_;
    bool all_;
    std::size_t from_ = 0;
};

class RegexPartRows final : public SetSource {
  public:
    RegexPartRows(std::string_view text, std::shared_ptr<const Regex> regex)
        : text_(text), parts_(std::move(regex), text_) {}

    Status next(EvalContext& context, Chunk& out) override {
        return fill_chunk(type_oid::kText, out, [&] { return parts_.next(context); });
    }

  private:
    std::string text_;
    RegexSplitter parts_;
};

Result<RegexFlags> flags_of(std::span<const Value> arguments, std::string_view function,
                            bool allow_global) {
    if (arguments.size() < 3) return RegexFlags();
    return parse_regex_flags(arguments[2].as<std::string_view>(), function, allow_global);
}

/// Implements regexp_matches(text, pattern [, flags]).
Result<std::unique_ptr<SetSource>> open_regexp_matches(EvalContext&,
                                                       std::span<const Value> arguments) {
    RegexFlags flags = TRY(flags_of(arguments, "regexp_matches()", true));
    auto regex = TRY(Regex::compile(arguments[1].as<std::string_view>(), flags.options));
    return std::unique_ptr<SetSource>(
        new RegexMatchRows(arguments[0].as<std::string_view>(), std::move(regex), flags.global));
}

/// Implements regexp_split_to_table(text, pattern [, flags]).
Result<std::unique_ptr<SetSource>> open_regexp_split(EvalContext&,
                                                     std::span<const Value> arguments) {
    RegexFlags flags = TRY(flags_of(arguments, "regexp_split_to_table()", false));
    auto regex = TRY(Regex::compile(arguments[1].as<std::string_view>(), flags.options));
    return std::unique_ptr<SetSource>(
        new RegexPartRows(arguments[0].as<std::string_view>(), std::move(regex)));
}

using Opened = Result<std::unique_ptr<SetSource>>;

Error zero_step() {
    return Error(SqlState::kInvalidParameterValue, "step size cannot equal zero");
}

/// Starts a chunk with one empty column of a type.
Vector& start_column(Chunk& out, Oid type) {
    out.columns.clear();
    out.columns.emplace_back(Type{type, -1}, kVectorSize);
    out.size = 0;
    return out.columns[0];
}

template <class T, Oid type>
class IntegerSeries final : public SetSource {
  public:
    IntegerSeries(T start, T stop, T step)
        : next_(start), stop_(stop), step_(step), done_(step > 0 ? start > stop : start < stop) {}
    static Opened open(EvalContext&, std::span<const Value> arguments) {
        T step = arguments.size() == 3 ? arguments[2].as<T>() : T{1};
        if (step == 0) return zero_step();
        return std::unique_ptr<SetSource>(
            new IntegerSeries(arguments[0].as<T>(), arguments[1].as<T>(), step));
    }
    Status next(EvalContext& context, Chunk& out) override {
        TRY(context.check_interrupts());
        T* values = start_column(out, type).template data<T>();
        while (!done_ && out.size < kVectorSize) {
            values[out.size++] = next_;
            done_ = __builtin_add_overflow(next_, step_, &next_) ||
                    (step_ > 0 ? next_ > stop_ : next_ < stop_);
        }
        return {};
    }

  private:
    T next_, stop_, step_;
    bool done_;
};

class NumericSeries final : public SetSource {
  public:
    NumericSeries(Numeric start, Numeric stop, Numeric step)
        : next_(std::move(start)), stop_(std::move(stop)), step_(std::move(step)) {}
    static Opened open(EvalContext&, std::span<const Value> arguments) {
        auto number = [&](std::size_t at) {
            return decode_numeric(arguments[at].as<std::string_view>());
        };
        Numeric step = arguments.size() == 3 ? number(2) : Numeric::of(1);
        constexpr std::string_view kNames[] = {"start", "stop", "step size"};
        for (std::size_t at = 0; at < arguments.size(); ++at) {
            Numeric value = number(at);
            if (value.finite()) continue;
            return error(SqlState::kInvalidParameterValue, "{}{} cannot be {}", kNames[at],
                         at < 2 ? " value" : "", value.nan ? "NaN" : "infinity");
        }
        if (step.is_zero()) return zero_step();
        return std::unique_ptr<SetSource>(new NumericSeries(number(0), number(1), std::move(step)));
    }
    Status next(EvalContext& context, Chunk& out) override {
        TRY(context.check_interrupts());
        Vector& column = start_column(out, type_oid::kNumeric);
        std::string bytes;
        while (out.size < kVectorSize) {
            int order = compare_numerics(next_, stop_);
            if (step_.negative ? order < 0 : order > 0) break;
            bytes.clear();
            encode_numeric(next_, bytes);
            column.set(out.size++, Datum::of<std::string_view>(bytes));
            next_ = TRY(add_numerics(next_, step_));
        }
        return {};
    }

  private:
    Numeric next_, stop_, step_;
};

template <bool with_zone>
class TimestampSeries final : public SetSource {
  public:
    TimestampSeries(std::int64_t start, std::int64_t stop, Interval step, bool forward, Zone zone)
        : next_(start), stop_(stop), step_(step), forward_(forward), zone_(std::move(zone)) {}

    static Opened open(EvalContext& context, std::span<const Value> arguments) {
        Interval step = arguments[2].as<Interval>();
        __int128 span =
            static_cast<__int128>(step.months * std::int64_t{30} + step.days) * kMicrosPerDay +
            step.microseconds;
        if (span == 0) return zero_step();
        if (infinity_sign(step))
            return Error(SqlState::kInvalidParameterValue, "step size cannot be infinite");
        Zone zone = with_zone ? session_zone(context.format()) : Zone();
        if (arguments.size() > 3)
            zone = TRY(named_zone(arguments[3].as<std::string_view>(), context.format()));
        return std::unique_ptr<SetSource>(new TimestampSeries(arguments[0].as<std::int64_t>(),
                                                              arguments[1].as<std::int64_t>(), step,
                                                              span > 0, std::move(zone)));
    }
    Status next(EvalContext& context, Chunk& out) override {
        TRY(context.check_interrupts());
        std::int64_t* values =
            start_column(out, with_zone ? type_oid::kTimestamptz : type_oid::kTimestamp)
                .template data<std::int64_t>();
        while (out.size < kVectorSize && (forward_ ? next_ <= stop_ : next_ >= stop_)) {
            values[out.size++] = next_;
            if (is_infinite_timestamp(next_)) continue;
            next_ = TRY(add_interval_in_zone(next_, step_, zone_));
        }
        return {};
    }

  private:
    std::int64_t next_, stop_;
    Interval step_;
    bool forward_;
    Zone zone_;
};

/// A SetSource over rows that are computed in advance.
class ReadyRows final : public SetSource {
  public:
    explicit ReadyRows(Oid type) : type_(type) {}
    std::vector<Value> rows;

    Status next(EvalContext&, Chunk& out) override {
        Vector& column = start_column(out, type_);
        for (; at_ < rows.size() && out.size < kVectorSize; ++at_)
            column.set_value(out.size++, rows[at_]);
        return {};
    }

  private:
    Oid type_;
    std::size_t at_ = 0;
};

class ArrayElements {
  public:
    Status start(std::string_view array) {
        cursor_ = ArrayView(array).elements();
        return {};
    }
    Result<bool> next(Chunk& out) {
        if (!cursor_->next()) return false;
        if (cursor_->is_null())
            out.columns[0].set_null(out.size);
        else
            out.columns[0].set(out.size, cursor_->datum());
        return true;
    }

  private:
    std::optional<ArrayView::Cursor> cursor_;
};

Opened unnest_ranges(EvalContext&, std::span<const Value> arguments) {
    const Multirange all = load_multirange(arguments[0].as<std::string_view>());
    auto rows = std::make_unique<ReadyRows>(all.facts->range);
    for (const Range& range : all.ranges) {
        std::string stored;
        store_range(range, stored);
        rows->rows.push_back(Value::of<std::string_view>({all.facts->range}, stored));
    }
    return std::unique_ptr<SetSource>(std::move(rows));
}

Opened generate_subscripts(EvalContext&, std::span<const Value> arguments) {
    ArrayView array(arguments[0].as<std::string_view>());
    auto rows = std::make_unique<ReadyRows>(type_oid::kInt4);
    std::int32_t dimension = arguments[1].as<std::int32_t>();
    bool reverse = arguments.size() == 3 && arguments[2].as<bool>();
    if (dimension >= 1 && static_cast<std::size_t>(dimension) <= array.dimension_count()) {
        ArrayDimension bounds = array.dimension(static_cast<std::size_t>(dimension - 1));
        for (std::int32_t at = 0; at < bounds.size; ++at)
            rows->rows.push_back(Value::int4(bounds.lower + (reverse ? bounds.size - 1 - at : at)));
    }
    return std::unique_ptr<SetSource>(std::move(rows));
}

Opened string_to_table(EvalContext&, std::span<const Value> arguments) {
    auto rows = std::make_unique<ReadyRows>(type_oid::kText);
    if (arguments[0].is_null()) return std::unique_ptr<SetSource>(std::move(rows));
    auto add = [&](std::string_view part) {
        bool is_null = arguments.size() == 3 && !arguments[2].is_null() &&
                       part == arguments[2].as<std::string_view>();
        rows->rows.push_back(is_null ? Value::null({type_oid::kText}) : Value::text(part));
    };
    std::optional<std::string_view> delimiter;
    if (!arguments[1].is_null()) delimiter = arguments[1].as<std::string_view>();
    each_field(arguments[0].as<std::string_view>(), delimiter, add);
    return std::unique_ptr<SetSource>(std::move(rows));
}

constexpr SetFunctionSpec set_function(Oid oid, std::string_view signature,
                                       Opened (*open)(EvalContext&, std::span<const Value>),
                                       std::string_view summary, FunctionSpec::Example example = {},
                                       Nulls nulls = Nulls::kReturnNull,
                                       Volatility volatility = Volatility::kImmutable) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .example = example,
            .volatility = volatility,
            .nulls = nulls,
            .open = open};
}

using Int4Series = IntegerSeries<std::int32_t, type_oid::kInt4>;
using Int8Series = IntegerSeries<std::int64_t, type_oid::kInt8>;
constexpr std::string_view kSeries =
    "Generates a series of values from start to stop inclusive, in the given steps (default 1).";

constexpr SetFunctionSpec kSetFunctions[] = {
    set_function(1067, "generate_series(integer, integer) -> setof integer", Int4Series::open,
                 kSeries, {"SELECT count(*) FROM generate_series(2, 4)", "3"}),
    set_function(1066, "generate_series(integer, integer, integer) -> setof integer",
                 Int4Series::open, kSeries,
                 {"SELECT sum(x) FROM generate_series(5, 1, -2) x", "9"}),
    set_function(1069, "generate_series(bigint, bigint) -> setof bigint", Int8Series::open,
                 kSeries),
    set_function(1068, "generate_series(bigint, bigint, bigint) -> setof bigint", Int8Series::open,
                 kSeries),
    set_function(3260, "generate_series(numeric, numeric) -> setof numeric", NumericSeries::open,
                 kSeries),
    set_function(3259, "generate_series(numeric, numeric, numeric) -> setof numeric",
                 NumericSeries::open, kSeries,
                 {"SELECT sum(x) FROM generate_series(1.1, 4, 1.3) x", "7.2"}),
    set_function(938,
                 "generate_series(timestamp without time zone, timestamp without time zone, "
                 "interval) -> setof timestamp without time zone",
                 TimestampSeries<false>::open, kSeries),
    set_function(939,
                 "generate_series(timestamp with time zone, timestamp with time zone, interval) -> "
                 "setof timestamp with time zone",
                 TimestampSeries<true>::open, kSeries, {}, Nulls::kReturnNull, Volatility::kStable),
    set_function(15811,
                 "generate_series(timestamptz, timestamptz, interval, text) -> setof timestamptz",
                 TimestampSeries<true>::open, kSeries),
    {.oid = 2331,
     .signature = "unnest(anyarray) -> setof anyelement",
     .summary = "Expands an array into one row per element.",
     .example = {"SELECT sum(x) FROM unnest(ARRAY[1,2]) x", "3"},
     .open_batch = MemberRows<ArrayElements>::open},
    set_function(1293, "unnest(anymultirange) -> setof anyrange", unnest_ranges,
                 "Expands a multirange into one row per range.",
                 {"SELECT count(*) FROM unnest('{[1,2),[3,4)}'::int4multirange)", "2"}),
    set_function(1192, "generate_subscripts(anyarray, integer) -> setof integer",
                 generate_subscripts, "Generates the valid subscripts of an array dimension.",
                 {"SELECT count(*) FROM generate_subscripts(ARRAY[7,8], 1)", "2"}),
    set_function(1191, "generate_subscripts(anyarray, integer, boolean) -> setof integer",
                 generate_subscripts,
                 "Generates the valid subscripts of an array dimension, in reverse order if the "
                 "third argument is true."),
    set_function(6160, "string_to_table(text, text) -> setof text", string_to_table,
                 "Splits a string at a delimiter and returns one row per field.",
                 {"SELECT count(*) FROM string_to_table('a,b', ',')", "2"}, Nulls::kCalled),
    set_function(
        6161, "string_to_table(text, text, text) -> setof text", string_to_table,
        "Splits a string at a delimiter into rows; fields equal to the third argument become null.",
        {}, Nulls::kCalled),
    set_function(2763, "regexp_matches(text, text) -> setof text[]", open_regexp_matches,
                 "Captured substrings of the first match of a regular expression.",
                 {"SELECT regexp_matches('foobarbequebaz', '(bar)(beque)')", "{bar,beque}"}),
    set_function(2764, "regexp_matches(text, text, text) -> setof text[]", open_regexp_matches,
                 "Captured substrings of the first match of a regular expression, or of every "
                 "match with the g flag."),
    set_function(
        2765, "regexp_split_to_table(text, text) -> setof text", open_regexp_split,
        "Splits a string at the matches of a regular expression and returns one row per field.",
        {"SELECT count(*) FROM regexp_split_to_table('hello world', '\\s+')", "2"}),
    set_function(2766, "regexp_split_to_table(text, text, text) -> setof text", open_regexp_split,
                 "Splits a string into rows at the matches of a regular expression, with flags."),
};

}  // namespace

std::span<const SetFunctionSpec> set_functions() {
    return kSetFunctions;
}

}  // namespace aerolith
