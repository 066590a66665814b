// The operators that change a foreign table.
#include "catalog/foreign_tables.h"
#include "executor/expression/slices.h"
#include "executor/operators/operators.h"
#include "executor/operators/remote_writer.h"
#include "executor/operators/row_inserter.h"

namespace aerolith {
namespace {

/// Runs UPDATE or DELETE. A row of the child whose key is NULL has been changed already, by the child's own statement.
class ForeignChangeOperator final : public Operator, ModifyBase, PushTarget {
  public:
    ForeignChangeOperator(const PhysicalModify& node, ExecContext& context)
        : ModifyBase(node, context),
          update_(node.kind == PlanKind::kUpdate ? &static_cast<const PhysicalUpdate&>(node)
                                                 : nullptr),
          operation_(update_ ? Change::kUpdate : Change::kDelete),
          mark_(update_ ? update_->mark : static_cast<const PhysicalDelete&>(node).mark),
          child_(make_operator_tree(node.child(), context)) {
        if (!update_) return;
        set_updated(node.given);
        for (const auto& [position, value] : update_->assignments)
            values_.emplace_back(position, make_evaluator(*value, context));
        for (std::size_t position = 0; position < node.row.size(); ++position)
            if (triggers_.may_change(node.row[position])) assigned_.push_back(position);
    }

    Status run(PushTarget& target) override {
        target_ = &target;
        return run_between(operation_, *child_, *this);
    }

  private:
    Result<bool> push(Chunk& chunk) override {
        const Vector& keys = chunk.columns[mark_.row_key_slot];
        if (chunk.size > 0 && keys.is_null(0)) {
            TRY(push_returning(old_rows_of(chunk, mark_, modify_.row), &chunk, *target_));
            return true;
        }
        for (std::size_t row = 0; row < chunk.size; ++row) {
            TRY(context_.eval.check_interrupts());
            // A join can yield a row twice.
            const auto key = keys.at(row).as<std::string_view>();
            if (TRY(changed_.insert(key))) TRY(change(key, row_at(chunk, row)));
        }
        return true;
    }

    Status change(std::string_view key, const Chunk& input) {
        const Chunk before = old_rows_of(input, mark_, modify_.row);
        Chunk after = before;
        for (const auto& [position, value] : values_)
            after.columns[position] = TRY(value->evaluate(input));
        if (!TRY(admit(operation_, &before, update_ ? &after : nullptr))) return {};
        after = TRY(update_ ? remote_.update(key, after, assigned_) : remote_.erase(key));
        if (after.size == 0) return {};
        after = row_at(after, 0);
        TRY(note(operation_, &before, update_ ? &after : nullptr));
        return push_returning(update_ ? after : before, &input, *target_);
    }

    const PhysicalUpdate* const update_;  // null for DELETE
    const Triggers::Operation operation_;
    const PhysicalRowMark& mark_;
    OperatorPtr child_;
    RemoteWriter remote_{modify_, update_&& reads_written_rows(), context_};
    std::vector<std::pair<std::size_t, EvaluatorPtr>> values_;  // by position in the row
    std::vector<std::size_t> assigned_;
    SeenKeys changed_{context_};
    PushTarget* target_ = nullptr;
};

}  // namespace

Status RowInserter::insert_foreign(const Chunk& rows, PushTarget& target) {
    TRY(check_foreign_change(*node_.table, Change::kInsert, *context_.session.catalog));
    // The statement's own scan of that table could find the row, and update it again.
    if (receives_moved_rows())
        return error(SqlState::kFeatureNotSupported,
                     "cannot route tuples into foreign table to be updated \"{}\"",
                     node_.table->name);
    RemoteWriter remote(node_, reads_written_rows(), context_);
    const std::size_t step = triggers_.fires_before(Change::kInsert) ? 1 : remote.batch_size();
    for (std::size_t from = 0; from < rows.size; from += step) {
        TRY(context_.eval.check_interrupts());
        Chunk batch = step == 1 ? row_at(rows, from)
                                : rows_between(rows, from, std::min(from + step, rows.size));
        if (!TRY(admit(Change::kInsert, nullptr, &batch))) continue;
        batch = TRY(remote.insert(batch, node_.conflict == ConflictClause::Action::kNothing));
        if (batch.size == 0) continue;
        TRY(note(Change::kInsert, nullptr, &batch));
        TRY(push_returning(batch, nullptr, target));
    }
    return {};
}

OperatorPtr make_foreign_change(const PhysicalModify& node, ExecContext& context) {
    return std::make_unique<ForeignChangeOperator>(node, context);
}

}  // namespace aerolith
