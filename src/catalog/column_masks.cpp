#include "catalog/column_masks.h"

#include <array>
#include <atomic>

#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "catalog/tree_codec.h"
#include "parser/ast/expressions.h"

namespace aerolith {
namespace {

class MaskCollector {
  public:
    MaskCollector(const RelationDescriptor& table, std::span<const Oid> roles,
                  const AccessChecker& authority)
        : table_(table), roles_(roles), authority_(authority) {}

    MaskedColumns collect() && {
        const Catalog& catalog = authority_.catalog();
        if (table_.policies.empty() && table_.parents.empty() &&
            catalog.children(table_.oid).empty())
            return {};
        if (!roles_.empty() &&
            std::ranges::all_of(roles_, [&](Oid role) { return is_exempt(role, table_); }))
            return {};
        add_masks_of(table_, false);
        for (const RelationPtr& ancestor : all_ancestors(table_, catalog))
            add_masks_of(*ancestor, false);
        for (const RelationPtr& descendant : descendants_of(table_.oid, catalog)) {
            add_masks_of(*descendant, true);
            add_generated_from_others(*descendant);
        }
        if (masks_.empty()) return {};
        for (const auto& [generated, input] : generation_inputs(table_, catalog))
            if (masks_.contains(input)) masks_.try_emplace(generated);
        return std::move(masks_);
    }

  private:
    bool is_exempt(Oid role, const RelationDescriptor& table) const {
        return authority_.bypasses_row_security(role) || authority_.acts_as(role, table.owner);
    }

    /// Membership counts even without INHERIT, because a mask takes access away.
    bool applies(const PolicyDescriptor& policy, const RelationDescriptor& holder) const {
        if (policy.command != kMaskCommand) return false;
        return roles_.empty() || std::ranges::any_of(roles_, [&](Oid role) {
                   const auto has_member = [&](Oid group) {
                       return authority_.belongs_to(role, group);
                   };
                   return !is_exempt(role, table_) && !is_exempt(role, holder) &&
                          (policy.roles.empty() || std::ranges::any_of(policy.roles, has_member));
               });
    }

    /// Returns the attnum in `table_` of a column of `relative`, or 0 if the table lacks the column.
    std::int16_t own_number(const RelationDescriptor& relative, std::int16_t number) const {
        const ColumnDescriptor* column = table_.find_column(relative.column(number).name);
        return column ? column->number : std::int16_t{0};
    }

    void add_masks_of(const RelationDescriptor& holder, bool is_descendant) {
        for (const PolicyDescriptor& policy : holder.policies) {
            if (!applies(policy, holder)) continue;
            const std::int16_t number = own_number(holder, column_of_mask(*policy.visible));
            if (number == 0) continue;
            const auto known = masks_.find(number);
            if (known != masks_.end() && known->second &&
                is_same_mask(*known->second, *policy.visible))
                continue;
            if (is_descendant || known != masks_.end())
                masks_[number] = nullptr;
            else
                masks_[number] = &holder == &table_ ? policy.visible
                                                    : renumbered(policy.visible, holder, table_);
        }
    }

    /// Masks the columns that `descendant` generates from masked columns which `table_` lacks.
    void add_generated_from_others(const RelationDescriptor& descendant) {
        std::optional<MaskedColumns> theirs;
        for (const ColumnDescriptor& column : descendant.columns) {
            if (column.dropped || !column.generated) continue;
            const std::int16_t number = own_number(descendant, column.number);
            if (number == 0) continue;
            for (const std::int16_t input : own_columns(column.default_value)) {
                if (input <= 0 || own_number(descendant, input) != 0) continue;
                if (!theirs) theirs = MaskCollector(descendant, roles_, authority_).collect();
                if (theirs->contains(input)) masks_.try_emplace(number);
            }
        }
    }

