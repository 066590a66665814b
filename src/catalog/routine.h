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

/// The loaded body of a self-contained routine, which any thread of any node can evaluate. Immutable.
class RoutineBody {
  public:
    virtual ~RoutineBody() = default;
    /// Evaluates the routine like a ScalarKernel. Must implement STRICT, and must check the number and the physical
    /// types of the vectors, because a plan from another node can have any.
    virtual Status evaluate(EvalContext& context, std::span<const Vector> arguments,
                            std::size_t count, Vector& out) const = 0;
};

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
    /// Returns whether the routine's language has the kind Language::Kind::kSelfContained.
    bool is_self_contained() const { return scalar.call_body != nullptr; }
    /// Returns whether a call can be part of a parallel or distributed plan, if its volatility allows that.
    bool is_parallel_safe() const;
    /// Returns the body, which is loaded at the first call and lives as long as this routine. Thread-safe.
    /// REQUIRES: is_self_contained().
    Result<const RoutineBody*> loaded_body() const;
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
    mutable std::shared_ptr<const RoutineBody> loaded_body_;
};

using RoutinePtr = std::shared_ptr<const Routine>;

/// Returns whether `function` is a routine that only the session can evaluate.
bool is_session_routine(const ScalarFunction& function);

}  // namespace aerolith
