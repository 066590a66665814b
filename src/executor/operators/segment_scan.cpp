#include "executor/operators/segment_scan.h"

#include <numeric>

#include "executor/rows/table_format.h"
#include "planner/logical/comparisons.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

using Comparison = OperatorSpec::Kind;

/// A range with fewer rows is read faster than a segment can be located.
constexpr double kMinRangeRows = 1024;
constexpr std::size_t kFirstSlice = 64;

/// Counts a block for EXPLAIN ANALYZE.
void count_block(bool is_read, const PhysicalScan& scan, ExecContext& context) {
    if (!context.worker.statistics) return;
    PlanNodeStatistics& counted = (*context.worker.statistics)[&scan];
    ++(is_read ? counted.blocks_read : counted.blocks_skipped);
}

std::int64_t integer_of(const Value& value) {
    if (value.type().oid == type_oid::kInt2) return value.datum().as<std::int16_t>();
    if (value.type().oid == type_oid::kInt4 || value.type().oid == type_oid::kDate)
        return value.datum().as<std::int32_t>();
    return value.datum().as<std::int64_t>();
}

std::vector<std::uint32_t> slots_read(const Expr& condition, std::size_t width) {
    std::vector<std::uint32_t> slots;
    if (contains_kind(condition, ExprKind::kSubquery)) slots = row_numbers(0, width);
    walk(condition, [&](const Expr& part) {
        if (part.kind == ExprKind::kSlot && part.column() < width) slots.push_back(part.column());
    });
    return slots;
}

/// Collects into one chunk the few rows that an index search picks from each of many blocks. String data is not copied.
class PickedRows {
  public:
    static constexpr std::size_t kFewRows = 128;

    bool empty() const { return chunk_.size == 0; }
    bool is_full() const { return chunk_.size >= kEnoughRows || bytes_ >= kVectorBytes; }
    /// `column(slot)` returns the values. REQUIRES: rows <= kFewRows and !is_full().
    void add(std::size_t rows, std::size_t slots, const auto& column) {
        for (std::size_t slot = 0; slot < slots; ++slot) {
            const Vector some = column(slot);
            if (empty())
                chunk_.columns.emplace_back(some.type(), some.physical(), kEnoughRows + kFewRows);
            append(some, rows, chunk_.columns[slot]);
        }
        chunk_.size += rows;
    }
    Chunk take() {
        bytes_ = 0;
        return std::exchange(chunk_, {});
    }

  private:
    static constexpr std::size_t kEnoughRows = 512;

    void append(const Vector& some, std::size_t rows, Vector& all) {
        const VectorView values = some.view();
        dispatch_physical(some.physical(), [&]<class T>() {
            T* const to = all.data<T>() + chunk_.size;
            for (std::size_t row = 0; row < rows; ++row) {
                to[row] = values.get<T>(row);
                if (values.is_null(row))
                    all.set_null(chunk_.size + row);
                else if constexpr (std::is_same_v<T, std::string_view>)
                    bytes_ += to[row].size();
            }
        });
        if (some.physical() == Physical::kBytes) all.keep_alive(some);
    }

    Chunk chunk_;
    std::size_t bytes_ = 0;
};

}  // namespace

SegmentRequest segment_request(const RelationPtr& table) {
    SegmentRequest request{KeySpan::of_prefix(index_prefix(table->storage)),
                           table_format(table)->shape()};
    request.name = table->name;
    const std::string_view option = table->option("segments");
    if (const std::optional<bool> on = option.empty() ? std::nullopt : parse_boolean_word(option))
        request.use = *on ? SegmentUse::kOn : SegmentUse::kOff;
    return request;
}

