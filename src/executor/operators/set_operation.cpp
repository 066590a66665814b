#include "common/stop_point.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/correlated_loop.h"
#include "executor/operators/distinct_rows.h"
#include "executor/operators/operators.h"
#include "executor/spill/memory_budget.h"
#include "executor/spill/partitions.h"

namespace aerolith {
namespace {

/// Hash-based INTERSECT and EXCEPT. Counts the right input's rows by key, and uses the counts to decide which left rows
/// to emit. Keys that do not fit in memory are spilled to matching partitions on both sides.
class SetOpCounter {
  public:
    enum class Mode : std::uint8_t { kExcept, kExceptAll, kIntersect, kIntersectAll };

    SetOpCounter(Mode mode, int level, ExecContext& context, PushTarget& target)
        : mode_(mode),
          target_(target),
          budget_(context.settings.hash_mem_bytes),
          right_waiting_(context.temp, level, context.settings.hash_mem_bytes),
          left_waiting_(context.temp, level, context.settings.hash_mem_bytes) {}

    /// Push all right rows to right(), call end_right(), then push the left rows to left().
    KeyedTarget& right() { return right_; }

    Status end_right() {
        right_parts_ = TRY(right_waiting_.finish());
        return {};
    }

    KeyedTarget& left() { return left_; }
    bool stopped() const { return stopped_; }

    /// The spilled left and right rows of one partition, to be processed in a later pass.
    struct Part {
        RowRun left, right;
    };
    /// Returns the spilled partitions that have left rows. Call after the last left row.
    Result<std::vector<Part>> finish() {
        std::vector<RowRun> left_parts = TRY(left_waiting_.finish());
        std::vector<Part> parts;
        for (std::size_t part = 0; part < Partitions::kCount; ++part) {
            if (left_parts[part].rows > 0)
                parts.push_back({std::move(left_parts[part]), std::move(right_parts_[part])});
        }
        return parts;
    }

  private:
    using Take = Result<bool> (SetOpCounter::*)(Chunk& rows, const KeyBatch& keys);
    struct Side final : KeyedTarget {
        Side(SetOpCounter& counts, Take take) : counts(counts), take(take) {}
        Result<bool> push(Chunk& rows, const KeyBatch& keys) override {
            return (counts.*take)(rows, keys);
        }
        SetOpCounter& counts;
        Take take;
    };

    Result<bool> count(Chunk& rows, const KeyBatch& keys) {
        Selection unknown;
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            std::uint32_t id = frozen_ ? keys_.find(keys.key(row), keys.hash(row))
                                       : keys_.insert(keys.key(row), keys.hash(row)).id;
            if (id == KeyTable::kNone) {
                unknown.push_back(row);
                continue;
            }
            if (id == counts_.size()) counts_.push_back(0);
            ++counts_[id];
        }
        TRY(right_waiting_.add(rows, keys, unknown));
        frozen_ = frozen_ || exceeded();
        return true;
    }

    Result<bool> decide(Chunk& rows, const KeyBatch& keys) {
        auto kept = std::make_shared<Selection>();
        Selection unknown;
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            std::uint32_t id = keys_.find(keys.key(row), keys.hash(row));
            if (id == KeyTable::kNone) {
                bool on_right =
                    right_parts_[Partitions::part_of(keys.hash(row), left_waiting_.level())].rows >
                    0;
                if (!is_except() && !on_right) continue;
                if (frozen_) {
                    unknown.push_back(row);
                    continue;
                }
                id = keys_.insert(keys.key(row), keys.hash(row)).id;
                counts_.push_back(0);
            }
            if (passes(id)) kept->push_back(row);
        }
        TRY(left_waiting_.add(rows, keys, unknown));
        frozen_ = frozen_ || exceeded();
        if (kept->empty()) return true;
        if (kept->size() < rows.size) rows.select(kept);
        bool more = TRY(target_.push(rows));
        stopped_ = !more;
        return more;
    }

    /// Decides whether to emit a left row with this key, and updates the key's count.
    bool passes(std::uint32_t id) {
        switch (mode_) {
            case Mode::kExcept:
                return counts_[id]++ == 0;
            case Mode::kExceptAll:
                return counts_[id]-- <= 0;
            case Mode::kIntersect:
                return std::exchange(counts_[id], 0) > 0;
            case Mode::kIntersectAll:
                return counts_[id]-- > 0;
        }
        UNREACHABLE();
    }

    bool exceeded() {
        return budget_.exceeded(keys_.bytes() + counts_.capacity() * sizeof(std::int64_t));
    }
    bool is_except() const { return mode_ == Mode::kExcept || mode_ == Mode::kExceptAll; }

