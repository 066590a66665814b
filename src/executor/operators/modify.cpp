#include "executor/operators/modify.h"

#include "catalog/system_columns.h"

namespace aerolith {

ModifyBase::ModifyBase(const PhysicalModify& node, ExecContext& context)
    : modify_(node),
      context_(context),
      writer_(node.table, context),
      foreign_keys_(node, context),
      triggers_(node.table, node.row, context),
      checks_(node, context),
      returning_(make_evaluators(node.returning, context)) {
    if (!node.system.empty()) writer_.record(written_);
    for (const auto& [position, value] : node.generated)
        generated_.push_back(make_evaluator(*value, context));
}

Result<bool> ModifyBase::admit(Triggers::Operation operation, const Chunk* before, Chunk* after) {
    if (before) TRY(checks_.check(RowCheck::Kind::kPolicyOfOldRow, operation, *before));
    if (triggers_.fires_before(operation) && !TRY(triggers_.before_row(operation, before, after)))
        return false;
    if (after) TRY(check_rows(operation, *after));
    return true;
}

Result<bool> ModifyBase::admit_change(Triggers::Operation operation, std::string_view key,
                                      CommandId seen_at, const Chunk& before, Chunk* after) {
    if (triggers_.fires_before(operation)) TRY(check_untouched(key, seen_at, "updated"));
    if (!TRY(admit(operation, &before, after))) return false;
    TRY(check_untouched(key, seen_at, after ? "updated" : "deleted"));
    return true;
}

Status ModifyBase::check_untouched(std::string_view key, CommandId seen_at,
                                   std::string_view change) {
    if (context_.transaction.command() <= seen_at) [[likely]]
        return {};
    const LatestVersion latest = TRY(context_.transaction.latest(key, latest_));
    if (latest.source != LatestVersion::Source::kOwn || latest.command <= seen_at) return {};
    return error(SqlState::kTriggeredDataChangeViolation,
                 "tuple to be {} was already modified by an operation triggered by the current "
                 "command",
                 modify_.kind == PlanKind::kMerge ? "updated or deleted" : change)
        .hint(
            "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to "
            "other rows.");
}

Status ModifyBase::note(Triggers::Operation operation, const Chunk* before, const Chunk* after) {
    if (after) TRY(checks_.check(RowCheck::Kind::kViewOption, operation, *after));
    if (operation == Change::kInsert) TRY(foreign_keys_.inserted(*after));
    if (operation == Change::kUpdate) TRY(foreign_keys_.updated(*before, *after));
    if (operation == Change::kDelete) foreign_keys_.deleted(*before);
    return triggers_.after_rows(operation, before, after);
}

Status ModifyBase::run_between(Triggers::Operation operation, Operator& child, PushTarget& target) {
    TRY(triggers_.before_statement(operation));
    TRY(child.run(target));
    return triggers_.after_statement(operation);
}

Status ModifyBase::check_rows(Triggers::Operation operation, Chunk& rows) {
    for (std::size_t i = 0; i < generated_.size(); ++i)
        rows.columns[modify_.generated[i].first] = TRY(generated_[i]->evaluate(rows));
    TRY(checks_.check(RowCheck::Kind::kPolicy, operation, rows));
    TRY(checks_.check_nulls(rows));
    return checks_.check(RowCheck::Kind::kConstraint, operation, rows);
}

void ModifyBase::lock_entries_ahead(const Chunk& new_rows, const Vector& keys) {
    if (!context_.transaction.locks_are_remote()) return;
    const VectorView view = keys.view();
    std::vector<std::string_view> row_keys;
    for (std::size_t row = 0; row < new_rows.size; ++row)
        row_keys.push_back(view.get<std::string_view>(row));
    writer_.lock_entries_ahead(new_rows, row_keys);
}

Status ModifyBase::update_row(std::string_view key, const Chunk& old_rows, const Chunk& new_rows,
                              std::size_t row, const KeyColumns& written) {
    if (written.differ(old_rows, new_rows, row))  // as it turned out under the lock
        TRY(context_.transaction.lock_row(key, RowLockMode::kUpdate));
    return writer_.update(key, old_rows, new_rows, row);
}

std::vector<Vector> ModifyBase::system_columns() {
    std::vector<Vector> columns;
    for (std::int16_t number : modify_.system) {
        Vector& column = columns.emplace_back(Type{system_column(number).type});
        for (std::size_t row = 0; row < written_.size(); ++row) {
            writer_.format().set_system_column(number, written_[row].key, written_[row].bytes,
                                               deleter_, column, row);
        }
    }
    written_.clear();
    return columns;
}

Result<bool> ModifyBase::push_returning(const Chunk& rows, const Chunk* extra, PushTarget& target) {
    context_.rows_affected += rows.size;
    if (!modify_.has_returning || rows.size == 0) return true;
    Chunk input = rows;
    for (Vector& column : system_columns()) input.columns.push_back(std::move(column));
    if (extra)
        input.columns.insert(input.columns.end(), extra->columns.begin(), extra->columns.end());
    Chunk out;
    out.size = rows.size;
    for (const EvaluatorPtr& item : returning_) out.columns.push_back(TRY(item->evaluate(input)));
    // A client that stops reading does not stop the change.
    TRY(target.push(out));
    return true;
}

Chunk row_at(const Chunk& rows, std::size_t row) {
    Chunk one = rows;
    one.select(std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(row)}));
    // Constants are not sliced: flat single rows keep what is made of them simple.
    for (Vector& column : one.columns) column = column.flatten(1);
    return one;
}

Chunk old_rows_of(const Chunk& chunk, const PhysicalRowMark& mark,
                  const std::vector<std::int16_t>& row) {
    Chunk old;
    old.size = chunk.size;
    for (std::int16_t number : row) {
        for (const auto& [slot, column] : mark.slots) {
            if (column == number) old.columns.push_back(chunk.columns[slot]);
        }
    }
    return old;
}

}  // namespace aerolith
