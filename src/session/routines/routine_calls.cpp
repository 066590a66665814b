#include "session/routines/routine_calls.h"

#include "common/scoped_value.h"
#include "executor/expression/slices.h"
#include "executor/operators/later_runs.h"
#include "executor/spill/row_spool.h"
#include "planner/physical/builder.h"
#include "plpgsql/call_frame.h"
#include "plpgsql/compile.h"
#include "runtime/stack_depth.h"
#include "session/routines/caller.h"
#include "session/run/prepare.h"
#include "session/run/statement_runner.h"
#include "session/state/session_hooks.h"
#include "session/state/session_statistics.h"
#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {

using plpgsql::Activation;
using plpgsql::Program;

namespace {

Value record_of(const std::vector<RowTypeField>& fields, const std::vector<Value>& row, Type type) {
    RecordBuilder builder(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
        const std::string name = i < fields.size() ? fields[i].name : fmt::format("f{}", i + 1);
        builder.add(name, Vector::constant(row[i]), 0);
    }
    return Value::of<std::string_view>(type, builder.bytes());
}

bool is_same(const FunctionDescriptor& a, const FunctionDescriptor& b) {
    return a.body == b.body && a.statements == b.statements && a.language == b.language &&
           a.result == b.result && a.returns_set == b.returns_set && a.name == b.name &&
           std::ranges::equal(a.parameters, b.parameters, [](const auto& x, const auto& y) {
               return x.name == y.name && x.type == y.type && x.mode == y.mode;
           });
}

}  // namespace

/// The materialized rows that a function has returned.
class ReturnedRows final : public SetSource {
  public:
    ReturnedRows(std::vector<RowTypeField> fields, TempSpace& temp, std::size_t memory)
        : fields(std::move(fields)), spool(types(), temp, memory) {}

    Status next(EvalContext& context, Chunk& out) override {
        if (page_ == spool.pages()) {
            out.size = 0;
            return {};
        }
        const RowPagePtr page = TRY(spool.page(page_++));
        if (row_domain != kInvalidOid) {
            Vector records(Type{row_domain});
            pack(page->rows, records);
            TRY(context.check_domain(row_domain, records, page->rows.size));
        }
        // In a select list a row is one value.
        const bool whole = out.columns.size() == 1 &&
                           is_row(base_type(out.columns[0].type()).oid) &&
                           !(fields.size() == 1 && fields[0].type.oid == out.columns[0].type().oid);
        if (!whole) {
            TRY(check_columns(out));
            out = page->rows;
            return {};
        }
        out.size = page->rows.size;
        pack(page->rows, out.columns[0]);
        return {};
    }

    std::vector<RowTypeField> fields;
    RowSpool spool;
    /// The domain over a composite type whose constraints each row must satisfy, if any.
    Oid row_domain = kInvalidOid;

  private:
    void pack(const Chunk& rows, Vector& records) const {
        for (std::size_t at = 0; at < rows.size; ++at)
            records.set_value(at, record_of(fields, row_of(rows, at), records.type()));
    }
    /// The function's row type can be altered between the planning of the query and the call.
    Status check_columns(const Chunk& wanted) const {
        if (wanted.columns.size() != fields.size())
            return Error(SqlState::kDatatypeMismatch,
                         "function return row and query-specified return row do not match")
                .detail(fmt::format("Returned row contains {} attribute{}, but query expects {}.",
                                    fields.size(), fields.size() == 1 ? "" : "s",
                                    wanted.columns.size()));
        for (std::size_t i = 0; i < fields.size(); ++i) {
            RecordField field{fields[i].name, fields[i].type.oid};
            field.is_null = false;
            TRY(check_field_type(field, wanted.columns[i].type().oid, i));
        }
        return {};
    }
    std::vector<Type> types() const {
        std::vector<Type> all;
        all.reserve(fields.size());
        for (const RowTypeField& field : fields) all.push_back(field.type);
        return all;
    }
    std::size_t page_ = 0;
};

