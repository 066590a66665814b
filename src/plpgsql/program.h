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
#include "plpgsql/function_sql.h"
#include "plpgsql/scalar_tree.h"
#include "types/user_defined/user_defined_type.h"

// The executable form of a PL/pgSQL function: a tree of steps with resolved variables and cached plans. Each session
// compiles its own.
namespace aerolith::plpgsql {

class Activation;
class Step;
using StepPtr = std::unique_ptr<Step>;
using Steps = std::vector<StepPtr>;

/// The layout of a record variable. Its fields occupy consecutive slots of Activation::values, starting at `first`. The
/// next slot, existence(), is NULL if the record as a whole is NULL.
struct Shape {
    std::vector<RowTypeField> fields;
    std::uint32_t first = 0;
    Oid row_type = type_oid::kRecord;  // the type of the value that an untyped variable holds
    std::uint32_t existence() const { return first + static_cast<std::uint32_t>(fields.size()); }
};

struct Variable {
    std::string name;
    Type type;                             // record or a composite type for a record variable
    const Collation* collation = nullptr;  // of a scalar; null is the default
    bool is_record = false;
    bool is_constant = false;
    bool not_null = false;
    std::uint32_t slot = 0;  // for a scalar: its index in Activation::values
    /// For a record: every field layout (Shape) that it has had. That of its declared type comes first.
    std::vector<std::unique_ptr<Shape>> shapes;
    // For a bound cursor: its declaration.
    const Declaration* cursor = nullptr;
};

/// The variables of one block by name, and a link to the enclosing scope.
struct Scope {
    const Scope* outer = nullptr;
    std::string label;
    std::map<std::string, std::uint32_t> variables;
};

/// A compiled function of any language, shared by all its calls in a session.
struct Program {
    std::string name;  // "f(integer)", for messages
    Function tree;     // the syntax tree, which the steps point into
    std::vector<std::unique_ptr<Scope>> scopes;
    std::deque<Variable> variables;         // a deque, for stable addresses
    std::uint32_t slots = 0;                // number of value slots; arguments come first
    const Collation* collation = nullptr;   // of the arguments; null is the default
    std::vector<Oid> argument_types;        // of $1, $2, ...
    std::vector<std::uint32_t> parameters;  // the variables of $1, $2, ...
    std::vector<std::uint32_t> arguments;   // the variables of the input parameters
    std::vector<std::uint32_t> argument_slots;
    std::vector<RowTypeField> columns;       // the result row formed by the OUT parameters
    std::string_view language = "PL/pgSQL";  // Language::title
    bool is_procedural = true;               // false for a SQL function
    Oid routine = kInvalidOid;
    bool is_procedure = false;
    bool prints_strict_params = false;
    /// Set once a statement or expression has been planned that may write, lock or wait.
    bool has_effects = false;
    StepPtr body;
    Variables::Conflict conflict = Variables::Conflict::kRefuse;
    std::vector<std::uint32_t> outputs;  // OUT parameters
    std::optional<std::uint32_t> found, new_row, old_row;
    bool is_trigger = false;  // a table trigger or an event trigger
    std::map<std::string, std::uint32_t>
        trigger_variables;  // TG_* variables, if the body may use any

    /// Returns the field layout of the record variable number `record` for these `fields`. Allocates value slots for
    /// the layout if it is new.
    const Shape& shape_of(std::uint32_t record, const std::vector<RowTypeField>& fields,
                          Oid row_type = type_oid::kRecord);
};

/// Where control goes after a step.
enum class Flow : std::uint8_t { kNext, kExit, kContinue, kReturn };

/// One executable PL/pgSQL statement.
class Step {
  public:
    explicit Step(int line) : line(line) {}
    virtual ~Step() = default;
    virtual Result<Flow> run(Activation& function) = 0;
    /// Returns the statement's name for the CONTEXT of errors, such as "SQL statement" or "RAISE".
    virtual std::string_view name() const = 0;
    /// Returns whether the step runs one fixed SQL statement, and has no other effect.
    virtual bool is_plain_statement() const { return false; }
    /// Returns whether the step is a RETURN without an expression that could have an effect.
    virtual bool is_plain_return() const { return false; }
    /// Returns whether the step is a block of a plain statement and a plain return.
    virtual bool is_plain_function() const { return false; }
    const int line;

    /// Set by a step that only assigns a ScalarTree result to a variable's slot. Loops then do that inline, without
    /// calling run().
    struct Shortcut {
        std::uint64_t catalog = 0;  // valid only while Catalog::number() has this value
        std::shared_ptr<ScalarTree> code;
        std::uint32_t slot = 0;
    } shortcut;
};

/// The state of one running call, including the values of its variables. Each level of recursion has its own.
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

