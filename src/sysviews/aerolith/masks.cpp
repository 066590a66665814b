#include "catalog/column_masks.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_masks(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, table] : catalog.relations()) {
        for (const PolicyDescriptor& policy : table->policies) {
            if (policy.command != kMaskCommand) continue;
            std::vector<std::string> roles;
            for (const Oid each : policy.roles)
                if (const RoleDescriptor* role = catalog.role(each)) roles.push_back(role->name);
            if (policy.roles.empty()) roles.emplace_back("public");
            std::ranges::sort(roles);
            const std::string definition =
                TRY(shown_expression(context.session, policy.visible, table.get()));
            row.set("relation", oid)
                .set("column_name", table->column(column_of_mask(*policy.visible)).name);
            TRY(row.set("policy", policy.name)
                    .set("roles", array_text(roles))
                    .set("definition", definition)
                    .emit());
        }
    }
    return {};
}

}  // namespace aerolith