Result<RoutineCalls::ProgramPtr> RoutineCalls::program_of(const Routine& routine,
                                                          std::span<const Value> arguments) {
    const FunctionDescriptor& function = routine.descriptor;
    const std::uint64_t catalog = sql_.catalog().number();
    auto type_of = [](const Value& argument) { return argument.type().oid; };
    const bool is_silent = concealment_.is_silent();
    if (called_last_.get() == &routine && !is_silent && found_last_->second.catalog == catalog &&
        std::ranges::equal(std::get<ArgumentTypes>(found_last_->first), arguments, {}, {}, type_of))
        return found_last_->second.program;
    called_last_.reset();
    ArgumentTypes types;
    for (const Value& argument : arguments) types.push_back(type_of(argument));
    auto& entry = *compiled_.try_emplace({function.oid, types, routine.collation, is_silent}).first;
    Compiled& known = entry.second;
    Concealment::NameScope scope = concealment_.name_scope();
    if (!known.program || known.catalog != catalog || known.scope != scope ||
        !is_same(known.source, function)) {
        Caller caller(session_, function);  // its SET clauses may affect the compiler
        TRY(caller.enter());
        known.program =
            TRY(language_of(function).compile(function, {types.begin(), types.end()}, sql_, false));
        known.program->collation = routine.collation;
        known.source = function;
        known.catalog = catalog;
        known.scope = std::move(scope);
    }
    if (is_silent) return known.program;
    called_last_ = routine.weak_from_this().lock();
    found_last_ = &entry;
    return known.program;
}

Status RoutineCalls::assign_arguments(Activation& function, std::span<Value> arguments) {
    const Program& program = function.program;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const std::uint32_t variable = program.arguments[i], slot = program.argument_slots[i];
        if (program.variables[variable].is_record) {
            function.values[slot] = arguments[i];
            TRY(function.assign(variable, std::move(arguments[i])));
        } else {
            function.values[slot] = std::move(arguments[i]);
        }
    }
    for (std::uint32_t output : program.outputs) {
        const plpgsql::Variable& variable = program.variables[output];
        const bool is_input =
            std::ranges::find(program.arguments, output) != program.arguments.end();
        if (!is_input && !variable.is_record)
            function.values[variable.slot] = Value::null(variable.type);
        else if (!is_input && type_info(variable.type.oid).kind == 'c')
            TRY(function.assign(output, Value::null(variable.type)));
    }
    function.set_found(false);
    return {};
}

Status RoutineCalls::run(Program& program, const Routine& routine, Activation& function) {
    TRY(check_stack_depth());
    TRY(sql_.check_not_speculative());
    TRY(features_.check(&SessionHooks::before_call, routine.descriptor.oid));
    Caller caller(session_, routine.descriptor);
    TRY(caller.enter());
    function.reads_as_caller = routine.descriptor.volatility != 'v';
    const ScopedValue depth(stack_.depth, stack_.depth + 1);
    const ScopedValue may_end(may_end_transaction_, function.in_procedure);
    const plpgsql::CallFrame frame(function);
    const auto start = statistics_.begin_call(routine.descriptor.oid, program.is_procedural);
    Result<plpgsql::Flow> flow = program.body->run(function);
    if (start.function != kInvalidOid && flow.ok()) statistics_.end_call(start);
    if (!flow.ok()) {
        Error failure = flow.take_error();
        Diagnostic& diagnostic = failure.diagnostic();
        if (diagnostic.position >= 0) diagnostic.position = -1;
        if (!diagnostic.context.empty()) diagnostic.context += '\n';
        diagnostic.context += function.context_line(function.current);
        return failure;
    }
    const bool needs_return = program.is_procedural && *flow != plpgsql::Flow::kReturn &&
                              !function.rows && program.outputs.empty() &&
                              function.result_type.oid != type_oid::kVoid &&
                              function.result_type.oid != kInvalidOid;
    if (!needs_return) return {};
    return Error(SqlState::kFunctionExecutedNoReturnStatement,
                 "control reached end of function without RETURN")
        .context(fmt::format("{} function {}", program.language, program.name));
}

