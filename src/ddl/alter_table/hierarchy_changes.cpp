#include "ddl/alter_table/hierarchy_changes.h"

#include "catalog/column_masks.h"
#include "catalog/inheritance.h"
#include "ddl/alter_table/table_rewrite.h"

namespace aerolith {
namespace {

/// Returns the roles that pgaudit.role names, in this session or in the stored settings of any other.
Result<std::set<Oid>> audit_roles(StatementContext& context) {
    constexpr std::string_view kPrefix = "pgaudit.role=";
    const Catalog& catalog = context.catalog();
    std::set<Oid> roles;
    const auto add = [&](std::string_view name) {
        if (const RoleDescriptor* role = catalog.find_role(name)) roles.insert(role->oid);
    };
    const auto add_stored = [&](const std::vector<std::string>& settings) {
        for (const std::string_view setting : settings)
            if (setting.starts_with(kPrefix)) add(setting.substr(kPrefix.size()));
    };
    add(TRY(context.eval().setting("pgaudit.role", true)));
    for (const auto& [oid, database] : catalog.databases()) add_stored(database->settings);
    for (const auto& [oid, role] : catalog.roles())
        for (const RoleSettings& entry : role->settings) add_stored(entry.settings);
    return roles;
}

/// Returns the kinds of access that `acl` selects for auditing if `role` is the audit role.
Privileges audited_by(const std::optional<Acl>& acl, Oid role, const Catalog& catalog) {
    if (!acl) return 0;
    const AccessChecker authority(catalog, kInvalidOid);
    Privileges audited = 0;
    for (const AclItem& item : *acl)
        if (item.grantee != kInvalidOid && authority.belongs_to(role, item.grantee))
            audited |= item.granted;
    return audited & (privilege::kSelect | privilege::kInsert | privilege::kUpdate |
                      privilege::kDelete | privilege::kTruncate);
}

/// Returns the attnums of the columns of `table` whose reads are recorded if `role` is the audit role.
std::set<std::int16_t> audited_columns(const RelationPtr& table, Oid role, const Catalog& catalog) {
    std::vector<RelationPtr> holders = all_ancestors(*table, catalog);
    holders.push_back(table);
    std::set<std::int16_t> audited;
    for (const RelationPtr& holder : holders) {
        const Privileges of_table = audited_by(holder->acl, role, catalog);
        for (const ColumnDescriptor& column : table->columns) {
            if (column.dropped) continue;
            const ColumnDescriptor* source = holder->find_column(column.name);
            const Privileges of_column = source ? audited_by(source->acl, role, catalog) : 0;
            if ((of_table | of_column) & privilege::kSelect) audited.insert(column.number);
        }
    }
    for (const auto& [generated, input] : generation_inputs(*table, catalog))
        if (audited.contains(input)) audited.insert(generated);
    return audited;
}

/// Returns whether a column of `old` has been dropped from `table`, or has lost its generation expression.
bool lost_column_source(const RelationDescriptor& old, const RelationDescriptor& table) {
    return std::ranges::any_of(old.columns, [&](const ColumnDescriptor& was) {
        if (was.dropped) return false;
        const ColumnDescriptor& column = table.column(was.number);
        return column.dropped || (was.generated && !column.generated);
    });
}

Status check_still_audited(const RelationPtr& changed, const Catalog& before,
                           StatementContext& context) {
    const std::set<Oid> roles = TRY(audit_roles(context));
    const Catalog& catalog = context.catalog();
    std::vector<RelationPtr> tables = descendants_of(changed->oid, catalog);
    tables.push_back(changed);
    for (const RelationPtr& table : tables) {
        const RelationPtr old = before.relation(table->oid);
        if (!old) continue;
        for (const Oid role : roles) {
            const std::set<std::int16_t> audited = audited_columns(table, role, catalog);
            for (const std::int16_t number : audited_columns(old, role, before)) {
                const ColumnDescriptor& column = table->column(number);
                if (column.dropped || audited.contains(number)) continue;
                return error(SqlState::kDependentObjectsStillExist,
                             "column \"{}\" of table \"{}\" would no longer be audited",
                             column.name, table->name)
                    .hint(fmt::format("Grant SELECT on the column to role \"{}\" first.",
                                      catalog.role(role)->name));
            }
        }
    }
    return {};
}

Status copy_audit_grants(const RelationDescriptor& ancestor, Oid oid, StatementContext& context) {
    const std::set<Oid> roles = TRY(audit_roles(context));
    const Catalog& catalog = context.catalog();
    RelationDescriptor table = *catalog.relation(oid);
    bool is_changed = false;
    const auto copy = [&](const std::optional<Acl>& from, std::optional<Acl>& to,
                          const Acl& initial) {
        for (const Oid role : roles) {
            const Privileges missing =
                audited_by(from, role, catalog) & ~audited_by(to, role, catalog);
            if (missing == 0) continue;
            if (!to) to = initial;
            auto item = std::ranges::find_if(*to, [&](const AclItem& each) {
                return each.grantee == role && each.grantor == table.owner;
            });
            if (item == to->end()) item = to->insert(item, AclItem{role, table.owner});
            item->granted |= missing;
            is_changed = true;
        }
    };
    copy(ancestor.acl, table.acl, default_acl(AclKind::kTable, table.owner));
    for (ColumnDescriptor& column : table.columns)
        if (const ColumnDescriptor* source =
                column.dropped ? nullptr : ancestor.find_column(column.name))
            copy(source->acl, column.acl, {});
    return is_changed ? context.save(table) : Status();
}

Status erase_masked_statistics(const RelationDescriptor& ancestor, const Catalog& before,
                               StatementContext& context) {
    if (!context.catalog().relation(ancestor.oid) ||
        !context.catalog().statistics_totals(ancestor.oid))
        return {};
    for (const auto& [number, mask] : masked_for_any_role(ancestor, before)) {
        TRY(drop_column_statistics(ancestor.oid, number, context));
        TRY(context.catalog_changed());
    }
    return {};
}

/// Returns whether `table` can be the only reason for which a column of an ancestor is masked.
bool may_mask_ancestors(const RelationDescriptor& table) {
    return defines_masks(table) ||
           std::ranges::any_of(table.columns, [](const ColumnDescriptor& column) {
               return !column.dropped && column.generated;
           });
}

bool has_changed_generation(const RelationDescriptor& old, const RelationDescriptor& table) {
    return std::ranges::any_of(old.columns, [&](const ColumnDescriptor& was) {
        if (was.dropped || !was.generated) return false;
        const ColumnDescriptor& column = table.column(was.number);
        return column.dropped || !column.generated ||
               own_columns(column.default_value) != own_columns(was.default_value);
    });
}

/// `table` is null if `old` has been dropped.
Status leave_ancestors(const RelationDescriptor& old, const RelationPtr& table,
                       const Catalog& before, StatementContext& context) {
    const bool has_own_masks =
        may_mask_ancestors(old) ||
        std::ranges::any_of(descendants_of(old.oid, before),
                            [](const RelationPtr& child) { return may_mask_ancestors(*child); });
    std::set<Oid> remaining;
    if (table)
        for (const RelationPtr& ancestor : all_ancestors(*table, context.catalog()))
            remaining.insert(ancestor->oid);
    for (const RelationPtr& ancestor : all_ancestors(old, before)) {
        if (remaining.contains(ancestor->oid)) continue;
        if (has_own_masks) TRY(erase_masked_statistics(*ancestor, before, context));
        if (table) TRY(copy_audit_grants(*ancestor, old.oid, context));
    }
    return {};
}

}  // namespace

Status protect_separated_values(std::span<const Oid> changed, const Catalog& before,
                                StatementContext& context) {
    for (const Oid oid : changed) {
        const RelationPtr old = before.relation(oid), table = context.catalog().relation(oid);
        if (old && !old->parents.empty() && (!table || table->parents != old->parents))
            TRY(leave_ancestors(*old, table, before, context));
        if (old && table && !old->parents.empty() && has_changed_generation(*old, *table))
            for (const RelationPtr& ancestor : all_ancestors(*old, before))
                TRY(erase_masked_statistics(*ancestor, before, context));
    }
    for (const Oid oid : changed) {
        const RelationPtr old = before.relation(oid), table = context.catalog().relation(oid);
        if (old && table && table->has_rows() && lost_column_source(*old, *table))
            TRY(check_still_audited(table, before, context));
    }
    return {};
}

}  // namespace aerolith
