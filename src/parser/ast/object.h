#pragma once

#include "parser/ast/type_name.h"

namespace aerolith::ast {

/// The kinds of objects that DROP, COMMENT, GRANT and ALTER ... RENAME / OWNER TO / SET SCHEMA can name.
enum class ObjectType : std::uint8_t {
    kAccessMethod,
    kAggregate,
    kCast,
    kCollation,
    kColumn,
    kConversion,
    kDatabase,
    kDomain,
    kDomainConstraint,
    kEventTrigger,
    kExtension,
    kForeignDataWrapper,
    kForeignServer,
    kForeignTable,
    kFunction,
    kIndex,
    kLanguage,
    kLargeObject,
    kMaterializedView,
    kModel,
    kOperator,
    kOperatorClass,
    kOperatorFamily,
    kParameter,
    kPolicy,
    kProcedure,
    kPublication,
    kRole,
    kRoutine,
    kRule,
    kSchema,
    kSequence,
    kStatistics,
    kSubscription,
    kTable,
    kTableConstraint,
    kTablespace,
    kTransform,
    kTrigger,
    kTextSearchConfiguration,
    kTextSearchDictionary,
    kTextSearchParser,
    kTextSearchTemplate,
    kType,
    kUserMapping,
    kView,
    kPropertyGraph,
};

/// Identifies an object by name, plus the extra qualifiers that some object types need.
struct ObjectReference {
    ObjectName name;
    /// The argument types of a function, aggregate or operator; a null entry is an operator's NONE. For a type or
    /// domain, holds one entry: the type itself.
    List<const TypeName*> argument_types;
    bool arguments_given = false;  ///< True for f(), false for a bare f.
    bool has_modes = false;        ///< True if an argument is marked IN, OUT, INOUT or VARIADIC.
    RelationName on;               ///< The ON relation of a constraint, policy, rule or trigger.
    std::string_view method;       ///< The USING method of an operator class.
    int location = -1;
};

/// A role specification: a name, CURRENT_USER, CURRENT_ROLE, SESSION_USER or PUBLIC.
struct RoleSpec {
    enum class Type : std::uint8_t { kName, kCurrentRole, kCurrentUser, kSessionUser, kPublic };
    Type type = Type::kName;
    std::string_view name;
    int location = -1;
};

enum class DropBehavior : std::uint8_t { kRestrict, kCascade };

}  // namespace aerolith::ast