Result<Value> RoutineCalls::result_of(Activation& function, Type wanted) {
    const Program& program = function.program;
    if (wanted.oid == type_oid::kVoid && program.is_procedural)
        return Value::of<std::string_view>(wanted, "");
    if (!program.outputs.empty()) {
        if (program.columns.empty())
            return sql_.convert(function.value_of(program.outputs[0]), wanted);
        std::vector<Value> row;
        row.reserve(program.outputs.size());
        for (std::uint32_t output : program.outputs) row.push_back(function.value_of(output));
        return record_of(program.columns, row, wanted);
    }
    if (function.result_row) {
        std::vector<RowTypeField> fields = row_type_fields(type_info(base_type(wanted).oid));
        if (fields.empty()) fields = program.columns;
        if (fields.empty()) {
            for (std::size_t i = 0; i < function.result_row->size(); ++i)
                fields.push_back(
                    {fmt::format("column{}", i + 1), (*function.result_row)[i].type()});
        }
        for (std::size_t i = 0; i < fields.size() && i < function.result_row->size(); ++i) {
            Value& value = (*function.result_row)[i];
            value = TRY(sql_.convert(std::move(value), fields[i].type));
            value.set_type(fields[i].type);
        }
        return record_of(fields, *function.result_row, wanted);
    }
    if (!function.result) return Value::null(wanted);
    if (function.result->type() == wanted) return std::move(*function.result);
    if (program.is_procedural && is_row(wanted.oid) && !function.result->is_null() &&
        !is_row(base_type(function.result->type()).oid))
        return Error(SqlState::kDatatypeMismatch,
                     "cannot return non-composite value from function returning composite type");
    return sql_.convert(std::move(*function.result), wanted);
}

struct RoutineCalls::LaterCalls {
    LaterRuns runs;
    const Program* program = nullptr;  ///< of the current call
};

Status RoutineCalls::call(const Routine& routine, std::span<const Vector> arguments,
                          std::size_t count, Vector& out) {
    std::vector<Value> values(arguments.size());
    LaterCalls later;
    // The statements of a function usually depend on its arguments.
    const auto assign = [&](std::size_t row, std::vector<Value>& variables) {
        for (std::size_t i = 0; i < arguments.size(); ++i)
            if (const std::uint32_t slot = later.program->argument_slots[i];
                slot < variables.size())
                variables[slot] = arguments[i].value(row);
    };
    later.runs.assign = std::ref(assign);
    later.runs.count = count;
    const bool is_repeated = count > 1 && sql_.batches_statements();
    for (std::size_t row = 0; row < count; ++row) {
        later.runs.current = row;
        for (std::size_t i = 0; i < values.size(); ++i) values[i] = arguments[i].value(row);
        out.set_value(row,
                      TRY(call_one(routine, values, out.type(), is_repeated ? &later : nullptr)));
    }
    return {};
}

Result<Value> RoutineCalls::call_one(const Routine& routine, std::span<Value> arguments,
                                     Type result, LaterCalls* later) {
    constexpr unsigned kCallsBetween = 16;  // calls between time slice checks
    TRY(calls_++ % kCallsBetween == 0 ? session_.eval().check_interrupts()
                                      : session_.cancel_token().check());
    if (routine.spec.kernel || routine.is_self_contained()) {
        std::vector<Vector> constants;
        for (const Value& argument : arguments) constants.push_back(Vector::constant(argument));
        Vector out(result, 1);
        TRY(call_function(routine.scalar, session_.eval(), constants, 1, out));
        return out.value(0);
    }
    const ProgramPtr program = TRY(program_of(routine, arguments));
    if (program->is_trigger)
        return Error(SqlState::kFeatureNotSupported,
                     "trigger functions can only be called as triggers");
    if (routine.descriptor.strict && std::ranges::any_of(arguments, &Value::is_null))
        return Value::null(result);
    Activation function(*program, sql_);
    if (later) {
        later->program = program.get();
        function.later = &later->runs;
    }
    function.result_type = result;
    TRY(assign_arguments(function, arguments));
    TRY(run(*program, routine, function));
    return result_of(function, result);
}

