#include "catalog/storage_quotas.h"

#include <fmt/format.h>

#include <charconv>

#include "catalog/authority.h"

namespace aerolith {
namespace {

struct QuotaHolderName {
    bool is_role = false;
    std::string name;
};

std::optional<std::vector<QuotaHolderName>> parse_quota_holders(std::string_view text) {
    const auto accept = [&](std::string_view prefix) {
        if (!text.starts_with(prefix)) return false;
        text.remove_prefix(prefix.size());
        return true;
    };
    std::vector<QuotaHolderName> holders;
    while (!text.empty()) {
        if (!holders.empty() && !accept(", ")) return std::nullopt;
        QuotaHolderName& holder = holders.emplace_back();
        holder.is_role = accept("role \"");
        if (!holder.is_role && !accept("database \"")) return std::nullopt;
        // A quote within the name is doubled.
        while (!accept("\"") || text.starts_with('"')) {
            if (text.empty()) return std::nullopt;
            holder.name += text.front();
            text.remove_prefix(1);
        }
    }
    return holders;
}

std::span<const std::string> settings_of_holder(const Catalog& catalog, Oid object) {
    if (const RoleDescriptor* role = catalog.role(object)) return role_wide_settings(*role);
    const auto database = catalog.databases().find(object);
    if (database == catalog.databases().end()) return {};
    return database->second->settings;
}

void add_quota(Oid holder, QuotaSet& quotas) {
    const auto at = std::ranges::lower_bound(quotas, holder);
    if (at == quotas.end() || *at != holder) quotas.insert(at, holder);
}

void add_quotas(const Catalog& catalog, Oid object, std::span<const std::string> settings,
                QuotaSet& quotas) {
    if (settings.empty()) return;
    if (!find_stored_setting(settings, kStorageQuotaSetting).empty()) add_quota(object, quotas);
    const auto holders = parse_quota_holders(find_stored_setting(settings, kSharedQuotasSetting));
    if (!holders) return;
    for (const auto& [is_role, name] : *holders) {
        const RoleDescriptor* role = is_role ? catalog.find_role(name) : nullptr;
        const DatabaseDescriptor* database = is_role ? nullptr : catalog.find_database(name);
        const Oid holder = role ? role->oid : database ? database->oid : kInvalidOid;
        if (storage_quota(catalog, holder)) add_quota(holder, quotas);
    }
}

}  // namespace

Result<std::int64_t> parse_storage_quota(std::string_view text) {
    constexpr std::pair<std::string_view, int> kUnits[] = {{"", 0},    {"B", 0},   {"kB", 10},
                                                           {"MB", 20}, {"GB", 30}, {"TB", 40}};
    constexpr std::uint64_t kMaxBytes = std::uint64_t{1} << 60;
    std::uint64_t number = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
    while (unit.starts_with(' ')) unit.remove_prefix(1);
    for (const auto& [name, shift] : kUnits)
        if (failure == std::errc() && unit == name && number <= kMaxBytes >> shift)
            return static_cast<std::int64_t>(number << shift);
    return error(SqlState::kInvalidParameterValue, "invalid storage quota: \"{}\"", text)
        .hint("Give a whole number with the unit \"B\", \"kB\", \"MB\", \"GB\" or \"TB\".");
}

Status check_shared_quotas(std::string_view text) {
    if (parse_quota_holders(text)) return {};
    return error(SqlState::kInvalidParameterValue, "invalid list of storage quotas: \"{}\"", text)
        .hint("Write it as: role \"a\", database \"b\"");
}

std::span<const std::string> role_wide_settings(const RoleDescriptor& role) {
    if (role.settings.empty() || role.settings.front().database != kInvalidOid) return {};
    return role.settings.front().settings;
}

std::string_view find_stored_setting(std::span<const std::string> settings, std::string_view name) {
    for (const std::string_view setting : settings)
        if (setting.starts_with(name) && setting.substr(name.size()).starts_with('='))
            return setting.substr(name.size() + 1);
    return {};
}

std::optional<std::int64_t> storage_quota(const Catalog& catalog, Oid holder) {
    const std::string_view text =
        find_stored_setting(settings_of_holder(catalog, holder), kStorageQuotaSetting);
    if (text.empty()) return std::nullopt;
    const Result<std::int64_t> bytes = parse_storage_quota(text);
    return bytes.ok() ? *bytes : 0;
}

std::string quota_holder_name(const Catalog& catalog, Oid holder) {
    const RoleDescriptor* role = catalog.role(holder);
    std::string text = role ? "role \"" : "database \"";
    for (const char c : role ? role->name : catalog.databases().at(holder)->name)
        text.append(c == '"' ? 2 : 1, c);
    return text + '"';
}

QuotaSet quotas_of(const Catalog& catalog, Oid object) {
    QuotaSet quotas;
    add_quotas(catalog, object, settings_of_holder(catalog, object), quotas);
    return quotas;
}

QuotaSet quotas_covering(const Catalog& catalog, const DatabaseDescriptor& database, Oid owner) {
    QuotaSet quotas = quotas_of(catalog, owner == kDatabaseOwnerRole ? database.owner : owner);
    add_quotas(catalog, database.oid, database.settings, quotas);
    return quotas;
}

void set_shared_quotas(std::vector<std::string>& settings, const Catalog& catalog,
                       const QuotaSet& quotas) {
    const std::string prefix = fmt::format("{}=", kSharedQuotasSetting);
    std::erase_if(settings, [&](const std::string& each) { return each.starts_with(prefix); });
    std::string list;
    for (const Oid holder : quotas)
        list += (list.empty() ? "" : ", ") + quota_holder_name(catalog, holder);
    if (!list.empty()) settings.push_back(prefix + list);
}

QuotaSet creator_quotas(const Catalog& catalog, Oid current_role, Oid session_role) {
    const AccessChecker authority(catalog, kInvalidOid);
    QuotaSet quotas;
    if (authority.is_superuser(current_role)) return quotas;
    for (const Oid role : {current_role, session_role}) {
        if (authority.is_superuser(role)) continue;
        add_quotas(catalog, role, settings_of_holder(catalog, role), quotas);
        for (const auto& [oid, database] : catalog.databases())
            if (!database->settings.empty() && authority.uses(role, database->owner))
                add_quotas(catalog, oid, database->settings, quotas);
    }
    return quotas;
}

}  // namespace aerolith
