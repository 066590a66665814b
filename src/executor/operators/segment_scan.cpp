#include "executor/operators/segment_scan.h"

#include <numeric>

#include "catalog/index_methods.h"
#include "executor/rows/table_format.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

/// A range with fewer rows is read faster than a segment can be located.
constexpr double kMinRangeRows = 1024;
constexpr std::size_t kFirstSlice = 64;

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

ColumnMask brin_columns(const PhysicalScan& scan, const ExecContext& context) {
    ColumnMask columns;
    if (scan.index || scan.reverse || scan.by_ctid || scan.range.skips_first ||
        scan.scanned_rows < kMinRangeRows || context.statement.reads_once)
        return columns;
    for (const IndexDescriptor& index : scan.table->indexes)
        if (index.valid && uses_zone_maps(index))
            for (const IndexColumn& column : index.columns)
                columns.add(ColumnMask::of(static_cast<std::size_t>(column.number) - 1));
    return columns;
}

SegmentScan::SegmentScan(const ScanRequest& request, const Predicate* sample)
    : BatchSource(request),
      scan_(request.scan),
      filter_(request.filter),
      counter_(request.counter),
      context_(request.context),
      sample_(sample),
      bounds_(scan_, request.conditions, ColumnMask::all(), context_),
      runtime_filters_(scan_, context_) {
    for (const Type& type : scan_.types) undecoded_.push_back(Vector::constant(Value::null(type)));
    if (filter_.is_volatile()) return;
    for (const ExprPtr& condition : request.conditions)
        slots_.push_back(slots_read(*condition, scan_.output.size()));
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

Result<bool> SegmentScan::admits_batch() {
    bool is_read = bounds_.admits(batch_);
    for (const ScanFilters::Use& use : runtime_filters_.uses())
        is_read = is_read &&
                  batch_.may_have(column_of(use.slot), use.filter->least(), use.filter->greatest());
    if (is_read && sample_) {
        batch_.select(*TRY(sample_->matching({{}, batch_.size()})));
        is_read = batch_.size() > 0;
    }
    count_block(is_read, scan_, context_);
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
        if (!TRY(admits_batch())) continue;
        counter_.read_columns(batch_.size());
        const Batch batch = TRY(decode_batch(chunk));
        if (chunk.size > 0) return batch;
    }
}

Result<bool> SegmentScan::run(SegmentCursor& cursor, PushTarget& target) {
    if (!filter_.is_volatile()) runtime_filters_.renew();
    bounds_.renew();
    cursor_ = &cursor;
    // A scan that is expected to stop early decodes its first block in growing slices.
    if (scan_.expected_rows > 0 && scan_.expected_rows < kVectorSize) {
        TRY(cursor.next(batch_));
        if (batch_.size() == 0) return true;
        const bool is_read = TRY(admits_batch());
        const SegmentBatch block = batch_;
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
    bounds_.renew();
    PickedRows picked;
    const auto push_picked = [&]() -> Result<bool> {
        if (picked.empty()) return true;
        Chunk chunk = picked.take();
        return overflow_.push(chunk, target);
    };
    while (!keys.empty()) {
        TRY(cursor.pick(keys, batch_));
        if (batch_.size() == 0 || !TRY(admits_batch())) continue;
        counter_.read_columns(batch_.size());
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
