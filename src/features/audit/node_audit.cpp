#include "features/audit/node_audit.h"

#include "catalog/global_settings.h"
#include "features/audit/audit_notices.h"
#include "session/monitor/node_metrics.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/node/cluster_node.h"
#include "txn/node/disk_space_guard.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Returns the database for records that concern no database: postgres, or else the first that accepts connections.
Oid default_audit_database(const Catalog& shared) {
    if (const DatabaseDescriptor* postgres = shared.find_database("postgres")) return postgres->oid;
    for (const auto& [oid, database] : shared.databases())
        if (database->allow_connections) return oid;
    return kPostgresDatabase;
}

/// Returns whether any level of the configuration that applies to a login has the class LOGIN.
bool audits_logins(const RoleDescriptor* role, const DatabaseDescriptor* database,
                   const Catalog& shared, const SettingFiles& files) {
    constexpr std::string_view kPrefix = "pgaudit.log=";
    std::vector<std::string> settings{std::string(kPrefix) + files.value("pgaudit.log")};
    const auto add_from = [&](const RoleDescriptor* holder, Oid scope) {
        if (!holder) return;
        for (const auto& [in, stored] : holder->settings)
            if (in == scope) std::ranges::copy(stored, std::back_inserter(settings));
    };
    add_from(shared.role(kBootstrapRole), kGlobalSettings);
    add_from(role, kInvalidOid);
    if (database) {
        add_from(role, database->oid);
        std::ranges::copy(database->settings, std::back_inserter(settings));
    }
    return std::ranges::any_of(settings, [&](std::string_view setting) {
        if (!setting.starts_with(kPrefix)) return false;
        const Result<AuditClasses> classes = AuditClasses::parse(setting.substr(kPrefix.size()));
        return classes.ok() && classes->has(AuditClass::kLogin);
    });
}

/// Other rejections involve no guess, and some are routine: libpq tries with and without TLS.
bool is_wrong_password(const Error& failure) {
    return failure.state() == SqlState::kInvalidPassword ||
           failure.reason() == ErrorReason::kWrongCredential;
}

}  // namespace

std::int64_t NodeAudit::expire_failures() {
    const std::int64_t now = system_clock().monotonic_nanos();
    const std::int64_t start =
        now - node_.setting_files->integer("aerolith.failed_login_window") * 1'000'000'000;
    by_user_.expire(start);
    by_address_.expire(start);
    denials_by_role_.expire(start);
    return now;
}

Status NodeAudit::admit_login(const SessionOptions& asked, Status authenticated) {
    constexpr std::size_t kMaxNameBytes = 63;
    // HTTP logins have no server port. Strangers send them through a local proxy or browser, and must not lock out SQL.
    const std::string key = fmt::format("{} {} {}", asked.client_address, asked.server_port,
                                        asked.user.substr(0, kMaxNameBytes));
    // Every API request with a password comes here, and reading the settings is costly.
    if (const std::lock_guard lock(mutex_); authenticated.ok() && by_user_.count(key) == 0)
        return {};
    const std::int64_t limit = node_.setting_files->integer("aerolith.max_failed_logins");
    bool reaches_limit = false;
    if (limit > 0) {
        const std::lock_guard lock(mutex_);
        const std::int64_t now = expire_failures();
        if (by_user_.count(key) >= limit)
            authenticated = Error(SqlState::kInvalidAuthorizationSpecification,
                                  "login rejected: too many failed attempts")
                                .hint("Try again later.");
        else if (!authenticated.ok() && is_wrong_password(authenticated.error()))
            reaches_limit = by_user_.add(key, now) == limit;
    }
    if (!authenticated.ok()) on_rejected_login(asked, authenticated.error());
    if (reaches_limit)
        alert(asked, fmt::format("throttling a user after {} failed logins from {}", limit,
                                 asked.client_address));
    return authenticated;
}

void NodeAudit::on_rejected_login(const SessionOptions& asked, const Error& failure) {
    // Records cannot be deleted, so an unauthenticated client must not be able to fill the disk.
    constexpr std::int64_t kMaxRecordsPerAddress = 100;
    const std::string_view code = sqlstate_code(failure.state());
    if (!code.starts_with("28") && code != "42501" && code != "3D000") return;
    ++failed_logins;
    std::unique_lock lock(mutex_);
    const std::int64_t failures = by_address_.add(asked.client_address, expire_failures());
    lock.unlock();
    if (failures <= kMaxRecordsPerAddress)
        record_login(asked, {.command = "LOGIN FAILED", .sqlstate = std::string(code)});
    if (failures == kMaxRecordsPerAddress)
        alert(asked,
              fmt::format("{} failed logins from {}; further ones in this window are not audited",
                          failures, asked.client_address));
}