std::optional<SegmentRequest> segment_request(const PhysicalScan& scan,
                                              const ExecContext& context) {
    const IndexRange& range = scan.range;
    const bool has_range = !range.equal.empty() || range.low || range.high;
    if (scan.index || scan.reverse || scan.by_ctid || range.skips_first ||
        (has_range && !context.worker.scope && scan.scanned_rows < kMinRangeRows) ||
        std::ranges::any_of(scan.output, [](std::int16_t number) { return number <= 0; }))
        return std::nullopt;
    SegmentRequest request = segment_request(scan.table);
    request.columns = {};
    for (const std::int16_t number : scan.output)
        request.columns.add(ColumnMask::of(static_cast<std::size_t>(number) - 1));
    request.reads_files = !scan.search;
    request.reads_keys = bool(scan.search);
    return request;
}

SegmentScan::SegmentScan(const ScanRequest& request)
    : BatchSource(request),
      scan_(request.scan),
      filter_(request.filter),
      counter_(request.counter),
      context_(request.context),
      runtime_filters_(scan_, context_) {
    for (const Type& type : scan_.types) undecoded_.push_back(Vector::constant(Value::null(type)));
    if (filter_.is_volatile()) return;
    for (const ExprPtr& condition : request.conditions) {
        slots_.push_back(slots_read(*condition, scan_.output.size()));
        if (const std::optional<Bound> bound = bound_of(*condition)) bounds_.push_back(*bound);
    }
}

std::optional<SegmentScan::Bound> SegmentScan::bound_of(const Expr& condition) {
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return {};
    const FunctionCall& call = condition.call();
    if (!call.op || call.function->routine) return {};
    const Expr *column = condition.children[0].get(), *value = condition.children[1].get();
    const bool is_mirrored = value->kind == ExprKind::kSlot;
    if (is_mirrored) std::swap(column, value);
    if (column->kind != ExprKind::kSlot ||
        !compare_as_integers(column->type.oid, value->type.oid) ||
        !(value->is_constant() || value->kind == ExprKind::kParameter))
        return {};
    return Bound{column->column(), is_mirrored ? mirrored(call.op->kind) : call.op->kind, value};
}

bool SegmentScan::may_match() {
    for (const ScanFilters::Use& use : runtime_filters_.uses())
        if (!batch_.may_have(column_of(use.slot), use.filter->least(), use.filter->greatest()))
            return false;
    return std::ranges::all_of(bounds_, [this](const Bound& bound) {
        const Value& value = bound.value->is_constant()
                                 ? bound.value->value()
                                 : context_.parameter(bound.value->get<ParameterRef>().index);
        if (value.is_null() || value.type().oid != bound.value->type.oid) return true;
        const bool is_equal = bound.kind == Comparison::kEqual;
        const bool is_less =
            bound.kind == Comparison::kLess || bound.kind == Comparison::kLessEqual;
        const bool is_greater =
            bound.kind == Comparison::kGreater || bound.kind == Comparison::kGreaterEqual;
        return batch_.may_have(column_of(bound.slot),
                               is_equal || is_greater ? integer_of(value) : INT64_MIN,
                               is_equal || is_less ? integer_of(value) : INT64_MAX);
    });
}

void SegmentScan::decode(std::uint32_t slot, Chunk& chunk) {
    const Vector& undecoded = undecoded_[slot];
    if (!chunk.columns[slot].shares_buffer(undecoded)) return;
    chunk.columns[slot] = batch_.column(column_of(slot), undecoded.type(), undecoded.physical());
    has_references_ = has_references_ || overflow_.reader().has_references(chunk, slot);
}

Status SegmentScan::narrow(Chunk& chunk) {
    for (ScanFilters::Use& use : runtime_filters_.uses()) {
        if (chunk.size == 0) break;
        decode(use.slot, chunk);
        if (has_references_) break;
        if (const SelectionPtr passed = runtime_filters_.matching(use, chunk)) keep(*passed, chunk);
    }
    for (std::size_t i = 0; i < slots_.size() && chunk.size > 0; ++i) {
        for (std::uint32_t slot : slots_[i]) decode(slot, chunk);
        if (has_references_) break;
        keep(*TRY(filter_.matching_one(i, chunk)), chunk);
    }
    return {};
}

