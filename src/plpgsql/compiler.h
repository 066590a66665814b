#pragma once

#include "plpgsql/program.h"

namespace aerolith::plpgsql {

/// Compiles PL/pgSQL statements into Steps. Resolves variable names and reports static errors by throwing
/// CompileFailure.
class Compiler {
  public:
    Compiler(Program& program, FunctionSql& sql, bool returns_set, Type result)
        : returns_set(returns_set), result(result), program_(program), sql_(sql) {}

    Scope& open_scope(std::string label);
    void close_scope() { scope_ = scope_->outer; }
    /// Declares a variable in the current scope and returns its number.
    std::uint32_t declare(const std::string& name, Type type);
    /// Like declare(), but stores a scalar variable in the given `slot`.
    std::uint32_t declare_argument(const std::string& name, Type type, std::uint32_t slot);
    /// Returns the number of the variable `name`, which may be qualified by a label, or nullptr if there is none.
    const std::uint32_t* find(const std::vector<std::string>& name) const;
    /// Returns the number of the variable for a parameter reference such as `$2`, or nullptr.
    const std::uint32_t* find_parameter(std::string_view name) const;

    Steps steps(const Body& body);
    StepPtr step(const Statement& statement);
    /// Compiles an expression. Returns nullptr if `sql` is empty.
    SqlPtr expression(const Sql& sql, Type wanted = {});
    SqlPtr query(const std::string& text, Type wanted = {});
    SqlPtr query(StoredTree statement);
    std::vector<SqlPtr> expressions(const std::vector<Sql>& list);
    QueryText query_text(const Query& query);
    /// Resolves a target. If `is_assigned`, fails for a constant.
    Place place(const Target& target, bool is_assigned = true);
    Places places(const std::vector<Target>& targets);
    Result<Type> type(const Sql& text);
    /// If Compiler::checks is set, fails on a syntax error in the SQL `text`. `position` is the text's offset in the
    /// function body, and `prefix` is the number of characters that were prepended to it.
    void check(const std::string& text, int position, int prefix);
    [[noreturn]] void fail(Error error, int position);

    Program& program() { return program_; }
    FunctionSql& sql() { return sql_; }
    const Scope& scope() const { return *scope_; }

    bool is_guarded = false;  // in the body of a block with EXCEPTION
    const bool returns_set;
    const Type result;
    bool is_trigger = false;
    bool checks = false;  // also check the syntax of embedded SQL (CREATE FUNCTION)
    std::vector<std::string> loops;

  private:
    Program& program_;
    FunctionSql& sql_;
    const Scope* scope_ = nullptr;
};

/// The exception thrown by Compiler::fail(). It never escapes from Language::compile.
struct CompileFailure {
    Error error;
};

/// Compiles one statement. There is an overload for each alternative of Statement::what.
StepPtr make_step(const Statement& statement, const Block& block, Compiler& compiler);
StepPtr make_step(const Statement& statement, const If& branches, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Case& branches, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Loop& loop, Compiler& compiler);
StepPtr make_step(const Statement& statement, const ForRange& loop, Compiler& compiler);
StepPtr make_step(const Statement& statement, const ForQuery& loop, Compiler& compiler);
StepPtr make_step(const Statement& statement, const ForEach& loop, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Exit& exit, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Return& returned, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Raise& raise, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Assert& assertion, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Assign& assign, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Perform& perform, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Execute& execute, Compiler& compiler);
StepPtr make_step(const Statement& statement, const GetDiagnostics& get, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Open& open, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Fetch& fetch, Compiler& compiler);
StepPtr make_step(const Statement& statement, const Close& close, Compiler& compiler);
StepPtr make_step(const Statement& statement, const EndTransaction& end, Compiler& compiler);

/// Opens a bound cursor after assigning its arguments. Returns the cursor's name and sets its result columns.
using CursorOpener = std::function<Result<std::string>(Activation&, std::vector<RowTypeField>&)>;
CursorOpener make_bound_opener(std::uint32_t variable, const std::vector<Sql>& arguments,
                               int position, Compiler& compiler);

/// Returns whether the WHEN condition of an exception handler matches `error`. The condition is a condition name, a
/// class, an SQLSTATE or "others".
bool matches(const std::string& condition, const Diagnostic& error);
/// Returns the SQLSTATE of a condition name, or an empty string if the name is unknown.
std::string code_of_condition(std::string_view name);

}  // namespace aerolith::plpgsql
