#include "features/quotas/quota_rules.h"

#include <set>

#include "catalog/authority.h"
#include "catalog/ledger_options.h"
#include "catalog/storage_quotas.h"
#include "features/quotas/quota_meter.h"
#include "parser/ast/alter_table.h"
#include "parser/ast/grant.h"
#include "parser/ast/role.h"
#include "session/state/session_context.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {
namespace {

class QuotaRules {
  public:
    QuotaRules(bool is_removal, QuotaMeter& meter, SessionContext& session)
        : is_removal_(is_removal),
          meter_(meter),
          session_(session),
          catalog_(session.catalog_state().current()),
          is_superuser_(session.roles().is_superuser()) {}

    Status check_role(const RoleDescriptor* before, const RoleDescriptor* after) {
        if (after) TRY(check_scope(*after));
        if (after) TRY(check_reach(before, *after));
        if (!before) return {};
        TRY(check_holder(before->oid, before->name, role_wide_settings(*before),
                         after ? &after->name : nullptr,
                         after ? role_wide_settings(*after) : std::span<const std::string>()));
        if (is_superuser_ || after || !has_quota(role_wide_settings(*before))) return {};
        return denied(fmt::format("drop role \"{}\", which has a storage quota", before->name));
    }

    Status check_database(const DatabaseDescriptor& before, const DatabaseDescriptor* after) {
        TRY(check_holder(before.oid, before.name, before.settings, after ? &after->name : nullptr,
                         after ? std::span(after->settings) : std::span<const std::string>()));
        if (after && after->owner != before.owner)
            TRY(meter_.transfer_database(session_.transaction(), before, *after));
        if (is_superuser_) return {};
        if (after) {
            if (std::ranges::includes(quotas_of(*catalog_, after->owner),
                                      quotas_of(*catalog_, before.owner)))
                return {};
            return denied("give a database to a role outside its owner's storage quota");
        }
        // The role could replace it by a database without a quota.
        const AccessChecker authority(*catalog_, session_.database());
        const auto can_create = [&](const auto& role) {
            return (role.second->create_database || role.second->create_role) &&
                   authority.belongs_to(session_.current_role(), role.first);
        };
        if (!has_quota(before.settings) || std::ranges::none_of(catalog_->roles(), can_create))
            return {};
        return denied(fmt::format("drop database \"{}\", which has a storage quota", before.name));
    }

    /// Charges the change of a catalog row of the database. An empty row stands for a missing one.
    Status check_definition(const std::string& key, std::string_view old_row,
                            std::string_view new_row) {
        // Such statements as REVOKE, TRUNCATE and DROP COLUMN can add a few bytes, and must work above the quota.
        constexpr std::int64_t kMaxWaivedBytes = 256;
        Transaction& transaction = session_.transaction();
        StoredDefinition before, after;
        if (!old_row.empty()) before = TRY(StoredDefinition::decode(key, old_row));
        if (!new_row.empty()) after = TRY(StoredDefinition::decode(key, new_row));
        if (!after.storages.empty()) TRY(check_retention(old_row, new_row));
        if (new_row.empty()) after.owner = before.owner;
        if (old_row.empty()) before.owner = after.owner;
        if (after.owner == kInvalidOid) TRY(check_ownerless(old_row, new_row));
        const std::int64_t growth = after.bytes - before.bytes;
        TRY(meter_.charge_definition(transaction, before.owner, after.owner, growth,
                                     is_removal_ && growth <= kMaxWaivedBytes));
        if (before.owner == after.owner) return {};
        std::vector<std::string> prefixes{key};
        for (const IndexId storage : after.storages) {
            prefixes.push_back(with_big_endian({}, storage));
            meter_.assign(storage, after.owner);
        }
        if (after.ledger != 0)
            prefixes.push_back(ledger_key(session_.database(), LedgerRow::kBlock, after.ledger));
        for (const std::string& prefix : prefixes)
            TRY(meter_.transfer(transaction, KeySpan::of_prefix(prefix), before.owner,
                                after.owner));
        return {};
    }

    /// Bounds the definition of a role, a database or another shared object, which no quota counts.
    Status check_shared(std::string_view old_row, std::string_view new_row) const {
        constexpr std::size_t kMaxBytes = 64 << 10;
        return check_uncounted_size(old_row, new_row, kMaxBytes);
    }