void SegmentScan::keep(const Selection& rows, Chunk& chunk) {
    if (rows.size() == chunk.size) return;
    batch_.select(rows);
    chunk.columns = undecoded_;
    chunk.size = batch_.size();
}

bool SegmentScan::reads_batch() {
    const bool is_read = may_match();
    count_block(is_read, scan_, context_);
    if (is_read) counter_.read_columns(batch_.size());
    return is_read;
}

Result<BatchSource::Batch> SegmentScan::decode_batch(Chunk& chunk) {
    chunk = {undecoded_, batch_.size()};
    has_references_ = false;
    Status narrowed = narrow(chunk);
    // Predicate::push() raises a data exception only if the consumer reaches its row.
    if (!narrowed.ok() && !BatchSizer::is_data_exception(narrowed.error()))
        return narrowed.take_error();
    for (std::uint32_t slot = 0; slot < undecoded_.size() && chunk.size > 0; ++slot)
        decode(slot, chunk);
    if (has_references_) return Batch::kWithReferences;
    return filter_.is_volatile() || !narrowed.ok() ? Batch::kUnchecked : Batch::kMatching;
}

Result<BatchSource::Batch> SegmentScan::next(Chunk& chunk) {
    for (;;) {
        TRY(context_.eval.check_interrupts());
        TRY(cursor_->next(batch_));
        if (batch_.size() == 0) return Batch::kEnd;
        if (!reads_batch()) continue;
        const Batch batch = TRY(decode_batch(chunk));
        if (chunk.size > 0) return batch;
    }
}

Result<bool> SegmentScan::run(SegmentCursor& cursor, PushTarget& target) {
    if (!filter_.is_volatile()) runtime_filters_.renew();
    cursor_ = &cursor;
    // A scan that is expected to stop early decodes its first block in growing slices.
    if (scan_.expected_rows > 0 && scan_.expected_rows < kVectorSize) {
        TRY(cursor.next(batch_));
        if (batch_.size() == 0) return true;
        const SegmentBatch block = batch_;
        const bool is_read = may_match();
        count_block(is_read, scan_, context_);
        for (std::size_t from = 0; is_read && from < block.size(); from = 2 * from + kFirstSlice) {
            Selection slice(std::min(from + kFirstSlice, block.size() - from));
            std::iota(slice.begin(), slice.end(), static_cast<std::uint32_t>(from));
            batch_ = block;
            batch_.select(slice);
            counter_.read_columns(slice.size());
            Chunk chunk;
            const Batch batch = TRY(decode_batch(chunk));
            if (!TRY(push(batch, chunk, target))) return false;
        }
    }
    return push_all(target);
}

Result<bool> SegmentScan::run(SegmentCursor& cursor, std::span<const std::string_view> keys,
                              PushTarget& target) {
    PickedRows picked;
    const auto push_picked = [&]() -> Result<bool> {
        if (picked.empty()) return true;
        Chunk chunk = picked.take();
        return overflow_.push(chunk, target);
    };
    while (!keys.empty()) {
        TRY(cursor.pick(keys, batch_));
        if (batch_.size() == 0 || !reads_batch()) continue;
        if (batch_.size() > PickedRows::kFewRows) {
            if (!TRY(push_picked())) return false;
            Chunk chunk;
            const Batch batch = TRY(decode_batch(chunk));
            if (!TRY(push(batch, chunk, target))) return false;
            continue;
        }
        picked.add(batch_.size(), undecoded_.size(), [this](std::size_t slot) {
            const Vector& undecoded = undecoded_[slot];
            return batch_.column(column_of(static_cast<std::uint32_t>(slot)), undecoded.type(),
                                 undecoded.physical());
        });
        if (picked.is_full() && !TRY(push_picked())) return false;
    }
    return push_picked();
}

}  // namespace aerolith
