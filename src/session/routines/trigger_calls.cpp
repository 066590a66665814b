// Calls the functions of table triggers.
#include "catalog/authority.h"
#include "catalog/catalog.h"
#include "common/scoped_value.h"
#include "ddl/access/scoped_role_switch.h"
#include "executor/operators/later_runs.h"
#include "executor/triggers/row_triggers.h"
#include "planner/bind/stored/row_system_columns.h"
#include "plpgsql/compiler.h"
#include "session/routines/built_in_triggers.h"
#include "session/routines/caller.h"
#include "session/run/statement_runner.h"
#include "session/state/session_statistics.h"
#include "types/array/array.h"

namespace aerolith {

using plpgsql::Activation;
using plpgsql::Program;

namespace {

/// Fails with 42501 if running `trigger` of `table` as `role` could give that role's privileges to another role:
/// the trigger would run code as `role`, and a role without those privileges can create triggers on the table.
Status require_trusted_trigger(const TriggerDescriptor& trigger, const RelationDescriptor& table,
                               Oid role, const Catalog& catalog, Oid database) {
    const RoutinePtr routine = catalog.routines().find(trigger.function);
    if (routine && routine->descriptor.security_definer && !trigger.when) return {};
    const AccessChecker access(catalog, database);
    const auto is_trusted = [&](Oid other) {
        return other != kInvalidOid && access.owns(other, role);
    };
    const auto is_harmless = [&](const AclItem& item) {
        return (item.granted & privilege::kTrigger) == 0 || is_trusted(item.grantee);
    };
    // The trigger of a partition can be a copy of one on any table above it.
    for (const RelationDescriptor* each = &table;;
         each = catalog.relation(each->parents.front()).get()) {
        if (!is_trusted(each->owner) ||
            (each->acl && !std::ranges::all_of(*each->acl, is_harmless)))
            return error(SqlState::kInsufficientPrivilege,
                         "a background job cannot fire trigger \"{}\" of table \"{}\"",
                         trigger.name, table.name)
                .detail(fmt::format("A role without the privileges of the job's role can create "
                                    "triggers on \"{}\".",
                                    each->name))
                .hint(
                    "Review the trigger. Then make its function SECURITY DEFINER and remove its "
                    "WHEN clause, or give "
                    "the table to the job's role and revoke the TRIGGER privilege from other "
                    "roles.");
        if (trigger.parent == kInvalidOid || each->parents.empty()) return {};
    }
}

/// Copies rows of a chunk into the slots of a record variable.
class RecordRows {
  public:
    RecordRows(const plpgsql::Shape& shape, const Chunk& rows) : shape_(shape), rows_(rows) {
        for (const Vector& column : rows.columns) views_.push_back(column.view());
    }

    bool has_slot(std::size_t slot) const {
        return slot >= shape_.first && slot <= shape_.existence();
    }
    void assign(std::size_t row, std::vector<Value>& values) const {
        for (std::size_t i = 0; i < shape_.fields.size(); ++i) {
            Value& field = values[shape_.first + i];
            const Type type = shape_.fields[i].type;
            if (views_[i].is_null(row)) {
                field = Value::null(type);
                continue;
            }
            dispatch_physical(rows_.columns[i].physical(), [&]<class T>() {
                if constexpr (std::is_same_v<T, std::string_view>)
                    field = Value::of(type, views_[i].get<T>(row));
                else
                    field.set(type, views_[i].get<T>(row));
            });
        }
        values[shape_.existence()].set({type_oid::kBool}, true);
    }

