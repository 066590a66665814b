#include "executor/triggers/row_triggers.h"

#include "catalog/generated_columns.h"
#include "executor/rows/column_order.h"
#include "executor/spill/row_spool.h"
#include "planner/bind/stored/row_system_columns.h"
#include "types/text/collation.h"

namespace aerolith {

namespace {

constexpr std::uint32_t kFirstTransitionTable = 1u << 30;

/// Evaluates the condition of a BEFORE trigger. `before` ends with its system columns; the new row has none yet.
Result<bool> holds_for_stored_row(TriggerCall call, const Chunk& before, InternalQueries& queries) {
    const std::vector<Value> old_row = row_of(before, 0);
    std::vector<Value> new_row;
    if (call.new_row) {
        new_row = *call.new_row;
        for (const SystemColumn& column : kSystemColumns)
            new_row.push_back(Value::null({column.type}));
        call.new_row = &new_row;
    }
    call.old_row = &old_row;
    call.part = TriggerCall::Part::kCondition;
    return TRY(queries.fire(call)).was_called;
}

}  // namespace

class SpooledRows final : public CteSource {
  public:
    SpooledRows(std::vector<Type> types, ExecContext& context)
        : spool(std::move(types), context.temp, context.settings.work_mem_bytes) {}
    Result<const RowSpool*> all() override {
        if (!std::exchange(finished_, true)) TRY(spool.finish());
        return &spool;
    }
    RowSpool spool;

