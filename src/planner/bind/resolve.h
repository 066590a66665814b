#pragma once

#include <string_view>

#include "catalog/catalog.h"
#include "parser/ast/node.h"
#include "planner/bind/coerce.h"

namespace aerolith {

enum class CallKind : std::uint8_t { kScalar, kAggregate, kSet, kWindow };

/// A call matched to a function of any kind, with the type each argument is to be converted to.
struct ResolvedCall {
    CallKind kind = CallKind::kScalar;
    const ScalarFunction* scalar = nullptr;
    const AggregateFunction* aggregate = nullptr;
    const SetFunction* set = nullptr;
    const WindowFunction* window = nullptr;
    std::vector<Oid> argument_types;
    Oid result = kInvalidOid;
    /// Trailing arguments from this one on are VARIADIC elements to gather into an array; -1: none.
    int variadic_from = -1;
    Oid variadic_element = kInvalidOid;

    Oid oid() const {
        if (scalar) return scalar->spec->oid;
        if (aggregate) return aggregate->spec->oid;
        return set ? set->spec->oid : window->spec->oid;
    }
};

/// Where functions and operators that somebody has made are looked for.
struct RoutineScope {
    const Catalog& catalog;
    std::span<const Oid> search_path;

    /// Those called so; `schema` empty: in the order of the search path.
    std::vector<RoutinePtr> named(std::string_view schema, std::string_view name) const;
    /// Likewise, without those that one of an earlier schema hides. Built-in ones are among them.
    std::vector<const OperatorSpec*> operators(std::string_view schema,
                                               std::string_view name) const;
};

/// `name` as written, for messages. Fails with 42883 or 42725 in PostgreSQL's words. `routines`:
/// null where only built-in functions are meant.
Result<ResolvedCall> resolve_function(std::string_view schema, std::string_view name,
                                      std::span<const ExprPtr> arguments, bool variadic_call,
                                      const Coercer& coercer, int location,
                                      const RoutineScope* routines = nullptr);

/// "s.+" or "+": a name as the functions below take it.
std::string operator_text(const ast::ObjectName& name);

/// Whether the query has the operator in it, or a construct that compares by it: CASE, NULLIF,
/// BETWEEN and so on. These have no place to say a schema, so for the type of an extension they
/// also search the schema of that type. A dump, which has an empty search path, then keeps its meaning.
enum class OperatorUse : std::uint8_t { kWritten, kImplied };

/// left may be null for a prefix operator. In a tree that is run an operator of the catalog is but a
/// call of its function.
Result<ResolvedScalar> resolve_operator(std::string_view name, Oid left, Oid right,
                                        const Coercer& coercer, int location,
                                        OperatorUse use = OperatorUse::kImplied);

/// The call of an operator with its arguments converted.
Result<ExprPtr> make_operator(std::string_view name, ExprPtr left, ExprPtr right,
                              const Coercer& coercer, int location,
                              OperatorUse use = OperatorUse::kImplied);

/// The type of a set function's column in a call.
Type set_column_type(Oid declared, const Signature& function,
                     const std::vector<ExprPtr>& arguments);

}  // namespace aerolith
