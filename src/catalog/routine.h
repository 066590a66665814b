#pragma once

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "catalog/function_descriptor.h"
#include "functions/function.h"

namespace aerolith {

/// A function of the catalog in the forms that the built-in ones have, so that resolving, planning
/// and evaluating a call make no difference between them. Stays where it is: the forms point to it
/// and into its descriptor.
struct Routine : std::enable_shared_from_this<Routine> {
    explicit Routine(FunctionDescriptor made);
    Routine(const Routine&) = delete;
    Routine& operator=(const Routine&) = delete;

    bool is_procedure() const { return descriptor.kind == 'p'; }
    /// Whether calls have the columns of its rows: it has several outputs, or one that is a row.
    bool returns_columns() const { return !columns.empty(); }

    const FunctionDescriptor descriptor;
    FunctionSpec spec;
    ScalarFunction scalar;
    std::vector<std::pair<std::string_view, Oid>> columns;
    SetFunctionSpec set_spec;
    SetFunction set;  // for calls in FROM, and wherever it returns a set
    /// Of an aggregate. The spec has no kernels: see executor/aggregate/own_aggregate.h.
    AggregateSpec aggregate_spec;
    AggregateFunction aggregate;

  private:
    std::vector<FunctionParameter> outputs_;  // all with names
};

using RoutinePtr = std::shared_ptr<const Routine>;

}  // namespace aerolith
