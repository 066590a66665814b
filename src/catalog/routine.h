#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "catalog/function_descriptor.h"
#include "functions/function.h"

namespace aerolith {

struct Collation;
struct NativeFunction;  // catalog/native_code.h

/// A user-defined function, procedure or aggregate, with the same spec structs as a built-in one, so that resolving,
/// planning and evaluating a call treat both alike. Not copyable or movable, because the specs point to this object and
/// into its descriptor.
struct Routine : std::enable_shared_from_this<Routine> {
    explicit Routine(FunctionDescriptor made);
    /// Creates a variant that shares the descriptor of `original`.
    Routine(const Routine& original, const Collation& of_arguments);
    Routine(const Routine&) = delete;
    Routine& operator=(const Routine&) = delete;

    bool is_procedure() const { return descriptor.kind == 'p'; }
    /// Returns the routine to call with arguments of a non-default collation. It lives as long as this one. Thread-safe.
    const Routine& with_collation(const Collation& of_arguments) const;

  private:
    const std::shared_ptr<const FunctionDescriptor> shared_descriptor_;

  public:
    const FunctionDescriptor& descriptor = *shared_descriptor_;
    const NativeFunction* native = nullptr;  ///< set for a C++ function of an extension
    const Collation* collation = nullptr;    ///< of the parameters; null for the default collation
    FunctionSpec spec;
    ScalarFunction scalar;
    std::vector<std::pair<std::string_view, Oid>> columns;
    SetFunctionSpec set_spec;
    SetFunction set;  // for calls in FROM and set-returning calls
    /// Set for an aggregate. It has the callbacks and signature text of the native function or the
    /// equivalent_aggregate(), if there is one. Otherwise executor/aggregate/user_aggregate.h evaluates it.
    AggregateSpec aggregate_spec;
    AggregateFunction aggregate;

  private:
    void describe();

    // The output parameters; unnamed ones are named "columnN"
    std::vector<FunctionParameter> outputs_;
    mutable std::mutex mutex_;
    mutable std::map<const Collation*, std::shared_ptr<Routine>> collated_;
};

using RoutinePtr = std::shared_ptr<const Routine>;

/// Returns whether `function` is a routine that only the session can evaluate.
bool is_session_routine(const ScalarFunction& function);

}  // namespace aerolith