  private:
    bool finished_ = false;
};

struct TransitionRows {
    TransitionRows(const std::vector<Type>& types, ExecContext& context)
        : before(types, context), after(types, context) {}
    SpooledRows before, after;
};

std::string_view operation_name(std::uint8_t operation) {
    return operation == TriggerDescriptor::kInsert   ? "INSERT"
           : operation == TriggerDescriptor::kUpdate ? "UPDATE"
           : operation == TriggerDescriptor::kDelete ? "DELETE"
                                                     : "TRUNCATE";
}

std::vector<RowTypeField> trigger_fields(const RelationDescriptor& table,
                                         const std::vector<std::int16_t>& row) {
    std::vector<RowTypeField> fields;
    fields.reserve(row.size());
    for (std::int16_t number : row)
        fields.push_back({table.column(number).name, table.column(number).type,
                          find_collation(table.column(number).collation)});
    return fields;
}

Triggers::Triggers(const RelationPtr& table, std::vector<std::int16_t> row, ExecContext& context,
                   RelationPtr root)
    : table_(table), root_(std::move(root)), row_(std::move(row)), context_(context) {
    for (const TriggerDescriptor& trigger : table->triggers) {
        const bool awake = trigger.enabled == 'A' ||
                           trigger.enabled == (context.settings.enforces_foreign_keys ? 'O' : 'R');
        if (awake && !(trigger.each_row && table->partition_key)) triggers_.push_back(&trigger);
    }
}

void Triggers::set_updated(std::vector<std::int16_t> columns) {
    updated_ = std::move(columns);
    for (const ColumnDescriptor& column : table_->columns) {
        if (!column.generated || column.dropped) continue;
        const std::vector<std::int16_t> read = own_columns(column.default_value);
        if (std::ranges::find_first_of(read, updated_) != read.end())
            updated_.push_back(column.number);
    }
}

bool Triggers::may_change(std::int16_t column) const {
    if (std::ranges::count(updated_, column) > 0 || fires_before(TriggerDescriptor::kUpdate))
        return true;
    // PostgreSQL recomputes all generated columns if such a trigger exists, even if it does not fire.
    return std::ranges::any_of(table_->triggers, [&](const TriggerDescriptor& trigger) {
        return trigger.timing == 'b' && trigger.each_row &&
               (trigger.events & TriggerDescriptor::kUpdate) && table_->column(column).generated;
    });
}

bool Triggers::fires(const TriggerDescriptor& trigger, char timing, bool each_row,
                     Operation operation) const {
    if (trigger.timing != timing || trigger.each_row != each_row || !(trigger.events & operation))
        return false;
    return operation != TriggerDescriptor::kUpdate || trigger.columns.empty() ||
           std::ranges::find_first_of(trigger.columns, updated_) != trigger.columns.end();
}

bool Triggers::any_fires(char timing, bool each_row, Operation operation) const {
    return std::ranges::any_of(triggers_, [&](const TriggerDescriptor* trigger) {
        return fires(*trigger, timing, each_row, operation);
    });
}

bool Triggers::needs_system_columns() const {
    return std::ranges::any_of(triggers_, [](const TriggerDescriptor* trigger) {
        return reads_row_version(trigger->when.get());
    });
}

TriggerCall Triggers::call_for(Operation operation) const {
    TriggerCall call;
    call.table = table_;
    call.operation = operation_name(operation);
    call.fields = trigger_fields(*table_, row_);
    call.updated = updated_;
    return call;
}

Chunk Triggers::before_rows_batched(Operation operation, const Chunk* before, const Chunk& after) {
    TriggerCall call = call_for(operation);
    Chunk rows = after;
    for (const TriggerDescriptor* trigger : triggers_) {
        if (rows.size == 0 || !fires(*trigger, 'b', true, operation)) continue;
        // A trigger does not see the values that the previous one assigned to virtual columns.
        for (std::size_t i = 0; call.trigger && i < row_.size(); ++i)
            if (const ColumnDescriptor& column = table_->column(row_[i]); is_virtual_column(column))
                rows.columns[i] = Vector::constant(Value::null(column.type));
        call.trigger = trigger;
        rows = context_.session.internal->fire_batched(call, before, rows);
    }
    is_quiet_ = rows.size == after.size;
    return rows;
}

Result<bool> Triggers::before_row(Operation operation, const Chunk* before, Chunk* after) {
    std::vector<Value> old_row, new_row;
    if (before) (old_row = row_of(*before, 0)).resize(row_.size());
    if (after) new_row = row_of(*after, 0);
    TriggerCall call = call_for(operation);
    call.old_row = before ? &old_row : nullptr;
    call.new_row = after ? &new_row : nullptr;
    for (const TriggerDescriptor* trigger : triggers_) {
        if (!fires(*trigger, table_->kind == RelationKind::kView ? 'i' : 'b', true, operation))
            continue;
        for (std::size_t i = 0; call.trigger && table_->has_rows() && i < new_row.size(); ++i)
            if (const ColumnDescriptor& column = table_->column(row_[i]); is_virtual_column(column))
                new_row[i] = Value::null(column.type);
        call.trigger = trigger;
        call.part = TriggerCall::Part::kBoth;
        if (before && reads_row_version(trigger->when.get())) {
            if (!TRY(holds_for_stored_row(call, *before, *context_.session.internal))) continue;
            call.part = TriggerCall::Part::kFunction;
        }
        auto outcome = TRY(context_.session.internal->fire(call));
        if (!outcome.row) return false;
        if (after && outcome.was_called) new_row = std::move(*outcome.row);
    }
    if (!after) return true;
    for (std::size_t i = 0; i < new_row.size(); ++i) {
        after->columns[i] = Vector(new_row[i].type(), 1);
        after->columns[i].set_value(0, new_row[i]);
    }
    return true;
}

std::shared_ptr<TableChange> Triggers::change_of(Operation operation) {
    if (!context_.statement.trigger_state)
        context_.statement.trigger_state = std::make_shared<StatementChanges>();
    std::shared_ptr<TableChange>& change =
        context_.statement.trigger_state
            ->by_table_and_operation[{(root_ ? root_ : table_)->oid, operation}];
    if (!change || change->is_closed) change = std::make_shared<TableChange>();
    return change;
}

std::shared_ptr<TableChange> Triggers::change_with_rows(Operation operation) {
    const RelationDescriptor& named = root_ ? *root_ : *table_;
    const bool wanted = std::ranges::any_of(named.triggers, [&](const TriggerDescriptor& trigger) {
        return (trigger.events & operation) && trigger.has_transition_table();
    });
    if (!wanted) return nullptr;
    std::shared_ptr<TableChange> change = change_of(operation);
    if (!change->rows) {
        std::vector<Type> types;
        for (const ColumnDescriptor& column : named.columns)
            if (!column.dropped) types.push_back(column.type);
        change->rows = std::make_shared<TransitionRows>(types, context_);
    }
    return change;
}

Status Triggers::after_rows(Operation operation, const Chunk* before, const Chunk* after,
                            Operation of_statement, const QueueConstraints& queue_constraints) {
    if (triggers_.empty() && !root_) return {};
    const std::size_t count = before ? before->size : after->size;
    const std::shared_ptr<TableChange> change = change_with_rows(of_statement);
    const auto live = [&](Chunk rows) {
        rows.columns.resize(row_.size());
        return rows;
    };
    if (change) {
        const ColumnOrder as_named(*table_, root_ ? *root_ : *table_);
        if (before) TRY(change->rows->before.spool.add(as_named(live(*before))));
        if (after) TRY(change->rows->after.spool.add(as_named(live(*after))));
    }
    std::shared_ptr<const Chunk> old_rows, new_rows;
    std::vector<const TriggerDescriptor*> firing;
    for (const TriggerDescriptor* trigger : triggers_)
        if (fires(*trigger, 'a', true, operation)) firing.push_back(trigger);
    if (firing.empty()) return {};
    if (before) old_rows = std::make_shared<const Chunk>(live(*before));
    if (after) new_rows = std::make_shared<const Chunk>(live(*after));
    const bool has_conditions = std::ranges::any_of(
        firing, [](const TriggerDescriptor* trigger) { return trigger->when != nullptr; });
    TriggerCall test = has_conditions ? call_for(operation) : TriggerCall();
    test.part = TriggerCall::Part::kCondition;
    std::vector<Value> old_row, new_row;
    for (std::size_t at = 0; at < count; ++at) {
        if (has_conditions && before) test.old_row = &(old_row = row_of(*before, at));
        if (has_conditions && after) test.new_row = &(new_row = row_of(*after, at));
        bool has_constraints = queue_constraints != nullptr;
        for (const TriggerDescriptor* trigger : firing) {
            if (has_constraints && trigger->name > "RI_ConstraintTrigger") {
                TRY(queue_constraints(at));
                has_constraints = false;
            }
            test.trigger = trigger;
            if (trigger->when && !TRY(context_.session.internal->fire(test)).was_called) continue;
            context_.statement.events.add(std::make_shared<const TriggerEvent>(TriggerEvent{
                table_, trigger->oid, operation, row_, old_rows, new_rows, at, change}));
        }
        if (has_constraints) TRY(queue_constraints(at));
    }
    return {};
}

Status Triggers::before_statement(Operation operation) {
    if (!any_fires('b', false, operation) || std::exchange(change_of(operation)->has_begun, true))
        return {};
    for (const TriggerDescriptor* trigger : triggers_) {
        if (!fires(*trigger, 'b', false, operation)) continue;
        TriggerCall call = call_for(operation);
        call.trigger = trigger;
        TRY(context_.session.internal->fire(call));
    }
    return {};
}

Status Triggers::after_statement(Operation operation) {
    if (!any_fires('a', false, operation)) return {};
    std::shared_ptr<TableChange> change = change_with_rows(operation);
    if (!change) change = change_of(operation);
    ++change->ending;
    for (const TriggerDescriptor* trigger : triggers_) {
        if (!fires(*trigger, 'a', false, operation)) continue;
        context_.statement.events.add(std::make_shared<const TriggerEvent>(TriggerEvent{
            table_, trigger->oid, operation, row_, nullptr, nullptr, 0, change, change->ending}));
    }
    return {};
}

const TriggerDescriptor& trigger_of(const TriggerEvent& event) {
    return *std::ranges::find(event.table->triggers, event.trigger, &TriggerDescriptor::oid);
}

Status fire_trigger(const TriggerEvent& event, InternalQueries& queries, LaterTriggerCalls* later) {
    const TriggerDescriptor* trigger = &trigger_of(event);
    if (!trigger->each_row && event.ending != event.change->ending) return {};
    TriggerCall call;
    call.table = event.table;
    call.trigger = trigger;
    call.operation = operation_name(event.operation);
    if (trigger->each_row) call.part = TriggerCall::Part::kFunction;
    call.fields = trigger_fields(*event.table, event.row);
    call.later = later;
    std::vector<Value> old_row, new_row;
    if (event.before) call.old_row = &(old_row = row_of(*event.before, event.at));
    if (event.after) call.new_row = &(new_row = row_of(*event.after, event.at));
    std::uint32_t number = kFirstTransitionTable;
    auto add = [&](const std::string& name, SpooledRows& rows) {
        if (name.empty()) return;
        call.tables[number++] = &rows;
        call.table_names.push_back(name);
    };
    if (trigger->has_transition_table() && event.change && event.change->rows) {
        event.change->is_closed = true;
        add(trigger->old_table, event.change->rows->before);
        add(trigger->new_table, event.change->rows->after);
    }
    TRY(queries.fire(call));
    return {};
}

}  // namespace aerolith
