#pragma once

#include <string>

#include "catalog/acl.h"

namespace aerolith {

class CatalogView;
class RowBuilder;

/// Formats `acl` as an aclitem[] literal, such as "{postgres=arwdDxtm/postgres,reader=r/postgres}".
std::string acl_array(CatalogView& session, const Acl& acl);
/// Sets `column` to the ACL of a built-in object, unless the object has the default privileges.
void show_built_in_acl(RowBuilder& row, std::string_view column, CatalogView& session, AclKind kind,
                       Oid object);

}  // namespace aerolith
