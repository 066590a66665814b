#include "parser/ast/call.h"
#include "plpgsql/call_frame.h"
#include "plpgsql/capturing_client.h"
#include "plpgsql/compiler.h"
#include "types/type_info.h"
#include "types/type_parts.h"

/// Assignments and embedded SQL statements.
namespace aerolith::plpgsql {
namespace {

class AssignStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "assignment"; }
    Result<Flow> run(Activation& function) override {
        const std::optional<Target> target = plain_target(function);
        ScalarTree* code = target ? value->code_into(function, target->type) : nullptr;
        if (!code) {
            const bool is_done =
                whole ? TRY(value->append_to(function, *whole)) ||
                            (target && TRY(value->evaluate_into(function, target->type,
                                                                function.values[target->slot])))
                      : TRY(place.assign_element(function, *value));
            if (!is_done) TRY(place.assign(function, TRY(value->evaluate(function))));
            return Flow::kNext;
        }
        TRY(code->evaluate(function.values, function.sql, function.values[target->slot]));
        if (!whole)
            function.values[shape_->existence()].set({type_oid::kBool}, true);
        else if (code != shortcut.code.get() && value->record_independent_code())
            shortcut = {function.sql.catalog().number(), value->record_independent_code(),
                        target->slot};
        return Flow::kNext;
    }
    Place place;
    const Variable* whole = nullptr;  // set if the target is a whole scalar variable
    SqlPtr value;

  private:
    struct Target {
        std::uint32_t slot;
        Type type;
    };

    /// Returns the slot and type of a target variable or field that has no constraint to check.
    std::optional<Target> plain_target(const Activation& function) {
        if (whole)
            return whole->not_null ? std::nullopt : std::optional(Target{whole->slot, whole->type});
        if (const Shape* shape = function.shapes[place.variable]; shape != shape_) {
            shape_ = shape;
            field_.reset();
            const Variable& record = function.program.variables[place.variable];
            if (!shape || place.part || record.is_constant || base_type(record.type) != record.type)
                return std::nullopt;
            for (std::uint32_t i = 0; i < shape->fields.size() && !field_; ++i)
                if (!place.field.empty() && shape->fields[i].name == place.field)
                    field_ = {shape->first + i, shape->fields[i].type};
        }
        return field_;
    }

    const Shape* shape_ = nullptr;  // the record's shape at the last assignment
    std::optional<Target> field_;
};

class PerformStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "PERFORM"; }
    Result<Flow> run(Activation& function) override {
        NoRows none;
        function.row_count = TRY(query->run(function, none));
        function.set_found(function.row_count > 0);
        return Flow::kNext;
    }
    SqlPtr query;
};

