#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "executor/expression/evaluator.h"
#include "planner/bind/coerce.h"
#include "planner/bind/variables.h"
#include "session/client.h"
#include "session/portal.h"
#include "session/routines/scalar_tree.h"
#include "types/own/own_types.h"

namespace aerolith {

class RoutineCalls;
class Backend;

/// An expression that reads nothing but variables, ready to be evaluated again and again, also while
/// it is being evaluated: by a function that calls itself.
class ReadyExpression {
  public:
    explicit ReadyExpression(std::shared_ptr<const Expr> expr);
    /// `reads_as_caller`: functions that it calls see what the calling statement sees, else all that
    /// has been done by now.
    Result<Value> evaluate(class FunctionSql& sql, const std::vector<Value>& variables,
                           bool reads_as_caller = true);
    /// Returns the fast form of the expression, or null if it has none so far.
    ScalarTree* scalar_tree();

  private:
    struct Instance {
        std::uint64_t epoch = 0;
        std::unique_ptr<ExecContext> context;
        EvaluatorPtr evaluator;
    };
    std::shared_ptr<const Expr> expr_;
    bool calls_routines_ = false;
    bool is_volatile_ = false;
    std::vector<Instance> idle_;
    std::size_t runs_ = 0;
    std::unique_ptr<ScalarTree> tree_;
};

/// What a function may do with SQL, within the statement that calls it. Belongs to the session.
class FunctionSql {
  public:
    /// `catalog`: where the session has the one of the moment.
    FunctionSql(Backend& session, RoutineCalls& calls, const CatalogPtr& catalog)
        : session_(session), calls_(calls), catalog_(catalog) {}

    EvalContext& eval();
    const Catalog& catalog() { return *catalog_; }
    BindEnvironment bind_environment();
    /// Another one with each transaction: what was opened in an earlier one is of no use.
    std::uint64_t epoch() const;

    /// Fails while triggers are tried quietly (Triggers::before_quietly()). Asked before whatever
    /// anybody could notice, or that could notice a row.
    Status may_act() const;
    bool is_quiet = false;

    /// One statement, or none: empty text. `wanted`: what the only column is to be converted to.
    Result<PreparedPtr> prepare(const std::string& text, Variables& variables, Type wanted = {});
    /// The same for a statement of a SQL-standard body.
    Result<PreparedPtr> prepare(const StoredTree& statement, Variables& variables);
    /// A trigger's WHEN or a domain's check, with the routines that it calls.
    struct Condition {
        std::shared_ptr<ReadyExpression> expression;
        std::vector<RoutinePtr> routines;
    };
    /// The variables are the parameters of bind_stored_condition().
    Result<Condition> prepare_condition(const BoundTree& tree, const RelationDescriptor& table);
    /// Whether the plan is still as good as a new one.
    bool is_current(const Prepared& prepared);
    /// Of a SELECT that is nothing but one expression over variables; null: another statement.
    static std::shared_ptr<const Expr> lone_expression(const Prepared& prepared);
    std::unique_ptr<ExecContext> expression_context();

    /// See RoutineCalls::call_one().
    Result<Value> call(const Routine& routine, std::span<Value> arguments, Type result);

    /// Runs to the end. `reads_as_caller`: it sees what the calling statement sees, and may not write.
    /// Gives the rows returned or changed. `rows`: tables that it may read by name.
    using RowsByNumber = std::map<std::uint32_t, WithRows*>;
    Result<std::uint64_t> run(Prepared& prepared, const std::vector<Value>& variables,
                              bool reads_as_caller, PushTarget& target,
                              const RowsByNumber* rows = nullptr);
    /// See EvalContext::read_query().
    Result<bool> read(std::string_view sql, std::span<const Oid> columns,
                      const std::function<Status(const Chunk&)>& each);
    /// A statement that is no query; its rows, if it has some, go to `client`.
    Result<std::string> run_other(Prepared& prepared, Variables& names,
                                  const std::vector<Value>& variables, Client& client);
    /// Which arguments of the CALL that has just run take its results, in their order.
    std::vector<std::size_t> call_outputs();
    void set_call_outputs(std::vector<std::size_t> outputs) { call_outputs_ = std::move(outputs); }
    /// A cursor over the query with the values that the variables have now. `name` empty: one of its
    /// own. Gives its name.
    Result<std::string> open(PreparedPtr prepared, std::vector<Value> variables, std::string name,
                             std::optional<bool> scroll, bool is_positioned);
    /// A loop reads it on when the procedure has ended its transaction.
    void keep_beyond_transaction(const std::string& cursor);
    Result<Chunk> fetch(const std::string& cursor, std::uint64_t rows);
    Status close(const std::string& cursor);
    /// FETCH or MOVE, with a direction as SQL has it.
    struct Fetched {
        std::vector<RowTypeField> fields;
        std::optional<std::vector<Value>> row;  // the first
        std::uint64_t count = 0;
    };
    Result<Fetched> move(const std::string& cursor, std::string_view verb,
                         const std::string& direction);

    /// With the casts of the catalog as it is.
    Coercer coercer(ParameterTypes& parameters);
    /// Assignment of PL/pgSQL: as SQL's, and through the text form where that has no way.
    Result<Value> convert(Value value, Type to);
    /// Of an expression on its own, as every statement has one; the session's again afterwards.
    class OwnSnapshot {
      public:
        OwnSnapshot(FunctionSql& sql, bool is_needed);
        ~OwnSnapshot();
        OwnSnapshot(const OwnSnapshot&) = delete;
        OwnSnapshot& operator=(const OwnSnapshot&) = delete;

      private:
        Backend* session_ = nullptr;
        std::optional<Snapshot> before_;
    };

    /// What follows can be undone by itself. Each is left, the innermost first.
    std::size_t begin_subtransaction();
    Status end_subtransaction(std::size_t subtransaction, bool undo);
    /// COMMIT and ROLLBACK of a procedure.
    Status end_transaction(bool commit, bool chain);

  private:
    /// The rows of EXPLAIN and SHOW, which run to their end at once.
    Result<std::uint64_t> push_answer(Prepared& prepared, const std::vector<Value>& variables,
                                      PushTarget& target);
    Status keep_answer(Portal& portal);
    Result<Value> convert_row(const Value& row, Type to);

    Backend& session_;
    RoutineCalls& calls_;
    const CatalogPtr& catalog_;
    std::map<std::pair<Oid, std::pair<Oid, std::int32_t>>, std::shared_ptr<ReadyExpression>>
        conversions_;
    std::vector<std::size_t> call_outputs_;
    std::uint64_t conversions_catalog_ = 0;   // whose casts they use
    std::vector<RoutinePtr> cast_functions_;  // that they call
};

}  // namespace aerolith