    /// Rewrites the shared quotas that name one of the holders which were renamed or dropped.
    Status update_sharers(const Catalog& old) {
        const auto update = [&](Oid object, std::vector<std::string>& settings) -> Result<bool> {
            const std::string named(find_stored_setting(settings, kSharedQuotasSetting));
            if (named.empty()) return false;
            QuotaSet quotas = quotas_of(old, object);
            std::erase(quotas, object);
            const bool has_lost = std::erase_if(quotas, [&](Oid holder) {
                                      return !storage_quota(*catalog_, holder);
                                  }) > 0;
            if (has_lost && !is_superuser_)
                return denied("drop a database whose storage quota is shared");
            set_shared_quotas(settings, *catalog_, quotas);
            return find_stored_setting(settings, kSharedQuotasSetting) != named;
        };
        for (const auto& [oid, known] : catalog_->roles()) {
            if (role_wide_settings(*known).empty()) continue;
            RoleDescriptor role = *known;
            if (!TRY(update(oid, role.settings.front().settings))) continue;
            if (role_wide_settings(role).empty()) role.settings.erase(role.settings.begin());
            TRY(session_.store().put(role));
        }
        for (const auto& [oid, known] : catalog_->databases()) {
            DatabaseDescriptor database = *known;
            if (TRY(update(oid, database.settings))) TRY(session_.store().put(database));
        }
        return session_.catalog_changed();
    }

    /// A quota of its own replaces those that a role or database has shared with its creator.
    Status end_sharing() {
        for (const Oid holder : new_holders_) {
            if (const RoleDescriptor* known = session_.catalog().role(holder)) {
                RoleDescriptor role = *known;
                set_shared_quotas(role.settings.front().settings, *catalog_, {});
                TRY(session_.save(role));
            } else {
                DatabaseDescriptor database = *session_.catalog().databases().at(holder);
                set_shared_quotas(database.settings, *catalog_, {});
                TRY(session_.save(database));
            }
        }
        return {};
    }

    bool has_moved_holder() const { return has_moved_holder_; }

  private:
    static bool has_quota(std::span<const std::string> settings) {
        return !find_stored_setting(settings, kStorageQuotaSetting).empty();
    }
    static Error denied(std::string_view action) {
        return error(SqlState::kInsufficientPrivilege, "must be superuser to {}", action);
    }

    bool is_restricted() const {
        return !is_superuser_ && !is_removal_ && meter_.covers(session_.current_role());
    }

    Status check_uncounted_size(std::string_view old_row, std::string_view new_row,
                                std::size_t max_bytes) const {
        if (new_row.size() <= std::max(old_row.size(), max_bytes) || !is_restricted()) return {};
        return error(SqlState::kProgramLimitExceeded,
                     "definition is too large for a role under a storage quota")
            .detail(
                fmt::format("It has {} bytes, and the limit is {}.", new_row.size(), max_bytes));
    }

    /// Bounds the objects that no role's quota counts, such as casts and user mappings for PUBLIC.
    Status check_ownerless(std::string_view old_row, std::string_view new_row) {
        constexpr std::size_t kMaxBytes = 8 << 10, kMaxObjects = 2000;
        TRY(check_uncounted_size(old_row, new_row, kMaxBytes));
        if (!old_row.empty() || !is_restricted() || std::exchange(has_counted_ownerless_, true))
            return {};
        std::size_t count = 0;
        catalog_->for_each_object([&](const auto& object) {
            if (object.owner == kInvalidOid) ++count;
        });
        if (count <= kMaxObjects) return {};
        return error(SqlState::kProgramLimitExceeded,
                     "too many objects without an owner for a role under a storage quota")
            .detail(fmt::format("The limit is {} in each database.", kMaxObjects));
    }

    Status check_retention(std::string_view old_row, std::string_view new_row) const {
        if (is_superuser_) return {};
        const RelationDescriptor table = TRY(decode_relation(new_row));
        const std::string_view retention = table.option("retention");
        if (retention.empty() || !meter_.covers(table.owner) ||
            (!old_row.empty() && TRY(decode_relation(old_row)).option("retention") == retention))
            return {};
        return denied("set the retention of a table under a storage quota")
            .detail("The retained row versions would not count toward the quota.");
    }

    static Status check_scope(const RoleDescriptor& role) {
        for (const auto& [database, settings] : role.settings)
            if (database != kInvalidOid &&
                (has_quota(settings) ||
                 !find_stored_setting(settings, kSharedQuotasSetting).empty()))
                return not_supported("a storage quota for all roles or for a role in one database")
                    .hint("Use ALTER ROLE ... STORAGE QUOTA or ALTER DATABASE ... STORAGE QUOTA.");
        return {};
    }

    /// `new_name` is nullptr if the object was dropped.
    Status check_holder(Oid oid, const std::string& name, std::span<const std::string> before,
                        const std::string* new_name, std::span<const std::string> after) {
        if (has_quota(before) && (!new_name || *new_name != name)) {
            // A concurrent CREATE ROLE or CREATE DATABASE could store the old name.
            if (new_name && !is_superuser_)
                return denied(fmt::format("rename \"{}\", which has a storage quota", name));
            has_moved_holder_ = true;
        }
        if (!new_name) return {};
        for (const std::string_view setting : {kStorageQuotaSetting, kSharedQuotasSetting})
            if (!is_superuser_ &&
                find_stored_setting(before, setting) != find_stored_setting(after, setting))
                return denied("change a storage quota");
        if (!has_quota(before) && has_quota(after) &&
            !find_stored_setting(after, kSharedQuotasSetting).empty())
            new_holders_.push_back(oid);
        return {};
    }

