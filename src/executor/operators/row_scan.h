#pragma once

#include "executor/filters/join_filters.h"
#include "executor/operators/batch_source.h"
#include "executor/operators/correlated_loop.h"
#include "executor/operators/span_list_cursor.h"
#include "executor/rows/entry_columns.h"
#include "executor/rows/entry_rows.h"
#include "executor/rows/table_format.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

/// Reads the row store for a scan: either the table's rows, or index entries and, unless the index covers all columns,
/// the rows that they point to.
class RowScan final : public BatchSource {
  public:
    /// `format` is that of the scanned table and must outlive this object.
    RowScan(const ScanRequest& request, const TableFormat& format)
        : BatchSource(request),
          scan_(request.scan),
          filter_(request.filter),
          counter_(request.counter),
          context_(request.context),
          format_(format),
          runtime_filters_(request.scan, request.context) {
        if (context_.statement.reads_once) batch_.read_once();
    }

    /// Scans `span`. Returns false if `target` needs no more rows.
    Result<bool> run(KeySpan span, PushTarget& target) {
        span_ = std::move(span);
        return run_cursor(TRY(open_span()), target);
    }
    /// Scans the spans in the given order, in batches that may have rows of many spans. See SpanListCursor for
    /// `spatial`.
    Status run_all(std::span<const KeySpan> spans, PushTarget& target,
                   const SpatialQuery* spatial = nullptr) {
        span_ = {};
        TRY(run_cursor(std::make_unique<SpanListCursor>(spans, scan_, context_, spatial), target));
        return {};
    }
    /// Like run(), but stops after about `max_rows` rows and moves the start of `span` past them.
    /// REQUIRES: the scan is not in reverse.
    Result<bool> run_first(KeySpan& span, std::size_t max_rows, PushTarget& target) {
        max_rows_ = max_rows;
        Result<bool> more = run(span, target);
        max_rows_ = SIZE_MAX;
        span.start = rows_read_ < max_rows ? span.end : std::move(span_.start);
        return more;
    }
    /// Returns the number of rows or index entries read by the last run().
    std::size_t rows_read() const { return rows_read_; }

    /// Looks up one unique key without an iterator. Returns false if `target` needs no more rows.
    Result<bool> look_up(std::string key, PushTarget& target) {
        if (const std::string_view row_key = key; !scan_.index) lock_if_wanted({&row_key, 1});
        if (!TRY(get(key, row_))) return true;
        if (scan_.index && may_have_reused_keys(*scan_.table, context_))
            return run(KeySpan::of_key(key), target);
        Chunk chunk;
        if (const std::string_view entry = key, value = row_.view();
            !TRY(decode_entries(&entry, &value, 1, chunk))) {
            if (scan_.index) {
                key = TRY(format_.row_key_of(key, row_.view()));
                const std::string_view found = key;
                lock_if_wanted({&found, 1});
                if (!TRY(get(key, row_)))
                    return context_.is_dry_run() ? Result<bool>(true) : missing_row();
            }
            const std::string_view row_key = key, row = row_.view();
            TRY(decode_rows(&row_key, &row, 1, chunk));
        }
        const Batch batch = TRY(narrow(chunk));
        return push(batch, chunk, target);
    }

    /// Reads the rows whose keys are the starts of the spans, in batches and without an iterator.
    Status look_up_all(std::span<KeySpan> spans, PushTarget& target) {
        runtime_filters_.renew();
        std::size_t wanted = first_batch_rows(target);
        for (; !spans.empty(); wanted = std::min(kVectorSize, wanted * 4)) {
            PendingRowFetch& pending = pending_.emplace(PendingRowFetch());
            for (; !spans.empty() && pending.keys.size() < wanted; spans = spans.subspan(1))
                pending.keys.push_back(std::move(spans.front().start));
            while (pending.fetched < pending.keys.size()) {
                TRY(context_.eval.check_interrupts());
                Chunk chunk;
                TRY(fetch_rows(chunk));
                if (chunk.size == 0) continue;
                const Batch batch = TRY(narrow(chunk));
                if (!TRY(push(batch, chunk, target))) return {};
            }
        }
        return {};
    }

