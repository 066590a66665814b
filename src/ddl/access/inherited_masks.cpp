#include "ddl/access/inherited_masks.h"

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"

namespace aerolith {

Status keep_inherited_masks(RelationDescriptor& table, StatementContext& context) {
    if (!table.has_rows()) return {};
    const Catalog& catalog = context.catalog();
    const std::vector<RelationPtr> remaining = all_ancestors(table, catalog);
    for (const RelationPtr& ancestor : all_ancestors(*catalog.relation(table.oid), catalog)) {
        if (std::ranges::count(remaining, ancestor) > 0) continue;
        for (PolicyDescriptor mask : ancestor->policies) {
            if (mask.command != kMaskCommand) continue;
            mask.visible = renumbered(mask.visible, *ancestor, table);
            const auto is_copy = [&](const PolicyDescriptor& own) {
                return own.command == kMaskCommand && own.roles == mask.roles &&
                       column_of_mask(*own.visible) == column_of_mask(*mask.visible) &&
                       is_same_mask(*own.visible, *mask.visible);
            };
            if (std::ranges::any_of(table.policies, is_copy)) continue;
            mask.oid = TRY(context.new_oid());
            for (int suffix = 1;
                 std::ranges::count(table.policies, mask.name, &PolicyDescriptor::name) > 0;
                 ++suffix)
                mask.name = fmt::format("inherited_mask{}", suffix);
            table.policies.push_back(std::move(mask));
        }
    }
    std::ranges::sort(table.policies, {}, &PolicyDescriptor::name);
    return {};
}

}  // namespace aerolith
