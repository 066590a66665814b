#pragma once

#include "parser/ast/expressions.h"
#include "parser/ast/table_ref.h"

namespace aerolith::ast {

/// The clause FORMAT JSON [ENCODING name] of an SQL/JSON value.
struct JsonFormat {
    bool is_given = false;
    std::string_view encoding;
    int location = -1;
};

struct JsonReturning {
    const TypeName* type = nullptr;  ///< Null if there is no RETURNING clause.
    JsonFormat format;
};

/// An SQL/JSON constructor or aggregate, IS JSON, or a value with FORMAT JSON. It is represented as a call of a
/// function in schema aerolith, but has special rules for its argument and result types.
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
    JsonFormat format;  ///< The FORMAT JSON clause, if `form` is Form::kFormat.
    JsonReturning returning;
};

/// The behavior specified in an ON EMPTY or ON ERROR clause.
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
    const Expr* value = nullptr;  ///< The expression of DEFAULT expr; otherwise null.
    int location = -1;
};

enum class JsonQueryKind : std::uint8_t { kExists, kValue, kQuery };
enum class JsonWrapper : std::uint8_t { kUnspecified, kWithout, kConditional, kUnconditional };
enum class JsonQuotes : std::uint8_t { kUnspecified, kKeep, kOmit };

/// JSON_EXISTS, JSON_VALUE, JSON_QUERY.
struct JsonQuery : ExprOf<ExprKind::kJsonQuery> {
    JsonQueryKind function = JsonQueryKind::kValue;
    const Expr* document = nullptr;
    const Expr* path = nullptr;
    List<FunctionArgument> passing;
    JsonReturning returning;
    JsonWrapper wrapper = JsonWrapper::kUnspecified;
    JsonQuotes quotes = JsonQuotes::kUnspecified;
    JsonBehavior on_empty, on_error;
    std::string_view column;  ///< Name of the JSON_TABLE column, for error messages.
};

/// A row path of JSON_TABLE with its columns and NESTED paths. Each column is a JsonQuery whose `document` is null; for
/// a FOR ORDINALITY column, its `path` is null as well.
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
