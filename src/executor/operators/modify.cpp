#include "executor/operators/modify.h"

#include "catalog/conflict_resolution.h"
#include "catalog/system_columns.h"
#include "executor/expression/slices.h"
#include "executor/modifying_cte.h"
#include "executor/operators/partition_router.h"
#include "executor/rows/row_locker.h"
#include "executor/rows/table_writer.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Returns the system columns `numbers` of stored rows. `deleter` is the value of xmax.
std::vector<Vector> system_values(const TableFormat& format, std::span<const std::int16_t> numbers,
                                  std::span<const WrittenRow> stored, std::int32_t deleter = 0) {
    std::vector<Vector> columns;
    for (const std::int16_t number : numbers) {
        Vector& column = columns.emplace_back(Type{system_column(number).type});
        for (std::size_t row = 0; row < stored.size(); ++row)
            format.set_system_column(number, stored[row].key, stored[row].bytes, deleter, column,
                                     row);
    }
    return columns;
}

/// Returns the system columns `numbers` of rows that `table` has not stored yet. As in PostgreSQL, their ctid is
/// (4294967295,0). Transaction and command IDs are 0.
std::vector<Vector> unstored_system_values(Oid table, std::span<const std::int16_t> numbers) {
    std::vector<Vector> columns;
    for (const std::int16_t number : numbers) {
        const TypeInfo& type = type_info(system_column(number).type);
        if (number == kCtidColumn) {
            columns.push_back(Vector::constant(
                parse_typed("(4294967295,0)", {type.oid}, FormatSettings()).value()));
        } else {
            const auto value = static_cast<std::int32_t>(number == kTableOidColumn ? table : 0);
            columns.push_back(Vector::constant(Value::of({type.oid}, value)));
        }
    }
    return columns;
}

/// Returns `rows` followed by all kSystemColumns of `stored`, which has their stored form.
Chunk with_system_values(Chunk rows, const TableFormat& format,
                         std::span<const WrittenRow> stored) {
    ASSERT(stored.size() == rows.size);
    for (const SystemColumn& column : kSystemColumns)
        rows.columns.push_back(system_values(format, {&column.number, 1}, stored).front());
    return rows;
}

}  // namespace

ModifyBase::ModifyBase(const PhysicalModify& node, ExecContext& context, RowOrigin* origin)
    : modify_(node),
      context_(context),
      unread_{node.unread, {}},
      writer_(node.table, context),
      foreign_keys_(node, context),
      triggers_(node.table, node.row, context,
                captures_child_rows(node.root) ? node.root : nullptr),
      checks_(node, context, origin ? &origin->change.checks_ : nullptr),
      origin_(origin),
      returning_(make_evaluators(node.returning, context)) {
    writer_.count_in(context.session.changes);
    writer_.begin_dml(unread_);
    if (needs_system_columns()) writer_.record(written_);
    if (origin) as_origin_.emplace(*node.table, *origin->change.modify_.table);
    if (node.route)
        router_ = std::make_unique<PartitionRouter>(*node.route, *this, *node.table, context);
    for (const auto& [position, value] : node.generated)
        generated_.push_back(make_evaluator(*value, context));
}

ModifyBase::~ModifyBase() = default;

void ModifyBase::set_updated(std::vector<std::int16_t> columns) {
    triggers_.set_updated(std::move(columns));
    for (const std::int16_t number : unread_.in_old_rows)
        if (!triggers_.may_change(number)) unread_.in_new_rows.push_back(number);
}

void ModifyBase::set_assigned(const std::vector<std::pair<std::size_t, ExprPtr>>& assignments,
                              KeyColumns& keys) {
    for (const auto& [position, value] : modify_.generated) keys.add(position);
    std::vector<std::int16_t> updated;
    updated.reserve(assignments.size());
    for (const auto& [position, value] : assignments) updated.push_back(modify_.row[position]);
    set_updated(std::move(updated));
    if (triggers_.fires_before(Change::kUpdate))
        for (std::size_t position = 0; position < modify_.row.size(); ++position)
            keys.add(position);
}

RowChecks::Loader ModifyBase::loader_for(Triggers::Operation operation) const {
    if (operation != Change::kUpdate || unread_.in_new_rows.empty()) return nullptr;
    return [this](const Chunk& rows, std::size_t row, const RelationDescriptor& layout) {
        return unread_.load(rows, row, layout, modify_.table, context_.transaction);
    };
}

