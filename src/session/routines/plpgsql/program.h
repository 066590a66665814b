#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "parser/plpgsql/tree.h"
#include "session/routines/function_sql.h"
#include "session/routines/scalar_code.h"
#include "types/own/own_types.h"

/// A PL/pgSQL function made ready to run: steps that know their variables, and keep what their SQL
/// was planned as. Compiled once per session.
namespace aerolith::plpgsql {

class Activation;
class Step;
using StepPtr = std::unique_ptr<Step>;
using Steps = std::vector<StepPtr>;

/// The columns a record has, and where their values lie among those of the function; behind them lies
/// whether there is a row at all.
struct Shape {
    std::vector<RowTypeField> fields;
    std::uint32_t first = 0;
    std::uint32_t existence() const { return first + static_cast<std::uint32_t>(fields.size()); }
};

struct Variable {
    std::string name;
    Type type;                             // record, or that of a table's rows: a record
    const Collation* collation = nullptr;  // of a scalar; null is the default
    bool is_record = false;
    bool is_constant = false;
    bool not_null = false;
    std::uint32_t slot = 0;  // of a scalar
    /// Of a record: all it ever had, those of its type first.
    std::vector<std::unique_ptr<Shape>> shapes;
    // Of a bound cursor:
    const Declaration* cursor = nullptr;
};

/// Names in a block, and those around it.
struct Scope {
    const Scope* outer = nullptr;
    std::string label;
    std::map<std::string, std::uint32_t> variables;
};

struct Program {
    std::string name;  // "f(integer)", for messages
    Function tree;     // what the steps were made of: they point into it
    std::vector<std::unique_ptr<Scope>> scopes;
    std::deque<Variable> variables;         // which stay where they are
    std::uint32_t slots = 0;                // the arguments' first
    std::vector<Oid> argument_types;        // of $1, $2, ...
    std::vector<std::uint32_t> parameters;  // the variables that those are
    std::vector<std::uint32_t> arguments;   // those of them that a call gives
    std::vector<std::uint32_t> argument_slots;
    std::vector<RowTypeField> columns;  // of the row that the OUT parameters make
    bool is_plpgsql = true;             // not SQL
    StepPtr body;
    Variables::Conflict conflict = Variables::Conflict::kRefuse;
    std::vector<std::uint32_t> outputs;  // OUT parameters
    std::optional<std::uint32_t> found, new_row, old_row;
    Oid trigger_row = kInvalidOid;  // the row type of the table that the program was compiled for
    bool is_trigger = false;        // of a table or of an event
    std::map<std::string, std::uint32_t> trigger_facts;  // tg_op ..., if the body may name one

    const Shape& shape_of(std::uint32_t record, const std::vector<RowTypeField>& fields);
};

/// How control goes on after a step.
enum class Flow : std::uint8_t { kNext, kExit, kContinue, kReturn };

class Step {
  public:
    explicit Step(int line) : line(line) {}
    virtual ~Step() = default;
    virtual Result<Flow> run(Activation& function) = 0;
    /// For CONTEXT: "SQL statement", "RAISE"
    virtual std::string_view name() const = 0;
    const int line;

    /// All that a step does which assigns what ScalarCode computes: loops do that without calling it.
    struct Shortcut {
        std::uint64_t catalog = 0;  // for as long as this is the session's
        std::shared_ptr<const ScalarCode> code;
        std::uint32_t slot = 0;
    } shortcut;
};

/// A call that runs: the values of its variables. One per level of recursion.
class Activation {
  public:
    Activation(Program& program, FunctionSql& sql) : program(program), sql(sql) {
        values.resize(program.slots);
        shapes.resize(program.variables.size());
    }

    Result<Flow> run(std::span<const StepPtr> steps) {
        for (const StepPtr& step : steps) {
            current = step.get();
            Result<Flow> flow = step->run(*this);
            if (!flow.ok() || *flow != Flow::kNext) return flow;
        }
        return Flow::kNext;
    }

