#pragma once

#include <algorithm>

#include "catalog/descriptor_codec.h"
#include "catalog/index_methods.h"
#include "catalog/operator_classes/tsvector_ops.h"

/// The formats that descriptors are stored in, and which one each needs.
namespace aerolith::descriptor_formats {

inline constexpr std::uint8_t kFormat = kNewestDescriptorFormat, kOldestFormat = 3;
/// Before it tables had no sharding.
inline constexpr std::uint8_t kShardingFormat = 4;
/// Before it all nodes had all tables.
inline constexpr std::uint8_t kReplicasFormat = 5;
/// Before it databases had no settings and tables no placement.
inline constexpr std::uint8_t kPlacementFormat = 6;
/// Before it all indexes were valid.
inline constexpr std::uint8_t kValidIndexFormat = 7;
/// Before it tables were locked while their rows were copied.
inline constexpr std::uint8_t kCopyFormat = 8;

/// Before it columns had no targets of statistics, indexes no method, and PL/pgSQL was always there.
inline constexpr std::uint8_t kDetailsFormat = 9;
/// Before it there were no materialized views.
inline constexpr std::uint8_t kMaterializedViewsFormat = 10;
/// Before it there were no triggers, functions or types of one's own.
inline constexpr std::uint8_t kProgramsFormat = 11;
/// Before it there was no row-level security, and no default privileges or extensions.
inline constexpr std::uint8_t kPoliciesFormat = 12;
/// Before it all indexes were ordered.
inline constexpr std::uint8_t kInvertedFormat = 13;
/// Before it there were no aggregates, operators, casts or event triggers of one's own.
inline constexpr std::uint8_t kOperatorsFormat = 14;
/// Before it no table had parents, and there were no foreign tables.
inline constexpr std::uint8_t kInheritanceFormat = 15;
/// Before it roles had no settings, and there was no hstore.
inline constexpr std::uint8_t kRoleSettingsFormat = 16;
/// Before it there were no partitions, rules, collations, or operators of constraints.
inline constexpr std::uint8_t kPartitionsFormat = 17;
/// Before it no partition was being detached, and no index was marked for CLUSTER.
inline constexpr std::uint8_t kMaintenanceFormat = 18;
/// Before it there were no text search dictionaries or configurations of one's own, and no
/// impacts in indexes.
inline constexpr std::uint8_t kTextSearchFormat = 19;
/// Before it all documents lay in their rows.
inline constexpr std::uint8_t kOverflowFormat = 20;
/// Before it no index had the values of its included columns.
inline constexpr std::uint8_t kIncludedFormat = 21;
/// Before it no constraint of a domain had a comment.
inline constexpr std::uint8_t kDomainCommentsFormat = 22;

/// The oldest that can hold it: a cluster's nodes may run different programs for a while.
inline std::uint8_t format_of(const DatabaseDescriptor& database) {
    if (!database.default_acls.empty() || !database.extensions.empty()) return kPoliciesFormat;
    if (database.plpgsql != DatabaseDescriptor().plpgsql) return kDetailsFormat;
    return database.settings.empty() ? kReplicasFormat : kPlacementFormat;
}
inline bool has_details(const RelationDescriptor& relation) {
    return relation.triggers_disabled ||
           std::ranges::any_of(
               relation.indexes,
               [](const IndexDescriptor& index) { return index.method != "btree"; }) ||
           std::ranges::any_of(relation.columns, [](const ColumnDescriptor& column) {
               return column.statistics_target != -1 || column.storage != 0 ||
                      column.compression != 0;
           });
}
bool has_collations(const auto& columns) {
    return std::ranges::any_of(columns,
                               [](const auto& column) { return !column.collation.empty(); });
}
inline std::uint8_t format_of(const RelationDescriptor& relation) {
    if (std::ranges::any_of(relation.indexes, &IndexDescriptor::stores_included))
        return kIncludedFormat;
    if (relation.overflow != 0) return kOverflowFormat;
    if (std::ranges::any_of(relation.indexes, has_impacts)) return kTextSearchFormat;
    if (relation.detach_pending ||
        std::ranges::any_of(relation.indexes, &IndexDescriptor::clustered))
        return kMaintenanceFormat;
    if (std::ranges::any_of(relation.constraints,
                            [](const auto& each) { return !each.operators.empty(); }))
        return kPartitionsFormat;
    if (has_collations(relation.columns) ||
        std::ranges::any_of(relation.indexes, [](const IndexDescriptor& index) {
            return has_collations(index.columns);
        }))
        return kPartitionsFormat;
    if (relation.partition_key || relation.partition_bound || !relation.rules.empty())
        return kPartitionsFormat;
    if (!relation.parents.empty() || relation.server != kInvalidOid) return kInheritanceFormat;
    auto has_classes = [](const IndexDescriptor& index) {
        return kind_of(index) == IndexKind::kInverted ||
               std::ranges::any_of(index.columns, [](const IndexColumn& column) {
                   return !column.operator_class.empty();
               });
    };
    if (std::ranges::any_of(relation.indexes, has_classes)) return kInvertedFormat;
    if (!relation.policies.empty() || relation.row_security || relation.forces_row_security)
        return kPoliciesFormat;
    if (!relation.triggers.empty()) return kProgramsFormat;
    if (relation.kind == RelationKind::kMaterializedView) return kMaterializedViewsFormat;
    if (has_details(relation)) return kDetailsFormat;
    if (relation.copy || relation.was_copied) return kCopyFormat;
    if (!std::ranges::all_of(relation.indexes, &IndexDescriptor::valid)) return kValidIndexFormat;
    return relation.placement.empty() ? kReplicasFormat : kPlacementFormat;
}
inline std::uint8_t format_of(const RoleDescriptor& role) {
    return role.settings.empty() ? kReplicasFormat : kRoleSettingsFormat;
}
inline std::uint8_t format_of(const FunctionDescriptor& function) {
    return function.aggregate ? kOperatorsFormat : kProgramsFormat;
}
inline std::uint8_t format_of(const TypeDescriptor& type) {
    for (const DomainCheck& check : type.checks)
        if (!check.comment.empty()) return kDomainCommentsFormat;
    if (type.implementation == "hstore") return kRoleSettingsFormat;
    return type.implementation.empty() ? kProgramsFormat : kOperatorsFormat;
}
inline std::uint8_t format_of(const ForeignWrapperDescriptor&) {
    return kInheritanceFormat;
}
inline std::uint8_t format_of(const ForeignServerDescriptor&) {
    return kInheritanceFormat;
}
inline std::uint8_t format_of(const DictionaryDescriptor&) {
    return kTextSearchFormat;
}
inline std::uint8_t format_of(const ConfigurationDescriptor&) {
    return kTextSearchFormat;
}
template <class D>
std::uint8_t format_of(const D&) {
    return ObjectDescriptor<D> ? kOperatorsFormat : kReplicasFormat;
}

}  // namespace aerolith::descriptor_formats
