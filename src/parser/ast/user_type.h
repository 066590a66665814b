#pragma once

#include "parser/ast/create_table.h"
#include "parser/ast/object.h"

namespace aerolith::ast {

enum class UserTypeForm : std::uint8_t { kEnum, kComposite, kRange, kBase };

/// CREATE TYPE. The form kBase without options creates a shell type.
struct CreateTypeStatement : StatementOf<StatementKind::kCreateType> {
    ObjectName name;
    UserTypeForm form = UserTypeForm::kEnum;
    List<std::string_view> labels;
    List<ColumnDefinition> attributes;
    List<Option> options;  ///< of a range type or a base type
};

struct CreateDomainStatement : StatementOf<StatementKind::kCreateDomain> {
    ObjectName name;
    ColumnDefinition definition;  ///< The base type and constraints; the name is unused.
};

/// The actions of ALTER TYPE and ALTER DOMAIN. The comment on an enumerator lists the fields of AlterTypeAction that
/// hold its operands.
enum class AlterTypeKind : std::uint8_t {
    /// `text` is the new enum label. `text2` is the label after BEFORE or AFTER, and `after` tells which.
    kAddValue,
    kRenameValue,  ///< `text` is the old enum label and `text2` the new one.
    kRenameAttribute,
    kAddAttribute,   ///< `definition` is the new attribute.
    kDropAttribute,  ///< `text` is the attribute's name.
    kChangeAttribute,
    // ALTER DOMAIN only:
    kSetDefault,  ///< `constraint.expr` is the new default; null for DROP DEFAULT.
    kSetNotNull,
    kDropNotNull,
    kAddConstraint,
    kDropConstraint,
    kValidateConstraint,
    kRenameConstraint,
};

struct AlterTypeAction {
    AlterTypeKind kind = AlterTypeKind::kAddValue;
    std::string_view text, text2;
    bool missing_ok = false;  ///< True if the action has IF EXISTS or IF NOT EXISTS.
    bool after = false;
    ColumnDefinition definition;
    Constraint constraint;
    DropBehavior behavior = DropBehavior::kRestrict;
    int location = -1;
};

/// ALTER TYPE and ALTER DOMAIN.
struct AlterTypeStatement : StatementOf<StatementKind::kAlterType> {
    bool is_domain = false;
    ObjectName name;
    List<AlterTypeAction> actions;
};

}  // namespace aerolith::ast