Status ModifyBase::check_for_target_relation(RowCheck::Kind kind, Triggers::Operation operation,
                                             const Chunk& rows,
                                             const std::vector<Vector>& system) const {
    if (!origin_ && system.empty())
        return checks_.check(kind, operation, rows, loader_for(operation));
    Chunk input = origin_ ? (*as_origin_)(rows) : rows;
    input.columns.insert(input.columns.end(), system.begin(), system.end());
    return (origin_ ? origin_->change.checks_ : checks_)
        .check(kind, origin_ && origin_->is_moved ? Change::kUpdate : operation, input,
               loader_for(operation));
}

Result<WrittenRow> ModifyBase::stored_row(std::string_view key) {
    // A function of the statement may have deleted the row.
    const bool exists = TRY(context_.transaction.latest(key, latest_)).exists();
    if (!exists) return already_modified("updated or deleted");
    return WrittenRow{std::string(key), std::string(latest_.view())};
}

Status ModifyBase::check_old_row(Triggers::Operation operation, std::string_view key,
                                 const Chunk& before) {
    std::vector<Vector> system;
    if (!modify_.system.empty() && modify_.kind != PlanKind::kUpdate && !modify_.foreign) {
        const WrittenRow stored = TRY(stored_row(key));
        system = system_values(writer_.format(), modify_.system, {&stored, 1});
    }
    return check_for_target_relation(RowCheck::Kind::kPolicyOfOldRow, operation, before, system);
}

Status ModifyBase::keep_replaced(std::string_view key) {
    if (triggers_read_system_) replaced_.push_back(TRY(stored_row(key)));
    return {};
}

Result<bool> ModifyBase::fire_before(Triggers::Operation operation, std::string_view key,
                                     const Chunk* before, Chunk* after) {
    if (!before || !triggers_read_system_) return triggers_.before_row(operation, before, after);
    const WrittenRow stored = TRY(stored_row(key));
    const Chunk old_row = with_system_values(*before, writer_.format(), {&stored, 1});
    return triggers_.before_row(operation, &old_row, after);
}

Status ModifyBase::queue_after(Triggers::Operation operation, const Chunk* before,
                               const Chunk* after, Triggers::Operation of_statement,
                               const Triggers::QueueConstraints& constraints) {
    Chunk old_rows, new_rows;
    if (before && triggers_read_system_)
        before = &(old_rows =
                       with_system_values(*before, writer_.format(), std::exchange(replaced_, {})));
    if (after && triggers_read_system_)
        after = &(new_rows = with_system_values(*after, writer_.format(), written_));
    return triggers_.after_rows(operation, before, after, of_statement, constraints);
}

Status ModifyBase::check_partition(Triggers::Operation operation, const Chunk& rows) const {
    const bool resolves = modify_.kind == PlanKind::kInsert && operation == Change::kUpdate;
    const bool has_parent_trigger =
        origin_ && std::ranges::any_of(modify_.table->triggers, &TriggerDescriptor::parent);
    if (!has_parent_trigger && !resolves)
        return checks_.check(RowCheck::Kind::kPartition, operation, rows, loader_for(operation));
    if (TRY(checks_.belong(rows))) return {};
    if (resolves)
        return Error(SqlState::kFeatureNotSupported, "invalid ON UPDATE specification")
            .detail(
                "The result tuple would appear in a different partition than the original tuple.");
    return Error(
        SqlState::kFeatureNotSupported,
        "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported");
}

Result<bool> ModifyBase::admit_update(std::string_view key, const Chunk& before, Chunk& after,
                                      const Chunk* extra, PushTarget& target) {
    if (!router_) return admit_change(Change::kUpdate, key, command_, before, &after);
    TRY(check_not_self_modified(key, command_, "updated"));
    TRY(check_old_row(Change::kUpdate, key, before));
    if (triggers_.fires_before(Change::kUpdate)) {
        clear_generated(after);
        if (!TRY(fire_before(Change::kUpdate, key, &before, &after))) return false;
    }
    TRY(check_not_self_modified(key, command_, "updated"));
    const bool stays = TRY(checks_.belong(after));
    TRY(stays ? check_rows(Change::kUpdate, after) : move_row(key, before, after, extra, target));
    return stays;
}

void ModifyBase::clear_generated(Chunk& rows) const {
    for (const auto& [position, value] : modify_.generated)
        rows.columns[position] = Vector::constant(Value::null(rows.columns[position].type()));
}

Status ModifyBase::move_row(std::string_view key, const Chunk& before, const Chunk& after,
                            const Chunk* extra, PushTarget& target) {
    if (triggers_.fires_before(Change::kDelete) &&
        !TRY(fire_before(Change::kDelete, key, &before, nullptr)))
        return {};
    TRY(check_not_self_modified(key, command_, "deleted"));
    TRY(context_.transaction.lock_row(key, RowLockMode::kUpdate));
    // Load the large values, because the other partition has its own overflow storage.
    const Chunk moved =
        TRY(unread_.load(after, 0, *modify_.table, modify_.table, context_.transaction));
    TRY(keep_replaced(key));
    TRY(writer_.erase(key, before, 0, kToOtherPartition));
    TRY(queue_after(Change::kDelete, &before, nullptr, Change::kUpdate));
    const std::optional<Chunk> arrived = TRY(router_->move(moved, extra, target));
    return foreign_keys_.moved(before, arrived ? &*arrived : nullptr);
}

