#include "session/feature.h"
#include "catalog/authority.h"
#include "common/scoped_value.h"
#include "features/quotas/quota_meter.h"
#include "features/quotas/quota_rules.h"
#include "functions/set/value_rows.h"
#include "session/instance_parts.h"
#include "session/session_function.h"
#include "session/state/session_context.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"

namespace aerolith {
namespace {

bool is_quota_setting(std::string_view name) {
    return name == kStorageQuotaSetting || name == kSharedQuotasSetting;
}

Error misplaced_quota() {
    return not_supported("a storage quota for a session or a node")
        .hint("Use ALTER ROLE ... STORAGE QUOTA or ALTER DATABASE ... STORAGE QUOTA.");
}

class QuotaHooks final : public SessionHooks {
  public:
    QuotaHooks(SessionContext& session, SessionTransaction& transaction)
        : session_(session), transaction_(transaction), meter_(session) {
        session_.process().slot->storage_meter = &meter_;
    }
    ~QuotaHooks() override { session_.process().slot->storage_meter = nullptr; }

    Result<std::string> around_utility(const ast::Statement& statement, std::string_view,
                                       const Next& next) override {
        if (const auto* alter = statement.try_as<ast::AlterSystemStatement>();
            alter && is_quota_setting(alter->set->name) && !alter->set->values.empty())
            return misplaced_quota();
        const ScopedValue<bool> removal(is_removal_, only_removes(statement));
        std::string tag = TRY(next());
        if (meter_.is_active && statement.kind != ast::StatementKind::kTransaction)
            TRY(meter_.check(session_.transaction(), StorageMeter::Point::kStatementEnd));
        return tag;
    }
    Status after_definition(const FinishedDefinition& finished) override {
        return enforce_quota_rules(finished, is_removal_, meter_, session_);
    }
    Status before_setting(const SettingSpec& spec, const std::string&) override {
        if (is_quota_setting(spec.name) && transaction_.is_open() &&
            !session_.settings().is_restoring())
            return misplaced_quota();
        return {};
    }
    Status before_commit(bool) override {
        return meter_.check(session_.transaction(), StorageMeter::Point::kCommit);
    }

  private:
    SessionContext& session_;
    SessionTransaction& transaction_;
    QuotaMeter meter_;
    bool is_removal_ = false;  // of the innermost utility statement
};

Status check_quota_setting(std::string_view name, std::string_view value) {
    if (name == kStorageQuotaSetting && !value.empty()) TRY(parse_storage_quota(value));
    return name == kSharedQuotasSetting ? check_shared_quotas(value) : Status();
}

/// Returns the roles and databases whose usage the current role may see: its own, and the quotas that cover them.
std::vector<Oid> objects_with_visible_usage(SessionContext& session) {
    const Catalog& catalog = session.catalog();
    const AccessChecker authority(catalog, session.database());
    const Oid self = session.current_role();
    const bool sees_all = authority.acts_as(self, kReadAllStatsRole);
    std::set<Oid> objects;
    const auto add = [&](Oid object) {
        objects.insert(object);
        for (const Oid holder : quotas_of(catalog, object)) objects.insert(holder);
    };
    for (const auto& [oid, role] : catalog.roles())
        if (!role->name.starts_with("pg_") && (sees_all || authority.acts_as(self, oid))) add(oid);
    for (const auto& [oid, database] : catalog.databases())
        if (sees_all || authority.acts_as(self, database->owner) ||
            (oid == session.database() && !quotas_of(catalog, oid).empty()))
            add(oid);
    return {objects.begin(), objects.end()};
}

SetRows list_storage_usage(std::span<const Value>, SessionContext& session) {
    const std::vector<Oid> objects = objects_with_visible_usage(session);
    const auto [inventory, bytes] =
        TRY(session.parts().feature<NodeQuotas>().measure(objects, session.cancel_token()));
    const Catalog& catalog = session.catalog();
    PendingRows rows;
    for (std::size_t i = 0; i < objects.size(); ++i) {
        const RoleDescriptor* role = catalog.role(objects[i]);
        const DatabasePtr database = role ? nullptr : catalog.databases().at(objects[i]);
        const std::optional<std::int64_t> limit = storage_quota(catalog, objects[i]);
        const std::string_view shared = find_stored_setting(
            role ? role_wide_settings(*role) : std::span(database->settings), kSharedQuotasSetting);
        rows.push_back({Value::text(role ? "role" : "database"),
                        Value::text(role ? role->name : database->name), Value::int8(bytes[i]),
                        limit ? Value::int8(*limit) : Value::null({type_oid::kInt8}),
                        shared.empty() ? no_text() : Value::text(shared)});
    }
    return listed_rows(std::move(rows));
}

constexpr SetColumn kStorageUsageColumns[] = {{"kind", type_oid::kText},
                                              {"name", type_oid::kText},
                                              {"used_bytes", type_oid::kInt8},
                                              {"quota_bytes", type_oid::kInt8},
                                              {"shared_quotas", type_oid::kText}};
constexpr SetFunctionSpec kQuotaSets[] = {session_set<list_storage_usage>(
    15641, "aerolith.measure_storage() -> setof record",
    "Measures the logical size of roles and databases, and lists their storage quotas.",
    kStorageUsageColumns)};

}  // namespace

Feature quotas_feature() {
    return {.set_functions = {kQuotaSets},
            .node_services = {kQuotaClaims},
            .node_hooks = make_node_hooks<NodeQuotas>,
            .session_hooks = make_session_hooks<QuotaHooks, SessionContext, SessionTransaction>,
            .check_setting = check_quota_setting};
}

}  // namespace aerolith
