#include "executor/operators/key_range.h"

#include "catalog/spatial/spatial_class.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/spatial_spans.h"
#include "executor/rows/ctid.h"
#include "executor/rows/entry_columns.h"
#include "executor/rows/table_format.h"
#include "planner/logical/comparisons.h"
#include "types/array/array.h"
#include "types/datetime/calendar.h"
#include "types/datetime/zone.h"
#include "types/format_settings.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"
#include "types/value.h"

namespace aerolith {
namespace {

struct ConvertedBound {
    Datum datum;
    int beyond = 0;  ///< -1 or 1 if the bound is below or above every value of the key's type
};

template <class T>
ConvertedBound integer_key(std::int64_t value) {
    if (std::in_range<T>(value)) return {Datum::of(static_cast<T>(value))};
    return {{}, value < 0 ? -1 : 1};
}

/// Returns the least or the greatest offset from UTC, in microseconds, within two days of `near`.
std::int64_t extreme_offset(const Zone& zone, std::int64_t near, bool is_greatest) {
    constexpr std::int64_t kDays = 2, kMargin = (kDays + 1) * kMicrosPerDay;
    near = std::clamp(near, kTimestampFirst + kMargin, kTimestampEnd - kMargin);
    std::int32_t extreme = zone.offset_at(near);
    for (std::int64_t day = -kDays; day <= kDays; ++day) {
        const std::int32_t offset = zone.offset_at(near + day * kMicrosPerDay);
        extreme = is_greatest ? std::max(extreme, offset) : std::min(extreme, offset);
    }
    return extreme * kMicrosPerSecond;
}

/// A finite date after the last timestamp becomes the end of the timestamps.
std::int64_t micros_of(Oid type, Datum datum) {
    if (type != type_oid::kDate) return datum.as<std::int64_t>();
    const auto days = datum.as<std::int32_t>();
    if (days == kDateInfinity) return kTimestampInfinity;
    if (days == kDateMinusInfinity) return kTimestampMinusInfinity;
    return std::min<std::int64_t>(days, kTimestampEnd / kMicrosPerDay + 1) * kMicrosPerDay;
}

/// Converts `datum` of `type` to the index key's type `key_type`. An integer of another width is converted exactly.
/// Other values need no conversion.
ConvertedBound convert_key(Oid key_type, Oid type, Datum datum) {
    if (key_type == type) return {datum};
    key_type = base_type({key_type}).oid;
    type = base_type({type}).oid;
    if (!is_integer_type(key_type)) return {datum};
    const std::int64_t value = type == type_oid::kInt2   ? datum.as<std::int16_t>()
                               : type == type_oid::kInt4 ? datum.as<std::int32_t>()
                                                         : datum.as<std::int64_t>();
    return key_type == type_oid::kInt2   ? integer_key<std::int16_t>(value)
           : key_type == type_oid::kInt4 ? integer_key<std::int32_t>(value)
                                         : integer_key<std::int64_t>(value);
}

/// Like convert_key(), for the lower (`is_low`) or upper end of a range. Between date, timestamp and timestamptz, the
/// result is an inclusive bound that covers every key satisfying the comparison in the session's time zone. Near a
/// change of the zone's UTC offset it may cover additional keys.
ConvertedBound convert_range_end(Oid key_type, const Value& value, bool is_low,
                                 const FormatSettings& format) {
    const Oid key = base_type({key_type}).oid, type = base_type(value.type()).oid;
    if (key == type || !is_datetime_type(key)) return convert_key(key, type, value.datum());
    std::int64_t micros = micros_of(type, value.datum());
    if (!is_infinite_timestamp(micros)) {
        if (key == type_oid::kTimestamptz)
            micros -= extreme_offset(session_zone(format), micros, is_low);
        else if (type == type_oid::kTimestamptz)
            micros += extreme_offset(session_zone(format), micros, !is_low);
    }
    if (key != type_oid::kDate) return {Datum::of(micros)};
    if (is_infinite_timestamp(micros))
        return {Datum::of(micros > 0 ? kDateInfinity : kDateMinusInfinity)};
    return {Datum::of(static_cast<std::int32_t>(floor_div(micros, kMicrosPerDay)))};
}

struct KeyPart {
    Type type;
    KeyColumnFormat format;
    const IndexColumn* column = nullptr;  // null for the table's own key

