#include "catalog/native_code.h"
#include "executor/window/partition.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Shorter frames are cheaper to aggregate again.
constexpr std::size_t kMinSlidingRows = 48;
/// One suffix is kept per block of rows. Blocks grow so that a frame has at most kMaxBlocks.
constexpr std::size_t kMinBlockRows = 8, kMaxBlocks = 16384;

/// Returns whether partial results can be combined in any grouping, and have a bounded size.
bool can_slide(const WindowCallStep& step) {
    if (step.own || depends_on_input_order(*step.call->aggregate->spec, step.result.oid))
        return false;
    const std::string_view name = step.call->aggregate->signature.name;
    return name == "min" || name == "max" || step.result.oid == type_oid::kNumeric ||
           physical_of_type(step.result.oid) != Physical::kBytes;
}

/// An aggregate over moving frames. A frame that only grows adds the new rows to its state. A long
/// frame whose start moves is split at a pivot row, and combines a precomputed suffix of the rows
/// before the pivot with the growing state of the rows after it (the two-stacks algorithm; Tangwongsan,
/// Hirzel and Schneider, "Low-latency sliding-window aggregation in worst-case constant time", 2017).
class WindowAggregateRun final : public WindowCallRun {
  public:
    WindowAggregateRun(const WindowCallStep& step, WindowPartition& partition,
                       const FrameClause& frames, ExecContext& context)
        : step_(step),
          spec_(step.own ? UserAggregate::kSpec : *step.call->aggregate->spec),
          can_slide_(can_slide(step)),
          whole_partition_(is_native_window_function(spec_) ? partition.size() : 0),
          context_(context),
          frames_(frames, partition),
          rows_(partition.rows()) {}

    Status compute(std::size_t row, const Chunk&, std::size_t, Vector& out,
                   std::size_t to) override {
        TRY(context_.eval.check_interrupts());
        if (whole_partition_ > 0) {
            if (row == 0) TRY(add({0, whole_partition_}, state_ = new_state(arena_), arena_));
            return spec_.finish(context_.eval, state_, out, to);
        }
        TRY(frames_.move_to(row));
        Frame frame = TRY(frames_.frame());
        if (row > 0 && frame == current_) {
            if (to > 0) {
                copy_rows(out, to - 1, 1, out, to);
                return {};
            }
            return spec_.finish(context_.eval, state_, out, to);
        }
        const bool is_one_range = frame[1] == RowRange{};
        const bool grown = row > 0 && is_one_range && current_[1] == RowRange{} &&
                           frame[0].begin == current_[0].begin && frame[0].end >= current_[0].end;
        if (grown || (step_.own && row > 0 && TRY(retreat_to(frame)))) {
            TRY(add({current_[0].end, frame[0].end}, state_, arena_));
        } else {
            arena_.clear();
            state_ = new_state(arena_);
            if (can_slide_ && is_one_range && frame[0].end >= frame[0].begin + kMinSlidingRows)
                TRY(slide_to(frame[0]));
            else
                for (const RowRange& range : frame) TRY(add(range, state_, arena_));
        }
        current_ = frame;
        return spec_.finish(context_.eval, state_, out, to);
    }

  private:
    /// The partial results of the rows [begin, end), split at `pivot`.
    struct Split {
        std::size_t begin = 0, pivot = 0, end = 0, block_rows = 0;
        /// Entry i covers the last i + 1 blocks before the pivot.
        std::vector<std::byte*> suffixes;
        std::byte* tail = nullptr;  // of the rows from the pivot on
        Arena arena;
    };

    std::byte* new_state(Arena& arena) const {
        auto* state =
            static_cast<std::byte*>(arena.allocate(std::max<std::size_t>(16, spec_.state_size)));
        if (step_.own)
            step_.own->initialise(state);
        else
            spec_.initialise(state);
        return state;
    }

    /// Removes the rows before `frame` from the state of a user-defined aggregate. Returns false if that is not possible.
    Result<bool> retreat_to(const Frame& frame) {
        const RowRange from = current_[0], to = frame[0];
        if (!step_.own->can_remove() || frame[1] != RowRange{} || current_[1] != RowRange{} ||
            to.begin < from.begin || to.begin >= from.end || to.end < from.end)
            return false;
        std::vector<Vector> arguments;
        for (std::size_t row = from.begin; row < to.begin; ++row) {
            const std::size_t at = TRY(rows_.seek(row));
            const std::vector<Vector>& columns = rows_.rows().columns;
            if (step_.filter != SIZE_MAX &&
                (columns[step_.filter].is_null(at) || !columns[step_.filter].at(at).as<bool>()))
                continue;
            arguments.clear();
            for (std::size_t argument : step_.arguments) arguments.push_back(columns[argument]);
            if (!TRY(step_.own->remove_row(state_, arguments, at, context_.eval, arena_)))
                return false;
        }
        return true;
    }

