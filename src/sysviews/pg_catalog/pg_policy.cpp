#include "catalog/column_masks.h"
#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_policy(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        for (const PolicyDescriptor& policy : relation->policies) {
            std::vector<Oid> roles = policy.roles;
            if (roles.empty()) roles.push_back(kInvalidOid);  // PUBLIC
            row.set("oid", policy.oid).set("polname", policy.name).set("polrelid", oid);
            row.set("polcmd", policy.command == kMaskCommand ? 'r' : policy.command)
                .set("polpermissive", policy.permissive)
                .set("polroles", array_text(roles));
            if (policy.visible) row.set("polqual", TreeAddress{oid, policy.oid}.text());
            if (policy.writable) row.set("polwithcheck", TreeAddress{oid, policy.oid, true}.text());
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
