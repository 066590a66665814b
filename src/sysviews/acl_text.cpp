#include "sysviews/acl_text.h"

#include "catalog/authority.h"
#include "catalog/built_in_access.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"

namespace aerolith {

std::string acl_array(CatalogView& session, const Acl& acl) {
    AccessChecker authority(session.catalog(), session.database());
    std::vector<std::string> items;
    for (const AclItem& item : acl) items.push_back(authority.item_text(item));
    return array_text(items);
}

void show_built_in_acl(RowBuilder& row, std::string_view column, CatalogView& session, AclKind kind,
                       Oid object) {
    if (const std::optional<Acl> acl = built_in_acl(session.catalog(), kind, object))
        row.set(column, acl_array(session, *acl));
}

}  // namespace aerolith
