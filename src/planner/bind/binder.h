#pragma once

#include <memory>
#include <vector>

#include "parser/ast/expressions.h"
#include "planner/bind/bind_environment.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/coerce.h"
#include "planner/bind/expr_place.h"

namespace aerolith {

class BindContext;

/// Resolves names and types in syntax trees and produces logical operators, like PostgreSQL's parse analysis. Use one
/// Binder per statement. This is the entry point of the directory; README.md describes the components.
class Binder {
  public:
    Binder(BindEnvironment& environment, ParameterTypes& parameters);
    Binder(const Binder&) = delete;
    ~Binder();

    /// Binds a SELECT, INSERT, UPDATE, DELETE or MERGE statement.
    Result<BoundStatement> bind(const ast::Statement& statement);

    /// Binds an expression that may reference the columns `row` of one table, such as a CHECK constraint or an index
    /// expression. If `row` is empty, the expression cannot reference any column.
    Result<ExprPtr> bind_table_expression(const ast::Expr& expr, const RelationDescriptor* table,
                                          const std::vector<ScanColumn>& row, ExprPlace place);
    /// Binds an expression stored in the catalog, such as a CHECK constraint, over the columns `row` of `table`. See
    /// bind_stored() in stored/stored_trees.h.
    Result<ExprPtr> bind_stored(const BoundTree& tree, const RelationDescriptor* table,
                                const std::vector<ScanColumn>& row);
    using BoundCall = aerolith::BoundCall;
    /// Resolves the procedure of a CALL statement and coerces its arguments.
    Result<BoundCall> bind_call(const ast::FunctionCall& call);
    /// Returns the default value of `column`, coerced to the column's type: its DEFAULT expression, its next identity
    /// value, or NULL.
    Result<ExprPtr> bind_default(const ColumnDescriptor& column);
    Result<Type> bind_type_name(const ast::TypeName& name);
    /// Resolves a COLLATE clause on a value of `type`; see NameLookup::bind_collation().
    Result<const Collation*> bind_collation(const ast::ObjectName& name, Type type);
    /// Builds the INSERT plan for COPY FROM into `columns` of `table`. Sets `inputs` to the plan columns that the COPY
    /// stream must fill, and `uses` to the tables that the plan accesses. `where` may be null.
    Result<LogicalPtr> bind_copy_insert(const RelationPtr& table,
                                        const std::vector<std::int16_t>& columns,
                                        std::vector<OutputColumn>& inputs,
                                        std::vector<TableUse>& uses, const ast::Expr* where);
    /// Binds the key expressions and the predicate of `index` over the columns `row`.
    Result<IndexExpressions> bind_index(const RelationDescriptor& table,
                                        const IndexDescriptor& index,
                                        const std::vector<ScanColumn>& row);
    /// Looks up a relation. If it does not exist, returns null if `missing_ok` and otherwise fails with 42P01.
    Result<RelationPtr> find_relation(const ast::RelationName& name, bool missing_ok = false);
    /// Like find_relation(), for a caller that only reads the definitions of the columns. Also finds system tables.
    Result<RelationPtr> describe_relation(const ast::RelationName& name);
    /// Returns the relations referenced so far, with the privileges and columns needed on each.
    const std::vector<RelationAccess>& accesses() const;
    /// Returns the user-defined functions referenced so far.
    const std::vector<RoutinePtr>& routines() const;
    /// Returns the first unused column id.
    ColumnId next_column() const;
    /// Ensures that column ids allocated from now on are at least `first`.
    void reserve_columns(ColumnId first);
    const Coercer& coercer() const;

  private:
    const std::unique_ptr<BindContext> context_;
};

/// Binds a complete statement. `parameter_types` are the types that the client specified, with 0 for unknown. If
/// `more_parameters` is false, a reference to a parameter beyond that list fails with 42P02.
Result<BoundStatement> bind_statement(const ast::Statement& statement, BindEnvironment& environment,
                                      std::vector<Oid> parameter_types,
                                      bool more_parameters = false);

}  // namespace aerolith