    void append(Datum value, std::string& key) const {
        // The query has already computed a comparison key.
        column && column->form != IndexColumn::Form::kComparisonKey
            ? append_index_column(*column, type.oid, false, value, key)
            : append_key_column(format, type.oid, false, value, key);
    }
};

std::vector<KeyPart> key_parts(const PhysicalScan& scan) {
    std::vector<KeyPart> parts;
    if (scan.index) {
        for (const IndexColumn& column : scan.index->columns)
            parts.push_back({column.type, TableFormat::key_format(column), &column});
        return parts;
    }
    for (std::int16_t number : scan.table->key_columns)
        parts.push_back({scan.table->column(number).type, {KeyNulls::kNotNull, false}});
    return parts;
}

/// Beyond this limit, further IN lists are left to the scan's filter.
constexpr std::size_t kMaxKeyCombinations = 100'000;

/// Appends the value of an equality condition. Returns false if no key can equal it.
bool append_equal(const KeyPart& part, Oid type, Datum datum, std::string& key) {
    const ConvertedBound bound = convert_key(part.type.oid, type, datum);
    if (bound.beyond) return false;
    part.append(bound.datum, key);
    return true;
}

/// The span of one range column that follows a prefix of equality columns.
class RangeSpan {
  public:
    RangeSpan(const KeyPart& part, std::string prefix) : part_(part), prefix_(std::move(prefix)) {}

    /// Keys where the column is NULL.
    KeySpan nulls() const {
        std::string key = prefix_;
        append_key_column(part_.format, part_.type.oid, true, Datum(), key);
        return KeySpan::of_prefix(key);
    }
    /// Keys where the column is not NULL.
    KeySpan values() const {
        KeySpan all = KeySpan::of_prefix(prefix_);
        if (part_.format.nulls == KeyNulls::kFirst) all.start = nulls().end;
        if (part_.format.nulls == KeyNulls::kLast) all.end = nulls().start;
        return all;
    }
    /// Narrows `span` to one side of a bound. `rest` is the bound's continuation in the next columns.
    void limit(KeySpan& span, const ConvertedBound& bound, std::string_view rest, bool is_low,
               bool inclusive) const {
        if (bound.beyond) {
            bool empty = is_low == (bound.beyond > 0);
            if (empty) span.end = span.start;
            return;
        }
        std::string key = prefix_;
        part_.append(bound.datum, key);
        key += rest;
        bool at_start = is_low != part_.format.descending;
        if (at_start)
            span.start = std::max(span.start, inclusive ? key : prefix_end(key));
        else
            span.end = std::min(span.end, inclusive ? prefix_end(key) : key);
    }

