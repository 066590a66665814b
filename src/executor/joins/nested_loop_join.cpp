#include <span>
#include <unordered_map>

#include "common/bytes.h"
#include "common/scoped_value.h"
#include "executor/expression/concealed_errors.h"
#include "executor/expression/evaluator.h"
#include "executor/expression/slices.h"
#include "executor/operator.h"
#include "executor/operators/correlated_loop.h"
#include "executor/operators/operators.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/row_spool.h"
#include "types/large_value.h"
#include "types/vector.h"

namespace aerolith {
namespace {

/// Collects the right rows that a nested loop join finds for one chunk of left rows, so that the operators above it
/// receive whole batches instead of a chunk for each left row.
class JoinMatches {
  public:
    /// `capacity` is the maximum number of rows. An eighth of it is the maximum size of an added chunk, because
    /// larger ones are not worth copying.
    explicit JoinMatches(std::size_t capacity) : capacity_(capacity) {}

    bool accepts(std::size_t rows) const { return rows <= capacity_ / 8; }
    /// Copies `rows` values of `columns`, which match the left row `left`. REQUIRES: !is_full() and accepts(rows).
    void add(std::size_t left, std::span<const Vector> columns, std::size_t rows) {
        if (empty())
            for (const Vector& column : columns)
                right_.emplace_back(column.type(), column.physical(), capacity_);
        bytes_ = shared_bytes_;
        for (std::size_t i = 0; i < right_.size(); ++i) {
            if (!share_large_values(columns[i], rows, right_[i]))
                copy_rows(columns[i], 0, rows, right_[i], left_rows_.size());
            if (right_[i].physical() == Physical::kBytes) bytes_ += right_[i].bytes_reserved();
        }
        left_rows_.insert(left_rows_.end(), rows, static_cast<std::uint32_t>(left));
    }

    bool empty() const { return left_rows_.empty(); }
    bool is_full() const {
        return left_rows_.size() + capacity_ / 8 > capacity_ ||
               std::max(bytes_, shared_bytes_) >= kVectorBytes;
    }
    /// Returns the joined rows in the order in which they were added, and empties the collection.
    Chunk take(const Chunk& left) {
        Chunk pairs = select_rows(left, std::exchange(left_rows_, {}));
        std::ranges::move(right_, std::back_inserter(pairs.columns));
        right_.clear();
        bytes_ = shared_bytes_ = 0;
        return pairs;
    }

  private:
    /// Adds the values without copying them, if they are large. The same right row can match every left row.
    bool share_large_values(const Vector& from, std::size_t rows, Vector& to) {
        if (from.physical() != Physical::kBytes || from.decimal_form() || from.wide_form())
            return false;
        const VectorView values = from.view();
        std::size_t bytes = 0;
        for (std::size_t row = 0; row < rows; ++row)
            if (!values.is_null(row)) bytes += values.get<std::string_view>(row).size();
        if (bytes < rows * kLargeValueBytes) return false;
        for (std::size_t row = 0, at = left_rows_.size(); row < rows; ++row, ++at) {
            if (values.is_null(row))
                to.set_null(at);
            else
                to.data<std::string_view>()[at] = values.get<std::string_view>(row);
        }
        to.keep_alive(from);
        shared_bytes_ += bytes;
        return true;
    }
    std::size_t capacity_;
    Selection left_rows_;
    std::vector<Vector> right_;
    std::size_t bytes_ = 0, shared_bytes_ = 0;
};

/// Estimated container overhead of an entry, and of each of its vectors.
constexpr std::size_t kEntryOverheadBytes = 200;

/// Uses the stored bytes, because the inner side can tell equal values such as 1.0 and 1.00 apart.
std::string parameter_key(const std::vector<Vector>& parameters, std::size_t row) {
    std::string key;
    for (const Vector& parameter : parameters) {
        key += static_cast<char>(parameter.is_null(row));
        if (parameter.is_null(row)) continue;
        dispatch_physical(parameter.physical(), [&]<class T>() {
            const T value = parameter.at(row).as<T>();
            if constexpr (std::is_same_v<T, std::string_view>) {
                append_little(key, value.size());
                key += value;
            } else {
                append_little(key, value);
            }
        });
    }
    return key;
}

/// Caches the rows of the inner side of a nested loop by the values of its parameters, like PostgreSQL's Memoize. The
/// cache is emptied when it exceeds `hash_mem_bytes`.
class MemoizedRows {
  public:
    /// `inner` must return the same rows whenever its parameters are the same.
    MemoizedRows(Operator& inner, const ExecContext& context)
        : inner_(inner), budget_(context.settings.hash_mem_bytes) {}

