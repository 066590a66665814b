#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "common/scoped_value.h"
#include "executor/triggers/trigger_call.h"
#include "plpgsql/program.h"
#include "session/routines/session_sql.h"
#include "session/state/concealment.h"
#include "session/state/session_context.h"

namespace aerolith {

class SessionStatistics;

/// The event for which an event trigger function is called.
struct DdlEvent {
    std::string_view name;  // the event name, such as "sql_drop"
    std::string_view tag;
    const std::vector<std::vector<Value>>& rows;
};

/// Executes the routines, triggers and domain checks of one session, and caches their compiled forms.
class RoutineCalls {
  public:
    struct LaterCalls;

    RoutineCalls(SessionContext& session, SessionTransaction& transaction,
                 SessionStatistics& statistics, SessionFeatures& features, Concealment& concealment,
                 StatementRunner& runner, PortalRunner& cursors)
        : session_(session),
          stack_(session.call_stack()),
          statistics_(statistics),
          features_(features),
          concealment_(concealment),
          runner_(runner),
          sql_(session, *this, transaction, features, runner, cursors) {}

    /// Implements EvalContext::call_routine().
    Status call(const Routine& routine, std::span<const Vector> arguments, std::size_t count,
                Vector& out);
    /// Implements EvalContext::open_routine().
    Result<std::unique_ptr<SetSource>> open(const Routine& routine,
                                            std::span<const Value> arguments);
    /// Calls a function for one row and converts its result to the type `result`. Moves from `arguments`.
    /// `later` has the arguments of the later calls.
    Result<Value> call_one(const Routine& routine, std::span<Value> arguments, Type result,
                           LaterCalls* later = nullptr);
    /// Executes CALL and returns the values of the procedure's output parameters.
    Result<std::vector<Value>> call_procedure(const Routine& routine, std::vector<Value> arguments);
    /// Executes a DO block.
    Status run_block(std::string_view language, std::string_view body);
    /// Calls the trigger's function if its WHEN condition holds. The outcome has the row that replaces the new row.
    Result<TriggerOutcome> fire(const TriggerCall& call);
    /// Fires a BEFORE ROW trigger for a batch of rows. Implements InternalQueries::fire_batched().
    Chunk fire_batched(const TriggerCall& call, const Chunk* before, const Chunk& after);
    /// Calls the function of an event trigger.
    Status fire(const Routine& routine, const DdlEvent& event);
    /// Returns the innermost event whose trigger is running, or nullptr.
    const DdlEvent* event() const { return event_; }
    /// Validates the function's body, as CREATE FUNCTION does.
    Status check(const FunctionDescriptor& function);
    /// Implements EvalContext::check_domain(). For a domain over another domain, `outermost` is the domain that errors
    /// name.
    Status check_domain(Oid domain, const Vector& values, std::size_t count,
                        Oid outermost = kInvalidOid);
    /// Returns the current nesting depth of triggers, for pg_trigger_depth().
    int trigger_depth() const { return trigger_depth_; }
    FunctionSql& sql() { return sql_; }

  private:
    using ProgramPtr = std::shared_ptr<plpgsql::Program>;
    struct Compiled {
        FunctionDescriptor source;
        // The Catalog::number() of the catalog in which the function's types were resolved.
        std::uint64_t catalog = 0;
        ProgramPtr program;
        Concealment::NameScope scope = {};
    };
    struct Domain {
        std::uint64_t catalog = 0;
        TypePtr type;
        std::vector<std::pair<std::string, FunctionSql::Condition>> checks;
        Concealment::NameScope scope = {};
    };
    class Caller;
    class DefinedRows;

    using ArgumentTypes = boost::container::small_vector<Oid, 4>;

    Result<ProgramPtr> program_of(const Routine& routine, std::span<const Value> arguments);
    Result<ProgramPtr> trigger_program(const Routine& routine, const RelationDescriptor& table);
    Status run(plpgsql::Program& program, const Routine& routine, plpgsql::Activation& function);
    Status assign_arguments(plpgsql::Activation& function, std::span<Value> arguments);
    Result<Value> result_of(plpgsql::Activation& function, Type wanted);
    Result<std::unique_ptr<SetSource>> rows_of(const Routine& routine, std::vector<Value> arguments,
                                               std::vector<RowTypeField> fields);
    Status add_one(const Value& row, class ReturnedRows& rows);
    Result<Domain*> domain(Oid oid);
    Status check_parts(const TypeInfo& type, const Vector& values, std::size_t count);
    Status begin_trigger(const TriggerCall& call, plpgsql::Activation& function);
    void set_trigger_variables(const TriggerCall& call, plpgsql::Activation& function);
    /// Evaluates the trigger's WHEN condition. Returns true if it has none.
    Result<bool> holds(const TriggerCall& call);
    Result<bool> evaluate_condition(const TriggerCall& call);
    Result<bool> holds(const TriggerCall& call, const Chunk* before, const Chunk& after,
                       std::size_t row);

    SessionContext& session_;
    CallStack& stack_;
    SessionStatistics& statistics_;
    SessionFeatures& features_;
    Concealment& concealment_;
    StatementRunner& runner_;
    SessionSql sql_;
    // The last part of the key is Concealment::is_silent().
    std::map<std::tuple<Oid, ArgumentTypes, const Collation*, bool>, Compiled> compiled_;
    RoutinePtr called_last_;  // the routine called most recently
    // The entry of `called_last_` in `compiled_`.
    const decltype(compiled_)::value_type* found_last_ = nullptr;
    unsigned calls_ = 0;
    std::map<Oid, Domain> domains_;
    struct Condition {
        std::uint64_t catalog = 0;
        Oid role = kInvalidOid;
        FunctionSql::Condition when;
        Concealment::NameScope scope = {};
    };
    std::map<Oid, Condition> conditions_;  // by trigger OID
    int trigger_depth_ = 0;
    const DdlEvent* event_ = nullptr;
    bool may_end_transaction_ = false;
};

}  // namespace aerolith
