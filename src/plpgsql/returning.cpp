#include "plpgsql/compiler.h"
#include "plpgsql/result_rows.h"
#include "types/type_info.h"
#include "types/type_parts.h"

namespace aerolith::plpgsql {
namespace {

class ReturnStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "RETURN"; }
    Result<Flow> run(Activation& function) override {
        const Shape* shape = record && function.returns_fields ? function.shapes[*record] : nullptr;
        if (shape && !function.values[shape->existence()].is_null())
            function.result_fields = shape;
        else if (record)
            function.result = function.value_of(*record);
        else if (value)
            function.result = TRY(value->evaluate(function));
        return Flow::kReturn;
    }
    bool is_plain_return() const override { return record || !value || value->is_null_literal(); }
    SqlPtr value;
    std::optional<std::uint32_t> record;  // set if a whole record variable is returned
};

/// Returns whether the only OUT parameter is a row whose fields the caller reads as columns.
bool returns_fields_of_output(const Activation& function) {
    if (function.program.outputs.size() != 1) return false;
    const Variable& output = function.program.variables[function.program.outputs[0]];
    return output.is_record && (function.result_columns.size() != 1 ||
                                function.result_columns[0].type.oid != output.type.oid);
}

class ReturnNextStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "RETURN NEXT"; }
    Result<Flow> run(Activation& function) override {
        ResultRows rows(function);
        std::vector<Value> row;
        if (record) {
            row = function.row_of(*record);
            TRY(rows.check(row.size()));
        } else if (value) {
            Value given = TRY(value->evaluate(function));
            const TypeInfo& type = type_info(given.type().oid);
            const bool is_row = type.kind == 'c' || type.oid == type_oid::kRecord;
            if (is_row && !given.is_null() &&
                !(function.result_columns.size() == 1 &&
                  function.result_columns[0].type.oid == given.type().oid)) {
                TRY(function.assign(row_variable, std::move(given)));
                row = function.row_of(row_variable);
                TRY(rows.check(row.size()));
            } else {
                row.push_back(std::move(given));
                // NULL stands for a row of NULLs.
                if (row[0].is_null())
                    row.assign(function.result_columns.size(), Value::null({type_oid::kText}));
                TRY(rows.check(row.size()));
            }
        } else if (returns_fields_of_output(function)) {
            row = function.row_of(function.program.outputs[0]);
            TRY(rows.check(row.size()));
        } else {
            for (std::uint32_t output : function.program.outputs)
                row.push_back(function.value_of(output));
        }
        TRY(rows.add(std::move(row)));
        return Flow::kNext;
    }
    SqlPtr value;
    std::optional<std::uint32_t> record;
    std::uint32_t row_variable = 0;
};

class ReturnQueryStep final : public Step {
  public:
    using Step::Step;
    std::string_view name() const override { return "RETURN QUERY"; }
    Result<Flow> run(Activation& function) override {
        TRY(query.use(function, [&](EmbeddedSql& sql, Activation& values) -> Status {
            ResultRows rows(function);
            const PreparedPtr prepared = TRY(sql.prepare(values));
            if (!prepared->returns_rows)
                return Error(SqlState::kSyntaxError, "statement in RETURN QUERY must return data");
            TRY(rows.check(prepared->fields.size()));
            function.row_count = TRY(sql.run(values, rows));
            return {};
        }));
        function.set_found(function.row_count > 0);
        return Flow::kNext;
    }
    QueryText query;
};

/// Returns the record variable if the expression is just its name.
std::optional<std::uint32_t> named_record(const Sql& sql, const Compiler& compiler) {
    const std::string name = with_ascii_lower(sql.text);
    const std::uint32_t* found = compiler.find({name});
    if (!found || !const_cast<Compiler&>(compiler).program().variables[*found].is_record) return {};
    return *found;
}

}  // namespace

StepPtr make_step(const Statement& statement, const Return& returned, Compiler& compiler) {
    using Kind = Return::Kind;
    const int position = returned.value.position;
    Program& program = compiler.program();
    if (returned.kind != Kind::kValue && !compiler.returns_set)
        compiler.fail(
            error(SqlState::kDatatypeMismatch, "cannot use RETURN {} in a non-SETOF function",
                  returned.kind == Kind::kNext ? "NEXT" : "QUERY"),
            position);
    if (returned.kind == Kind::kQuery) {
        auto step = std::make_unique<ReturnQueryStep>(statement.line);
        step->query = compiler.query_text(returned.query);
        return step;
    }
    const bool has_value = !returned.value.empty();
    if (has_value && program.is_procedure)
        compiler.fail(
            Error(SqlState::kSyntaxError, "RETURN cannot have a parameter in a procedure"),
            position);
    if (has_value && !program.outputs.empty())
        compiler.fail(error(SqlState::kDatatypeMismatch,
                            "RETURN{} cannot have a parameter in function with OUT parameters",
                            returned.kind == Kind::kNext ? " NEXT" : ""),
                      position);
    if (returned.kind == Kind::kNext) {
        if (!has_value && program.outputs.empty())
            compiler.fail(Error(SqlState::kSyntaxError, "RETURN NEXT must have a parameter"),
                          position);
        auto step = std::make_unique<ReturnNextStep>(statement.line);
        step->record = has_value ? named_record(returned.value, compiler) : std::nullopt;
        if (!step->record) step->value = compiler.expression(returned.value);
        compiler.open_scope("");
        step->row_variable = compiler.declare("__row__", {type_oid::kRecord});
        compiler.close_scope();
        return step;
    }
    auto step = std::make_unique<ReturnStep>(statement.line);
    if (has_value && compiler.returns_set)
        compiler.fail(Error(SqlState::kDatatypeMismatch,
                            "RETURN cannot have a parameter in function returning set")
                          .hint("Use RETURN NEXT or RETURN QUERY."),
                      position);
    if (has_value && compiler.result.oid == type_oid::kVoid)
        compiler.fail(Error(SqlState::kDatatypeMismatch,
                            "RETURN cannot have a parameter in function returning void"),
                      position);
    if (!has_value && !compiler.returns_set && program.outputs.empty() &&
        compiler.result.oid != type_oid::kVoid)
        compiler.fail(Error(SqlState::kSyntaxError, "missing expression at or near \";\""),
                      position);
    if (!has_value) return step;
    step->record = named_record(returned.value, compiler);
    const TypeInfo* type = find_type(compiler.result.oid);
    // A result of the wrong type must fail on leaving the function, where no handler can catch it.
    const bool is_plain = !compiler.is_trigger && !compiler.is_guarded && type &&
                          type->kind != 'c' && type->kind != 'p';
    if (!step->record)
        step->value = compiler.expression(returned.value, is_plain ? compiler.result : Type{});
    return step;
}

}  // namespace aerolith::plpgsql
