#include "catalog/resource_groups.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <cmath>

namespace aerolith {
namespace {

using LimitUnit = ResourceOption::Unit;

constexpr std::int64_t kMaxLimitBytes = std::int64_t{1} << 50;
constexpr ResourceOption kResourceOptions[] = {
    {"cpu_weight", &ResourceLimits::cpu_weight, LimitUnit::kCount, 1, 10'000, 100},
    {"cpu_cap", &ResourceLimits::cpu_cap_percent, LimitUnit::kPercent, 1, 100},
    {"memory", &ResourceLimits::memory_bytes, LimitUnit::kBytes, 1 << 20, kMaxLimitBytes},
    {"concurrency", &ResourceLimits::concurrency, LimitUnit::kCount, 1, 100'000},
    {"queue_length", &ResourceLimits::queue_length, LimitUnit::kCount, 1, 100'000},
    {"io_rate", &ResourceLimits::io_bytes_per_second, LimitUnit::kBytes, 64 << 10, kMaxLimitBytes},
    {"temp_space", &ResourceLimits::temp_bytes, LimitUnit::kBytes, 1 << 10, kMaxLimitBytes},
    {"max_statement_time", &ResourceLimits::statement_time_ms, LimitUnit::kMilliseconds, 1,
     INT32_MAX},
    {"max_work_mem", &ResourceLimits::work_mem_bytes, LimitUnit::kBytes, 64 << 10,
     std::int64_t{1} << 40},
};

struct LimitSuffix {
    LimitUnit unit;
    std::string_view name;
    std::int64_t size;
};
/// Sorted by descending size. A size needs a suffix, because PostgreSQL's settings disagree on the unit without one.
constexpr LimitSuffix kLimitSuffixes[] = {
    {LimitUnit::kCount, "", 1},
    {LimitUnit::kPercent, "%", 1},
    {LimitUnit::kPercent, "", 1},
    {LimitUnit::kBytes, "TB", std::int64_t{1} << 40},
    {LimitUnit::kBytes, "GB", 1 << 30},
    {LimitUnit::kBytes, "MB", 1 << 20},
    {LimitUnit::kBytes, "kB", 1 << 10},
    {LimitUnit::kBytes, "B", 1},
    {LimitUnit::kMilliseconds, "d", 86'400'000},
    {LimitUnit::kMilliseconds, "h", 3'600'000},
    {LimitUnit::kMilliseconds, "min", 60'000},
    {LimitUnit::kMilliseconds, "s", 1000},
    {LimitUnit::kMilliseconds, "ms", 1},
    {LimitUnit::kMilliseconds, "", 1},
};

/// Returns the value of the entry "name=value", or an empty string.
std::string_view value_of_entry(std::span<const std::string> entries, std::string_view name) {
    for (const std::string_view entry : entries)
        if (entry.starts_with(name) && entry.substr(name.size()).starts_with('='))
            return entry.substr(name.size() + 1);
    return {};
}

TenantPolicy::Limits limits_of_group(const ResourceGroupDescriptor& group) {
    TenantPolicy::Limits limits;
    for (const ResourceOption& option : kResourceOptions)
        limits.emplace_back(option.limit, option.value_in(group));
    return limits;
}

}  // namespace

Result<std::int64_t> ResourceOption::parse(std::string_view text) const {
    double number = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    std::string_view rest(end, text.data() + text.size());
    while (rest.starts_with(' ')) rest.remove_prefix(1);
    if (limit == &ResourceLimits::io_bytes_per_second && rest.ends_with("/s"))
        rest.remove_suffix(2);
    const bool is_number = failure == std::errc();
    if (is_number && number == 0 && rest.empty() && default_value == 0) return std::int64_t{0};
    for (const LimitSuffix& suffix : kLimitSuffixes) {
        if (!is_number || suffix.unit != unit || !boost::iequals(suffix.name, rest)) continue;
        const double value = number * static_cast<double>(suffix.size);
        if (value == static_cast<double>(default_value) ||
            (value >= static_cast<double>(minimum) && value <= static_cast<double>(maximum) &&
             (suffix.size > 1 || value == std::rint(value))))
            return static_cast<std::int64_t>(std::llrint(value));
    }
    return error(SqlState::kInvalidParameterValue,
                 "invalid value for resource group option \"{}\": \"{}\"", name, text)
        .hint(fmt::format("Use {} from '{}' to '{}'{}.",
                          unit == Unit::kBytes          ? "a size with a unit"
                          : unit == Unit::kMilliseconds ? "a duration"
                                                        : "a whole number",
                          print(minimum), print(maximum),
                          default_value == 0 ? ", or 0 for the default" : ""));
}

std::string ResourceOption::print(std::int64_t value) const {
    for (const LimitSuffix& suffix : kLimitSuffixes)
        if (suffix.unit == unit && value % suffix.size == 0)
            return fmt::format("{}{}", value / suffix.size, suffix.name);
    return std::to_string(value);
}

std::int64_t ResourceOption::value_in(const ResourceGroupDescriptor& group) const {
    const std::string_view text = value_of_entry(group.options, name);
    if (text.empty()) return default_value;
    const Result<std::int64_t> value = parse(text);
    return value.ok() ? *value : default_value;
}

std::span<const ResourceOption> resource_options() {
    return kResourceOptions;
}

std::string_view resource_group_in(std::span<const std::string> settings) {
    return value_of_entry(settings, kResourceGroupSetting);
}

void set_resource_group_in(std::vector<std::string>& settings, std::string_view group) {
    const std::string entry = fmt::format("{}={}", kResourceGroupSetting, group);
    std::erase_if(settings, [](const std::string& each) {
        return !resource_group_in({&each, 1}).empty();
    });
    if (!group.empty()) settings.push_back(entry);
}

std::vector<ResourceGroupMember> resource_group_members(const Catalog& catalog) {
    std::vector<ResourceGroupMember> members;
    const auto add = [&](TenantId tenant, std::span<const std::string> settings) {
        if (const std::string_view group = resource_group_in(settings); !group.empty())
            members.push_back({tenant, group});
    };
    for (const auto& [oid, role] : catalog.roles())
        for (const RoleSettings& entry : role->settings) add({oid, entry.database}, entry.settings);
    for (const auto& [oid, database] : catalog.databases())
        add({kInvalidOid, oid}, database->settings);
    return members;
}

std::string_view resource_group_of(TenantId tenant, const Catalog& catalog) {
    // Follows the precedence of TenantPolicy::group_of(), without its cost for every role.
    std::string_view group = kDefaultResourceGroup;
    const auto prefer = [&](std::span<const std::string> settings) {
        const std::string_view name = resource_group_in(settings);
        if (name == kDefaultResourceGroup ||
            catalog.objects<ResourceGroupDescriptor>().find(kInvalidOid, name))
            group = name;
    };
    if (const auto found = catalog.databases().find(tenant.database);
        found != catalog.databases().end())
        prefer(found->second->settings);
    if (const RoleDescriptor* role = catalog.role(tenant.role))
        for (const RoleSettings& entry : role->settings)
            if (entry.database == kInvalidOid || entry.database == tenant.database)
                prefer(entry.settings);
    return group;
}

TenantPolicy tenant_policy(const Catalog& catalog) {
    TenantPolicy policy;
    const auto& groups = catalog.objects<ResourceGroupDescriptor>();
    policy.of_other_roles = policy.of_superusers = limits_of_group({});
    for (const auto& [oid, group] : groups)
        (group->name == kDefaultResourceGroup ? policy.of_other_roles : policy.groups[oid]) =
            limits_of_group(*group);
    if (groups.empty()) return policy;
    for (const auto& [tenant, name] : resource_group_members(catalog)) {
        if (name == kDefaultResourceGroup)
            policy.assignments[tenant] = kInvalidOid;
        else if (const auto group = groups.find(kInvalidOid, name))
            policy.assignments[tenant] = group->oid;
    }
    for (const auto& [oid, role] : catalog.roles())
        if (role->superuser) policy.superusers.insert(oid);
    return policy;
}

}  // namespace aerolith
