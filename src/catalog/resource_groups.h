#pragma once

#include <span>

#include "catalog/catalog.h"
#include "common/result.h"
#include "common/tenant_registry.h"

// The options of resource groups, and their members. A role or a database names its group in a stored setting, so that
// the assignment is replicated, dumped, restored and dropped with it. Sessions have no such setting.
namespace aerolith {

inline constexpr std::string_view kResourceGroupSetting = "aerolith.resource_group";
/// The group whose limits apply to each role without another group. It has a descriptor once it has been altered.
inline constexpr std::string_view kDefaultResourceGroup = "default";

/// An option of CREATE RESOURCE GROUP.
struct ResourceOption {
    enum class Unit : std::uint8_t { kCount, kPercent, kBytes, kMilliseconds };

    /// Converts a value such as "64MB" to the option's unit. Fails with 22023.
    Result<std::int64_t> parse(std::string_view text) const;
    /// Returns `value` in the form that parse() accepts.
    std::string print(std::int64_t value) const;
    std::int64_t value_in(const ResourceGroupDescriptor& group) const;

    std::string_view name;
    std::atomic<std::int64_t> ResourceLimits::*limit;
    Unit unit;
    std::int64_t minimum, maximum;
    std::int64_t default_value = 0;  ///< always valid; 0 means no limit
};

std::span<const ResourceOption> resource_options();

/// Returns the name of the group in the stored settings of a role or a database, or an empty string.
std::string_view resource_group_in(std::span<const std::string> settings);
/// Sets the result of resource_group_in().
void set_resource_group_in(std::vector<std::string>& settings, std::string_view group);

struct ResourceGroupMember {
    TenantId tenant;         ///< an invalid OID stands for all roles or all databases
    std::string_view group;  ///< after a restore, the group may not exist
};
/// Returns all assignments. The names point into `catalog`.
std::vector<ResourceGroupMember> resource_group_members(const Catalog& catalog);
/// Returns the name of the group whose limits apply to a tenant whose role is not a superuser.
std::string_view resource_group_of(TenantId tenant, const Catalog& catalog);

TenantPolicy tenant_policy(const Catalog& catalog);

}  // namespace aerolith
