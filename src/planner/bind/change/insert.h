#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/expr_place.h"

/// INSERT, and its rows of values, which MERGE has too.
namespace aerolith {

class BindContext;
class Scope;

struct InsertedColumns {
    /// With the type of the part that is given, where it is one.
    std::vector<ColumnDescriptor> targets;
    ast::List<ast::AssignmentTarget> named;  // as written, if they are
    ast::Overriding overriding;
};

Result<std::vector<std::int16_t>> insert_columns(BindContext& context,
                                                 const RelationDescriptor& table,
                                                 ast::List<ast::AssignmentTarget> columns);
Result<std::vector<ColumnDescriptor>> insert_targets(BindContext& context,
                                                     const RelationDescriptor& table,
                                                     const std::vector<std::int16_t>& numbers,
                                                     ast::List<ast::AssignmentTarget> named);
/// One row of VALUES, for the table's columns of these numbers.
Result<std::vector<ExprPtr>> bind_inserted_row(BindContext& context, ast::ExprList written,
                                               const InsertedColumns& to, const Scope& scope,
                                               ExprPlace place);
/// Returns whether the source of an INSERT is VALUES without any other clause.
bool is_plain_values(const ast::SelectStatement& source);
Result<BoundStatement> bind_insert(BindContext& context, const ast::InsertStatement& statement);

}  // namespace aerolith