    /// Pushes the rows for the parameters in row `row` of `parameters`, which the caller has also
    /// assigned to the correlation parameters.
    Status run(const std::vector<Vector>& parameters, std::size_t row, PushTarget& target) {
        std::string key = parameter_key(parameters, row);
        if (const auto known = results_.find(key); known != results_.end()) {
            for (Chunk chunk : known->second)
                if (!TRY(target.push(chunk))) break;
            return {};
        }
        std::vector<Chunk> chunks;
        std::size_t bytes = kEntryOverheadBytes;
        bool is_complete = true;
        const auto record = [&](const Chunk& chunk) {
            Chunk& copy = chunks.emplace_back(Chunk{{}, chunk.size});
            for (const Vector& column : chunk.columns)
                copy.columns.push_back(column.flatten(chunk.size));
            bytes += memory_of(copy) + copy.columns.size() * kEntryOverheadBytes;
            if (bytes <= budget_.limit() / 4) return;
            is_complete = false;
            chunks.clear();
        };
        CallbackTarget recorder([&](Chunk& chunk) -> Result<bool> {
            if (is_complete) record(chunk);
            const bool wants_more = TRY(target.push(chunk));
            is_complete &= wants_more;
            return wants_more;
        });
        TRY(inner_.run(recorder));
        if (!is_complete) return {};
        const std::size_t added = bytes + key.size();
        if (budget_.exceeded(bytes_ + added)) {
            results_.clear();
            bytes_ = 0;
        }
        bytes_ += added;
        results_.emplace(std::move(key), std::move(chunks));
        return {};
    }

  private:
    Operator& inner_;
    MemoryBudget budget_;
    std::unordered_map<std::string, std::vector<Chunk>> results_;
    std::size_t bytes_ = 0;
};

class NestedLoopJoinOperator final : public Operator {
  public:
    NestedLoopJoinOperator(const PhysicalNestedLoopJoin& node, ExecContext& context)
        : node_(node),
          left_(make_operator_tree(node.child(0), context)),
          right_(make_operator_tree(node.child(1), context)),
          conditions_(node.conditions, context),
          context_(context) {
        for (const Correlation& correlation : node.correlations)
            outer_.push_back(make_evaluator(*correlation.outer, context));
    }

    Status run(PushTarget& target) override {
        Left left(*this, target);
        TRY(left_->run(left));
        return left.remaining && !left.stopped ? run_fallback(*left.remaining, target) : Status();
    }

  private:
    bool returns_only_left() const {
        return node_.join == JoinKind::kSemi || node_.join == JoinKind::kAnti;
    }

    Status run_fallback(RowSpool& remaining, PushTarget& target) {
        struct Remaining final : CteSource {
            explicit Remaining(const RowSpool& spool) : rows(spool) {}
            Result<const RowSpool*> all() override { return &rows; }
            const RowSpool& rows;
        } source(remaining);
        TRY(remaining.finish());
        const ScopedValue<CteSource*> offered(
            context_.statement.ctes[PhysicalNestedLoopJoin::kRemainingRows], &source);
        if (!fallback_) fallback_ = make_operator_tree(node_.child(2), context_);
        return fallback_->run(target);
    }

    /// Receives the left rows and joins each with the right side.
    struct Left final : PushTarget {
        Left(NestedLoopJoinOperator& op, PushTarget& to) : op(op), target(to) {
            if (op.node_.memoizes) memoized.emplace(*op.right_, op.context_);
        }

        Result<bool> push(Chunk& chunk) override {
            if ((seen += chunk.size) > op.node_.max_loops) {
                if (!remaining)
                    remaining.emplace(op.node_.child(0).types, op.context_.temp,
                                      op.context_.settings.work_mem_bytes);
                TRY(remaining->add(chunk));
                return true;
            }
            std::vector<Vector> outer = TRY(evaluate_all(op.outer_, chunk));
            CorrelatedLoop loop(op.node_.child(1), op.node_.correlations, outer, chunk.size,
                                op.returns_only_left() && op.node_.conditions.empty(), op.context_);
            matches.reset();
            for (std::size_t row = 0; row < chunk.size; ++row) {
                TRY(op.context_.eval.check_interrupts());
                loop.begin_row(row);
                const Result<bool> more = join_row(chunk, row, outer);
                if (!more.ok()) return unless_unreached(more.error().clone(), chunk);
                if (!*more) return false;
            }
            return push_matches(chunk);
        }

        /// Returns whether to collect the output of `row` and of the chunk's later rows. That pays for many rows, and
        /// whenever each pushed chunk may cost a round trip.
        bool collects(const Chunk& chunk, std::size_t row) {
            constexpr std::size_t kMinLocalLoops = 32, kLocalCapacity = 256;
            if (matches || op.context_.statement.in_turn || row + 1 == chunk.size)
                return matches.has_value();
            if (op.node_.is_repeatable && session_round_trips() != trips)
                matches.emplace(kVectorSize);
            else if (chunk.size >= kMinLocalLoops && op.node_.join == JoinKind::kInner &&
                     op.node_.child(1).kind == PlanKind::kScan && target.wanted() == UINT64_MAX)
                matches.emplace(kLocalCapacity);
            return matches.has_value();
        }

        /// An error that a left row causes does not count if the rows collected before it satisfy the target.
        Result<bool> unless_unreached(Error failure, const Chunk& chunk) {
            const bool is_of_row = !is_operational_failure(failure) &&
                                   !code_of(failure.diagnostic()).starts_with("XX");
            if (is_of_row && !TRY(push_matches(chunk))) return false;
            return failure;
        }

