#pragma once

#include <map>

#include "ddl/tables/table_builder.h"

namespace aerolith {

/// Implements LIKE in CREATE TABLE: copies the columns of a source relation (the model), and the defaults, identities,
/// checks, indexes and comments that INCLUDING selects.
class TableLike {
  public:
    /// Looks up and locks the source relation. `table` and `context` must outlive the result.
    static Result<TableLike> find(const ast::TableElement& element, RelationDescriptor& table,
                                  StatementContext& context);

    Status add_columns(TableBuilder& builder);
    /// Copies checks, keys and other indexes. Call it after adding the table's explicit constraints.
    Status add_constraints(TableBuilder& builder);
    /// Copies statistics objects. Call it after storing the table.
    Status add_statistics();
    /// Copies one index of the source table `model`, with its constraint, to `table`, which must have the columns of
    /// `model`. Returns the copy.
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
        {0, 0}};  // maps the model's column numbers to the table's
};

}  // namespace aerolith
