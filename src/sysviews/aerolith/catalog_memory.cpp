#include "catalog/catalog_memory.h"

#include "catalog/authority.h"
#include "catalog/predefined_roles.h"
#include "session/catalog_budget.h"
#include "session/instance_parts.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Shows the roles whose privileges the current role has, or all roles to pg_read_all_stats.
Status produce_catalog_memory(SystemViewContext& context, RowBuilder& row) {
    const CatalogPtr catalog = context.session.catalog_state().current();
    const auto usage = TRY(context.session.parts().catalog_budget->usage());
    const AccessChecker authority(*catalog, context.session.database());
    const Oid reader = context.session.current_role();
    for (const auto& [payer, bytes] : usage->by_payer) {
        const RoleDescriptor* role = catalog->role(payer);
        if (!role || !(authority.owns(reader, payer) || authority.owns(reader, kReadAllStatsRole)))
            continue;
        row.set("role", role->name).set("bytes", bytes);
        row.set("resident_bytes", catalog_memory::resident_bytes(payer));
        if (payer != kBootstrapRole) row.set("limit_bytes", usage->limit_of(payer));
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
