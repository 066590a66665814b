#pragma once

#include "parser/ast/dml.h"
#include "parser/ast/expressions.h"
#include "parser/ast/graph.h"
#include "parser/ast/json.h"
#include "parser/ast/merge.h"
#include "parser/ast/notify.h"
#include "parser/ast/select.h"
#include "parser/ast/xml.h"

// The fields of each syntax node that tree_codec.cpp stores, in their stored order.
namespace aerolith::tree_fields {

// NOLINTBEGIN(bugprone-macro-parentheses): Node is a type
#define FIELDS(Node, ...)                           \
    inline auto of([[maybe_unused]] ast::Node& n) { \
        return std::tie(__VA_ARGS__);               \
    }
// NOLINTEND(bugprone-macro-parentheses)

FIELDS(ObjectName, n.parts)
FIELDS(RelationName, n.database, n.schema, n.name)
FIELDS(Identifier, n.name)
FIELDS(TypeName, n.name, n.type_modifiers, n.array_bounds, n.set_of)
FIELDS(SortItem, n.expr, n.direction, n.nulls, n.using_operator)

FIELDS(ColumnRef, n.parts, n.star)
FIELDS(Constant, n.type, n.integer, n.text)
FIELDS(Param, n.number)
FIELDS(TypeCast, n.operand, n.type)
FIELDS(Operator, n.op_kind, n.name, n.left, n.right, n.list)
FIELDS(BoolExpr, n.op, n.arguments)
FIELDS(NullTest, n.operand, n.negated)
FIELDS(BooleanTest, n.operand, n.test)
FIELDS(CaseWhen, n.condition, n.result)
FIELDS(CaseExpr, n.operand, n.whens, n.otherwise)
FIELDS(CoalesceExpr, n.arguments)
FIELDS(MinMaxExpr, n.greatest, n.arguments)
FIELDS(FunctionArgument, n.value, n.name)
FIELDS(FunctionCall, n.name, n.arguments, n.order_by, n.filter, n.over, n.within_group, n.star,
       n.distinct, n.variadic, n.sql_syntax)
FIELDS(SqlValueFunction, n.value, n.precision)
FIELDS(SubLink, n.sub_kind, n.test, n.operator_name, n.query)
FIELDS(RowExpr, n.fields, n.explicit_row)
FIELDS(ArrayExpr, n.elements)
FIELDS(IndirectionStep, n.kind, n.field, n.lower, n.upper)
FIELDS(Indirection, n.operand, n.steps)
FIELDS(CollateExpr, n.operand, n.collation)
FIELDS(GroupingExpr, n.arguments)
FIELDS(SetToDefault)
FIELDS(MultiAssign, n.source, n.column, n.count)
FIELDS(CurrentOf, n.cursor)

FIELDS(JsonFormat, n.is_given, n.encoding)
FIELDS(JsonReturning, n.type, n.format)
FIELDS(JsonCall, n.form, n.call, n.format, n.returning)
FIELDS(JsonBehavior, n.kind, n.value)
FIELDS(JsonQuery, n.function, n.document, n.path, n.passing, n.returning, n.wrapper, n.quotes,
       n.on_empty, n.on_error, n.column)
FIELDS(JsonTablePath, n.path, n.name, n.columns, n.nested)

FIELDS(XmlExpr, n.form, n.name, n.items, n.arguments, n.is_document, n.preserves_whitespace,
       n.indents, n.standalone, n.type)
FIELDS(XmlTableColumn, n.name, n.type, n.path, n.default_value, n.not_null)
FIELDS(XmlTable, n.alias, n.namespaces, n.row_path, n.document, n.columns, n.lateral)

FIELDS(Alias, n.name, n.columns)
FIELDS(TableSample, n.method, n.arguments, n.repeatable)
FIELDS(RelationRef, n.alias, n.name, n.only, n.sample)
FIELDS(SubqueryRef, n.alias, n.query, n.is_one_column, n.lateral)
FIELDS(ColumnDefinitionItem, n.name, n.type, n.collation)
FIELDS(TableFunction, n.call, n.columns)
FIELDS(FunctionRef, n.alias, n.functions, n.rows_from, n.lateral, n.with_ordinality, n.columns)
FIELDS(JoinRef, n.alias, n.join, n.natural, n.left, n.right, n.on, n.using_columns, n.using_alias)
FIELDS(JsonTable, n.alias, n.document, n.passing, n.rows, n.reports_errors)

FIELDS(GraphLabel, n.name, n.properties, n.has_all_columns, n.excluded)
FIELDS(GraphEndpoint, n.columns, n.vertex, n.referenced)
FIELDS(GraphElementTable, n.table, n.alias, n.key, n.is_edge, n.source, n.destination, n.labels)
FIELDS(PropertyGraph, n.alias, n.elements)
FIELDS(LabelExpr, n.kind, n.name, n.operands)
FIELDS(PathFactor, n.kind, n.direction, n.variable, n.labels, n.factors, n.where, n.is_quantified,
       n.min, n.max)
FIELDS(PathPattern, n.variable, n.is_shortest, n.mode, n.factors)
FIELDS(GraphTable, n.alias, n.graph, n.paths, n.where, n.columns)

FIELDS(Target, n.expr, n.alias)
FIELDS(GroupItem, n.kind, n.expr, n.items)
FIELDS(FrameBound, n.kind, n.offset)
FIELDS(WindowDefinition, n.name, n.reference, n.partition_by, n.order_by, n.has_frame, n.mode,
       n.start, n.end, n.exclusion)
FIELDS(LockingClause, n.strength, n.wait, n.relations)
FIELDS(CteSearch, n.breadth_first, n.columns, n.sequence_column)
FIELDS(CteCycle, n.columns, n.mark_column, n.mark_value, n.mark_default, n.path_column)
FIELDS(CommonTableExpr, n.name, n.columns, n.materialize, n.query, n.search, n.cycle)
FIELDS(WithClause, n.recursive, n.expressions)
// The binder rejects INTO and AS OF SYSTEM TIME in anything that is stored.
FIELDS(SelectStatement, n.set_operation, n.all, n.left, n.right, n.values, n.distinct,
       n.distinct_on, n.targets, n.from, n.where, n.group_by, n.group_distinct, n.having, n.windows,
       n.with, n.order_by, n.limit, n.offset, n.with_ties, n.locking, n.text_hash)

FIELDS(AssignmentTarget, n.column, n.steps)
FIELDS(Assignment, n.target, n.value)
FIELDS(IndexElement, n.column, n.expr, n.collation, n.operator_class)
FIELDS(OnConflict, n.arbiter, n.arbiter_where, n.constraint, n.do_update, n.assignments, n.where)
FIELDS(Returning, n.targets, n.old_alias, n.new_alias)
FIELDS(InsertStatement, n.with, n.relation, n.alias, n.columns, n.source, n.overriding,
       n.on_conflict, n.returning)
FIELDS(UpdateStatement, n.with, n.relation, n.assignments, n.from, n.where, n.returning)
FIELDS(DeleteStatement, n.with, n.relation, n.using_tables, n.where, n.returning)
FIELDS(MergeWhen, n.matched, n.by_source, n.condition, n.action, n.assignments, n.columns,
       n.overriding, n.values)
FIELDS(MergeStatement, n.with, n.relation, n.source, n.condition, n.when, n.returning)
FIELDS(NotifyStatement, n.channel, n.payload)

#undef FIELDS

/// Lists in `Types` the syntax node types that derive from `Base`. A type's position in the list is its tag in the
/// stored form.
template <class Base>
struct Derived;
template <>
struct Derived<ast::Expr> {
    using Types =
        std::tuple<ast::ColumnRef, ast::Constant, ast::Param, ast::TypeCast, ast::Operator,
                   ast::BoolExpr, ast::NullTest, ast::BooleanTest, ast::CaseExpr, ast::CoalesceExpr,
                   ast::MinMaxExpr, ast::FunctionCall, ast::SqlValueFunction, ast::SubLink,
                   ast::RowExpr, ast::ArrayExpr, ast::Indirection, ast::CollateExpr,
                   ast::GroupingExpr, ast::SetToDefault, ast::MultiAssign, ast::CurrentOf,
                   ast::JsonQuery, ast::JsonCall, ast::XmlExpr>;
};
template <>
struct Derived<ast::TableRef> {
    using Types = std::tuple<ast::RelationRef, ast::SubqueryRef, ast::FunctionRef, ast::JoinRef,
                             ast::JsonTable, ast::XmlTable, ast::PropertyGraph, ast::GraphTable>;
};
template <>
struct Derived<ast::Statement> {
    using Types = std::tuple<ast::SelectStatement, ast::InsertStatement, ast::UpdateStatement,
                             ast::DeleteStatement, ast::MergeStatement, ast::NotifyStatement>;
};

}  // namespace aerolith::tree_fields