        Result<bool> push_matches(const Chunk& chunk) {
            if (!matches || matches->empty()) return true;
            Chunk pairs = matches->take(chunk);
            // The other kinds of joins have tested the conditions for each left row.
            stopped = !TRY(op.node_.join == JoinKind::kInner ? op.conditions_.push(pairs, target)
                                                             : target.push(pairs));
            return !stopped;
        }

        /// Collects `rows` values of `columns` for the left row. REQUIRES: `matches` accepts them.
        Result<bool> collect(const Chunk& chunk, std::size_t row, std::span<const Vector> columns,
                             std::size_t rows) {
            matches->add(row, columns, rows);
            return matches->is_full() ? push_matches(chunk) : Result<bool>(true);
        }

        /// Runs at the first left row, so that the right side is skipped if the left is empty.
        Status spool_right_rows() {
            right_rows.emplace(op.node_.child(1).types, op.context_.temp,
                               op.context_.settings.work_mem_bytes);
            return right_rows->fill(*op.right_);
        }

        Result<bool> join_row(const Chunk& chunk, std::size_t row,
                              const std::vector<Vector>& outer) {
            Right right(*this, chunk, row);
            if (op.outer_.empty()) {
                if (!right_rows) TRY(spool_right_rows());
                TRY(right_rows->read(right, op.context_.eval));
            } else {
                TRY(memoized ? memoized->run(outer, row, right) : op.right_->run(right));
            }
            if (stopped) return false;
            JoinKind kind = op.node_.join;
            bool emit = (kind == JoinKind::kSemi && right.matched) ||
                        ((kind == JoinKind::kAnti || kind == JoinKind::kLeft) && !right.matched);
            if (!emit) return true;
            std::vector<Vector> nulls;
            if (kind == JoinKind::kLeft) {
                for (const Type& type : op.node_.child(1).types)
                    nulls.push_back(Vector::constant(Value::null(type)));
            }
            if (collects(chunk, row)) return collect(chunk, row, nulls, 1);
            Chunk out = rows_between(chunk, row, row + 1);
            std::ranges::move(nulls, std::back_inserter(out.columns));
            stopped = !TRY(target.push(out));
            return !stopped;
        }

        NestedLoopJoinOperator& op;
        PushTarget& target;
        std::optional<RowSpool> right_rows;  // if they do not depend on the left row
        std::optional<MemoizedRows> memoized;
        std::optional<RowSpool> remaining;  // the rows after max_loops
        std::uint64_t seen = 0;
        const std::uint64_t trips = session_round_trips();
        std::optional<JoinMatches> matches;  // set while the chunk's output is collected
        bool stopped = false;
    };

    struct Right final : PushTarget {
        Right(Left& left, const Chunk& chunk, std::size_t row)
            : left(left), chunk(chunk), row(row) {}

        Result<bool> push(Chunk& rows) override {
            if (rows.size == 0) return true;
            const bool is_collected = left.collects(chunk, row) && left.matches->accepts(rows.size);
            if (is_collected && left.op.node_.join == JoinKind::kInner)
                return left.collect(chunk, row, own_columns(rows, 0), rows.size);
            if (!is_collected && !left.op.returns_only_left() && !TRY(left.push_matches(chunk)))
                return false;
            const BatchSizer sizer(left.op.conditions_.is_row_at_a_time(), left.op.context_);
            return sizer.each_part(rows, left.target, [&](const Chunk& part) {
                return push_pairs(part, is_collected);
            });
        }

        std::span<const Vector> own_columns(const Chunk& rows, std::size_t first) const {
            return std::span(rows.columns).subspan(first, left.op.node_.child(1).types.size());
        }

        Result<bool> push_pairs(const Chunk& rows, bool is_collected) {
            auto repeat = std::make_shared<Selection>(rows.size, static_cast<std::uint32_t>(row));
            Chunk pairs;
            pairs.size = rows.size;
            for (const Vector& column : chunk.columns)
                pairs.columns.push_back(column.slice(repeat));
            pairs.columns.insert(pairs.columns.end(), rows.columns.begin(), rows.columns.end());
            TRY(left.op.conditions_.filter(pairs));
            if (pairs.size == 0) return true;
            matched = true;
            if (left.op.returns_only_left()) return false;
            if (is_collected)
                return left.collect(chunk, row, own_columns(pairs, chunk.columns.size()),
                                    pairs.size);
            bool more = TRY(left.target.push(pairs));
            left.stopped = !more;
            return more;
        }

        Left& left;
        const Chunk& chunk;
        std::size_t row;
        bool matched = false;
    };

    const PhysicalNestedLoopJoin& node_;
    OperatorPtr left_, right_, fallback_;
    std::vector<EvaluatorPtr> outer_;
    Predicate conditions_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_nested_loop_join(const PhysicalNestedLoopJoin& node, ExecContext& context) {
    return std::make_unique<NestedLoopJoinOperator>(node, context);
}

}  // namespace aerolith