    const RelationDescriptor& table_;
    const std::span<const Oid> roles_;  // empty: every role
    const AccessChecker& authority_;
    MaskedColumns masks_;
};

}  // namespace

std::int16_t column_of_mask(const BoundTree& mask) {
    const auto root = decode_expression(mask.nodes);
    ASSERT(root.ok());
    const auto& written = (*root)->as<ast::FunctionCall>().arguments[0].value->as<ast::ColumnRef>();
    const std::vector<BoundColumn>& columns = mask.rows.at(kOwnRow);
    const auto column = std::ranges::find(columns, written.parts.back(), &BoundColumn::name);
    ASSERT(column != columns.end());
    return column->number;
}

std::vector<std::pair<std::int16_t, std::int16_t>> generation_inputs(
    const RelationDescriptor& table, const Catalog& catalog) {
    std::vector<std::pair<std::int16_t, std::int16_t>> pairs;
    const auto add = [&](const RelationDescriptor& holder) {
        for (const ColumnDescriptor& column : holder.columns) {
            if (column.dropped || !column.generated) continue;
            const ColumnDescriptor* generated = table.find_column(column.name);
            for (const std::int16_t number : own_columns(column.default_value))
                if (const ColumnDescriptor* input =
                        number > 0 ? table.find_column(holder.column(number).name) : nullptr;
                    generated && input)
                    pairs.emplace_back(generated->number, input->number);
        }
    };
    add(table);
    for (const RelationPtr& descendant : descendants_of(table.oid, catalog)) add(*descendant);
    return pairs;
}

MaskedColumns masked_columns(const RelationDescriptor& table, std::span<const Oid> roles,
                             const AccessChecker& authority) {
    return MaskCollector(table, roles, authority).collect();
}

MaskedColumns masked_columns(const RelationDescriptor& table, Oid role,
                             const AccessChecker& authority) {
    return masked_columns(table, std::span(&role, 1), authority);
}

MaskedColumns masked_for_any_role(const RelationDescriptor& table, const Catalog& catalog) {
    return MaskCollector(table, {}, AccessChecker(catalog, kInvalidOid)).collect();
}

bool defines_masks(const RelationDescriptor& table) {
    return std::ranges::count(table.policies, kMaskCommand, &PolicyDescriptor::command) > 0;
}

bool defines_masks(const Catalog& catalog) {
    // Every write asks, so recent answers are cached. An entry has the catalog's key, with the answer in the lowest bit.
    static std::array<std::atomic<std::uint64_t>, 64> answers;
    const std::uint64_t key = catalog.number() + 1;
    std::atomic<std::uint64_t>& cached = answers[key % answers.size()];
    if (const std::uint64_t known = cached.load(); known / 2 == key) return known % 2 != 0;
    const bool found = std::ranges::any_of(
        catalog.relations(), [](const auto& entry) { return defines_masks(*entry.second); });
    cached.store(2 * key + (found ? 1 : 0));
    return found;
}

bool has_masks(const RelationDescriptor& table, Oid role, const AccessChecker& authority) {
    return !masked_columns(table, role, authority).empty();
}

bool could_create_in(const SchemaDescriptor& schema, Oid role, const AccessChecker& authority) {
    const auto grants_create = [&](const AclItem& item) {
        return (item.granted & privilege::kCreate) &&
               (item.grantee == kInvalidOid || authority.belongs_to(role, item.grantee));
    };
    return authority.belongs_to(role, schema.owner) ||
           (schema.acl && std::ranges::any_of(*schema.acl, grants_create));
}

std::int16_t first_masked(std::span<const std::int16_t> columns, const MaskedColumns& masks) {
    for (const std::int16_t column : columns)
        if (masks.contains(column)) return column;
    return 0;
}

Error mask_forbids(std::string_view action, const RelationDescriptor& table, std::int16_t column) {
    return error(SqlState::kInsufficientPrivilege,
                 "permission denied to {} table {}: column \"{}\" is masked", action, table.name,
                 table.column(column).name);
}

Status require_no_masked_locks(const RelationDescriptor& table, bool locks_key,
                               std::span<const Oid> roles, const AccessChecker& authority) {
    const Catalog& catalog = authority.catalog();
    if (!defines_masks(catalog)) return {};
    std::set<Oid> descendants;
    for (const RelationPtr& child : descendants_of(table.oid, catalog))
        descendants.insert(child->oid);
    const auto check = [&](const RelationDescriptor& holder,
                           std::span<const std::int16_t> columns) -> Status {
        const std::int16_t masked = first_masked(columns, masked_columns(holder, roles, authority));
        if (masked == 0) return {};
        return mask_forbids("test the values of", holder, masked)
            .detail(fmt::format(
                "A lock on a row of \"{}\" would show whether a foreign key references it.",
                table.name));
    };
    for (const auto& [oid, referencing] : catalog.relations())
        for (const ConstraintDescriptor& key : referencing->constraints) {
            // A temporal foreign key locks FOR SHARE, and any other FOR KEY SHARE.
            if (key.kind != 'f' || key.not_enforced || (!locks_key && !key.has_period)) continue;
            if (!descendants.contains(key.referenced_table) &&
                !is_part_of(table, key.referenced_table, catalog))
                continue;
            TRY(check(*referencing, key.columns));
            TRY(check(*catalog.relation(key.referenced_table), key.referenced_columns));
        }
    return {};
}

}  // namespace aerolith