    /// Runs the leading steps inline through their Step::Shortcut, until one has no valid shortcut or fails. Returns
    /// the number of steps completed.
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
                      std::vector<Value> row, Oid row_type = type_oid::kRecord);
    Status check_row(std::uint32_t record);
    /// Returns the declared type of a record variable, or for the type record that of its current value.
    Type type_of(std::uint32_t record) const;
    /// Returns the value of a variable. A record is returned as one composite value.
    Value value_of(std::uint32_t variable) const;
    std::vector<Value> row_of(std::uint32_t record) const;
    /// Returns the line of an error's CONTEXT for `step`, or for the outermost block if `step` is null.
    std::string context_line(const Step* step) const;
    void set_found(bool found) {
        if (program.found)
            values[program.variables[*program.found].slot].set({type_oid::kBool}, found);
    }

    Program& program;
    FunctionSql& sql;
    std::vector<Value> values;
    std::vector<const Shape*> shapes;  // current shape of each record; nullptr if unassigned
    const Step* current = nullptr;
    std::string_view doing;  // replaces the step's name in CONTEXT
    // Use the calling statement's snapshot, because the function is not volatile.
    bool reads_as_caller = false;
    bool in_procedure = false;
    LaterRuns* later =
        nullptr;  // the later iterations of the innermost loop, or else the later calls
    std::string exit_label;
    std::uint64_t row_count = 0;
    const Error* handled = nullptr;  // the error that an exception handler is handling
    const Step* failed = nullptr;    // the step that raised `handled`
    // The result: a value, a row, or rows.
    Type result_type;
    std::optional<Value> result;
    std::vector<RowTypeField> result_columns;  // for a set-returning function
    std::optional<std::vector<Value>> result_row;
    bool returns_fields = false;  // return a record variable in result_fields, not in `result`
    const Shape* result_fields = nullptr;
    RowSpool* rows = nullptr;  // receives RETURN NEXT and RETURN QUERY
    FunctionSql::RowsByNumber tables;
    std::vector<std::pair<std::string, std::vector<RowTypeField>>> table_names;
};

/// A SQL statement or expression inside a function. It is planned when it first runs, and replanned when the plan is
/// outdated or a record that it reads has different columns.
class EmbeddedSql {
  public:
    /// If `is_expression`, `text` starts with "SELECT ", which error messages omit.
    EmbeddedSql(std::string text, const Scope& scope, Type wanted = {}, bool is_expression = false)
        : text_(std::move(text)), scope_(scope), wanted_(wanted), is_expression_(is_expression) {}
    /// Wraps a stored statement of a SQL-standard function body (BEGIN ATOMIC).
    EmbeddedSql(StoredTree statement, const Scope& scope) : EmbeddedSql(std::string(), scope) {
        stored_ = std::move(statement);
    }

    /// Returns the single value of the result, or NULL if there is no row. Fails if there are several rows or columns.
    Result<Value> evaluate(Activation& function);
    Result<bool> is_true(Activation& function);
    /// Returns the compiled code if it is valid, calls no routine and yields `type`. Returns nullptr otherwise.
    ScalarTree* code_into(Activation& function, Type type) const {
        return has_plain_code(function) && code_->type().oid == type.oid ? code_.get() : nullptr;
    }
    /// Returns the compiled code if it reads no record variable, so that it stays valid until the catalog changes.
    /// Returns nullptr otherwise.
    std::shared_ptr<ScalarTree> record_independent_code() const {
        return records_.empty() ? code_ : nullptr;
    }
    /// Evaluates the expression into `into` if it has exactly the type `type` and a compiled form that calls no
    /// routine. Otherwise returns false and does nothing.
    Result<bool> evaluate_into(Activation& function, Type type, Value& into);
    /// If the expression is `variable || more`, appends to the variable in place and returns true. Returns false
    /// otherwise.
    Result<bool> append_to(Activation& function, const Variable& variable) {
        return appends_to_ == variable.slot && !variable.not_null && TRY(append(function));
    }
    /// Returns the planned statement, and plans it first if necessary.
    Result<PreparedPtr> prepare(Activation& function);
    Result<std::uint64_t> run(Activation& function, PushTarget& target);
    /// Runs a utility statement. Returns the row count of its command tag, or nullopt if the tag has none.
    Result<std::optional<std::uint64_t>> run_utility_statement(Activation& function,
                                                               Client& client);
    /// Returns the number of the variable `name` in this statement's scope, or nullptr if there is none.
    const std::uint32_t* find(std::string_view name) const;
    /// Opens a cursor over the query with the current variable values, and returns the cursor's name.
    Result<std::string> open(Activation& function, std::string name, std::optional<bool> scroll,
                             bool is_positioned = true);
    /// Makes the variables with numbers in [first, end) invisible, because they are declared after this text.
    void hide_variables(std::uint32_t first, std::uint32_t end) { hidden_ = {first, end}; }
    bool is_null_literal() const;
    /// Returns the line of an error's CONTEXT for this statement.
    std::string context_line() const;
    /// Returns the variables or USING values that the statement reads, as in "a = '1', b = NULL".
    /// REQUIRES: Program::prints_strict_params.
    std::string parameters_text(const Activation& function) const;

