#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/operator_class.h"

namespace aerolith {

/// Resolves an OPERATOR or FUNCTION item for a family of the access method, and gives it an OID. `class_type` is the
/// type of the operator class that is being created, or kInvalidOid in ALTER OPERATOR FAMILY. Fails with 42P17 if the
/// number or the signature does not suit the method, and with 42710 if the family has such a member.
Result<FamilyMember> make_family_member(const ast::FamilyItem& item,
                                        const OperatorFamilyDescriptor& family, Oid class_type,
                                        StatementContext& context);

/// Removes the member that an item of ALTER OPERATOR FAMILY ... DROP names. Fails with 42704 if there is none, and with
/// 2BP01 if it belongs to an operator class.
Status drop_family_member(const ast::FamilyItem& item, OperatorFamilyDescriptor& family,
                          StatementContext& context);

}  // namespace aerolith
