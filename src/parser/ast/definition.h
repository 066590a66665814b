#pragma once

#include "parser/ast/option.h"
#include "parser/ast/routine.h"

/// Aggregates, operators and casts. In their options the name of a function is an Option::Type::kType,
/// that of an operator a kName.
namespace aerolith::ast {

struct CreateAggregateStatement : StatementOf<StatementKind::kCreateAggregate> {
    ObjectName name;
    bool replace = false;
    bool has_parameters = false;  ///< Else BASETYPE says what it takes.
    List<RoutineParameter> parameters;
    List<Option> options;
};

struct CreateOperatorStatement : StatementOf<StatementKind::kCreateOperator> {
    ObjectName name;
    List<Option> options;
};

/// ALTER OPERATOR ... SET (...)
struct AlterOperatorStatement : StatementOf<StatementKind::kAlterOperator> {
    ObjectReference object;
    List<Option> options;
};

struct CreateCastStatement : StatementOf<StatementKind::kCreateCast> {
    ObjectReference types;  ///< argument_types: source and target.
    char method = 'f';      ///< pg_cast.castmethod
    ObjectReference function;
    char context = 'e';  ///< pg_cast.castcontext
};

}  // namespace aerolith::ast
