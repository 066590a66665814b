#pragma once

#include <string>

#include "catalog/acl.h"

namespace aerolith {

class CatalogView;

/// "{postgres=arwdDxt/postgres,reader=r/postgres}"
std::string acl_array(CatalogView& session, const Acl& acl);

}  // namespace aerolith