    Result<Batch> next(Chunk& chunk) override {
        for (;;) {
            TRY(context_.eval.check_interrupts());
            if (pending_ && pending_->fetched < pending_->keys.size()) {
                TRY(fetch_rows(chunk));
                if (chunk.size == 0) continue;
            } else if (!TRY(read_batch())) {
                return Batch::kEnd;
            } else if (!scan_.index) {
                const std::size_t first = skip(batch_.size());
                if (first == batch_.size()) continue;
                TRY(decode_rows(batch_.keys() + first, batch_.values() + first,
                                batch_.size() - first, chunk));
            } else if (!TRY(decode_entries(batch_.keys(), batch_.values(), batch_.size(), chunk))) {
                TRY(find_rows());
                continue;
            }
            const Batch batch = TRY(narrow(chunk));
            if (chunk.size > 0) return batch;
        }
    }

  private:
    /// The rows that a batch of index entries points to.
    struct PendingRowFetch {
        std::vector<std::string> keys;
        std::size_t fetched = 0;
        std::vector<std::string_view> views;  // of `keys`
        std::vector<RowBuffer> buffers;       // hold the rows fetched last
    };
    /// The number of rows in a scan's first batch. Small, because most scans that stop early stop within the first
    /// batch.
    static constexpr std::size_t kFirstBatch = 64;

    /// Returns the first batch size of the scan. Each index entry costs a row lookup.
    std::size_t first_batch_rows(const PushTarget& target) const {
        // Each batch can cost round trips, in this scan and in its parents.
        const std::size_t max_rows = std::min(context_.transaction.rows_per_request(), kVectorSize);
        if (scan_.expected_rows == 0) return max_rows;
        const double rows = target.wanted() > 1 && scan_.filter.empty()
                                ? static_cast<double>(target.wanted())
                                : scan_.expected_rows;
        return static_cast<std::size_t>(std::min(rows, static_cast<double>(max_rows)));
    }

    Result<bool> get(std::string_view key, RowBuffer& row,
                     std::span<const std::string_view> next_keys = {}) {
        return context_.transaction.get(context_.snapshot, key, row, &context_.reads(), next_keys);
    }

    void lock_if_wanted(std::span<const std::string_view> keys) {
        if (const LockOnRead& wanted = context_.worker.lock_on_read; wanted.scan == &scan_)
            context_.transaction.lock_if_unchanged(context_.snapshot, keys, wanted.mode);
    }

    Result<std::unique_ptr<ScanCursor>> open_span() {
        return context_.transaction.scan(context_.snapshot, span_,
                                         scan_.reverse ? Direction::kReverse : Direction::kForward,
                                         scan_hints(scan_, context_));
    }

    Result<bool> run_cursor(std::unique_ptr<ScanCursor> cursor, PushTarget& target) {
        if (!scan_.unique_lookup) runtime_filters_.renew();
        pending_.reset();
        rows_read_ = 0;
        cursor_ = std::move(cursor);
        target_ = &target;
        was_full_ = false;
        wanted_ = first_batch_rows(target);
        promised_rows_ = scan_.expected_rows > 0 && returns_every_row() ? target.wanted() : 0;
        // Entry batches grow while no entry passes, so the first match must not fetch a whole batch of rows.
        if (scan_.expected_rows > 0 && !scan_.entry_filter.empty()) max_fetched_ = wanted_;
        misses_ = context_.reads().misses();
        Result<bool> more = push_all(target);
        cursor_.reset();
        pending_.reset();
        return more;
    }

