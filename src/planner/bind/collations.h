#pragma once

#include <map>

#include "catalog/catalog.h"
#include "planner/logical/operators.h"
#include "types/text/collation.h"

namespace aerolith {

/// Returns whether values of `type` can be sorted by the rules of a locale.
bool supports_locales(Type type);
/// Returns the expression `value COLLATE collation`.
ExprPtr with_collation(ExprPtr value, const Collation& collation);

/// Derives the collation of each expression (PostgreSQL manual, 24.2.1) and rewrites comparisons and sorts under a
/// locale collation to operate on sort keys. As a result, the planner, indexes and the executor only need bytewise
/// ordering.
class Collations {
  public:
    explicit Collations(const Catalog& catalog) : catalog_(catalog) {}

    /// Records the collations of the `columns` of `table`. Call it before apply() on expressions that read them.
    void learn(const RelationDescriptor& table, const std::vector<ScanColumn>& columns);
    /// Derives collations and rewrites the plan in place. Fails with 42P21 if explicit collations conflict, and with
    /// 42P22 if a required collation is indeterminate.
    Status apply(LogicalOp& plan);
    Status apply(ExprPtr& expr);
    /// Returns the collation name that apply() derived for `column`, or an empty string for the default collation.
    std::string name_of(ColumnId column) const;

  private:
    struct Derived {
        const Collation* collation = nullptr;  // null for the default collation
        bool is_explicit = false;
        bool is_undecided = false;  // true if implicit collations conflict
    };

    Result<Derived> derive(ExprPtr& expr);
    Status combine(Derived& all, const Derived& more, int location) const;
    /// Replaces the strings in `values` with their sort keys. Returns false, changing nothing, if bytewise order is
    /// already correct.
    static Result<bool> use_keys(std::span<ExprPtr> values, const Derived& derived);
    Status order_by(std::vector<SortKey>& keys);
    Status name_column(ColumnId column, ExprPtr& value);
    Result<Derived> derive_let(Expr& let);
    Status apply(SetFunctionItem& item);
    Status apply_to_change(LogicalModify& change);
    Status apply_to_expressions(LogicalOp& op);
    void unite(const std::vector<OutputColumn>& columns, const std::vector<ColumnId>& inputs);

    const Catalog& catalog_;
    std::map<ColumnId, Derived> columns_;
    std::map<std::uint32_t, std::vector<ColumnId>> ctes_;
    // The collation of each value of the innermost ExprKind::kLet
    std::vector<Derived> let_values_;
    // Result columns of min() and max() that hold collation sort keys instead of strings
    std::set<ColumnId> keyed_;
};

}  // namespace aerolith