  private:
    const plpgsql::Shape& shape_;
    const Chunk& rows_;
    std::vector<VectorView> views_;
};

}  // namespace

Result<bool> RoutineCalls::holds(const TriggerCall& call, const Chunk* before, const Chunk& after,
                                 std::size_t row) {
    if (!call.trigger->when) return true;
    TriggerCall one = call;
    const std::vector<Value> old_row = before ? row_of(*before, row) : std::vector<Value>();
    const std::vector<Value> new_row = row_of(after, row);
    one.old_row = before ? &old_row : nullptr;
    one.new_row = &new_row;
    return holds(one);
}

Result<bool> RoutineCalls::holds(const TriggerCall& call) {
    if (!call.trigger->when) return true;
    // A foreign key's action runs as the table's owner, so its caller must not choose the functions that are called.
    const auto is_column = [](const ObjectUse& use) { return use.object == kOwnRow; };
    if (session_.roles().viewer() == kInvalidOid ||
        std::ranges::all_of(call.trigger->when->uses, is_column))
        return evaluate_condition(call);
    bool truth = false;
    TRY(session_.internal_queries().with_safe_search_path([&]() -> Status {
        truth = TRY(evaluate_condition(call));
        return {};
    }));
    return truth;
}

Result<bool> RoutineCalls::evaluate_condition(const TriggerCall& call) {
    const std::uint64_t catalog = session_.catalog().number();
    Condition& known = conditions_[call.trigger->oid];
    if (!known.when.expression || known.catalog != catalog ||
        known.role != session_.current_role() || known.scope != concealment_.name_scope())
        known = {catalog, session_.current_role(),
                 TRY(sql_.prepare_condition(*call.trigger->when, *call.table)),
                 concealment_.name_scope()};
    std::vector<Value> rows;
    rows.reserve(2 * call.fields.size());
    for (const std::vector<Value>* row : {call.old_row, call.new_row})
        for (std::size_t i = 0; i < call.fields.size(); ++i)
            rows.push_back(row ? (*row)[i] : Value::null(call.fields[i].type));
    if (reads_row_version(call.trigger->when.get())) {
        for (const std::vector<Value>* row : {call.old_row, call.new_row}) {
            std::size_t at = call.fields.size();
            if (row && row->size() == at)
                return not_supported(fmt::format(
                    "a system column in the condition of trigger \"{}\" for this kind of change",
                    call.trigger->name));
            for (const SystemColumn& column : kSystemColumns)
                rows.push_back(row ? (*row)[at++] : Value::null({column.type}));
        }
    }
    // A function that the condition calls may fire the trigger again and replace the entry.
    const FunctionSql::Condition when = known.when;
    const Value truth = TRY(when.expression->evaluate(sql_, rows));
    return !truth.is_null() && truth.as<bool>();
}

/// Sets TG_NAME, TG_OP and the other TG_* variables.
void RoutineCalls::set_trigger_variables(const TriggerCall& call, Activation& function) {
    const SchemaDescriptor* schema = session_.catalog().schema(call.table->schema);
    const TriggerDescriptor& trigger = *call.trigger;
    auto set = [&](const std::string& fact, Value value) {
        const plpgsql::Variable& variable =
            function.program.variables[function.program.trigger_variables.at(fact)];
        value.set_type(variable.type);
        function.values[variable.slot] = std::move(value);
    };
    set("tg_name", Value::text(trigger.name));
    set("tg_when", Value::text(trigger.timing == 'b'   ? "BEFORE"
                               : trigger.timing == 'a' ? "AFTER"
                                                       : "INSTEAD OF"));
    set("tg_level", Value::text(trigger.each_row ? "ROW" : "STATEMENT"));
    set("tg_op", Value::text(call.operation));
    set("tg_relname", Value::text(call.table->name));
    set("tg_table_name", Value::text(call.table->name));
    set("tg_table_schema", Value::text(schema ? schema->name : ""));
    set("tg_relid", Value::int4(static_cast<std::int32_t>(call.table->oid)));
    set("tg_nargs", Value::int4(static_cast<std::int32_t>(trigger.arguments.size())));
    if (trigger.arguments.empty()) return set("tg_argv", Value::null({type_oid::kTextArray}));
    ArrayBuilder arguments(type_oid::kText);
    for (const std::string& argument : trigger.arguments)
        arguments.add(Datum::of(std::string_view(argument)));
    std::string bytes;
    // TG_ARGV counts from 0.

    arguments.finish({{static_cast<std::int32_t>(trigger.arguments.size()), 0}}, bytes);
    set("tg_argv", Value::of<std::string_view>({type_oid::kTextArray}, bytes));
}

Result<RoutineCalls::ProgramPtr> RoutineCalls::trigger_program(const Routine& routine,
                                                               const RelationDescriptor& table) {
    // The row type is part of the cache key, because the plans of the program depend on it.
    const Value row =
        Value::null({table.row_type != kInvalidOid ? table.row_type : type_oid::kRecord});
    return program_of(routine, {&row, 1});
}

Status RoutineCalls::begin_trigger(const TriggerCall& call, Activation& function) {
    const Program& program = function.program;
    function.result_type = {type_oid::kRecord};
    function.returns_fields = true;
    function.tables = call.tables;
    for (const std::string& name : call.table_names)
        function.table_names.emplace_back(name, call.fields);
    TRY(assign_arguments(function, {}));
    if (!program.trigger_variables.empty()) set_trigger_variables(call, function);
    const Oid row_type =
        call.table->row_type != kInvalidOid ? call.table->row_type : type_oid::kRecord;
    for (const auto& [variable, row] :
         {std::pair(program.new_row, call.new_row), std::pair(program.old_row, call.old_row)}) {
        // A missing OLD or NEW row is NULL in all its fields.
        TRY(function.assign_row(*variable, call.fields, row ? *row : std::vector<Value>(),
                                row_type));
    }
    return {};
}

/// Returns the runs of the function's statements in the later calls.
static LaterRuns* later_runs(LaterTriggerCalls& calls, const Activation& function) {
    if (calls.runs && ++calls.runs->current < calls.runs->count) return calls.runs.get();
    const auto events = std::span(calls.events).subspan(calls.current);
    const std::uint32_t old_slot = function.shapes[*function.program.old_row]->first,
                        new_slot = function.shapes[*function.program.new_row]->first;
    const auto assign = [=](std::size_t run, std::vector<Value>& values) {
        const TriggerEvent& event = *events[run];
        for (const auto& [rows, slot] :
             {std::pair(event.before.get(), old_slot), std::pair(event.after.get(), new_slot)})
            for (std::size_t i = 0; rows && i < event.row.size() && slot + i < values.size(); ++i)
                values[slot + i] = rows->columns[i].value(event.at);
    };
    calls.runs =
        std::make_shared<LaterRuns>(assign, 0, std::min(events.size(), LaterRuns::kMaxCount));
    calls.runs->is_certain = function.program.body->is_plain_function();
    return calls.runs.get();
}

Result<TriggerOutcome> RoutineCalls::fire(const TriggerCall& call) {
    if (stack_.is_unattended)
        TRY(require_trusted_trigger(*call.trigger, *call.table, session_.current_role(),
                                    session_.catalog(), session_.database()));
    TriggerOutcome outcome;
    if (call.part != TriggerCall::Part::kFunction && !TRY(holds(call))) {
        outcome.row.emplace();
        return outcome;
    }
    outcome.was_called = true;
    if (call.part == TriggerCall::Part::kCondition) return outcome;
    if (const BuiltInTrigger built_in = find_built_in_trigger(call.trigger->function)) {
        outcome.row = TRY(built_in(call, session_.eval()));
        return outcome;
    }
    const RoutinePtr found = session_.catalog().routines().find(call.trigger->function);
    if (!found)
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist",
                     call.trigger->function);
    const Routine& routine = *found;
    // Converting the result can run casts and domain checks, and the function can change search_path. Neither may give
    // its author the privileges of a job.
    std::optional<ScopedRoleSwitch> definer;
    if (stack_.is_unattended && routine.descriptor.security_definer)
        definer.emplace(routine.descriptor.owner, session_, kRestrictedOperation,
                        ScopedRoleSwitch::SearchPath::kKept);
    const ProgramPtr program = TRY(trigger_program(routine, *call.table));
    Activation function(*program, sql_);
    TRY(begin_trigger(call, function));
    if (call.later && sql_.batches_statements()) function.later = later_runs(*call.later, function);
    {
        const TablesInUse::Hold table(runner_.tables_in_use(), call.table->oid);
        const ScopedValue depth(trigger_depth_, trigger_depth_ + 1);
        TRY(run(*program, routine, function));
    }
    if (const plpgsql::Shape* shape = function.result_fields) {
        const auto first = std::make_move_iterator(function.values.begin() + shape->first);
        function.result_row.emplace(first, first + std::ssize(shape->fields));
    }
    if (function.result && !function.result->is_null())
        function.result_row = plpgsql::row_of_record(TRY(sql_.convert(std::move(*function.result),
                                                                      {type_oid::kRecord})))
                                  .values;
    if (!function.result_row) return outcome;
    std::vector<Value>& row = *function.result_row;
    for (std::size_t at = 0; at < std::min(row.size(), call.fields.size()); ++at) {
        row[at] = TRY(sql_.convert(std::move(row[at]), call.fields[at].type));
        row[at].set_type(call.fields[at].type);
    }
    if (row.size() != call.fields.size())
        return Error(SqlState::kDatatypeMismatch,
                     "returned row structure does not match the structure of the triggering table")
            .detail(fmt::format("Number of returned columns ({}) does not match expected column "
                                "count ({}).",
                                row.size(), call.fields.size()));
    outcome.row = std::move(row);
    return outcome;
}