  private:
    class Names;
    bool fits(const Activation& function) const;
    /// Returns true if code_ calls no routine and is still valid: a function that was inlined into it may have been
    /// replaced since.
    bool has_plain_code(Activation& function) const {
        return plain_in_ == function.sql.catalog().number() && (records_.empty() || fits(function));
    }
    Result<bool> append(Activation& function);
    Error with_statement(Error failure) const;

    std::string text_;
    StoredTree stored_;  // used instead of text_ if set
    const Scope& scope_;
    Type wanted_;
    bool is_expression_;
    bool reads_found_ = false;
    std::pair<std::uint32_t, std::uint32_t> hidden_;
    std::map<std::uint32_t, std::string> read_names_;  // by slot, for parameters_text()
    PreparedPtr prepared_;
    // The record variables that the SQL reads, with their field layouts at planning time.
    std::vector<std::pair<std::uint32_t, const Shape*>> records_;
    /// The transition tables at planning time. Triggers of several tables may share a function.
    std::vector<std::pair<std::string, std::vector<RowTypeField>>> tables_;
    std::shared_ptr<PreparedExpression> lone_;
    std::shared_ptr<ScalarTree> code_;  // preferred over lone_ if set
    // Catalog::number() for which code_ is valid, if it calls no routine
    std::uint64_t plain_in_ = 0;
    /// For `variable || more`: the variable's slot, and the expression `more`.
    std::optional<std::uint32_t> appends_to_;
    std::shared_ptr<PreparedExpression> appended_;
};
using SqlPtr = std::unique_ptr<EmbeddedSql>;

/// A static query in the function, or a dynamic one whose text EXECUTE computes each time and whose parameters are the
/// USING values.
class QueryText {
  public:
    using Use = std::function<Status(EmbeddedSql& sql, Activation& values)>;
    /// Calls `use` with the query and the Activation that holds its parameter values. If `leading` is set, a dynamic
    /// text may have any number of statements, and `leading` is called for all but the last.
    Status use(Activation& function, const Use& use, const Use& leading = nullptr) const;

    SqlPtr sql;  // the query, or the expression that yields its text
    bool is_dynamic = false;
    std::vector<SqlPtr> arguments;
};

/// An assignment target: a variable, a field of a record, or an element of an array.
struct Place {
    std::uint32_t variable = 0;
    std::string field;
    std::vector<SqlPtr> subscripts;
    // Set for a nested target, or one that plain subscripts cannot assign. `part` is an expression that reads the
    // target and so determines its type. The assigned value is stored in the field `v` of the hidden record variable
    // `given`, from which `changed` computes the variable's whole new value.
    SqlPtr part, changed;
    std::uint32_t given = 0;

    Status assign(Activation& function, Value value) const;
    /// Assigns `value` to an element of an array variable in place, if EmbeddedSql::evaluate_into() can evaluate the
    /// value and the subscripts. Returns false, with no effect, otherwise.
    Result<bool> assign_element(Activation& function, EmbeddedSql& value) const;

  private:
    Status assign_part(Activation& function, Value value) const;
};

/// The targets of INTO or of a loop: either one record, or one Place per column.
class Places {
  public:
    Status assign(Activation& function, const std::vector<RowTypeField>& fields,
                  std::vector<Value> row) const;
    bool empty() const { return places.empty(); }

    std::vector<Place> places;
    bool is_record = false;
};

/// Discards the rows of a query.
class NoRows final : public RowSink {
  public:
    Result<bool> push(Chunk&) override { return true; }
};

/// Collects the first `most` rows of a query.
class FirstRows final : public PushTarget {
  public:
    /// With `drains`, the query runs to its end and the other rows are discarded.
    explicit FirstRows(std::size_t most, bool drains = false) : max_rows_(most), drains_(drains) {}
    Result<bool> push(Chunk& chunk) override;
    std::uint64_t wanted() const override {
        return drains_ ? UINT64_MAX : std::max(max_rows_ - rows.size(), std::size_t{1});
    }
    std::vector<std::vector<Value>> rows;

  private:
    std::size_t max_rows_;
    bool drains_;
};

std::vector<RowTypeField> fields_of(const Prepared& prepared);

struct Row {
    std::vector<RowTypeField> fields;
    std::vector<Value> values;
};
/// Splits a record value into its fields.
/// REQUIRES: `record` is not NULL.
Row row_of_record(const Value& record);

}  // namespace aerolith::plpgsql
