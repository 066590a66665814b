#pragma once

#include "catalog/catalog.h"

// The storage quota of a role or database is one of its stored settings, so that it is replicated, backed up and dumped
// with it. A quota is identified by the OID of that role or database, its *holder*.
namespace aerolith {

inline constexpr std::string_view kStorageQuotaSetting = "aerolith.storage_quota";
/// Names the holders whose quotas also cover this role or database, as in: role "a", database "b"
inline constexpr std::string_view kSharedQuotasSetting = "aerolith.shared_storage_quotas";

/// The OIDs of holders, sorted.
using QuotaSet = std::vector<Oid>;

/// Parses a size such as "10GB" into bytes. Fails with 22023.
Result<std::int64_t> parse_storage_quota(std::string_view text);
/// Checks the syntax of a value of kSharedQuotasSetting. Fails with 22023.
Status check_shared_quotas(std::string_view text);

/// Returns the role's settings for all databases.
std::span<const std::string> role_wide_settings(const RoleDescriptor& role);
/// Returns the value in a list of "name=value", or an empty string.
std::string_view find_stored_setting(std::span<const std::string> settings, std::string_view name);

/// Returns the quota of a role or database in bytes, or nullopt if it has none of its own.
std::optional<std::int64_t> storage_quota(const Catalog& catalog, Oid holder);
/// Returns `role "a"` or `database "b"`.
std::string quota_holder_name(const Catalog& catalog, Oid holder);
/// Returns the quotas that cover a role or database: its own and those that it shares.
QuotaSet quotas_of(const Catalog& catalog, Oid object);
/// Returns the quotas that cover an object of `owner` in `database`, which need not be in the catalog.
QuotaSet quotas_covering(const Catalog& catalog, const DatabaseDescriptor& database, Oid owner);

/// Replaces the shared quotas in a list of settings.
void set_shared_quotas(std::vector<std::string>& settings, const Catalog& catalog,
                       const QuotaSet& quotas);
/// Returns the quotas that a new role or database shares with its creator: those that cover the two roles or a database
/// that they own. A superuser passes on none.
QuotaSet creator_quotas(const Catalog& catalog, Oid current_role, Oid session_role);

}  // namespace aerolith
