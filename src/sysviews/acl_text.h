#pragma once

#include <string>

#include "catalog/acl.h"

namespace aerolith {

class CatalogView;
class RowBuilder;

/// "{postgres=arwdDxt/postgres,reader=r/postgres}"
std::string acl_array(CatalogView& session, const Acl& acl);
/// Sets the column to the list of a built-in object, unless that is the default.
void show_built_in_acl(RowBuilder& row, std::string_view column, CatalogView& session, AclKind kind,
                       Oid object);

}  // namespace aerolith
