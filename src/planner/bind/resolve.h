#pragma once

#include <string_view>

#include "catalog/catalog.h"
#include "parser/ast/node.h"
#include "planner/bind/coerce.h"

namespace aerolith {

enum class CallKind : std::uint8_t { kScalar, kAggregate, kSet, kWindow };

/// The function that a call resolved to, and the type to which each argument must be coerced.
struct ResolvedCall {
    CallKind kind = CallKind::kScalar;
    const ScalarFunction* scalar = nullptr;
    const AggregateFunction* aggregate = nullptr;
    const SetFunction* set = nullptr;
    const WindowFunction* window = nullptr;
    std::vector<Oid> argument_types;
    Oid result = kInvalidOid;
    /// Index of the first trailing argument to collect into the VARIADIC array; -1 if none.
    int variadic_from = -1;
    Oid variadic_element = kInvalidOid;
    /// In named notation, the name (empty if positional) and the parameter's position for each argument as written.
    /// Both are empty in positional notation.
    std::vector<std::string_view> names;
    std::vector<std::size_t> positions;
    /// True if a polymorphic parameter is omitted. `argument_types` are then the actual types, and convert_arguments()
    /// completes the resolution with the types of the defaults.
    bool has_polymorphic_default = false;

    /// Returns the position of the parameter that receives the written `argument`.
    std::size_t position_of(std::size_t argument) const {
        return positions.empty() ? argument : positions[argument];
    }
    /// Returns null unless the call is of a user-defined function or procedure.
    const Routine* routine() const {
        return scalar ? scalar->routine : set ? set->routine : nullptr;
    }

    Oid oid() const {
        if (scalar) return scalar->spec->oid;
        if (aggregate) return aggregate->spec->oid;
        return set ? set->spec->oid : window->spec->oid;
    }
};

/// Looks up user-defined functions and operators.
struct RoutineScope {
    const Catalog& catalog;
    std::span<const Oid> search_path;
    std::string_view noun = "function";  ///< for the errors of resolve_function()

    /// Returns the routines named `name` in `schema`. If `schema` is empty, searches the search path in order and omits
    /// routines hidden by an earlier schema.
    std::vector<RoutinePtr> named(std::string_view schema, std::string_view name) const;
    /// Returns whether an unqualified call finds `routine`, if its arguments are already coerced and have `types`. For
    /// `names`, see resolve_function().
    bool finds(const Routine& routine, const std::vector<Oid>& types,
               std::span<const std::string_view> names, bool variadic_call) const;
    /// Returns the user-defined and built-in operators named `name` in `schema`, or on the search path if `schema` is
    /// empty.
    std::vector<const OperatorSpec*> operators(std::string_view schema,
                                               std::string_view name) const;
};

/// Resolves a function call (PostgreSQL manual, 10.3). `name` is the name as written and also appears in messages.
/// Fails with 42883 if no function matches and with 42725 if the call is ambiguous. If `routines` is null, only
/// built-in functions are considered. In named notation, `names` has an entry for each argument, which is empty
/// for a positional one.
Result<ResolvedCall> resolve_function(std::string_view schema, std::string_view name,
                                      std::span<const ExprPtr> arguments, bool variadic_call,
                                      const Coercer& coercer, int location,
                                      const RoutineScope* routines = nullptr,
                                      std::span<const std::string_view> names = {});

/// Formats an operator name as "schema.+" or "+", the form that resolve_operator() and make_operator() expect.
std::string operator_text(const ast::ObjectName& name);

/// Whether the query names the operator explicitly, or implies it through a construct such as CASE, NULLIF or BETWEEN.
/// Those constructs cannot schema-qualify the operator, so for an extension type they also search that type's schema.
/// This preserves the meaning of a dump, which is restored with an empty search path.
enum class OperatorUse : std::uint8_t {
    kWritten,
    kImplied,
    kStandalone,  ///< written without ANY or ALL, so the operator may return a set
};

/// Resolves an operator (PostgreSQL manual, 10.2). `left` is kInvalidOid for a prefix operator. Fails with 42883 if no
/// operator matches and with 42725 if the choice is ambiguous. In a tree bound for execution, a user-defined operator
/// becomes a plain call of its function. If the operator returns a set, the result has `op` but no `function`.
Result<ResolvedScalar> resolve_operator(std::string_view name, Oid left, Oid right,
                                        const Coercer& coercer, int location,
                                        OperatorUse use = OperatorUse::kImplied);

/// Resolves an operator and returns its call with the operands coerced. `left` is null for a prefix operator.
Result<ExprPtr> make_operator(std::string_view name, ExprPtr left, ExprPtr right,
                              const Coercer& coercer, int location,
                              OperatorUse use = OperatorUse::kImplied);

/// Returns the concrete type of a set-returning function's output column, declared as `declared`, in a call with
/// `arguments`.
Type set_column_type(Oid declared, const Signature& function,
                     const std::vector<ExprPtr>& arguments);

}  // namespace aerolith
