#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/table_ref.h"

namespace aerolith::ast {

/// FORMAT JSON [ENCODING name]
struct JsonFormat {
    bool is_given = false;
    std::string_view encoding;
    int location = -1;
};

struct JsonReturning {
    const TypeName* type = nullptr;  ///< Null: unsaid.
    JsonFormat format;
};

/// A constructor, an aggregate, IS JSON or a value with FORMAT JSON: a call of a function of schema
/// aerolith, with rules of its own for the types of arguments and result.
struct JsonCall : ExprOf<ExprKind::kJsonCall> {
    enum class Form : std::uint8_t {
        kFormat,
        kParse,
        kScalar,
        kSerialize,
        kTest,
        kContainer,
        kArrayOfQuery
    };
    Form form = Form::kContainer;
    const Expr* call = nullptr;
    JsonFormat format;  ///< Of kFormat.
    JsonReturning returning;
};

/// What stands before ON EMPTY or ON ERROR.
struct JsonBehavior {
    enum class Kind : std::uint8_t {
        kNone,
        kError,
        kNull,
        kTrue,
        kFalse,
        kUnknown,
        kEmptyArray,
        kEmptyObject,
        kDefault,
    };
    Kind kind = Kind::kNone;
    const Expr* value = nullptr;  ///< Of kDefault.
    int location = -1;
};

enum class JsonQueryKind : std::uint8_t { kExists, kValue, kQuery };
enum class JsonWrapper : std::uint8_t { kUnsaid, kWithout, kConditional, kUnconditional };
enum class JsonQuotes : std::uint8_t { kUnsaid, kKeep, kOmit };

/// JSON_EXISTS, JSON_VALUE, JSON_QUERY.
struct JsonQuery : ExprOf<ExprKind::kJsonQuery> {
    JsonQueryKind function = JsonQueryKind::kValue;
    const Expr* document = nullptr;
    const Expr* path = nullptr;
    List<FunctionArgument> passing;
    JsonReturning returning;
    JsonWrapper wrapper = JsonWrapper::kUnsaid;
    JsonQuotes quotes = JsonQuotes::kUnsaid;
    JsonBehavior on_empty, on_error;
    std::string_view column;  ///< Of JSON_TABLE, for messages.
};

/// A path of JSON_TABLE. Its columns have no document; the one FOR ORDINALITY has no path either.
struct JsonTablePath {
    const Expr* path = nullptr;
    std::string_view name;
    List<const JsonQuery*> columns;
    List<const JsonTablePath*> nested;
};

struct JsonTable : TableRefOf<TableRefKind::kJsonTable> {
    const Expr* document = nullptr;
    List<FunctionArgument> passing;
    const JsonTablePath* rows = nullptr;
    bool reports_errors = false;
};

}  // namespace aerolith::ast
