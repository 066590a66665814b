#pragma once

#include "parser/ast/object.h"
#include "parser/ast/setting.h"

namespace aerolith::ast {

/// The mode of a routine parameter, encoded as in pg_proc.proargmodes.
enum class ParameterMode : char {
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
    kAs,  ///< `text` is the body; `text2` is the link symbol, if any.
    kLanguage,
    kTransform,  ///< `types`
    kWindow,
    kVolatility,  ///< `text` is "immutable", "stable" or "volatile".
    kLeakproof,   ///< `flag` is false for NOT LEAKPROOF.
    kStrict,      ///< `flag` is false for CALLED ON NULL INPUT.
    kSecurity,    ///< `flag` is true for SECURITY DEFINER.
    kCost,        ///< `text` is the number after COST.
    kRows,
    kSupport,
    kParallel,  ///< `text` is the word after PARALLEL.
    kSetting,   ///< `set` is the SET or RESET clause.
};

struct RoutineOption {
    RoutineOptionKind kind = RoutineOptionKind::kAs;
    std::string_view text, text2;
    bool flag = false;
    const SetStatement* set = nullptr;
    List<const TypeName*> types;
    int location = -1;
};

/// CREATE FUNCTION and PROCEDURE.
struct CreateRoutineStatement : StatementOf<StatementKind::kCreateRoutine> {
    ObjectName name;
    bool replace = false;
    bool is_procedure = false;
    List<RoutineParameter> parameters;  ///< The columns of RETURNS TABLE are appended at the end.
    RoutineType returns;                ///< `returns.name` is null if there is no RETURNS clause.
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
