#include "executor/expression/slices.h"
#include "executor/window/partition.h"

namespace aerolith {
namespace {

class WindowFunctionRun final : public WindowCallRun {
  public:
    WindowFunctionRun(const WindowCallStep& step, WindowPartition& partition,
                      const FrameClause& frames)
        : step_(step),
          size_(partition.size()),
          frames_(frames, partition),
          others_(partition.rows()) {}

    Status compute(std::size_t row, const Chunk& page, std::size_t at, Vector& out,
                   std::size_t to) override {
        row_ = row;
        page_ = &page;
        at_ = at;
        out_ = &out;
        to_ = to;
        TRY(frames_.move_to(row));
        return compute();
    }

  private:
    Status compute() {
        auto size = static_cast<double>(size_);
        switch (step_.call->function->spec->kind) {
            case WindowKind::kRowNumber:
                return integer(row_ + 1);
            case WindowKind::kRank:
                return integer(frames_.peers().begin + 1);
            case WindowKind::kDenseRank:
                return integer(frames_.group() + 1);
            case WindowKind::kPercentRank:
                return fraction(
                    size_ == 1 ? 0.0 : static_cast<double>(frames_.peers().begin) / (size - 1));
            case WindowKind::kCumeDist:
                return fraction(static_cast<double>(frames_.peers().end) / size);
            case WindowKind::kNtile:
                return ntile();
            case WindowKind::kLag:
                return shifted(-1);
            case WindowKind::kLead:
                return shifted(1);
            case WindowKind::kFirstValue:
                return nth(0);
            case WindowKind::kLastValue:
                return last();
            case WindowKind::kNthValue:
                break;
        }
        const std::optional<std::int32_t> n = TRY(integer_argument(1));
        if (!n) return missing();
        if (*n <= 0)
            return error(SqlState::kInvalidArgumentForNthValueFunction,
                         "argument of nth_value must be greater than zero");
        return nth(static_cast<std::size_t>(*n) - 1);
    }

    /// Returns a vector and the position in it of argument `i` for row `at` of `rows`. Valid until the next call.
    Result<std::pair<const Vector*, std::size_t>> argument(std::size_t i, const Chunk& rows,
                                                           std::size_t at) {
        if (step_.on_demand.empty()) return std::pair(&rows.columns[step_.arguments[i]], at);
        computed_ = TRY(step_.on_demand[i]->evaluate(rows_between(rows, at, at + 1)));
        return std::pair<const Vector*, std::size_t>(&computed_, 0);
    }
    Result<std::optional<std::int32_t>> integer_argument(std::size_t i) {
        const auto [values, at] = TRY(argument(i, *page_, at_));
        return values->is_null(at) ? std::nullopt
                                   : std::optional(values->at(at).as<std::int32_t>());
    }
    Status copy_argument(std::size_t i, const Chunk& rows, std::size_t row) {
        const auto [values, at] = TRY(argument(i, rows, row));
        copy_rows(*values, at, 1, *out_, to_);
        return {};
    }
    Status integer(std::size_t value) {
        out_->set(to_, Datum::of<std::int64_t>(static_cast<std::int64_t>(value)));
        return {};
    }
    Status fraction(double value) {
        out_->set(to_, Datum::of<double>(value));
        return {};
    }
    Status missing() {
        out_->set_null(to_);
        return {};
    }
    /// The first argument's value at another row.
    Status value_of(std::size_t row) {
        std::size_t at = TRY(others_.seek(row));
        return copy_argument(0, others_.rows(), at);
    }

    /// The number of buckets is that of the first row; the first buckets are one larger where the
    /// rows do not divide evenly.
    Status ntile() {
        if (row_ == 0) buckets_ = TRY(integer_argument(0));
        if (!buckets_) return missing();
        if (*buckets_ <= 0)
            return error(SqlState::kInvalidArgumentForNtileFunction,
                         "argument of ntile must be greater than zero");
        auto count = static_cast<std::size_t>(*buckets_);
        std::size_t small = size_ / count, larger = size_ % count;
        std::size_t in_larger = larger * (small + 1);
        std::size_t bucket = row_ < in_larger
                                 ? row_ / (small + 1)
                                 : larger + (row_ - in_larger) / std::max<std::size_t>(1, small);
        out_->set(to_, Datum::of<std::int32_t>(static_cast<std::int32_t>(bucket + 1)));
        return {};
    }

    Status shifted(std::int64_t direction) {
        const std::size_t arguments = std::max(step_.arguments.size(), step_.on_demand.size());
        const std::optional<std::int32_t> by = arguments > 1 ? TRY(integer_argument(1)) : 1;
        if (!by) return missing();
        std::int64_t row = static_cast<std::int64_t>(row_) + direction * *by;
        if (row >= 0 && row < static_cast<std::int64_t>(size_))
            return value_of(static_cast<std::size_t>(row));
        return arguments > 2 ? copy_argument(2, *page_, at_) : missing();
    }

    Status nth(std::size_t n) {
        for (const RowRange& range : TRY(frames_.frame())) {
            if (n < range.end - range.begin) return value_of(range.begin + n);
            n -= range.end - range.begin;
        }
        return missing();
    }

    Status last() {
        Frame frame = TRY(frames_.frame());
        for (std::size_t i = frame.size(); i-- > 0;) {
            if (frame[i].begin < frame[i].end) return value_of(frame[i].end - 1);
        }
        return missing();
    }

    const WindowCallStep& step_;
    std::size_t size_;
    FrameCursor frames_;
    SpoolCursor others_;
    std::optional<std::int32_t> buckets_;
    Vector computed_;
    // The current row, its location, and the destination of its result.
    std::size_t row_ = 0;
    const Chunk* page_ = nullptr;
    std::size_t at_ = 0;
    Vector* out_ = nullptr;
    std::size_t to_ = 0;
};

}  // namespace

std::unique_ptr<WindowCallRun> run_window_call(const WindowCallStep& step,
                                               WindowPartition& partition,
                                               const FrameClause& frames, ExecContext& context) {
    if (step.call->aggregate) return run_window_aggregate(step, partition, frames, context);
    return std::make_unique<WindowFunctionRun>(step, partition, frames);
}

}  // namespace aerolith
