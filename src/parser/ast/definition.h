#pragma once

#include "parser/ast/option.h"
#include "parser/ast/routine.h"

// Statements that define aggregates, operators and casts. In their options, a function name is stored as
// Option::Type::kType and an operator name as Option::Type::kName.
namespace aerolith::ast {

struct CreateAggregateStatement : StatementOf<StatementKind::kCreateAggregate> {
    ObjectName name;
    bool replace = false;
    /// False for the old syntax, where the BASETYPE option gives the input type.
    bool has_parameters = false;
    /// The number of `parameters` before ORDER BY, or -1 if this is not an ordered-set aggregate.
    std::int32_t direct_count = -1;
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
    ObjectReference types;  ///< `types.argument_types` holds the source and target type.
    char method = 'f';      ///< Encoded as in pg_cast.castmethod.
    ObjectReference function;
    char context = 'e';  ///< Encoded as in pg_cast.castcontext.
};

struct CreateTransformStatement : StatementOf<StatementKind::kCreateTransform> {
    ObjectReference
        object;  ///< `object.name` is the language, and `object.argument_types` holds the type.
    bool replace = false;
    const ObjectReference *from_sql = nullptr, *to_sql = nullptr;
};

struct CreateConversionStatement : StatementOf<StatementKind::kCreateConversion> {
    ObjectName name, function;
    std::string_view source, target;  ///< names of encodings
    bool is_default = false;
};

struct CreateAccessMethodStatement : StatementOf<StatementKind::kCreateAccessMethod> {
    std::string_view name;
    bool is_for_tables = false;
    ObjectName handler;
};

/// CREATE LANGUAGE with a handler. The other two functions have no parts if they are omitted.
struct CreateLanguageStatement : StatementOf<StatementKind::kCreateLanguage> {
    std::string_view name;
    bool replace = false, is_trusted = false;
    ObjectName handler, inline_handler, validator;
};

}  // namespace aerolith::ast