/// The rows of a function returning record. The query's column definition list supplies the columns, which are known
/// only at the first next().
class RoutineCalls::DefinedRows final : public SetSource {
  public:
    DefinedRows(RoutineCalls& calls, const Routine& routine, std::span<const Value> arguments)
        : calls_(calls), routine_(routine), arguments_(arguments.begin(), arguments.end()) {}

    Status next(EvalContext& context, Chunk& out) override {
        if (!rows_) {
            std::vector<RowTypeField> fields;
            fields.reserve(out.columns.size());
            for (const Vector& column : out.columns)
                fields.push_back({fmt::format("column{}", fields.size() + 1), column.type()});
            rows_ = TRY(calls_.rows_of(routine_, std::move(arguments_), std::move(fields)));
        }
        return rows_->next(context, out);
    }

  private:
    RoutineCalls& calls_;
    const Routine& routine_;
    std::vector<Value> arguments_;
    std::unique_ptr<SetSource> rows_;
};

Result<std::unique_ptr<SetSource>> RoutineCalls::open(const Routine& routine,
                                                      std::span<const Value> arguments) {
    const std::vector<Oid> actual = types_of(arguments);
    const std::vector<Oid> declared = routine.descriptor.input_types();
    std::vector<RowTypeField> fields;
    fields.reserve(routine.columns.size());
    for (const auto& [name, type] : routine.columns)
        fields.push_back({std::string(name), {resolved_polymorphic_type(type, declared, actual)}});
    const Oid result = resolved_polymorphic_type(routine.descriptor.result, declared, actual);
    if (fields.empty() && result == type_oid::kRecord)
        return std::unique_ptr<SetSource>(new DefinedRows(*this, routine, arguments));
    if (fields.empty()) {
        const TypeInfo* type = find_type(base_type({result}).oid);
        if (type) fields = row_type_fields(*type);
        if (fields.empty()) fields.push_back({routine.descriptor.name, {result}});
    }
    return rows_of(routine, {arguments.begin(), arguments.end()}, std::move(fields));
}

Result<std::unique_ptr<SetSource>> RoutineCalls::rows_of(const Routine& routine,
                                                         std::vector<Value> arguments,
                                                         std::vector<RowTypeField> fields) {
    const Oid result = resolved_polymorphic_type(
        routine.descriptor.result, routine.descriptor.input_types(), types_of(arguments));
    const std::unique_ptr<ExecContext> context = sql_.expression_context();
    auto rows = std::make_unique<ReturnedRows>(std::move(fields), context->temp,
                                               context->settings.work_mem_bytes);
    if (routine.spec.kernel || routine.is_self_contained()) {
        TRY(add_one(TRY(call_one(routine, arguments, {result})), *rows));
        TRY(rows->spool.finish());
        return std::unique_ptr<SetSource>(std::move(rows));
    }
    const ProgramPtr program = TRY(program_of(routine, arguments));
    Activation function(*program, sql_);
    function.result_type = {result};
    function.result_columns = rows->fields;
    if (routine.descriptor.returns_set) function.rows = &rows->spool;
    if (function.rows && !is_row(result) && is_row(base_type({result}).oid) &&
        rows->fields[0].type.oid != result)
        rows->row_domain = result;
    TRY(assign_arguments(function, arguments));
    TRY(run(*program, routine, function));
    if (!routine.descriptor.returns_set) {
        const Value row = TRY(result_of(function, {result}));
        TRY(add_one(row, *rows));
    }
    TRY(rows->spool.finish());
    return std::unique_ptr<SetSource>(std::move(rows));
}

