#pragma once

#include <span>
#include <string_view>

#include "functions/function.h"

namespace aerolith {

/// Looks up built-in functions, aggregates, operators and casts by name or by PostgreSQL OID. Built on first use from
/// all_families(); immutable and thread-safe afterwards.
/// Lookups by name return all overloads. Lookups that return a pointer return nullptr if nothing matches.
class Registry {
  public:
    static const Registry& instance();

    std::span<const ScalarFunction* const> scalars(std::string_view name) const;
    std::span<const AggregateFunction* const> aggregates(std::string_view name) const;
    std::span<const SetFunction* const> sets(std::string_view name) const;
    std::span<const WindowFunction* const> windows(std::string_view name) const;
    std::span<const OperatorSpec* const> operators(std::string_view name) const;
    const ScalarFunction* scalar(Oid oid) const;
    const AggregateFunction* aggregate(Oid oid) const;
    const SetFunction* set(Oid oid) const;
    /// Returns the comma-separated argument names of a function, or an empty string if its arguments are unnamed.
    std::string_view argument_names(Oid function) const;
    const OperatorSpec* find_operator(Oid oid) const;
    /// Returns the operator with exactly these operand types, or nullptr.
    const OperatorSpec* find_operator(std::string_view name, Oid left, Oid right) const;
    const CastSpec* find_cast(Oid source, Oid target) const;

    std::span<const ScalarFunction> all_scalars() const;
    std::span<const AggregateFunction> all_aggregates() const;
    std::span<const SetFunction> all_sets() const;
    std::span<const WindowFunction> all_windows() const;
    std::span<const OperatorSpec> all_operators() const;
    std::span<const CastSpec> all_casts() const;

  private:
    Registry();
    struct Tables;
    const Tables* tables_;
};

}  // namespace aerolith
