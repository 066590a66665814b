#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/expr_place.h"

// Binds INSERT. The functions for target columns and VALUES rows are shared with MERGE.
namespace aerolith {

class BindContext;
class Scope;

/// The target column list of an INSERT.
struct InsertedColumns {
    /// The target columns. For an array element or subfield, the type is that of the element or field.
    std::vector<ColumnDescriptor> targets;
    ast::List<ast::AssignmentTarget> named;  // the column list as written; empty if omitted
    ast::Overriding overriding;
};

/// Returns the column numbers for the target list `columns`, or those of all live columns if it is empty. Fails with
/// 42703 for an unknown column and with 42701 for a duplicate.
Result<std::vector<std::int16_t>> insert_columns(BindContext& context,
                                                 const RelationDescriptor& table,
                                                 ast::List<ast::AssignmentTarget> columns);
/// Returns the descriptors of the INSERT target columns `numbers`. Where the column list `named` assigns to an array
/// element or subfield, the descriptor has the type of that element or field.
Result<std::vector<ColumnDescriptor>> insert_targets(BindContext& context,
                                                     const RelationDescriptor& table,
                                                     const std::vector<std::int16_t>& numbers,
                                                     ast::List<ast::AssignmentTarget> named);
/// Binds one row of VALUES and coerces each value to its target column in `to`.
Result<std::vector<ExprPtr>> bind_inserted_row(BindContext& context, ast::ExprList written,
                                               const InsertedColumns& to, const Scope& scope,
                                               ExprPlace place);
/// Returns whether the source of an INSERT is VALUES without any other clause.
bool is_plain_values(const ast::SelectStatement& source);
Result<BoundStatement> bind_insert(BindContext& context, const ast::InsertStatement& statement);

/// Returns `whole` with the element or subfield `part` set to `value`. `whole` is null for the first part of `column`.
/// `later` has the columns of the following targets: a domain is checked once its last part is assigned.
Result<ExprPtr> insert_part(BindContext& context, ExprPtr whole, const ColumnDescriptor& column,
                            const ast::AssignmentTarget& part, ExprPtr value,
                            std::span<const std::int16_t> later);

}  // namespace aerolith