/// Errors are dropped here: the trigger fails again when it is fired normally for that row.
Chunk RoutineCalls::fire_batched(const TriggerCall& call, const Chunk* before, const Chunk& after) {
    Chunk rows;
    const RoutinePtr routine = session_.catalog().routines().find(call.trigger->function);
    if (stack_.is_unattended || !routine || !routine->descriptor.settings.empty()) return rows;
    const Result<ProgramPtr> program = trigger_program(*routine, *call.table);
    if (!program.ok()) return rows;
    Activation function(**program, sql_);
    if (!begin_trigger(call, function).ok()) return rows;
    for (const RowTypeField& field : call.fields) rows.columns.emplace_back(field.type, after.size);
    const std::vector<Value> initial = function.values;
    const std::vector<const plpgsql::Shape*> shapes = function.shapes;
    const ScopedValue quiet(sql_.is_quiet, true);
    const plpgsql::Shape* result = shapes[*function.program.new_row];
    const RecordRows new_rows(*result, after);
    std::optional<RecordRows> old_rows;
    if (before) old_rows.emplace(*shapes[*function.program.old_row], *before);
    auto fire_for = [&](std::size_t row) -> Result<bool> {
        for (std::size_t slot = 0; slot < initial.size(); ++slot) {
            Value& value = function.values[slot];
            const bool stays_null = value.is_null() && initial[slot].is_null();
            if (!stays_null && !new_rows.has_slot(slot)) value = initial[slot];
        }
        std::ranges::copy(shapes, function.shapes.begin());
        function.result_fields = nullptr;
        new_rows.assign(row, function.values);
        if (old_rows) old_rows->assign(row, function.values);
        if (TRY(holds(call, before, after, row))) {
            Caller caller(session_, routine->descriptor);
            TRY(caller.enter());
            const ScopedValue depth(trigger_depth_, trigger_depth_ + 1);
            const auto start = statistics_.begin_call(routine->descriptor.oid, true);
            TRY(function.program.body->run(function));
            // Any result other than NEW needs the normal path.
            if (function.result_fields != result) return false;
            if (start.function != kInvalidOid) statistics_.end_call(start);
        }
        for (std::size_t i = 0; i < rows.columns.size(); ++i)
            rows.columns[i].set_value(row, function.values[result->first + i]);
        return true;
    };
    for (; rows.size < after.size; ++rows.size) {
        const Result<bool> fired = fire_for(rows.size);
        if (!fired.ok() || !*fired) break;
    }
    return rows;
}

}  // namespace aerolith
