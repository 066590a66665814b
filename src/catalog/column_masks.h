#pragma once

#include <map>
#include <span>

#include "catalog/authority.h"

// Column masks (docs/guides/masking.md). A mask is stored as a policy whose USING expression is
// aerolith.mask(column, value), so it has the dependencies, commands and dump format of policies.
namespace aerolith {

/// The PolicyDescriptor::command of a mask. pg_policy shows a mask as a restrictive SELECT policy.
inline constexpr char kMaskCommand = 'm';

/// Returns the attnum of the column that `mask` hides. REQUIRES: define_mask() has accepted the tree.
std::int16_t column_of_mask(const BoundTree& mask);

/// Returns whether two masks of one column, possibly in different tables of a hierarchy, have the same definition.
inline bool is_same_mask(const BoundTree& left, const BoundTree& right) {
    return left.nodes == right.nodes && left.objects == right.objects;
}

/// Returns the attnums of each generated column of `table` and of each of its inputs. Includes the columns that only a
/// descendant generates.
std::vector<std::pair<std::int16_t, std::int16_t>> generation_inputs(
    const RelationDescriptor& table, const Catalog& catalog);

/// Maps the attnum of each masked column to its mask. A null tree means that the column reads as NULL.
using MaskedColumns = std::map<std::int16_t, StoredTree>;

/// Returns the columns of `table` that are masked for any of `roles`, by the table's policies or those of its ancestors.
/// A column reads as NULL if it has different masks, if a descendant masks it, or if it has no mask but is generated from
/// a masked column. Owners, superusers and roles with BYPASSRLS are exempt.
MaskedColumns masked_columns(const RelationDescriptor& table, std::span<const Oid> roles,
                             const AccessChecker& authority);
MaskedColumns masked_columns(const RelationDescriptor& table, Oid role,
                             const AccessChecker& authority);

/// Like masked_columns(), whichever roles the masks apply to.
MaskedColumns masked_for_any_role(const RelationDescriptor& table, const Catalog& catalog);

/// Returns whether `table` itself, or any table of `catalog`, has a policy that is a mask.
/// REQUIRES: `catalog` is published.
bool defines_masks(const RelationDescriptor& table);
bool defines_masks(const Catalog& catalog);

/// Returns whether any column of `table` is masked for `role`.
bool has_masks(const RelationDescriptor& table, Oid role, const AccessChecker& authority);

/// Returns whether `role` can create objects in `schema`, possibly after SET ROLE. Code that receives values that are
/// masked for the role must not look up names there.
bool could_create_in(const SchemaDescriptor& schema, Oid role, const AccessChecker& authority);

/// Returns the attnum of the first of `columns` that is masked, or 0.
std::int16_t first_masked(std::span<const std::int16_t> columns, const MaskedColumns& masks);

/// Returns the error 42501 for an `action`, such as "create a trigger on", that would reveal the masked `column`.
Error mask_forbids(std::string_view action, const RelationDescriptor& table, std::int16_t column);

/// Fails with mask_forbids() if a lock on a row of `table` can conflict with the lock of a foreign key check whose columns
/// are masked for any of `roles`. The conflict would show which row another transaction references. The lock is FOR
/// UPDATE if `locks_key`, and otherwise FOR NO KEY UPDATE. REQUIRES: the catalog is published.
Status require_no_masked_locks(const RelationDescriptor& table, bool locks_key,
                               std::span<const Oid> roles, const AccessChecker& authority);

}  // namespace aerolith
