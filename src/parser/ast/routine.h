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

/// A type, or that of something else: table.column%TYPE.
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

enum class RoutineOptionKind : std::uint8_t {
    kAs,  ///< text: the body; text2: a symbol behind it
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
    List<RoutineParameter> parameters;  ///< The columns of RETURNS TABLE included, behind.
    RoutineType returns;                ///< name null: none was said.
    bool returns_table = false;
    List<RoutineOption> options;
    /// The standard's body: statements as written, RETURN as SELECT.
    int body_location = -1;  ///< Of the body's text, where it stands as it is.
    bool has_standard_body = false;
    std::string_view standard_body;
};

/// ALTER FUNCTION, PROCEDURE and ROUTINE with options.
struct AlterRoutineStatement : StatementOf<StatementKind::kAlterRoutine> {
    ObjectType object_type = ObjectType::kFunction;
    ObjectReference routine;
    List<RoutineOption> options;
};

}  // namespace aerolith::ast
