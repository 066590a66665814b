#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "catalog/authority.h"
#include "common/result.h"
#include "functions/function.h"
#include "parser/ast/expressions.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Tracks the types of a statement's parameters. A parameter of unknown type takes the type that it is first coerced
/// to.
class ParameterTypes {
  public:
    explicit ParameterTypes(std::vector<Oid> given = {}, bool may_grow = true)
        : types_(std::move(given)), may_grow_(may_grow) {}
    /// Returns the type of the parameter with 0-based `index`, or kUnknown if it is not yet determined. Fails with
    /// 42P02 if the index is beyond the given types and the list may not grow.
    Result<Oid> type_of(std::uint32_t index, int location);
    /// Returns whether the parameter values come from a client, and so have not been checked against domain
    /// constraints.
    bool are_client_supplied() const { return may_grow_; }
    /// Returns `arguments` without the parameters of type void, which JDBC sends as placeholders for OUT parameters.
    std::vector<ast::FunctionArgument> without_void(
        ast::List<ast::FunctionArgument> arguments) const;
    /// Records `type` for a parameter. Fails with 42P08 if the parameter already has a different type.
    Status deduce(std::uint32_t index, Oid type, int location);
    /// Returns the final types. Fails with 42P18 on the first parameter whose type is undetermined.
    Result<std::vector<Oid>> finish() const;

  private:
    std::vector<Oid> types_;
    bool may_grow_;
};

class Symbols;

/// The context for looking up user-defined casts and operators in addition to the built-in ones.
struct CatalogScope {
    const Catalog& catalog;
    const std::vector<Oid>& search_path;
    /// Called for each function that an expression will call. Keeps the function alive as long as the expression, and
    /// returns an error if the call is not permitted.
    std::function<Status(const ScalarFunction&)> use;
    /// Records or replays the names of a stored definition; null outside the binder
    Symbols* symbols = nullptr;
    /// The table that CREATE TABLE is defining, if any
    const RelationDescriptor* new_table = nullptr;
};

/// Returns whether one type is a string type and the other is json or jsonb. A cast WITHOUT FUNCTION between them
/// converts through text, so that it cannot produce an invalid document.
bool is_json_string_cast(Oid from, Oid to);

/// Returns a callback for CatalogScope::use, for conversions outside the binder. It appends each user-defined function
/// to `routines`, to keep it alive, and checks that `role` may execute the function.
inline auto make_routine_retainer(std::vector<RoutinePtr>& routines, AccessChecker authority,
                                  Oid role) {
    return [&routines, authority, role](const ScalarFunction& function) {
        if (function.routine) routines.push_back(function.routine->shared_from_this());
        return authority.require(role, AclKind::kFunction, function.spec->oid);
    };
}

/// Implements PostgreSQL's type conversion rules (PostgreSQL manual, chapter 10).
class Coercer {
  public:
    Coercer(EvalContext& eval, ParameterTypes& parameters, CatalogScope scope)
        : eval_(eval), parameters_(parameters), scope_(std::move(scope)) {}

    const CatalogScope& scope() const { return scope_; }
    /// Returns the function that implements a cast or operator, after passing it to CatalogScope::use. Fails with 42883
    /// if it does not exist.
    Result<const ScalarFunction*> use_function(Oid function) const;

