#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "executor/triggers/trigger_call.h"
#include "session/routines/function_sql.h"
#include "session/routines/plpgsql/program.h"

namespace aerolith {

struct DdlEvent;

/// Calls of the functions that a session's statements make; keeps what it has compiled.
class RoutineCalls {
  public:
    /// `catalog`: see FunctionSql.
    RoutineCalls(Backend& session, const CatalogPtr& catalog)
        : session_(session), sql_(session, *this, catalog) {}

    /// See EvalContext::call_routine() and open_routine().
    Status call(const Routine& routine, std::span<const Vector> arguments, std::size_t count,
                Vector& out);
    Result<std::unique_ptr<SetSource>> open(const Routine& routine,
                                            std::span<const Value> arguments);
    /// For one row, whose values it takes away.
    Result<Value> call_one(const Routine& routine, std::span<Value> arguments, Type result);
    /// CALL: gives the values of the procedure's outputs.
    Result<std::vector<Value>> call_procedure(const Routine& routine, std::vector<Value> arguments);
    /// DO
    Status run_block(std::string_view language, std::string_view body);
    /// The trigger's function, if its WHEN holds: gives the row that it wants in the place of the new
    /// one.
    Result<TriggerOutcome> fire(const TriggerCall& call);
    /// See InternalQueries::fire_quietly().
    Chunk fire_quietly(const TriggerCall& call, const Chunk* before, const Chunk& after);
    /// The function of an event trigger.
    Status fire(const Routine& routine, const DdlEvent& event);
    /// The innermost that is being fired; null: none.
    const DdlEvent* event() const { return event_; }
    /// Reads the body, as CREATE FUNCTION does before it takes it.
    Status check(const FunctionDescriptor& function);
    /// See EvalContext::check_domain().
    /// `outermost`: the domain over this one, which messages name.
    Status check_domain(Oid domain, const Vector& values, std::size_t count,
                        Oid outermost = kInvalidOid);
    /// How many triggers run, one within the other.
    int trigger_depth() const { return trigger_depth_; }
    bool is_running() const { return depth_ > 0; }
    FunctionSql& sql() { return sql_; }

  private:
    using ProgramPtr = std::shared_ptr<plpgsql::Program>;
    struct Compiled {
        FunctionDescriptor source;
        std::uint64_t catalog = 0;  // its variables have the types of that one
        ProgramPtr program;
    };
    struct Domain {
        std::uint64_t catalog = 0;
        TypePtr type;
        std::vector<std::pair<std::string, FunctionSql::Condition>> checks;
    };
    class Caller;
    class DefinedRows;

    using ArgumentTypes = boost::container::small_vector<Oid, 4>;

    Result<ProgramPtr> program_of(const Routine& routine, std::span<const Value> arguments);
    Result<ProgramPtr> trigger_program(const Routine& routine, const RelationDescriptor& table);
    Status run(plpgsql::Program& program, const Routine& routine, plpgsql::Activation& function);
    Status give_arguments(plpgsql::Activation& function, std::span<Value> arguments);
    Result<Value> result_of(plpgsql::Activation& function, Type wanted);
    Result<std::unique_ptr<SetSource>> rows_of(const Routine& routine, std::vector<Value> arguments,
                                               std::vector<RowTypeField> fields);
    Status add_one(const Value& row, class ReturnedRows& rows);
    Result<Domain*> domain(Oid oid);
    Status check_parts(const TypeInfo& type, const Vector& values, std::size_t count);
    Status begin_trigger(const TriggerCall& call, plpgsql::Activation& function);
    void set_trigger_facts(const TriggerCall& call, plpgsql::Activation& function);
    /// WHEN
    Result<bool> holds(const TriggerCall& call);
    Result<bool> holds(const TriggerCall& call, const Chunk* before, const Chunk& after,
                       std::size_t row);

    Backend& session_;
    FunctionSql sql_;
    std::map<std::pair<Oid, ArgumentTypes>, Compiled> compiled_;
    RoutinePtr called_last_;                                       // spares the look-up,
    const decltype(compiled_)::value_type* found_last_ = nullptr;  // and the comparison
    unsigned calls_ = 0;
    std::map<Oid, Domain> domains_;
    struct Condition {
        std::uint64_t catalog = 0;
        Oid role = kInvalidOid;
        FunctionSql::Condition when;
    };
    std::map<Oid, Condition> conditions_;  // of triggers
    int trigger_depth_ = 0;
    const DdlEvent* event_ = nullptr;
    int depth_ = 0;
    bool may_end_transaction_ = false;
};

}  // namespace aerolith