    /// Reads the next rows or index entries into batch_. Returns false at the end of the span.
    Result<bool> read_batch() {
        if (rows_read_ >= max_rows_) {
            span_.start = KeySpan::of_key(batch_.key(batch_.size() - 1)).end;
            return false;
        }
        if (was_full_ && starts_to_borrow()) {
            span_.start = KeySpan::of_key(batch_.key(batch_.size() - 1)).end;
            cursor_ = TRY(open_span());
            wanted_ = kFirstBatch;
        }
        // The rows that a dry run could not read are probably all that the parent needs.
        if (scan_.expected_rows > 0 && context_.is_dry_run() &&
            context_.reads().misses() != misses_)
            return false;
        TRY(cursor_->next(batch_, wanted_));
        rows_read_ += batch_.size();
        was_full_ = batch_.size() == wanted_;
        wanted_ = std::min(kVectorSize, wanted_ * (scan_.expected_rows > 0 ? 2 : 8));
        if (rows_read_ < promised_rows_)
            wanted_ = static_cast<std::size_t>(
                std::min<std::uint64_t>(wanted_, promised_rows_ - rows_read_));
        return !batch_.empty();
    }

    /// Switches to zero-copy reads once the rows turn out to be wide. Returns true if it switched.
    bool starts_to_borrow() {
        constexpr std::size_t kLongRow = 256;
        if (batch_.takes_loans() || batch_.reads_once() || scan_.index || scan_.reverse ||
            span_.end.empty() || batch_.value(0).size() < kLongRow)
            return false;
        batch_.take_loans();
        return true;
    }

    Status find_rows() {
        PendingRowFetch& pending = pending_.emplace(PendingRowFetch());
        pending.keys.reserve(batch_.size());
        EntryRows entries(format_, context_);
        const SelectionPtr passed = TRY(passing_entries());
        for (std::size_t at = 0; at < (passed ? passed->size() : batch_.size()); ++at) {
            const std::size_t i = passed ? (*passed)[at] : at;
            TRY(entries.append(batch_.key(i), batch_.value(i), pending.keys));
        }
        const auto skipped = static_cast<std::ptrdiff_t>(skip(pending.keys.size()));
        pending.keys.erase(pending.keys.begin(), pending.keys.begin() + skipped);
        return {};
    }

    bool returns_every_row() {
        return scan_.filter.empty() && runtime_filters_.uses().empty();
    }

    /// Returns how many of the next `rows` the target has consumed without their values.
    std::size_t skip(std::size_t rows) {
        const std::size_t skipped = returns_every_row() ? target_->skip(rows) : 0;
        counter_.read(skipped);
        return skipped;
    }

    /// Returns the positions of the batch's index entries that pass the scan's entry filter, or null if all do.
    Result<SelectionPtr> passing_entries() {
        // The entry filter is a copy, whose runtime constants are not replaced.
        const ParallelScope* scope = context_.worker.scope;
        if (scan_.entry_filter.empty() || may_have_reused_keys(*scan_.table, context_) ||
            (scope && !scope->constants.empty() && !all_parallel_safe(scan_.entry_filter)))
            return SelectionPtr();
        if (!entry_columns_) entry_columns_.emplace(format_, *scan_.index, scan_.output);
        if (!entry_filter_) entry_filter_.emplace(scan_.entry_filter, context_);
        Chunk chunk;
        if (!TRY(entry_columns_->decode(batch_.keys(), batch_.values(), batch_.size(), scan_.types,
                                        chunk)))
            return SelectionPtr();
        Result<SelectionPtr> passed = entry_filter_->matching(chunk);
        // A comparison can fail for unusual values; the filter then decides whether that matters.
        return passed.ok() ? *passed : SelectionPtr();
    }

