#pragma once

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// An OPERATOR or FUNCTION item of an operator class or family.
struct FamilyItem {
    bool is_function = false;
    std::int64_t number = 0;
    List<const TypeName*> operand_types;  ///< none, one or two
    ObjectReference object;               ///< the operator or function; unset in DROP
    ObjectName sort_family;               ///< of FOR ORDER BY
};

struct CreateOperatorClassStatement : StatementOf<StatementKind::kCreateOperatorClass> {
    ObjectReference name;  ///< with the access method
    bool is_default = false;
    const TypeName *type = nullptr, *storage = nullptr;
    ObjectName family;
    List<FamilyItem> items;
};

struct CreateOperatorFamilyStatement : StatementOf<StatementKind::kCreateOperatorFamily> {
    ObjectReference name;  ///< with the access method
};

/// ALTER OPERATOR FAMILY ... ADD and DROP
struct AlterOperatorFamilyStatement : StatementOf<StatementKind::kAlterOperatorFamily> {
    ObjectReference family;
    bool drops = false;
    List<FamilyItem> items;
};

}  // namespace aerolith::ast