    /// With CREATEROLE, a role under a quota could otherwise become any other role, and store its data as that one.
    Status check_reach(const RoleDescriptor* before, const RoleDescriptor& after) const {
        if (is_superuser_) return {};
        QuotaSet own = quotas_of(*catalog_, session_.current_role());
        std::erase_if(own, [&](Oid holder) { return !catalog_->role(holder); });
        const auto is_covered = [&](Oid role) {
            return std::ranges::includes(quotas_of(*catalog_, role), own);
        };
        if (!is_covered(after.oid)) {
            if (before &&
                (before->password != after.password || (after.can_login && !before->can_login)))
                return denied("change the login of a role outside the own storage quota");
            return {};
        }
        for (const Membership& membership : after.member_of)
            if (!is_covered(membership.role) &&
                (!before ||
                 std::ranges::count(before->member_of, membership.role, &Membership::role) == 0))
                return denied("grant a role outside the own storage quota to a role within it");
        return {};
    }

    const bool is_removal_;
    QuotaMeter& meter_;
    SessionContext& session_;
    const CatalogPtr catalog_;
    const bool is_superuser_;
    bool has_moved_holder_ = false, has_counted_ownerless_ = false;
    std::vector<Oid> new_holders_;
};

}  // namespace

bool only_removes(const ast::Statement& statement) {
    using enum ast::AlterTableKind;
    if (const auto* grant = statement.try_as<ast::GrantStatement>()) return !grant->is_grant;
    if (const auto* owned = statement.try_as<ast::OwnedStatement>()) return !owned->reassigns;
    if (const auto* alter = statement.try_as<ast::AlterTableStatement>())
        return std::ranges::all_of(alter->commands, [](const ast::AlterTableCommand& command) {
            return command.kind == kDropColumn || command.kind == kDropConstraint;
        });
    return statement.kind == ast::StatementKind::kTruncate ||
           statement.kind == ast::StatementKind::kVacuum ||
           ast::statement_kind_name(statement.kind).starts_with("Drop");
}

Status enforce_quota_rules(const FinishedDefinition& finished, bool is_removal, QuotaMeter& meter,
                           SessionContext& session) {
    meter.assigned_table = 0;
    const std::span<const std::string> changes = session.store().changes();
    if (changes.size() <= finished.first_change) return {};
    const std::set<std::string> keys(
        changes.begin() + static_cast<std::ptrdiff_t>(finished.first_change), changes.end());
    const CatalogPtr catalog = session.catalog_state().current();
    const auto has_quota = [&](const auto& each) {
        return storage_quota(*catalog, each.first).has_value();
    };
    const bool has_quotas = std::ranges::any_of(catalog->roles(), has_quota) ||
                            std::ranges::any_of(catalog->databases(), has_quota);
    Transaction& transaction = session.transaction();
    // The statement has locked the descriptors that it has changed.
    const Snapshot before{transaction.visible(), finished.first_command};
    QuotaRules rules(is_removal, meter, session);
    Catalog replaced;
    RowBuffer row, new_row;
    for (const std::string& key : keys) {
        TRY(session.cancel_token().check());
        const auto [object_class, oid] = TRY(parse_descriptor_key(key));
        if (object_class == ObjectClass::kRole || object_class == ObjectClass::kDatabase) {
            if (TRY(transaction.get(before, key, row)))
                TRY(decode_foreign_catalog_row(key, row.view(), replaced));
            const auto old = replaced.databases().find(oid), now = catalog->databases().find(oid);
            if (object_class == ObjectClass::kRole)
                TRY(rules.check_role(replaced.role(oid), catalog->role(oid)));
            else if (old != replaced.databases().end())
                TRY(rules.check_database(
                    *old->second, now == catalog->databases().end() ? nullptr : now->second.get()));
        }
        if (!has_quotas || object_class == ObjectClass::kStatistics) continue;
        const bool existed = TRY(transaction.get(before, key, row));
        const bool exists = TRY(transaction.get({before.timestamp, UINT32_MAX}, key, new_row));
        const std::string_view old_bytes = existed ? row.view() : "",
                               new_bytes = exists ? new_row.view() : "";
        TRY(StoredDefinition::is_counted(key) ? rules.check_definition(key, old_bytes, new_bytes)
                                              : rules.check_shared(old_bytes, new_bytes));
    }
    if (rules.has_moved_holder()) {
        for (const auto& [oid, role] : catalog->roles())
            if (!replaced.role(oid)) replaced.add(role);
        for (const auto& [oid, database] : catalog->databases())
            if (!replaced.databases().contains(oid)) replaced.add(database);
        TRY(rules.update_sharers(replaced));
    }
    return rules.end_sharing();
}

}  // namespace aerolith
