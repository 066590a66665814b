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

/// PostgreSQL's type conversion (manual, chapter 10). Parameters of unknown type take the type they
/// are coerced to: `ParameterTypes` remembers it.
class ParameterTypes {
  public:
    explicit ParameterTypes(std::vector<Oid> given = {}, bool may_grow = true)
        : types_(std::move(given)), may_grow_(may_grow) {}
    /// kUnknown while undetermined; an error when $n is out of the given list.
    Result<Oid> type_of(std::uint32_t index, int location);
    /// Their values come from outside: nobody has checked them.
    bool are_of_client() const { return may_grow_; }
    /// Without the parameters of type void, by which JDBC marks the places of OUT parameters.
    std::vector<ast::FunctionArgument> without_void(
        ast::List<ast::FunctionArgument> arguments) const;
    Status deduce(std::uint32_t index, Oid type, int location);
    /// Fails on the first parameter whose type nothing told (42P18).
    Result<std::vector<Oid>> finish() const;

  private:
    std::vector<Oid> types_;
    bool may_grow_;
};

class Symbols;

/// Where casts and operators are looked for beside the built-in ones.
struct CatalogScope {
    const Catalog& catalog;
    const std::vector<Oid>& search_path;
    /// Of a function that an expression is to call: it has to be kept as long as that, and may be
    /// refused.
    std::function<Status(const ScalarFunction&)> use;
    Symbols* symbols = nullptr;                     ///< null outside the binder
    const RelationDescriptor* new_table = nullptr;  ///< see BindEnvironment
};

/// Returns a CatalogScope::use for conversions outside of a statement's binding.
inline auto keep_in(std::vector<RoutinePtr>& routines, Authority authority, Oid role) {
    return [&routines, authority, role](const ScalarFunction& function) {
        if (function.routine) routines.push_back(function.routine->shared_from_this());
        return authority.require(role, AclKind::kFunction, function.spec->oid);
    };
}

class Coercer {
  public:
    Coercer(EvalContext& eval, ParameterTypes& parameters, CatalogScope scope)
        : eval_(eval), parameters_(parameters), scope_(std::move(scope)) {}

    const CatalogScope& scope() const { return scope_; }
    /// That of a cast or an operator, for a call.
    Result<const ScalarFunction*> use_function(Oid function) const;

    /// Whether a value of type `from` may become `to` in this context, without doing it.
    bool can_coerce(Oid from, Oid to, CastContext context) const;
    /// Converts; `what` words the error where the context is an assignment: see the callers.
    Result<ExprPtr> coerce(ExprPtr expr, Type to, CastContext context, int location = -1) const;
    /// Implicit conversion that is known to be possible (after function resolution).
    Result<ExprPtr> coerce_argument(ExprPtr expr, Oid to) const;
    /// To boolean, for WHERE and its kin: "argument of WHERE must be type boolean, not type
    /// integer".
    Result<ExprPtr> coerce_to_boolean(ExprPtr expr, std::string_view construct) const;
    Result<ExprPtr> coerce_to_bigint(ExprPtr expr, std::string_view construct) const;
    /// UNION, CASE, VALUES, ARRAY, COALESCE ...: the type all of them become.
    Result<Oid> common_type(std::span<const Expr* const> exprs, std::string_view context) const;
    Result<ExprPtr> coerce_to_common(ExprPtr expr, Oid type, std::string_view context) const;
    /// Literals and parameters nobody gave a type become text.
    Result<ExprPtr> resolve_unknown(ExprPtr expr) const;
    /// Literals do; of a parameter somebody else has to say the type.
    Result<ExprPtr> resolve_unknown_literal(ExprPtr expr) const;
    /// Shortens or pads to a modifier when the expression does not have it already.
    Result<ExprPtr> apply_typmod(ExprPtr expr, Type to, bool is_explicit) const;
    /// Casts of constants stay casts: for trees that are printed.
    void keep_form() { keep_form_ = true; }
    bool keeps_form() const { return keep_form_; }

  private:
    Result<ExprPtr> coerce_row(ExprPtr row, Type to, CastContext context) const;
    Result<ExprPtr> coerce_unknown_constant(ExprPtr expr, Type to) const;
    Result<Value> read_literal(std::string_view text, Type type) const;
    /// Returns nullopt if the name is to be looked up when the statement runs.
    Result<std::optional<Value>> read_relation_literal(std::string_view text) const;

    EvalContext& eval_;
    ParameterTypes& parameters_;
    CatalogScope scope_;
    bool keep_form_ = false;
};

/// Whether a value of one type is one of the other as it is.
bool is_binary_coercible(Oid from, Oid to, const Catalog& catalog);
bool is_string_type(Oid oid);
/// What a function or operator call resolved to.
struct ResolvedScalar {
    const ScalarFunction* function = nullptr;
    const OperatorSpec* op = nullptr;
    std::vector<Oid> argument_types;  // after polymorphism, one per actual argument
    Oid result = kInvalidOid;
};

/// One candidate signature in the shape resolution needs; index names the caller's candidate.
struct CandidateSignature {
    std::vector<Oid> arguments;
    std::size_t index = 0;
};

/// PostgreSQL's func_select_candidate over candidates of equal length: none, one, or several left.
std::vector<CandidateSignature> select_candidates(std::vector<CandidateSignature> candidates,
                                                  std::span<const Oid> arguments,
                                                  const Coercer& coercer);

/// A value that was read as one of a domain, or has parts of one, and was not checked for it yet.
ExprPtr with_domain_checks(ExprPtr value);

/// What anyelement and its kin stand for in a call: `declared`, a result's or column's type, by the
/// declared and the actual types of the arguments. Another type itself.
Oid settled_type(Oid declared, std::span<const Oid> parameters, std::span<const Oid> actual);
/// Replaces pseudo types consistently for the actual types; false when they do not fit together.
bool resolve_polymorphic(std::vector<Oid>& declared, Oid& result, std::span<const Oid> actual);

}  // namespace aerolith
