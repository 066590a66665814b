#include "ddl/bulk/gather_rows.h"

#include "ddl/catalog/table_size.h"
#include "executor/operators/segment_scan.h"
#include "executor/overflow/overflow_reader.h"
#include "executor/parallel/run_parts.h"
#include "executor/parallel/worker_eval.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

/// The per-thread state of a scan.
class IndexedRowReader {
  public:
    IndexedRowReader(const RelationPtr& table, const IndexDescriptor& index,
                     const ExecContext& parent, EvalContext& eval)
        : exec_{parent.transaction, parent.snapshot, eval, parent.temp, {parent.node.row_ids}},
          format_(table_format(table)),
          computed_(table, exec_),
          request_(segment_request(table)) {
        request_.columns = {};
        exec_.session.catalog = parent.session.catalog;
        batch_.read_once();
        for (const std::int16_t number : format_->live_columns()) {
            const Type type = table->column(number).type;
            if (has_expressions(index) || std::ranges::count(index.included, number) > 0 ||
                std::ranges::count(index.columns, number, &IndexColumn::number) > 0) {
                positions_.push_back(nulls_.size());
                numbers_.push_back(number);
                types_.push_back(type);
                request_.columns.add(ColumnMask::of(static_cast<std::size_t>(number) - 1));
            }
            nulls_.push_back(Vector::constant(Value::null(type)));
        }
    }

    bool is_parallel_safe(const IndexDescriptor& index) {
        return computed_.is_parallel_safe(index);
    }
    void begin(const MakeRowConsumer& make, std::size_t threads) {
        gatherer_ = make({*format_, computed_, exec_}, threads);
    }

    using Count = std::function<void(std::size_t rows)>;
    Status read(KeySpan span, const Count& count) {
        while (span.start < span.end) {
            SegmentPiece piece = exec_.transaction.first_piece(exec_.snapshot, request_, span);
            TRY(piece.cursor ? read_segment(*piece.cursor, count) : read_rows(piece.span, count));
            span.start = std::move(piece.span.end);
        }
        gatherer_->end_part();
        return {};
    }

    Status read_keys(std::span<const std::string_view> keys) {
        for (RowBuffer row; !keys.empty();) {
            batch_.clear();
            for (; !keys.empty() && !batch_.full(kVectorSize); keys = keys.subspan(1))
                if (TRY(exec_.transaction.get(exec_.snapshot, keys[0], row, &exec_.reads(),
                                              keys.subspan(1))))
                    batch_.add(keys[0], row.view());
            batch_.finish();
            if (batch_.empty()) break;
            Chunk stored;
            TRY(format_->decode(batch_.keys(), batch_.values(), batch_.size(), numbers_, types_,
                                stored));
            TRY(add_stored(stored, [](std::size_t) {}));
        }
        return {};
    }

  private:
    Status read_rows(const KeySpan& span, const Count& count) {
        for (const auto cursor = TRY(exec_.transaction.scan(exec_.snapshot, span));;) {
            TRY(cursor->next(batch_, kVectorSize));
            if (batch_.empty()) return {};
            Chunk stored;
            TRY(format_->decode(batch_.keys(), batch_.values(), batch_.size(), numbers_, types_,
                                stored, batch_.short_loan()));
            TRY(add_stored(stored, count));
        }
    }

    Status read_segment(SegmentCursor& cursor, const Count& count) {
        for (SegmentBatch rows;;) {
            TRY(cursor.next(rows));
            if (rows.size() == 0) return {};
            rows.keys(batch_);
            Chunk stored{{}, rows.size()};
            for (std::size_t i = 0; i < numbers_.size(); ++i)
                stored.columns.push_back(rows.column(static_cast<std::size_t>(numbers_[i]) - 1,
                                                     types_[i], nulls_[positions_[i]].physical()));
            TRY(add_stored(stored, count));
        }
    }

    /// The keys of the rows in `stored` are in `batch_`.
    Status add_stored(Chunk& stored, const Count& count) {
        TRY(exec_.eval.check_interrupts());
        count(stored.size);
        OverflowReader values(*format_, numbers_, exec_.transaction);
        TRY(values.read(stored, exec_.snapshot, [&](Chunk& some, std::size_t first) {
            return add(some, batch_.keys() + first);
        }));
        return {};
    }

    Result<bool> add(const Chunk& some, const std::string_view* keys) {
        Chunk rows{nulls_, some.size};
        for (std::size_t i = 0; i < positions_.size(); ++i)
            rows.columns[positions_[i]] = some.columns[i];
        TRY(gatherer_->add_all(rows, keys));
        return true;
    }

    ExecContext exec_;
    const TableFormatPtr format_;
    IndexKeys computed_;
    SegmentRequest request_;
    std::vector<Vector> nulls_;  // by live column
    // The next three vectors have one element per column that is read.
    std::vector<std::size_t> positions_;
    std::vector<std::int16_t> numbers_;
    std::vector<Type> types_;
    KeyValueBatch batch_;
    std::unique_ptr<IndexRowConsumer> gatherer_;
};

}  // namespace

Status IndexRowConsumer::add_all(const Chunk& rows, const std::string_view* keys) {
    for (std::size_t row = 0; row < rows.size; ++row) TRY(add({rows, row, keys[row]}));
    return {};
}

WorkerGroup maintenance_workers(const RelationDescriptor& table, StatementContext& context) {
    if (static_cast<double>(table_bytes(table, context)) <
        number_setting(context.eval(), "min_parallel_table_scan_size"))
        return {};
    return WorkerGroup::for_maintenance(context.workers(), *context.make_exec_context());
}

Status gather_rows(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                   const Snapshot& snapshot, StatementContext& context, Job& job,
                   const MakeRowConsumer& make) {
    constexpr std::size_t kPartsPerThread = 8;
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    exec->snapshot = snapshot;
    const std::size_t threads = maintenance_workers(*table, context).threads;
    std::mutex job_mutex;
    auto count = [&](std::size_t rows) {
        std::lock_guard lock(job_mutex);
        job.advance(rows);
    };
    std::atomic<bool> stop{false};
    WorkerEval eval(context.eval(), stop);
    std::deque<IndexedRowReader> workers;
    bool is_shared = threads > 1;
    while (is_shared && workers.size() < threads)
        is_shared = workers.emplace_back(table, index, *exec, eval).is_parallel_safe(index);
    if (!is_shared) {
        IndexedRowReader alone(table, index, *exec, context.eval());
        alone.begin(make, 1);
        return alone.read(span, count);
    }
    for (IndexedRowReader& worker : workers) worker.begin(make, threads);
    const std::vector<KeySpan> parts =
        TRY(context.transaction().divide(span, threads * kPartsPerThread));
    return run_parts_on(context.workers(), threads, parts.size(), *exec->session.use, stop,
                        [&](std::size_t thread, std::size_t part) {
                            return workers[thread].read(parts[part], count);
                        });
}

Status gather_rows_at(const RelationPtr& table, const IndexDescriptor& index,
                      std::span<const std::string_view> keys, const ExecContext& context,
                      const MakeRowConsumer& make) {
    IndexedRowReader reader(table, index, context, context.eval);
    reader.begin(make, 1);
    return reader.read_keys(keys);
}

}  // namespace aerolith