/// Adds the result of a function that does not return a set as a single row.
Status RoutineCalls::add_one(const Value& row, ReturnedRows& rows) {
    const bool is_whole = is_row(base_type(row.type()).oid);
    std::vector<RecordField> values;
    if (!row.is_null() && is_whole) values = read_record(row.as<std::string_view>());
    if (!row.is_null() && is_whole && values.size() != rows.fields.size())
        return Error(SqlState::kDatatypeMismatch,
                     "returned record type does not match expected record type")
            .detail(fmt::format(
                "Number of returned columns ({}) does not match expected column count ({}).",
                values.size(), rows.fields.size()));
    Chunk chunk;
    chunk.size = 1;
    for (std::size_t i = 0; i < rows.fields.size(); ++i) {
        const Type type = rows.fields[i].type;
        Value value = is_whole ? Value::null(type) : row;
        if (i < values.size() && !values[i].is_null)
            value = TRY(sql_.convert(
                Value::from({values[i].type}, physical_of_type(values[i].type), values[i].value),
                type));
        value.set_type(type);
        chunk.columns.push_back(Vector::constant(value).flatten(1));
    }
    return rows.spool.add(chunk);
}

Result<std::vector<Value>> RoutineCalls::call_procedure(const Routine& routine,
                                                        std::vector<Value> arguments) {
    const ProgramPtr program = TRY(program_of(routine, arguments));
    Activation function(*program, sql_);
    function.result_type = {program->columns.empty() && program->outputs.empty() &&
                                    routine.descriptor.outputs().empty()
                                ? type_oid::kVoid
                                : type_oid::kRecord};
    function.in_procedure = (stack_.depth == 0 || may_end_transaction_) &&
                            !routine.descriptor.security_definer &&
                            routine.descriptor.settings.empty();
    TRY(assign_arguments(function, arguments));
    TRY(run(*program, routine, function));
    std::vector<Value> outputs;
    for (std::uint32_t output : program->outputs) outputs.push_back(function.value_of(output));
    if (function.result_row) outputs = std::move(*function.result_row);
    if (function.result && outputs.empty()) outputs.push_back(std::move(*function.result));
    return outputs;
}

Status RoutineCalls::run_block(std::string_view language, std::string_view body) {
    FunctionDescriptor block;
    block.name = "inline_code_block";
    block.language = language;
    block.result = type_oid::kVoid;
    block.body = body;
    const Language& handler = language_of(block);
    if (handler.oid == kInvalidOid)
        return error(SqlState::kUndefinedObject, "language \"{}\" does not exist", language);
    if (handler.kind != Language::Kind::kProcedural)
        return error(SqlState::kFeatureNotSupported,
                     "language \"{}\" does not support inline code execution", language);
    const auto routine = std::make_shared<const Routine>(std::move(block));
    Result<ProgramPtr> program = handler.compile(routine->descriptor, {}, sql_, true);
    if (!program.ok()) return program.take_error().in_query(body);
    (*program)->name = "inline_code_block";
    Activation function(**program, sql_);
    function.result_type = {type_oid::kVoid};
    function.in_procedure = stack_.depth == 0 || may_end_transaction_;
    TRY(assign_arguments(function, {}));
    return run(**program, *routine, function);
}

Status RoutineCalls::fire(const Routine& routine, const DdlEvent& event) {
    const ProgramPtr program = TRY(program_of(routine, {}));
    Activation function(*program, sql_);
    function.result_type = {type_oid::kVoid};
    TRY(assign_arguments(function, {}));
    for (const auto& [fact, text] :
         {std::pair("tg_event", event.name), std::pair("tg_tag", event.tag)})
        if (const auto found = program->trigger_variables.find(fact);
            found != program->trigger_variables.end())
            function.values[program->variables[found->second].slot] = Value::text(text);
    const ScopedValue fired(event_, &event);
    return run(*program, routine, function);
}

Status RoutineCalls::check(const FunctionDescriptor& function) {
    Caller caller(session_, function);
    TRY(caller.enter());
    TRY(language_of(function).compile(function, function.input_types(), sql_, true));
    return {};
}

}  // namespace aerolith
