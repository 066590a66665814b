#include "planner/bind/binder.h"

#include "catalog/built_in_access.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/change/copy_insert.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/statement.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {

Binder::Binder(BindEnvironment& environment, ParameterTypes& parameters)
    : context_(std::make_unique<BindContext>(environment, parameters)) {}

Binder::~Binder() = default;

Result<BoundStatement> Binder::bind(const ast::Statement& statement) {
    return bind_top_level(*context_, statement);
}

Result<ExprPtr> Binder::bind_table_expression(const ast::Expr& expr,
                                              const RelationDescriptor* table,
                                              const std::vector<ScanColumn>& row, ExprPlace place) {
    ExprPtr bound = TRY(aerolith::bind_table_expression(*context_, expr, table, row, place));
    // USING is evaluated as it is bound here. Other expressions over a table are stored first.
    if (place != ExprPlace::kTransform) return bound;
    return expand_virtual_columns(*context_, std::move(bound), *table, row);
}

Result<ExprPtr> Binder::bind_stored(const BoundTree& tree, const RelationDescriptor* table,
                                    const std::vector<ScanColumn>& row) {
    ExprPtr bound = TRY(aerolith::bind_stored(*context_, tree, table, row));
    if (!table) return bound;
    return expand_virtual_columns(*context_, std::move(bound), *table, row);
}

Result<BoundCall> Binder::bind_call(const ast::FunctionCall& call) {
    return aerolith::bind_call(*context_, call);
}

Result<ExprPtr> Binder::bind_default(const ColumnDescriptor& column) {
    return aerolith::bind_default(*context_, column);
}

Result<const Collation*> Binder::bind_collation(const ast::ObjectName& name, Type type) {
    return context_->names.bind_collation(name, type, name.location);
}

Result<Type> Binder::bind_type_name(const ast::TypeName& name) {
    return context_->names.bind_type_name(name);
}

Result<LogicalPtr> Binder::bind_copy_insert(const RelationPtr& table,
                                            const std::vector<std::int16_t>& columns,
                                            std::vector<OutputColumn>& inputs,
                                            std::vector<TableUse>& uses, const ast::Expr* where) {
    return aerolith::bind_copy_insert(*context_, table, columns, inputs, uses, where);
}

Result<IndexExpressions> Binder::bind_index(const RelationDescriptor& table,
                                            const IndexDescriptor& index,
                                            const std::vector<ScanColumn>& row) {
    return aerolith::bind_index(*context_, table, index, row);
}

Result<RelationPtr> Binder::describe_relation(const ast::RelationName& name) {
    const auto [relation, system] = TRY(context_->names.find_source(name));
    if (!system) return relation;
    return std::make_shared<const RelationDescriptor>(
        system_relation(*system, context_->environment.catalog));
}

Result<RelationPtr> Binder::find_relation(const ast::RelationName& name, bool missing_ok) {
    return context_->names.find_relation(name, missing_ok);
}

const std::vector<RelationAccess>& Binder::accesses() const {
    return context_->uses.accesses();
}

const std::vector<RoutinePtr>& Binder::routines() const {
    return context_->uses.routines();
}

ColumnId Binder::next_column() const {
    return context_->next_column();
}

void Binder::reserve_columns(ColumnId first) {
    context_->reserve_columns(first);
}

const Coercer& Binder::coercer() const {
    return context_->coercer;
}

Result<BoundStatement> bind_statement(const ast::Statement& statement, BindEnvironment& environment,
                                      std::vector<Oid> parameter_types, bool more_parameters) {
    ParameterTypes parameters(std::move(parameter_types), more_parameters);
    BindContext context(environment, parameters);
    BoundStatement bound = TRY(bind_top_level(context, statement));
    bound.parameters = TRY(parameters.finish());
    return bound;
}

}  // namespace aerolith