    /// Returns whether a value of type `from` can be coerced to `to` in `context`.
    bool can_coerce(Oid from, Oid to, CastContext context) const;
    /// Coerces `expr` to `to`. Fails with 42846 if `context` allows no such cast. Callers that want a more specific
    /// message, such as assignments, check can_coerce() first.
    Result<ExprPtr> coerce(ExprPtr expr, Type to, CastContext context, int location = -1) const;
    /// Implicitly coerces a function or operator argument. Overload resolution must have established that the coercion
    /// is possible.
    Result<ExprPtr> coerce_argument(ExprPtr expr, Oid to) const;
    /// Coerces the argument of `construct` (WHERE, HAVING, ...) to boolean. Fails with 42804, for example "argument of
    /// WHERE must be type boolean, not type integer".
    Result<ExprPtr> coerce_to_boolean(ExprPtr expr, std::string_view construct) const {
        return coerce_clause(std::move(expr), type_oid::kBool, construct);
    }
    /// Like coerce_to_boolean(), for the type `to`.
    Result<ExprPtr> coerce_clause(ExprPtr expr, Oid to, std::string_view construct) const;
    /// Returns the common type of `exprs` for UNION, CASE, VALUES, ARRAY, COALESCE and similar constructs. Fails with
    /// 42804, naming `context`, if the types cannot be matched.
    /// REQUIRES: `exprs` is not empty.
    Result<Oid> common_type(std::span<const Expr* const> exprs, std::string_view context) const;
    Result<ExprPtr> coerce_to_common(ExprPtr expr, Oid type, std::string_view context) const;
    /// Coerces a literal or parameter of unknown type to text. Returns other expressions unchanged.
    Result<ExprPtr> resolve_unknown(ExprPtr expr) const;
    /// Coerces a literal of unknown type to text. Leaves a parameter unknown, so that another use can determine its
    /// type.
    Result<ExprPtr> resolve_unknown_literal(ExprPtr expr) const;
    /// Applies the type modifier of `to`, for example by truncating or padding, unless `expr` already has it.
    Result<ExprPtr> apply_typmod(ExprPtr expr, Type to, bool is_explicit) const;
    /// Stops folding casts of constants, so that the tree can be deparsed as written.
    void keep_form() { keep_form_ = true; }
    bool keeps_form() const { return keep_form_; }

  private:
    Result<ExprPtr> coerce_row(ExprPtr row, Type to, CastContext context) const;
    Result<ExprPtr> coerce_unknown_constant(ExprPtr expr, Type to) const;
    Result<Value> read_literal(std::string_view text, Type type) const;
    /// Resolves a regclass literal. Returns nullopt if the name must be looked up at execution time.
    Result<std::optional<Value>> read_relation_literal(std::string_view text) const;

    EvalContext& eval_;
    ParameterTypes& parameters_;
    CatalogScope scope_;
    bool keep_form_ = false;
};

/// Returns whether a value of type `from` can be used as type `to` without any conversion.
bool is_binary_coercible(Oid from, Oid to, const Catalog& catalog);
/// Returns whether an operator class or support function for the possibly polymorphic type `declared` can read values of
/// `type` without converting them.
bool is_class_operand(Oid type, Oid declared, const Catalog& catalog);
bool is_string_type(Oid oid);
/// The result of resolving a function or operator call.
struct ResolvedScalar {
    const ScalarFunction* function = nullptr;
    const OperatorSpec* op = nullptr;
    std::vector<Oid> argument_types;  // polymorphic types resolved; one per actual argument
    Oid result = kInvalidOid;
};

/// A candidate for overload resolution. `index` identifies it in the caller's own list.
struct CandidateSignature {
    std::vector<Oid> arguments;
    std::size_t index = 0;
};

/// Narrows down overloads like PostgreSQL's func_select_candidate(). Every candidate must have as many arguments as
/// `arguments`. An empty result means no match; more than one means that the call is ambiguous.
std::vector<CandidateSignature> select_candidates(std::vector<CandidateSignature> candidates,
                                                  std::span<const Oid> arguments,
                                                  const Coercer& coercer);

/// Wraps `value` in a domain constraint check if its type is a domain or contains one. Use it for values that came from
/// an input function and have not been checked yet.
ExprPtr with_domain_checks(ExprPtr value);

/// Returns the concrete type of the result or output column type `declared` in a call whose declared argument types are
/// `parameters` and whose actual types are `actual`. Returns `declared` itself if it is not polymorphic or cannot be
/// resolved.
Oid resolved_polymorphic_type(Oid declared, std::span<const Oid> parameters,
                              std::span<const Oid> actual);
/// Replaces the polymorphic types in `declared` and `result` with the concrete types that `actual` implies. Returns
/// false if the actual types are inconsistent or do not determine them.
bool resolve_polymorphic(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual);

}  // namespace aerolith