Result<bool> ModifyBase::admit(Triggers::Operation operation, const Chunk* before, Chunk* after,
                               std::string_view key) {
    if (before) TRY(check_old_row(operation, key, *before));
    if (triggers_.fires_before(operation)) {
        if (before && after) clear_generated(*after);
        if (!TRY(fire_before(operation, key, before, after))) return false;
    }
    if (after) TRY(check_rows(operation, *after));
    return true;
}

Result<bool> ModifyBase::admit_change(Triggers::Operation operation, std::string_view key,
                                      CommandId seen_at, const Chunk& before, Chunk* after) {
    if (triggers_.fires_before(operation)) TRY(check_not_self_modified(key, seen_at, "updated"));
    if (!TRY(admit(operation, &before, after, key))) return false;
    TRY(check_not_self_modified(key, seen_at, after ? "updated" : "deleted"));
    return true;
}

Status ModifyBase::check_not_self_modified(std::string_view key, CommandId seen_at,
                                           std::string_view change) {
    // A data-changing WITH query writes under the statement's own command, whenever it is first read.
    const CommandId first_foreign = has_modifying_cte(context_.statement) ? seen_at : seen_at + 1;
    if (context_.transaction.command() < first_foreign) [[likely]]
        return {};
    const LatestVersion latest = TRY(context_.transaction.latest(key, latest_));
    if (latest.source != LatestVersion::Source::kOwn || latest.command < first_foreign) return {};
    return already_modified(modify_.kind == PlanKind::kMerge ? "updated or deleted" : change);
}

Status ModifyBase::note(Triggers::Operation operation, const Chunk* before, const Chunk* after) {
    TRY(context_.statement.events.bound_memory(context_.temp, context_.settings.work_mem_bytes));
    if (after) TRY(check_for_target_relation(RowCheck::Kind::kViewOption, operation, *after));
    if (conflict_resolution(*modify_.table) == ConflictResolution::kLastWriterWins) {
        for (const Chunk* rows : {before, after})
            if (rows) TRY(context_.session.internal->stamp_writes(*modify_.table, *rows));
    }
    const auto queue = [&](const Chunk* old_rows, const Chunk* new_rows) -> Status {
        if (operation == Change::kInsert) return foreign_keys_.inserted(*new_rows);
        if (operation == Change::kUpdate) return foreign_keys_.updated(*old_rows, *new_rows);
        foreign_keys_.deleted(*old_rows);
        return {};
    };
    Triggers::QueueConstraints queue_row;
    if (triggers_.empty() || !triggers_.fires_after(operation)) {
        TRY(queue(before, after));
    } else if (!modify_.references.empty() || !modify_.referenced_by.empty()) {
        queue_row = [&](std::size_t row) {
            if ((before ? before : after)->size == 1) return queue(before, after);
            const Chunk old_row = before ? rows_between(*before, row, row + 1) : Chunk();
            const Chunk new_row = after ? rows_between(*after, row, row + 1) : Chunk();
            return queue(&old_row, &new_row);
        };
    }
    const bool is_moved = receives_moved_rows();
    if (is_moved) origin_->arrived = (*as_origin_)(*after);
    return queue_after(operation, before, after, is_moved ? Change::kUpdate : operation, queue_row);
}

Status ModifyBase::run_between(Triggers::Operation operation, Operator& child, PushTarget& target) {
    TRY(triggers_.before_statement(operation));
    TRY(child.run(target));
    return triggers_.after_statement(operation);
}

Status ModifyBase::run_merge_between(const PhysicalMerge& merge, Operator& child,
                                     PushTarget& target) {
    using enum MergeAction::Kind;
    const auto has = [&](MergeAction::Kind kind) {
        return std::ranges::count(merge.actions, kind, &PhysicalMergeAction::kind) > 0;
    };
    for (const MergeAction::Kind kind : {kInsert, kUpdate, kDelete})
        if (has(kind)) TRY(triggers_.before_statement(operation_of(kind)));
    TRY(child.run(target));
    for (const MergeAction::Kind kind : {kDelete, kUpdate, kInsert})
        if (has(kind)) TRY(triggers_.after_statement(operation_of(kind)));
    return {};
}