    Mode mode_;
    PushTarget& target_;
    MemoryBudget budget_;
    KeyTable keys_;
    std::vector<std::int64_t> counts_;
    bool frozen_ = false;
    Partitions right_waiting_, left_waiting_;
    std::vector<RowRun> right_parts_;
    Side right_{*this, &SetOpCounter::count}, left_{*this, &SetOpCounter::decide};
    bool stopped_ = false;
};

/// UNION ALL passes rows through, UNION removes duplicates, and INTERSECT and EXCEPT count rows by key.
class SetOperationOperator final : public Operator {
  public:
    SetOperationOperator(const PhysicalSetOperation& node, ExecContext& context)
        : node_(node), encoder_(key_columns(node.types)), context_(context) {
        for (const PhysicalPtr& child : node.children)
            children_.push_back(make_operator_tree(*plans_.emplace_back(child.get()), context));
    }

    // A chain of UNIONs recurses here once for each arm, so the large frames of unite() and count() are kept apart.
    Status run(PushTarget& target) override {
        stop_point();  // reports a stack overflow
        if (node_.op != LogicalSetOperation::Op::kUnion) return count(target);
        if (children_.empty()) return {};
        SiblingLoop arms(plans_, context_);
        if (!node_.all) return unite(arms, target);
        bool stopped = false;
        TransformTarget all(target, [&](Chunk& rows) -> Result<bool> {
            stopped = !TRY(target.push(rows));
            return !stopped;
        });
        for (std::size_t i = 0; i < children_.size() && (!stopped || node_.changes_data); ++i) {
            arms.begin_plan(i);
            TRY(run_side(i, all));
        }
        return {};
    }

  private:
    /// Runs one child, and projects its columns to those of the result.
    Status run_side(std::size_t index, PushTarget& target) {
        TransformTarget side(target, [&](const Chunk& chunk) -> Result<bool> {
            TRY(context_.eval.check_interrupts());
            Chunk out = select_columns(chunk, node_.inputs[index]);
            return target.push(out);
        });
        return children_[index]->run(side);
    }

    /// Uses all columns as the key.
    Status run_side(std::size_t index, KeyedTarget& target) {
        KeyBatch keys;
        TransformTarget whole_rows(target, [&](Chunk& rows) {
            keys.encode(encoder_, rows.columns, rows.size);
            return target.push(rows, keys);
        });
        return run_side(index, whole_rows);
    }

    [[gnu::noinline]] Status unite(SiblingLoop& arms, PushTarget& target) {
        DistinctRows distinct(node_.types, context_, target);
        for (std::size_t i = 0; i < children_.size() && !distinct.stopped(); ++i) {
            arms.begin_plan(i);
            TRY(run_side(i, distinct));
        }
        return distinct.finish();
    }

    [[gnu::noinline]] Status count(PushTarget& target) {
        struct Pending {
            SetOpCounter::Part part;
            int level;
        };
        std::vector<Pending> pending;
        auto queue = [&](SetOpCounter& counts, int level) -> Status {
            for (SetOpCounter::Part& part : TRY(counts.finish()))
                pending.push_back({std::move(part), level});
            return {};
        };
        {
            SetOpCounter counts(mode(), 0, context_, target);
            TRY(run_side(1, counts.right()));
            TRY(counts.end_right());
            TRY(run_side(0, counts.left()));
            if (counts.stopped()) return {};
            TRY(queue(counts, 1));
        }
        while (!pending.empty()) {
            Pending next = std::move(pending.back());
            pending.pop_back();
            SetOpCounter counts(mode(), next.level, context_, target);
            TRY(push_keyed(next.part.right, node_.types, counts.right(), context_.eval));
            TRY(counts.end_right());
            TRY(push_keyed(next.part.left, node_.types, counts.left(), context_.eval));
            if (counts.stopped()) return {};
            TRY(queue(counts, next.level + 1));
        }
        return {};
    }

    SetOpCounter::Mode mode() const {
        if (node_.op == LogicalSetOperation::Op::kExcept)
            return node_.all ? SetOpCounter::Mode::kExceptAll : SetOpCounter::Mode::kExcept;
        return node_.all ? SetOpCounter::Mode::kIntersectAll : SetOpCounter::Mode::kIntersect;
    }

    const PhysicalSetOperation& node_;
    std::vector<const PhysicalNode*> plans_;  // of the children
    std::vector<OperatorPtr> children_;
    KeyEncoder encoder_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_set_operation(const PhysicalSetOperation& node, ExecContext& context) {
    if (!node.merge_keys.empty()) return make_merge_append(node, context);
    return std::make_unique<SetOperationOperator>(node, context);
}

}  // namespace aerolith
