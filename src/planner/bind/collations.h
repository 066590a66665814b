#pragma once

#include <map>

#include "parser/ast/node.h"
#include "planner/logical/operators.h"
#include "types/text/collation.h"

namespace aerolith {

/// The collation that COLLATE names for a value of the type. 42704: there is none; 42804: the type has none.
Result<const Collation*> collation_named(const ast::ObjectName& name, Type type, int location);
/// value COLLATE name
ExprPtr with_collation(ExprPtr value, const Collation& collation);

/// Finds out which collation each expression has (PostgreSQL manual, 24.2.1), and lets whatever orders
/// texts of a language order their sort keys instead. So the planner, indexes and the executor know the
/// order of bytes only.
class Collations {
  public:
    /// Columns of a table, before what reads them.
    void learn(const RelationDescriptor& table, const std::vector<ScanColumn>& columns);
    /// 42P21, 42P22: collations meet that do not go together.
    Status apply(LogicalOp& plan);
    Status apply(ExprPtr& expr);
    /// Of a column that has been seen; empty: the default.
    std::string name_of(ColumnId column) const;

  private:
    struct Derived {
        const Collation* collation = nullptr;  // null: the default
        bool is_explicit = false;
        bool is_undecided = false;  // columns of different ones have met
    };

    Result<Derived> derive(ExprPtr& expr);
    static Status combine(Derived& all, const Derived& more, int location);
    /// Replaces texts by their keys; false: the order of their bytes is theirs.
    static Result<bool> use_keys(std::span<ExprPtr> values, const Derived& derived);
    Status order_by(std::vector<SortKey>& keys);
    Status name_column(ColumnId column, ExprPtr& value);
    Result<Derived> derive_let(Expr& let);
    Status apply(SetFunctionItem& item);
    Status apply_to_change(LogicalModify& change);
    Status apply_to_expressions(LogicalOp& op);
    void unite(const std::vector<OutputColumn>& columns, const std::vector<ColumnId>& inputs);

    std::map<ColumnId, Derived> columns_;
    std::map<std::uint32_t, std::vector<ColumnId>> ctes_;
    std::vector<Derived> let_values_;  // of the innermost kLet
    std::set<ColumnId> keyed_;         // min and max, which yield keys
};

}  // namespace aerolith
