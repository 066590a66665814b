#include "catalog/api_tokens.h"

#include "ddl/access/role_privileges.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

/// Shows the API tokens that the current role may revoke.
Status produce_api_tokens(SystemViewContext& context, RowBuilder& row) {
    const CatalogPtr catalog =
        context.session.catalog_state().current();  // The query may revoke tokens.
    for (const auto& [oid, role] : catalog->roles()) {
        if (!check_may_alter(*role, {}, context.session).ok()) continue;
        for (const ApiToken& token : api_tokens_of(*role)) {
            row.set("role", role->name).set("name", token.name).set("created_at", token.created_at);
            if (token.expires_at != INT64_MAX) row.set("expires_at", token.expires_at);
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