  private:
    const KeyPart& part_;
    std::string prefix_;
};

/// One end of the range, evaluated.
struct RangeEnd {
    Value value;
    ConvertedBound converted;  // may point into `value`
    std::string rest;
};

/// `parts` starts with the column of the range. Returns false if no key can match.
Result<bool> evaluate_end(const Expr& expr, const std::vector<ExprPtr>& rest,
                          std::span<const KeyPart> parts, bool is_low, ExecContext& context,
                          RangeEnd& end) {
    end.value = TRY(evaluate_scalar(expr, context));
    if (end.value.is_null()) return false;
    end.value.set_type(expr.type);
    end.converted = convert_range_end(parts[0].type.oid, end.value, is_low, context.eval.format());
    for (std::size_t i = 0; i < rest.size(); ++i) {
        const Value next = TRY(evaluate_scalar(*rest[i], context));
        if (next.is_null() ||
            !append_equal(parts[i + 1], rest[i]->type.oid, next.datum(), end.rest))
            break;
    }
    return true;
}

Status add_spatial_ranges(const IndexRange& range, Oid indexed,
                          const std::vector<std::string>& prefixes, ExecContext& context,
                          std::vector<KeySpan>& spans, std::optional<SpatialQuery>* used) {
    const Value shape = TRY(evaluate_scalar(*range.shape, context));
    if (shape.is_null()) return {};
    Extent operand = ExtentReader(range.shape->type.oid, indexed)(shape.datum());
    if (range.radius) {
        const Value radius = TRY(evaluate_scalar(*range.radius, context));
        if (radius.is_null()) return {};
        operand = widened(operand, radius.as<double>());
    }
    const SpatialQuery query = spatial_query(*range.spatial_test, operand);
    if (used) *used = query;
    for (const std::string& prefix : prefixes)
        TRY(SpatialEntries(prefix, context).add_spans(query, spans));
    return {};
}

/// Adds a span for each prefix. `parts` starts with the column after the prefixes.
Status add_ranges(const IndexRange& range, std::span<const KeyPart> parts,
                  const std::vector<std::string>& prefixes, ExecContext& context,
                  std::vector<KeySpan>& spans) {
    if (parts.empty() || !range.next_not_null) {
        for (const std::string& prefix : prefixes) spans.push_back(KeySpan::of_prefix(prefix));
        return {};
    }
    RangeEnd low, high;
    if (range.low && !TRY(evaluate_end(*range.low, range.low_rest, parts, true, context, low)))
        return {};
    if (range.high && !TRY(evaluate_end(*range.high, range.high_rest, parts, false, context, high)))
        return {};
    for (const std::string& prefix : prefixes) {
        const RangeSpan column(parts[0], prefix);
        KeySpan span = column.values();
        if (range.low) column.limit(span, low.converted, low.rest, true, range.low_inclusive);
        if (range.high) column.limit(span, high.converted, high.rest, false, range.high_inclusive);
        if (span.start < span.end) spans.push_back(std::move(span));
    }
    return {};
}

/// Returns the bytes that precede the columns in every key of the scan.
std::string key_start(const PhysicalScan& scan) {
    std::string key;
    // Without the hashed columns, the rows of all slots are read.
    if (scan.range.equal.empty())
        key = index_prefix(scan.index ? scan.index->storage : scan.table->storage);
    else if (scan.index)
        begin_index_key(*scan.table, *scan.index, key);
    else
        begin_row_key(*scan.table, key);
    return key;
}

/// REQUIRES: the equality columns have been appended.
void finish_key(const PhysicalScan& scan, std::string& key) {
    if (scan.range.equal.empty()) return;
    if (scan.index)
        end_index_key(*scan.table, *scan.index, key);
    else
        end_row_key(*scan.table, key);
}

/// Returns the keys of the rows that a ctid scan selects, sorted and without duplicates.
Result<std::vector<std::string>> keys_for_ctids(const PhysicalScan& scan, ExecContext& context) {
    std::vector<std::string> keys;
    auto add = [&](Datum place) {
        std::string key = key_for_ctid(*scan.table, place.as<std::string_view>());
        if (!key.empty()) keys.push_back(std::move(key));
    };
    const Value value = TRY(evaluate_scalar(*scan.range.equal.front(), context));
    if (value.is_null()) return keys;
    if (!scan.range.is_array(0)) {
        add(value.datum());
        return keys;
    }
    ArrayView view(value.as<std::string_view>());
    for (ArrayView::Cursor element = view.elements(); element.next();) {
        if (!element.is_null()) add(element.datum());
    }
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

/// Returns the encoded values that column `at` may have, in key order and each once.
Result<std::vector<std::string>> equal_values(const IndexRange& range, std::size_t at,
                                              const KeyPart& part, ExecContext& context) {
    std::vector<std::string> keys;
    if (range.is_null(at)) {
        if (part.format.nulls != KeyNulls::kNotNull)
            append_key_column(part.format, part.type.oid, true, Datum(), keys.emplace_back());
        return keys;
    }
    const Value value = TRY(evaluate_scalar(*range.equal[at], context));
    if (value.is_null()) return keys;
    const auto add = [&](Oid type, Datum datum) {
        if (!append_equal(part, type, datum, keys.emplace_back())) keys.pop_back();
    };
    if (!range.is_array(at)) {
        add(range.equal[at]->type.oid, value.datum());
        return keys;
    }
    const ArrayView view(value.as<std::string_view>());
    for (ArrayView::Cursor element = view.elements(); element.next();)
        if (!element.is_null()) add(view.element_type(), element.datum());
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

/// Adds the spans of the keys that begin with `start` and continue with the columns `parts`.
Status add_spans(const PhysicalScan& scan, std::span<const KeyPart> parts, std::string start,
                 ExecContext& context, std::vector<KeySpan>& spans,
                 std::optional<SpatialQuery>* spatial = nullptr) {
    const IndexRange& range = scan.range;
    std::vector<std::string> prefixes{std::move(start)};
    std::span<const KeyPart> rest = parts.subspan(range.equal.size());
    for (std::size_t at = 0; at < range.equal.size(); ++at) {
        const std::vector<std::string> values = TRY(equal_values(range, at, parts[at], context));
        if (values.empty()) return {};
        if (std::min(prefixes.size(), values.size()) > 1 &&
            prefixes.size() * values.size() > kMaxKeyCombinations) {
            rest = {};
            break;
        }
        for (const std::string& prefix : std::exchange(prefixes, {}))
            for (const std::string& value : values) prefixes.push_back(prefix + value);
    }
    for (std::string& prefix : prefixes) finish_key(scan, prefix);
    if (scan.index ? scan.table->is_colocated(*scan.index) : scan.table->sharding.is_hashed())
        std::ranges::sort(prefixes);
    if (!rest.empty() && range.spatial_test)
        return add_spatial_ranges(range, rest[0].type.oid, prefixes, context, spans, spatial);
    return add_ranges(range, rest, prefixes, context, spans);
}

/// Skip scan: adds spans for each distinct value of the first index column.
Status add_skipping_spans(const PhysicalScan& scan, ExecContext& context,
                          std::vector<KeySpan>& spans) {
    const std::vector<KeyPart> parts = key_parts(scan), others(parts.begin() + 1, parts.end());
    KeySpan rest = KeySpan::of_prefix(key_start(scan));
    KeyValueBatch first;
    for (std::size_t skips = 0; skips < kMaxSkips && spans.size() < kMaxKeyCombinations; ++skips) {
        TRY(context.eval.check_interrupts());
        TRY(TRY(context.scan(rest))->next(first, 1));
        if (first.empty()) return {};
        KeyReader key(first.key(0));
        TRY(key.index_id());
        TRY(read_key_column(key, parts[0].format, parts[0].type.oid, nullptr, 0));
        const std::string prefix(first.key(0).begin(), key.rest().begin());
        TRY(add_spans(scan, others, prefix, context, spans));
        rest.start = prefix_end(prefix);
    }
    spans.push_back(std::move(rest));
    return {};
}

}  // namespace

Result<std::string> lookup_key(const PhysicalScan& scan, ExecContext& context) {
    if (scan.by_ctid) {
        const std::vector<std::string> keys = TRY(keys_for_ctids(scan, context));
        return keys.empty() ? std::string() : keys.front();
    }
    std::string key = key_start(scan);
    std::vector<KeyPart> parts = key_parts(scan);
    for (std::size_t i = 0; i < scan.range.equal.size(); ++i) {
        const Expr& expr = *scan.range.equal[i];
        Value value = TRY(evaluate_scalar(expr, context));
        if (value.is_null() || !append_equal(parts[i], expr.type.oid, value.datum(), key))
            return std::string();
    }
    finish_key(scan, key);
    return key;
}

Result<std::vector<std::string>> key_prefixes(const PhysicalScan& scan, ExecContext& context) {
    std::vector<std::string> prefixes;
    for (KeySpan& span : TRY(key_spans(scan, context))) prefixes.push_back(std::move(span.start));
    return prefixes;
}

Result<std::vector<KeySpan>> key_spans(const PhysicalScan& scan, ExecContext& context,
                                       std::optional<SpatialQuery>* spatial) {
    std::vector<KeySpan> spans;
    if (scan.by_ctid) {
        for (const std::string& key : TRY(keys_for_ctids(scan, context)))
            spans.push_back(KeySpan::of_prefix(key));
    } else if (scan.range.skips_first) {
        TRY(add_skipping_spans(scan, context, spans));
    } else {
        TRY(add_spans(scan, key_parts(scan), key_start(scan), context, spans, spatial));
    }
    return spans;
}

}  // namespace aerolith
