#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"
#include "planner/logical/expr.h"

namespace aerolith {

class BindContext;
class Scope;

namespace ast {
struct FunctionCall;
}

/// The stored expressions that one server-generated statement evaluates. The statement's text contains only a
/// placeholder for each of them, which the binder replaces with the stored tree. SQL printed from the tree would be
/// resolved by name again, and a later function or operator could change its meaning.
class EmbeddedExpressions {
  public:
    /// Returns the placeholder for `tree`, an expression of `table`, over the FROM item `alias`. The columns of that
    /// item are matched with those of `table` by name, and are cast to their types.
    std::string embed(StoredTree tree, RelationPtr table, std::string_view alias);
    /// Like embed(), for the partition constraint of `partition`, which need not be in the catalog. The placeholder is
    /// never NULL, and is true if the constraint covers all rows.
    std::string embed_partition_constraint(RelationPtr partition, std::string_view alias);

    /// Returns a string that identifies the expressions for as long as a copy of this object exists.
    std::string cache_key() const;

    /// Returns the expression that `call` stands for, or null if `call` is not a placeholder.
    Result<ExprPtr> bind(BindContext& context, const ast::FunctionCall& call,
                         const Scope& scope) const;

  private:
    struct Entry {
        StoredTree tree;  // null for the partition constraint
        RelationPtr table;
        std::string alias;
    };
    std::vector<Entry> entries_;
};

}  // namespace aerolith
