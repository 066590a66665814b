#include "ddl/access/mask_invariants.h"

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "functions/text/text_functions.h"
#include "parser/ast/policy.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/stored/define.h"

namespace aerolith {
namespace {

/// Returns whether `column` of `old` has lost its generation expression, or a column from which it inherited.
bool lost_mask_source(const RelationDescriptor& old, const ColumnDescriptor& column,
                      const Catalog& before, const Catalog& now) {
    if (old.column(column.number).generated && !column.generated) return true;
    return std::ranges::any_of(all_ancestors(old, before), [&](const RelationPtr& ancestor) {
        const ColumnDescriptor* source = ancestor->find_column(column.name);
        const RelationPtr present = now.relation(ancestor->oid);
        return source && present && present->column(source->number).dropped;
    });
}

Status check_table_masks(const RelationDescriptor& table, const Catalog& before,
                         StatementContext& context) {
    const MaskedColumns masks = masked_for_any_role(table, context.catalog());
    TRY(check_masked_placement(table, masks, context.bind_environment()));
    const RelationPtr old = before.relation(table.oid);
    if (!old) return {};
    for (const auto& [number, mask] : masked_for_any_role(*old, before)) {
        const ColumnDescriptor& column = table.column(number);
        if (column.dropped || masks.contains(number) ||
            !lost_mask_source(*old, column, before, context.catalog()))
            continue;
        return error(SqlState::kDependentObjectsStillExist,
                     "column \"{}\" of table \"{}\" would lose its mask", column.name, table.name)
            .hint("Give the column a mask of its own first.");
    }
    return {};
}

}  // namespace

Status check_mask_invariants(std::span<const Oid> changed, const Catalog& before,
                             StatementContext& context) {
    const Catalog& catalog = context.catalog();
    std::map<Oid, RelationPtr> tables;
    for (const Oid oid : changed) {
        const RelationPtr table = catalog.relation(oid), old = before.relation(oid);
        if (!table || !table->has_rows()) continue;
        if (masked_for_any_role(*table, catalog).empty() &&
            !(old && !masked_for_any_role(*old, before).empty()))
            continue;
        tables.emplace(oid, table);
        for (const auto& relatives : {all_ancestors(*table, catalog), descendants_of(oid, catalog)})
            for (const RelationPtr& relative : relatives) tables.emplace(relative->oid, relative);
    }
    for (const auto& [oid, table] : tables) TRY(check_table_masks(*table, before, context));
    return {};
}

Status reset_mask_to_null(Oid table, Oid policy, StatementContext& context) {
    const RelationPtr present = TRY(context.lock_latest(table, RelationLockMode::kAccessExclusive));
    if (!present) return {};
    RelationDescriptor changed = *present;
    const auto mask = std::ranges::find(changed.policies, policy, &PolicyDescriptor::oid);
    if (mask == changed.policies.end()) return {};
    const std::string sql =
        fmt::format("ALTER POLICY p ON t USING (aerolith.mask({}, NULL))",
                    quoted_name(changed.column(column_of_mask(*mask->visible)).name, true));
    const std::vector<RawStatement> parsed = TRY(Parser().parse(sql));
    mask->visible =
        TRY(define_expression(*parsed[0].statement->as<ast::PolicyStatement>().visible,
                              BoundTree::Kind::kPolicy, present.get(), context.bind_environment()));
    return context.save(changed);
}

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