std::int64_t NodeAudit::count_denial(const std::string& role) {
    ++denials;
    const std::lock_guard lock(mutex_);
    return denials_by_role_.add(role, expire_failures());
}

void NodeAudit::alert(const SessionOptions& asked, std::string message) {
    ++login_alerts;
    node_.report(Severity::kWarning, message);
    record_login(asked, {.command = "LOGIN ALERT", .detail = std::move(message)});
}

void NodeAudit::record_login(const SessionOptions& asked, AuditRecord record) {
    record.kind = AuditClass::kLogin;
    record.client = asked.client_address;
    const auto write = [&]() -> Status {
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        const RoleDescriptor* role = shared->find_role(asked.user);
        const DatabaseDescriptor* database = shared->find_database(asked.database);
        if (!audits_logins(role, database, *shared, *node_.setting_files)) return {};
        // An unknown name may be a password that was typed into the wrong field.
        if (role) record.login = record.role = role->name;
        if (database) record.database = database->name;
        if (is_unwritable())
            return Error(SqlState::kCannotConnectNow, "the node has no leader or no disk space");
        TRY(node_.storage->disk_space().check_room(0));
        const Oid target = database && database->allow_connections
                               ? database->oid
                               : default_audit_database(*shared);
        return commit_audit_records({&record, 1}, target, node_.storage->transactions(), nullptr,
                                    false);
    };
    if (Status written = write(); !written.ok())
        report_unwritten(record, written.error().message());
}

Status NodeAudit::record_settings() {
    const std::uint64_t generation = node_.setting_files->generation();
    if (recorded_generation_ == generation) return {};
    std::string settings;
    for (const auto& [name, value] : node_.setting_files->values()) {
        if (!is_audit_setting(name)) continue;
        settings += fmt::format("{}{} = '{}'", settings.empty() ? "" : ", ", name, value);
        if (const auto warning = audit_setting_warning(name, value))
            node_.report(Severity::kWarning, *warning);
    }
    const ClusterNode* cluster = node_.storage->cluster();
    const std::uint64_t self = cluster ? cluster->configuration().node : 1;
    const std::string key = ledger_key(kInvalidOid, LedgerRow::kAuditSettings, self);
    TransactionManager& transactions = node_.storage->transactions();
    const auto slot = transactions.attach_session(0);
    slot->set_database(default_audit_database(*TRY(node_.catalog(kPostgresDatabase))));
    const auto transaction = transactions.begin(*slot);
    RowBuffer row;
    const bool is_stored = TRY(transaction->get({transactions.visible()}, key, row));
    if (settings.empty() && is_stored) settings = "none";
    if (settings != (is_stored ? row.view() : "")) {
        TRY(transaction->begin_statement());
        TRY(transaction->lock_row(key, RowLockMode::kUpdate));
        TRY(transaction->begin_statement());
        TRY(transaction->put(key, settings, PutKind::kReplace));
        TRY(append_audit_record({.command = "CONFIGURE",
                                 .object_type = "node",
                                 .object_name = std::to_string(self),
                                 .detail = settings},
                                *transaction));
        TRY(transaction->commit());
    }
    recorded_generation_ = generation;
    return {};
}

bool NodeAudit::is_unwritable() const {
    const ClusterNode* cluster = node_.storage->cluster();
    DiskSpaceGuard& disk = node_.storage->disk_space();
    return (cluster && (!node_.has_joined || cluster->replica().leadership().leader == 0)) ||
           disk.store_lacks_space();
}

void NodeAudit::report_unwritten(const AuditRecord& record, std::string_view cause) {
    ++unwritten_records;
    node_.report(
        Severity::kWarning,
        fmt::format("could not write an audit record: {}: class={} command={} object={} login={} "
                    "client={} statement={}",
                    cause, audit_class_name(record.kind), record.command, record.object_name,
                    record.login, record.client, record.statement));
}

void NodeAudit::add_metrics(MetricList& list) {
    list.count("failed_logins", failed_logins, "",
               "Number of logins rejected for their credentials or privileges.");
    list.count(
        "audited_denials", denials, "",
        "Number of denials in audited sessions, including those above the limit on records.");
    list.count("login_alerts", login_alerts, "",
               "Number of times that a user or an address reached its limit of failed logins.");
    list.count("audit_alerts", monitor_.alerts(), "",
               "Number of alerts for unusual logins and read volumes that this node has raised.");
    list.count("unwritten_audit_records", unwritten_records, "",
               "Number of audit records that could only be written to the server log.");
}

}  // namespace aerolith
