#pragma once

#include <map>

#include "executor/statements/table_builder.h"

namespace aerolith {

/// LIKE in CREATE TABLE: the columns of another relation, and what INCLUDING names of its defaults,
/// identities, checks, indexes and comments. Stored SQL names columns, so it is taken as it is.
class TableLike {
  public:
    /// Locks the model. `table` and `context` outlive the result.
    static Result<TableLike> find(const ast::TableElement& element, RelationDescriptor& table,
                                  StatementContext& context);

    Status add_columns(TableBuilder& builder);
    /// Checks, keys and other indexes, once the table has those that are written out.
    Status add_constraints(TableBuilder& builder);
    /// One index, with its constraint, for a table that has the model's columns.
    static Result<IndexDescriptor*> copy_index(const RelationPtr& model,
                                               const IndexDescriptor& index,
                                               RelationDescriptor& table,
                                               StatementContext& context);

  private:
    TableLike(RelationPtr model, std::uint16_t options, RelationDescriptor& table,
              StatementContext& context)
        : model_(std::move(model)), options_(options), table_(table), context_(context) {}

    bool includes(ast::LikeOption option) const { return options_ & option; }
    Result<ConstraintDescriptor> copy_of(const ConstraintDescriptor& constraint);
    Status add_index(IndexDescriptor index, TableBuilder& builder);

    RelationPtr model_;
    std::uint16_t options_;
    RelationDescriptor& table_;
    StatementContext& context_;
    std::map<std::int16_t, std::int16_t> numbers_{
        {0, 0}};  // of columns: the model's to the table's
};

}  // namespace aerolith
