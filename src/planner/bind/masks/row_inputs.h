#pragma once

#include "catalog/column_masks.h"
#include "planner/bind/bind_environment.h"

namespace aerolith {

/// Finds the columns that the expressions and keys of a table read. Unlike own_columns(), it follows whole-row
/// references, and adds the columns from which a generated column is computed. Results are attnums and may repeat.
class RowInputs {
  public:
    using Columns = std::vector<std::int16_t>;

    RowInputs(const RelationDescriptor& table, const BindEnvironment& environment)
        : table_(table), environment_(environment) {}

    Columns of(const Columns& columns) const;
    /// `tree` may be null. An expression that cannot be bound counts as reading every column.
    Columns of(const StoredTree& tree) const { return tree ? of(*tree) : Columns(); }
    Columns of(const BoundTree& tree) const;
    Columns of(const std::vector<IndexColumn>& key) const;
    /// Returns the inputs of the key and of the predicate.
    Columns of(const IndexDescriptor& index) const;

  private:
    const RelationDescriptor& table_;
    const BindEnvironment& environment_;
};

/// Fails with 42P17 if one of `masks` decides where the rows of `table` are stored, because it is in the primary key,
/// the partition key or the index of CLUSTER. The order and the partition of the rows would reveal its values.
Status check_masked_placement(const RelationDescriptor& table, const MaskedColumns& masks,
                              const BindEnvironment& environment);

}  // namespace aerolith