    /// Of the first steps, as far as they have one that works; gives how many those are.
    [[gnu::always_inline]] std::size_t take_shortcuts(const Steps& steps) {
        const std::uint64_t catalog = sql.catalog().number();
        for (const StepPtr& step : steps) {
            const Step::Shortcut& way = step->shortcut;
            if (way.catalog != catalog || !way.code->evaluate(values, sql, values[way.slot]).ok())
                return static_cast<std::size_t>(&step - steps.data());
        }
        return steps.size();
    }

    Status assign(std::uint32_t variable, Value value);
    Status assign_row(std::uint32_t record, const std::vector<RowTypeField>& fields,
                      std::vector<Value> row);
    Status check_row(std::uint32_t record);
    /// Returns the declared type, or for NEW and OLD the row type of the trigger's table.
    Type type_of(std::uint32_t record) const;
    /// Of a record all of it, as one value.
    Value value_of(std::uint32_t variable) const;
    std::vector<Value> row_of(std::uint32_t record) const;
    void set_found(bool found) {
        if (program.found)
            values[program.variables[*program.found].slot].set({type_oid::kBool}, found);
    }

    Program& program;
    FunctionSql& sql;
    std::vector<Value> values;
    std::vector<const Shape*> shapes;  // of the records now; null: nothing was assigned yet
    const Step* current = nullptr;
    std::string_view doing;        // instead of the step's name, for CONTEXT
    bool reads_as_caller = false;  // the function is not volatile
    bool in_procedure = false;
    std::string exit_label;
    std::uint64_t row_count = 0;
    const Error* handled = nullptr;  // in an exception handler
    // The result: a value, a row, or rows.
    Type result_type;
    std::optional<Value> result;
    std::vector<RowTypeField> result_columns;  // of rows
    std::optional<std::vector<Value>> result_row;
    bool returns_fields = false;  // of a record: then the next, and no `result`
    const Shape* result_fields = nullptr;
    RowSpool* rows = nullptr;  // RETURN NEXT and QUERY
    FunctionSql::RowsByNumber tables;
    std::vector<std::pair<std::string, std::vector<RowTypeField>>> table_names;
};

/// SQL in the function: planned when it first runs, and again when a record it reads has other
/// columns.
class EmbeddedSql {
  public:
    /// `is_expression`: with "SELECT " before it, which messages leave out.
    EmbeddedSql(std::string text, const Scope& scope, Type wanted = {}, bool is_expression = false)
        : text_(std::move(text)), scope_(scope), wanted_(wanted), is_expression_(is_expression) {}
    /// A statement of a SQL-standard body.
    EmbeddedSql(StoredTree statement, const Scope& scope) : EmbeddedSql(std::string(), scope) {
        stored_ = std::move(statement);
    }

    /// The only column of the only row; NULL: there is none.
    Result<Value> evaluate(Activation& function);
    Result<bool> is_true(Activation& function);
    /// What computes it straight into a place of the type; null: there is no such short way.
    const ScalarCode* code_into(Activation& function, Type type) const {
        return has_plain_code(function) && code_->type().oid == type.oid ? code_.get() : nullptr;
    }
    /// The same for as long as the catalog stays, whatever records are assigned.
    std::shared_ptr<const ScalarCode> lasting_code() const {
        return records_.empty() ? code_ : nullptr;
    }
    /// Computes an expression of exactly this type into `into`, if it has a compiled form that calls
    /// no routine. Returns false, with nothing done, otherwise.
    Result<bool> evaluate_into(Activation& function, Type type, Value& into);
    /// Whether it was `variable || more`, and is done.
    Result<bool> append_to(Activation& function, const Variable& variable) {
        return appends_to_ == variable.slot && !variable.not_null && TRY(append(function));
    }
    /// Ready to run, with names settled.
    Result<PreparedPtr> prepare(Activation& function);
    Result<std::uint64_t> run(Activation& function, PushTarget& target);
    /// A statement that is no query.
    /// The count of its command tag, if that has one.
    Result<std::optional<std::uint64_t>> run_other(Activation& function, Client& client);
    /// A variable that it could name; null: none is called so.
    const std::uint32_t* find(std::string_view name) const;
    /// A cursor over its rows, with the values of this moment; gives the cursor's name.
    Result<std::string> open(Activation& function, std::string name, std::optional<bool> scroll,
                             bool is_positioned = true);