    Status split_at_end(RowRange frame) {
        if (!split_) split_ = std::make_unique<Split>();
        Split& split = *split_;
        split.arena.clear();
        split.suffixes.clear();
        split.begin = frame.begin;
        split.pivot = split.end = frame.end;
        split.block_rows = std::max(min_block_rows_, (frame.end - frame.begin) / kMaxBlocks);
        split.tail = new_state(split.arena);
        for (std::size_t end = frame.end; end >= frame.begin + split.block_rows;
             end -= split.block_rows) {
            std::byte* suffix = new_state(split.arena);
            TRY(add({end - split.block_rows, end}, suffix, split.arena));
            if (!split.suffixes.empty())
                TRY(spec_.combine(context_.eval, split.suffixes.back(), suffix, split.arena));
            split.suffixes.push_back(suffix);
            if (split.suffixes.size() > 1 &&
                split.arena.bytes_reserved() > context_.settings.work_mem_bytes) {
                // The states hold large values, so use fewer and larger blocks.
                min_block_rows_ = split.block_rows * 4;
                split_.reset();
                return split_at_end(frame);
            }
        }
        return {};
    }

    /// Computes the frame into the empty `state_`.
    Status slide_to(RowRange frame) {
        if (!split_ || frame.begin < split_->begin || frame.begin > split_->pivot ||
            frame.end < split_->end)
            TRY(split_at_end(frame));
        Split& split = *split_;
        TRY(add({std::exchange(split.end, frame.end), frame.end}, split.tail, split.arena));
        const std::size_t blocks = (split.pivot - frame.begin) / split.block_rows;
        TRY(add({frame.begin, split.pivot - blocks * split.block_rows}, state_, arena_));
        if (blocks > 0)
            TRY(spec_.combine(context_.eval, split.suffixes[blocks - 1], state_, arena_));
        return spec_.combine(context_.eval, split.tail, state_, arena_);
    }

    Status add(RowRange range, std::byte* state, Arena& arena) {
        while (range.begin < range.end) {
            TRY(context_.eval.check_interrupts());
            std::size_t at = TRY(rows_.seek(range.begin));
            std::size_t count =
                std::min({range.end - range.begin,
                          static_cast<std::size_t>(rows_.page().end) - range.begin, kVectorSize});
            TRY(add_of_page(at, at + count, state, arena));
            range.begin += count;
        }
        return {};
    }

    /// Aggregates the rows that pass FILTER, skipping NULLs if the aggregate ignores them.
    Status add_of_page(std::size_t begin, std::size_t end, std::byte* state, Arena& arena) {
        const std::vector<Vector>& columns = rows_.rows().columns;
        const Vector* filter = step_.filter == SIZE_MAX ? nullptr : &columns[step_.filter];
        auto counts = [&](std::size_t row) {
            if (filter && (filter->is_null(row) || !filter->at(row).as<bool>())) return false;
            if (!spec_.skips_nulls) return true;
            return std::ranges::none_of(step_.arguments, [&](std::size_t argument) {
                return columns[argument].is_null(row);
            });
        };
        auto rows = std::make_shared<Selection>();
        rows->reserve(end - begin);
        for (std::size_t row = begin; row < end; ++row) {
            if (counts(row)) rows->push_back(static_cast<std::uint32_t>(row));
        }
        if (rows->empty()) return {};
        std::vector<Vector> arguments;
        arguments.reserve(step_.arguments.size());
        for (std::size_t argument : step_.arguments)
            arguments.push_back(columns[argument].slice(rows));
        std::vector<std::byte*> targets(rows->size(), state);
        return spec_.update(context_.eval, arguments, rows->size(), targets.data(), arena);
    }

    const WindowCallStep& step_;
    const AggregateSpec& spec_;
    const bool can_slide_;
    const std::size_t whole_partition_;  // its rows for NativeFunction::kWindow, and otherwise 0
    ExecContext& context_;
    FrameCursor frames_;
    SpoolCursor rows_;
    Frame current_{};
    Arena arena_;
    std::byte* state_ = nullptr;
    std::unique_ptr<Split> split_;
    std::size_t min_block_rows_ = kMinBlockRows;
};

}  // namespace

std::unique_ptr<WindowCallRun> run_window_aggregate(const WindowCallStep& step,
                                                    WindowPartition& partition,
                                                    const FrameClause& frames,
                                                    ExecContext& context) {
    return std::make_unique<WindowAggregateRun>(step, partition, frames, context);
}

}  // namespace aerolith
