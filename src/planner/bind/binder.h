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

/// Turns syntax trees into logical operators (PostgreSQL's parse analysis). One per statement. This
/// is the door of the folder: README.md says which part does what.
class Binder {
  public:
    Binder(BindEnvironment& environment, ParameterTypes& parameters);
    Binder(const Binder&) = delete;
    ~Binder();

    Result<BoundStatement> bind(const ast::Statement& statement);

    /// An expression that may name the columns of one table (CHECK, index expressions), or none
    /// (`row` empty).
    Result<ExprPtr> bind_table_expression(const ast::Expr& expr, const RelationDescriptor* table,
                                          const std::vector<ScanColumn>& row, ExprPlace place);
    /// A stored expression over the columns `row` of `table`; see bind_stored().
    Result<ExprPtr> bind_stored(const BoundTree& tree, const RelationDescriptor* table,
                                const std::vector<ScanColumn>& row);
    using BoundCall = aerolith::BoundCall;
    Result<BoundCall> bind_call(const ast::FunctionCall& call);
    /// The default of a column converted to its type: its DEFAULT, identity, or NULL.
    Result<ExprPtr> bind_default(const ColumnDescriptor& column);
    Result<Type> bind_type_name(const ast::TypeName& name);
    /// Target columns, in table order, of a COPY or INSERT without a source: used by COPY FROM.
    Result<LogicalPtr> bind_copy_insert(const RelationPtr& table,
                                        const std::vector<std::int16_t>& columns,
                                        std::vector<OutputColumn>& inputs,
                                        std::vector<TableUse>& uses, const ast::Expr* where);
    /// Expressions and predicate of an index over the columns `row`.
    Result<IndexExpressions> bind_index(const RelationDescriptor& table,
                                        const IndexDescriptor& index,
                                        const std::vector<ScanColumn>& row);
    Result<RelationPtr> find_relation(const ast::RelationName& name, bool missing_ok = false);
    /// Relations the statement names, with the columns it reads of each.
    const std::vector<RelationAccess>& accesses() const;
    /// Functions of the catalog that it calls.
    const std::vector<RoutinePtr>& routines() const;
    ColumnId next_column() const;
    void reserve_columns(ColumnId first);
    const Coercer& coercer() const;

  private:
    const std::unique_ptr<BindContext> context_;
};

/// The binding of one whole statement, with parameter types given by the client (0: unknown).
/// Without `more_parameters` the given ones are all there are.
Result<BoundStatement> bind_statement(const ast::Statement& statement, BindEnvironment& environment,
                                      std::vector<Oid> parameter_types,
                                      bool more_parameters = false);

}  // namespace aerolith
