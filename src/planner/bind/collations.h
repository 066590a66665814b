#pragma once

#include <map>

#include "catalog/key_forms.h"
#include "planner/bind/collation/keys.h"
#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// Returns the expression `value COLLATE collation`.
ExprPtr with_collation(ExprPtr value, const Collation& collation);

/// Derives the collation of each expression, and rewrites every comparison, sort and grouping that the collation affects
/// to operate on collation keys (functions/text/collation_key.h). The planner and the executor therefore only compare
/// bytes. They never see an equality of the strings themselves under a nondeterministic collation, so they cannot draw
/// wrong conclusions from one.
///
/// A stored expression is rewritten when it is bound, and is visited again as a part of the statement. Expr::is_collated
/// makes the second visit harmless.
class Collations {
  public:
    explicit Collations(BindContext& context);

    /// Returns whether anything bound so far can have a collation that differs from comparing bytes. If not, apply()
    /// does nothing.
    static bool are_needed(const BindContext& context);

    /// Records the collations of the `columns` of `table`. Call it before apply() on expressions that read them.
    void learn(const RelationDescriptor& table, const std::vector<ScanColumn>& columns);
    /// Derives collations and rewrites the plan. Fails with 42P21 if collations conflict, with 42P22 if a required
    /// collation is indeterminate, and with 0A000 if an operation does not support a nondeterministic collation.
    Status apply(LogicalPtr& plan);
    Status apply(ExprPtr& expr);
    /// Rewrites the arguments of CALL, and makes the procedure's parameters inherit their collation.
    Status apply(RoutinePtr& procedure, std::vector<ExprPtr>& arguments);
    /// Returns the ColumnDescriptor::collation for a result column of the plan that apply() has rewritten.
    std::string name_of(ColumnId column, Type type) const;
    /// Returns the rules by which queries compare `key`.
    Result<KeyRules> key_rules(ExprPtr key);

  private:
    using Derived = DerivedCollation;

    // Expressions: collations.cpp
    Result<Derived> derive(ExprPtr& expr);
    Result<Derived> derive_new(ExprPtr& expr);
    Result<std::vector<Derived>> derive_each(std::span<ExprPtr> exprs);
    Result<Derived> derive_let(Expr& let);
    Result<Derived> derive_subquery(Expr& expr);
    Result<Derived> derive_operation(ExprPtr& expr);
    Result<Derived> combined(std::span<const Derived> operands, int location) const;
    Derived of_column(ColumnId column, Oid type) const;
    Derived of_parameter(const Expr& parameter) const;
    Status replace_collation_for(ExprPtr& call, const Derived& argument) const;

    // Operators: collation/operators.cpp
    Status rewrite_plan(LogicalPtr& plan);
    Status rewrite_operator(LogicalPtr& plan);
    Result<bool> use_key(ExprPtr& key, KeyUse use);
    Status order_by(std::vector<SortKey>& keys, KeyUse use);
    Status name_column(ColumnId column, ExprPtr& value);
    Status rewrite_call(SetFunctionItem& item);
    Status rewrite_values(LogicalValues& values);
    Status rewrite_aggregate(LogicalPtr& plan);
    Status rewrite_window(LogicalWindow& op);
    Status rewrite_set_operation(LogicalPtr& plan);
    Status rewrite_recursive(LogicalRecursive& op);
    Status rewrite_change(LogicalModify& change);
    Status rewrite_expressions(LogicalOp& op);
    Result<Derived> unite(const std::vector<std::vector<ColumnId>>& inputs, std::size_t position,
                          Oid type) const;

    BindContext& context_;
    const CollationKeys keys_;
    std::map<ColumnId, Derived> columns_;  // a missing column has the collation of its type
    std::map<std::uint32_t, std::vector<ColumnId>> ctes_;
    // The collation of each value of the innermost ExprKind::kLet
    std::vector<Derived> let_values_;
    // Result columns of min() and max() that hold collation keys instead of strings
    std::set<ColumnId> keyed_;
};

}  // namespace aerolith