    /// Fetches the next rows, stopping at about kVectorBytes so that wide rows are passed on early.
    Status fetch_rows(Chunk& chunk) {
        PendingRowFetch& pending = *pending_;
        if (pending.views.empty()) {
            pending.views.assign(pending.keys.begin(), pending.keys.end());
            lock_if_wanted(pending.views);
        }
        pending.buffers.clear();
        pending.buffers.reserve(pending.keys.size() - pending.fetched);  // views point into them
        std::vector<std::string_view> keys, rows;
        const std::size_t max_rows =
            std::exchange(max_fetched_, std::min(kVectorSize, max_fetched_ * 2));
        for (std::size_t bytes = 0; bytes < kVectorBytes && keys.size() < max_rows &&
                                    pending.fetched < pending.keys.size();) {
            keys.push_back(pending.keys[pending.fetched++]);
            RowBuffer& row = pending.buffers.emplace_back();
            if (!TRY(get(keys.back(), row, std::span(pending.views).subspan(pending.fetched)))) {
                if (scan_.index && !context_.is_dry_run()) return missing_row();
                keys.pop_back();
                continue;
            }
            rows.push_back(row.view());
            bytes += row.view().size();
        }
        return keys.empty() ? Status() : decode_rows(keys.data(), rows.data(), keys.size(), chunk);
    }

    /// Decodes index entries for an index-only scan. Returns false if the table rows are needed.
    Result<bool> decode_entries(const std::string_view* keys, const std::string_view* values,
                                std::size_t count, Chunk& chunk) {
        if (!scan_.index_only || may_have_reused_keys(*scan_.table, context_)) return false;
        if (!entry_columns_) entry_columns_.emplace(format_, *scan_.index, scan_.output);
        has_stored_rows_ = false;
        ScanCounter::read_bytes(keys, values, count);
        return entry_columns_->decode(keys, values, count, scan_.types, chunk);
    }

    Status decode_rows(const std::string_view* keys, const std::string_view* rows,
                       std::size_t count, Chunk& chunk) {
        has_stored_rows_ = true;
        ScanCounter::read_bytes(keys, rows, count);
        return format_.decode(keys, rows, count, scan_.output, scan_.types, chunk, batch_.loan());
    }

    Result<Batch> narrow(Chunk& chunk) {
        counter_.read(chunk.size);
        if (has_stored_rows_ && overflow_.reader().has_references(chunk))
            return Batch::kWithReferences;
        if (filter_.is_volatile()) return Batch::kUnchecked;
        if (Status filtered = filter_.filter(chunk); !filtered.ok()) {
            // Predicate::push() raises the error only if the consumer reaches its row.
            if (BatchSizer::is_data_exception(filtered.error())) return Batch::kUnchecked;
            return filtered.take_error();
        }
        runtime_filters_.filter(chunk);
        return Batch::kMatching;
    }

    Error missing_row() const {
        return error(SqlState::kIndexCorrupted,
                     "index \"{}\" of table \"{}\" points to a missing row", scan_.index->name,
                     scan_.table->name)
            .hint("Rebuild the index with REINDEX.");
    }

    const PhysicalScan& scan_;
    const Predicate& filter_;
    ScanCounter& counter_;
    ExecContext& context_;
    const TableFormat& format_;
    ScanFilters runtime_filters_;
    KeyValueBatch batch_;
    RowBuffer row_;
    std::optional<EntryColumns> entry_columns_;
    std::optional<Predicate> entry_filter_;
    // State of the current run():
    KeySpan span_;              // empty in run_all()
    std::uint64_t misses_ = 0;  // ReadBatcher::misses() at its start
    std::unique_ptr<ScanCursor> cursor_;
    PushTarget* target_ = nullptr;
    std::optional<PendingRowFetch> pending_;
    std::size_t wanted_ = 0, rows_read_ = 0, max_rows_ = SIZE_MAX, max_fetched_ = kVectorSize;
    std::uint64_t promised_rows_ = 0;  // that the target takes, and probably no more
    bool was_full_ = false;
    // The last chunk was decoded from table rows, which may refer to out-of-line values.
    bool has_stored_rows_ = false;
};

}  // namespace aerolith