  private:
    class Names;
    bool fits(const Activation& function) const;
    /// That calls nothing. A function that it was made of may have been replaced meanwhile.
    bool has_plain_code(Activation& function) const {
        return plain_in_ == function.sql.catalog().number() && (records_.empty() || fits(function));
    }
    Result<bool> append(Activation& function);
    Error with_statement(Error failure) const;

    std::string text_;
    StoredTree stored_;  // instead of the text
    const Scope& scope_;
    Type wanted_;
    bool is_expression_;
    PreparedPtr prepared_;
    std::vector<std::pair<std::uint32_t, const Shape*>> records_;  // that it reads
    /// The transition tables then: triggers of several tables may share a function.
    std::vector<std::pair<std::string, std::vector<RowTypeField>>> tables_;
    std::shared_ptr<ReadyExpression> lone_;
    std::shared_ptr<const ScalarCode> code_;  // instead, where it will do
    std::uint64_t plain_in_ = 0;              // the catalog that it is of, if it calls nothing
    /// Of `text || more`: the place of the variable, and what is more.
    std::optional<std::uint32_t> appends_to_;
    std::shared_ptr<ReadyExpression> appended_;
};
using SqlPtr = std::unique_ptr<EmbeddedSql>;

/// A query that stands in the function, or whose text EXECUTE makes each time: then its parameters
/// are the values of USING.
class QueryText {
  public:
    using Use = std::function<Status(EmbeddedSql& sql, Activation& values)>;
    /// Calls `use` with the SQL and the values that it reads. If `leading` is given, a dynamic text
    /// may have any number of statements, and `leading` gets all but the last.
    Status use(Activation& function, const Use& use, const Use& leading = nullptr) const;

    SqlPtr sql;  // the query, or what gives its text
    bool is_dynamic = false;
    std::vector<SqlPtr> arguments;
};

/// Where values go: a variable, a field of a record, an element of an array.
struct Place {
    std::uint32_t variable = 0;
    std::string field;
    std::vector<SqlPtr> subscripts;
    // Of any other part of it, or where a plain subscript will not do: the part, and what the whole
    // is once the part is the field v of `given`.
    SqlPtr part, changed;
    std::uint32_t given = 0;

    Status assign(Activation& function, Value value) const;
    /// Assigns `value` to an element of an array variable in place, if all of it can be done by
    /// EmbeddedSql::evaluate_into(). Returns false, with no effect, otherwise.
    Result<bool> assign_element(Activation& function, EmbeddedSql& value) const;

  private:
    Status assign_part(Activation& function, Value value) const;
};

/// INTO and the variables of loops: one record, or a place for each column.
class Places {
  public:
    Status assign(Activation& function, const std::vector<RowTypeField>& fields,
                  std::vector<Value> row) const;
    bool empty() const { return places.empty(); }

    std::vector<Place> places;
    bool is_record = false;
};

/// The first rows of a query.
class FirstRows final : public PushTarget {
  public:
    /// With `drains`, the query runs to its end and the other rows are discarded.
    explicit FirstRows(std::size_t most, bool drains = false) : most_(most), drains_(drains) {}
    Result<bool> push(Chunk& chunk) override;
    std::uint64_t wanted() const override {
        return drains_ ? UINT64_MAX : std::max(most_ - rows.size(), std::size_t{1});
    }
    std::vector<std::vector<Value>> rows;

  private:
    std::size_t most_;
    bool drains_;
};

std::vector<RowTypeField> fields_of(const Prepared& prepared);

struct Row {
    std::vector<RowTypeField> fields;
    std::vector<Value> values;
};
/// REQUIRES: it is not NULL.
Row row_of_record(const Value& record);

}  // namespace aerolith::plpgsql