/// An embedded SQL statement, or EXECUTE.
class ExecuteStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override {
        return query.is_dynamic ? "EXECUTE" : is_call ? "CALL" : "SQL statement";
    }

    Result<Flow> run(Activation& function) override {
        const auto last = [&](EmbeddedSql& sql, Activation& values) {
            return run(sql, values, function);
        };
        const auto leading = [&](EmbeddedSql& sql, Activation& values) -> Status {
            const PreparedPtr prepared = TRY(sql.prepare(values));
            TRY(execute(sql, *prepared, values, function));
            return {};
        };
        TRY(query.use(function, std::cref(last), std::cref(leading)));
        return Flow::kNext;
    }

    bool is_plain_statement() const override {
        return !query.is_dynamic && !is_call && into.empty();
    }

    QueryText query;
    Places into;
    bool strict = false;
    bool is_call = false;

  private:
    struct Outcome {
        std::vector<RowTypeField> fields;
        std::vector<std::vector<Value>> rows;  // only the first rows
        std::uint64_t count = 0;
        bool is_select = false;
    };

    Result<Outcome> execute(EmbeddedSql& sql, const Prepared& prepared, Activation& values,
                            Activation& function) const {
        return prepared.is_query ? run_query(sql, prepared, values)
                                 : run_utility_statement(sql, prepared, values, function);
    }

    Status run(EmbeddedSql& sql, Activation& values, Activation& function) const {
        const PreparedPtr prepared = TRY(sql.prepare(values));
        const Outcome outcome = TRY(execute(sql, *prepared, values, function));
        function.row_count = outcome.count;
        if (!query.is_dynamic && prepared->is_query) function.set_found(outcome.count > 0);
        if (into.empty()) return {};
        if (outcome.fields.empty())
            return Error(SqlState::kSyntaxError,
                         "INTO used with a command that cannot return data");
        if (outcome.rows.size() != 1) TRY(check_row_count(outcome, sql, values));
        return into.assign(function, outcome.fields,
                           outcome.rows.empty() ? std::vector<Value>() : outcome.rows[0]);
    }

    /// Handles a result for INTO that has no row, or several.
    Status check_row_count(const Outcome& outcome, const EmbeddedSql& sql,
                           Activation& values) const {
        if (!strict && (outcome.rows.empty() || query.is_dynamic)) return {};
        std::string detail = values.program.prints_strict_params ? sql.parameters_text(values) : "";
        if (!detail.empty()) detail.insert(0, "parameters: ");
        if (outcome.rows.empty())
            return Error(SqlState::kNoDataFound, "query returned no rows")
                .detail(std::move(detail));
        Error too_many =
            Error(SqlState::kTooManyRows, "query returned more than one row")
                .detail(std::move(detail))
                .hint(query.is_dynamic
                          ? ""
                          : "Make sure the query returns a single row, or use LIMIT 1.");
        if (strict || !outcome.is_select) return too_many;
        if (!values.sql.extra_checks().has(kTooManyRows)) return {};
        return values.sql.report(kTooManyRows, std::move(too_many));
    }

    Result<Outcome> run_query(EmbeddedSql& sql, const Prepared& prepared,
                              Activation& values) const {
        Outcome outcome;
        outcome.is_select = prepared.kind == ast::StatementKind::kSelect;
        if (prepared.returns_rows) outcome.fields = fields_of(prepared);
        if (into.empty()) {
            if (prepared.returns_rows && !query.is_dynamic)
                return Error(SqlState::kSyntaxError, "query has no destination for result data")
                    .hint("If you want to discard the results of a SELECT, use PERFORM instead.");
            NoRows none;
            outcome.count = TRY(sql.run(values, none));
            return outcome;
        }
        // A data-modifying statement runs to completion, however few of its rows are needed.
        const bool needs_one =
            outcome.is_select && !strict && !values.sql.extra_checks().has(kTooManyRows);
        FirstRows first(needs_one ? 1 : 2, query.is_dynamic);
        outcome.count = TRY(sql.run(values, first));
        if (outcome.is_select && !query.is_dynamic) outcome.count = first.rows.size();
        outcome.rows = std::move(first.rows);
        return outcome;
    }

    static Result<Outcome> run_utility_statement(EmbeddedSql& sql, const Prepared& prepared,
                                                 Activation& values, Activation& function) {
        CapturingClient kept;
        const std::optional<std::uint64_t> tagged = TRY(sql.run_utility_statement(values, kept));
        if (prepared.kind == ast::StatementKind::kCall && !kept.rows.empty())
            TRY(take_outputs(prepared.raw->statement->as<ast::CallStatement>(), kept, sql,
                             function));
        return Outcome{kept.fields, std::move(kept.rows), tagged.value_or(kept.count), true};
    }

    /// Assigns the output parameters of CALL to the variables that were passed as arguments.
    static Status take_outputs(const ast::CallStatement& statement, CapturingClient& kept,
                               const EmbeddedSql& sql, Activation& function) {
        const std::vector<std::size_t> outputs = function.sql.call_outputs();
        const auto& arguments = statement.call->arguments;
        for (std::size_t i = 0; i < outputs.size(); ++i) {
            const std::string& parameter = kept.fields[i].name;
            auto argument = std::ranges::find(arguments, parameter, &ast::FunctionArgument::name);
            if (argument == arguments.end() && outputs[i] < arguments.size() &&
                arguments[outputs[i]].name.empty())
                argument = arguments.begin() + static_cast<std::ptrdiff_t>(outputs[i]);
            const auto* name =
                argument == arguments.end() ? nullptr : argument->value->try_as<ast::ColumnRef>();
            const std::uint32_t* variable =
                name && name->parts.size() <= 2 ? sql.find(name->parts[0]) : nullptr;
            const bool is_field = variable && name->parts.size() == 2;
            if (!variable || (is_field && !function.program.variables[*variable].is_record))
                return error(SqlState::kSyntaxError,
                             "procedure parameter \"{}\" is an output parameter but corresponding "
                             "argument is not writable",
                             parameter);
            Place place;
            place.variable = *variable;
            if (is_field) place.field = name->parts[1];
            TRY(place.assign(function, kept.rows[0][i]));
        }
        return {};
    }
};

class GetStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override {
        return stacked ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS";
    }
    Result<Flow> run(Activation& function) override {
        if (stacked && !function.handled)
            return Error(SqlState::kStackedDiagnosticsAccessedWithoutActiveHandler,
                         "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
        for (const auto& [place, item] : items) {
            if (item == "row_count") {
                TRY(place.assign(function,
                                 Value::int8(static_cast<std::int64_t>(function.row_count))));
                continue;
            }
            if (item == "pg_routine_oid") {
                TRY(place.assign(function,
                                 Value::of({type_oid::kOid},
                                           static_cast<std::int32_t>(function.program.routine))));
                continue;
            }
            std::string text;
            if (stacked) {
                const Diagnostic& error = function.handled->diagnostic();
                text = item == "returned_sqlstate"      ? std::string(code_of(error))
                       : item == "message_text"         ? error.message
                       : item == "pg_exception_detail"  ? error.detail
                       : item == "pg_exception_hint"    ? error.hint
                       : item == "pg_exception_context" ? error.context
                       : item == "column_name"          ? error.column_name
                       : item == "constraint_name"      ? error.constraint_name
                       : item == "pg_datatype_name"     ? error.data_type_name
                       : item == "table_name"           ? error.table_name
                                                        : error.schema_name;
                if (item == "pg_exception_context")
                    text +=
                        (text.empty() ? "" : "\n") + CallFrame::trace(function, function.failed);
            } else {
                text = CallFrame::trace(function, this);
            }
            TRY(place.assign(function, Value::text(text)));
        }
        return Flow::kNext;
    }
    bool stacked = false;
    std::vector<std::pair<Place, std::string>> items;
};

class EndTransactionStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return commits ? "COMMIT" : "ROLLBACK"; }
    Result<Flow> run(Activation& function) override {
        if (!function.in_procedure)
            return Error(SqlState::kInvalidTransactionTermination,
                         "invalid transaction termination");
        TRY(function.sql.end_transaction(commits, chain));
        return Flow::kNext;
    }
    bool commits = false, chain = false;
};

}  // namespace

StepPtr make_step(const Statement& statement, const Assign& assign, Compiler& compiler) {
    auto step = std::make_unique<AssignStep>(statement.line);
    step->place = compiler.place(assign.target);
    const Variable& variable = compiler.program().variables[step->place.variable];
    const bool is_whole = step->place.field.empty() && !step->place.part;
    step->value =
        compiler.expression(assign.value, is_whole && !variable.is_record ? variable.type : Type{});
    if (is_whole && !variable.is_record && !variable.is_constant) step->whole = &variable;
    return step;
}

StepPtr make_step(const Statement& statement, const Perform& perform, Compiler& compiler) {
    auto step = std::make_unique<PerformStep>(statement.line);
    compiler.check(perform.query.text, perform.query.position + 7, 7);
    step->query = compiler.query(perform.query.text);
    return step;
}

StepPtr make_step(const Statement& statement, const Execute& execute, Compiler& compiler) {
    auto step = std::make_unique<ExecuteStep>(statement.line);
    step->query = compiler.query_text(execute.query);
    step->into = compiler.places(execute.into);
    step->strict = execute.strict;
    const std::string word = execute.query.text.text.substr(0, 5);
    step->is_call = word.size() == 5 && std::isspace(static_cast<unsigned char>(word[4])) &&
                    std::ranges::equal(word.substr(0, 4), std::string_view("call"),
                                       [](char a, char b) { return (a | 0x20) == b; });
    return step;
}

StepPtr make_step(const Statement& statement, const GetDiagnostics& get, Compiler& compiler) {
    static constexpr std::string_view kCurrent[] = {"row_count", "pg_context", "pg_routine_oid"};
    static constexpr std::string_view kStacked[] = {
        "returned_sqlstate", "message_text",        "pg_exception_detail", "pg_exception_hint",
        "column_name",       "constraint_name",     "pg_datatype_name",    "table_name",
        "schema_name",       "pg_exception_context"};
    auto step = std::make_unique<GetStep>(statement.line);
    step->stacked = get.stacked;
    for (const GetDiagnostics::Item& item : get.items) {
        const bool is_current = std::ranges::find(kCurrent, item.name) != std::end(kCurrent);
        const bool is_stacked = std::ranges::find(kStacked, item.name) != std::end(kStacked);
        if (!is_current && !is_stacked)
            compiler.fail(Error(SqlState::kSyntaxError, "unrecognized GET DIAGNOSTICS item"),
                          item.target.position);
        if (get.stacked ? !is_stacked : !is_current) {
            const std::string upper = with_ascii_upper(item.name);
            compiler.fail(error(SqlState::kSyntaxError,
                                "diagnostics item {} is not allowed in GET {} DIAGNOSTICS", upper,
                                get.stacked ? "STACKED" : "CURRENT"),
                          item.target.position);
        }
        Place place = compiler.place(item.target);
        if (const Variable& variable = compiler.program().variables[place.variable];
            variable.is_record && place.field.empty())
            compiler.fail(
                error(SqlState::kSyntaxError, "\"{}\" is not a scalar variable", variable.name),
                item.target.position);
        step->items.emplace_back(std::move(place), item.name);
    }
    return step;
}

StepPtr make_step(const Statement& statement, const EndTransaction& end, Compiler&) {
    auto step = std::make_unique<EndTransactionStep>(statement.line);
    step->commits = end.commits;
    step->chain = end.chain;
    return step;
}

}  // namespace aerolith::plpgsql