Status ModifyBase::check_rows(Triggers::Operation operation, Chunk& rows) {
    for (std::size_t i = 0; i < generated_.size(); ++i) {
        const std::size_t position = modify_.generated[i].first;
        if (operation != Change::kUpdate || triggers_.may_change(modify_.row[position]))
            rows.columns[position] = TRY(generated_[i]->evaluate(rows));
    }
    TRY(check_for_target_relation(RowCheck::Kind::kPolicy, operation, rows,
                                  unstored_system_values(modify_.table->oid, modify_.system)));
    if (!modify_.foreign) {  // its constraints only describe what the other server enforces
        TRY(checks_.check_nulls(rows, loader_for(operation)));
        TRY(checks_.check(RowCheck::Kind::kConstraint, operation, rows, loader_for(operation)));
    }
    return modify_.table->partition_bound ? check_partition(operation, rows) : Status();
}

void ModifyBase::prelock_index_entries(const Chunk& old_rows, const Chunk& new_rows,
                                       const Vector& keys) {
    if (!writer_.has_unique_entries()) return;
    const VectorView view = keys.view();
    std::vector<std::string_view> row_keys;
    row_keys.reserve(new_rows.size);
    for (std::size_t row = 0; row < new_rows.size; ++row)
        row_keys.push_back(view.get<std::string_view>(row));
    writer_.lock_new_keys(new_rows, row_keys, false, &old_rows);
}

Status ModifyBase::update_row(std::string_view key, const Chunk& old_rows, const Chunk& new_rows,
                              std::size_t row, const KeyColumns& written) {
    if (written.differ(old_rows, new_rows, row))  // a key change needs the stronger lock
        TRY(context_.transaction.lock_row(key, RowLockMode::kUpdate));
    TRY(keep_replaced(key));
    return writer_.update(key, old_rows, new_rows, row);
}

Status ModifyBase::erase_row(std::string_view key, const Chunk& old_rows, std::size_t row) {
    TRY(keep_replaced(key));
    return writer_.erase(key, old_rows, row);
}

bool ModifyBase::reads_written_rows() const {
    const PhysicalModify& named = origin_ ? origin_->change.modify_ : modify_;
    return named.has_returning || !triggers_.empty() || captures_child_rows(modify_.root) ||
           std::ranges::count(named.checks, RowCheck::Kind::kViewOption, &RowCheck::kind) > 0;
}

std::vector<Vector> ModifyBase::system_columns() {
    if (modify_.foreign) return unstored_system_values(modify_.table->oid, modify_.system);
    std::vector<Vector> columns =
        system_values(writer_.format(), modify_.system, written_, deleter_);
    written_.clear();
    return columns;
}

Status ModifyBase::push_returning(const Chunk& rows, const Chunk* extra, PushTarget& target,
                                  const Chunk* existing) {
    context_.statement.rows_affected += rows.size;
    ModifyBase& named = origin_ ? origin_->change : *this;
    if (!named.modify_.has_returning || rows.size == 0) {
        written_.clear();
        return {};
    }
    const auto as_named = [this](const Chunk& own) { return origin_ ? (*as_origin_)(own) : own; };
    if (origin_) extra = origin_->extra;
    Chunk conflict;
    if (named.modify_.returns_existing) {
        conflict = as_named(existing ? *existing : rows);  // not read if the action is INSERT
        conflict.columns.push_back(Vector::constant(Value::text(existing ? "UPDATE" : "INSERT")));
        extra = &conflict;
    }
    return named.push_returned(as_named(rows), system_columns(), extra, target);
}

Status ModifyBase::push_returned(Chunk input, std::vector<Vector> system, const Chunk* extra,
                                 PushTarget& target) {
    std::ranges::move(system, std::back_inserter(input.columns));
    if (extra)
        input.columns.insert(input.columns.end(), extra->columns.begin(), extra->columns.end());
    Chunk out{TRY(evaluate_all(returning_, input)), input.size};
    // A client that stops reading does not stop the change.
    TRY(target.push(out));
    return {};
}

Chunk row_at(const Chunk& rows, std::size_t row) {
    Chunk one = rows_between(rows, row, row + 1);
    // Constant vectors are not sliced, so flatten them to give later code plain single rows.
    for (Vector& column : one.columns) column = column.flatten(1);
    return one;
}

Chunk old_rows_of(const Chunk& chunk, const PhysicalRowMark& mark,
                  const std::vector<std::int16_t>& row) {
    Chunk old;
    old.size = chunk.size;
    old.columns.reserve(row.size());
    for (std::int16_t number : row) {
        for (const auto& [slot, column] : mark.slots) {
            if (column == number) old.columns.push_back(chunk.columns[slot]);
        }
    }
    return old;
}

}  // namespace aerolith
