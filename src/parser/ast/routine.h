#pragma once

#include "parser/ast/object.h"
#include "parser/ast/setting.h"

namespace aerolith::ast {

enum class ParameterMode : char {  ///< pg_proc.proargmodes
    kIn = 'i',
    kOut = 'o',
    kInOut = 'b',
    kVariadic = 'v',
    kTable = 't'
};

/// The type of a parameter or result. If `is_reference` is true, it was written as table.column%TYPE and `name` names
/// the column.
struct RoutineType {
    const TypeName* name = nullptr;
    bool is_reference = false;
};

struct RoutineParameter {
    std::string_view name;
    ParameterMode mode = ParameterMode::kIn;
    RoutineType type;
    const Expr* default_value = nullptr;
    int location = -1;
};

/// The options of CREATE and ALTER FUNCTION. The comment on an enumerator lists the fields of RoutineOption that hold
/// its value.
enum class RoutineOptionKind : std::uint8_t {
    kAs,  ///< text: the body; text2: the link symbol, if any
    kLanguage,
    kTransform,
    kWindow,
    kVolatility,  ///< text: immutable, stable, volatile
    kLeakproof,   ///< flag
    kStrict,      ///< flag
    kSecurity,    ///< flag: DEFINER
    kCost,        ///< text: the number
    kRows,
    kSupport,
    kParallel,  ///< text
    kSetting,   ///< set: SET or RESET
};

struct RoutineOption {
    RoutineOptionKind kind = RoutineOptionKind::kAs;
    std::string_view text, text2;
    bool flag = false;
    const SetStatement* set = nullptr;
    int location = -1;
};

/// CREATE FUNCTION and PROCEDURE.
struct CreateRoutineStatement : StatementOf<StatementKind::kCreateRoutine> {
    ObjectName name;
    bool replace = false;
    bool is_procedure = false;
    List<RoutineParameter> parameters;  ///< The columns of RETURNS TABLE are appended at the end.
    RoutineType returns;  ///< `returns.name` is null if there is no RETURNS clause.
    bool returns_table = false;
    List<RoutineOption> options;
    /// Location of the AS body's text if it appears verbatim in the source; otherwise -1.
    int body_location = -1;
    bool has_standard_body = false;
    /// The source text of an SQL-standard body (BEGIN ATOMIC or RETURN), with RETURN rewritten as SELECT.
    std::string_view standard_body;
};

/// ALTER FUNCTION, PROCEDURE and ROUTINE with options.
struct AlterRoutineStatement : StatementOf<StatementKind::kAlterRoutine> {
    ObjectType object_type = ObjectType::kFunction;
    ObjectReference routine;
    List<RoutineOption> options;
};

}  // namespace aerolith::ast
