#include "features/audit/alert_monitor.h"

#include "replication/ledger/ledger_checkpoint.h"
#include "replication/ledger/ledger_store.h"
#include "txn/node/disk_space_guard.h"
#include "txn/transaction_manager.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

constexpr std::string_view kRowsReadCommand = "ROWS READ", kAlertCause = "audit record";

/// Returns the fields that the rules need. See append_audit_record() for their numbers.
Result<AuditRecord> alert_fields_of(const LedgerEntry& entry) {
    constexpr std::pair<std::int16_t, std::string AuditRecord::*> kFields[] = {
        {3, &AuditRecord::command}, {4, &AuditRecord::object_type}, {5, &AuditRecord::object_name},
        {8, &AuditRecord::login},   {10, &AuditRecord::database},   {11, &AuditRecord::client},
        {17, &AuditRecord::detail}};
    AuditRecord record;
    for (const LedgerField& field : TRY(split_ledger_fields(entry.fields)))
        for (const auto& [number, member] : kFields)
            if (number == field.number) record.*member = field.text;
    return record;
}

}  // namespace

AlertMonitor::AlertMonitor(Instance::Parts& node) : node_(node) {
    service_ = thread_scheduler().start_service({"audit", {}, std::chrono::seconds(1)}, [this] {
        step();
        return false;
    });
}

AlertMonitor::~AlertMonitor() {
    stop();
}

void AlertMonitor::stop() {
    stop_.cancel(CancelReason::kShutdown);
    service_.reset();
}

void AlertMonitor::step() {
    if (!node_.has_joined) return;
    const std::int64_t interval =
        node_.setting_files->integer("aerolith.audit_alert_interval") * 1'000'000'000;
    const std::int64_t now = system_clock().monotonic_nanos();
    if (interval == 0) recorded_rows_ = rows_read();
    if (interval == 0 || !node_.leads()) logs_.clear();
    if (interval == 0 || now - last_round_ < interval) return;
    last_round_ = now;
    const Result<CatalogPtr> shared = node_.catalog(kPostgresDatabase);
    if (!shared.ok()) return;
    std::erase_if(logs_,
                  [&](const auto& log) { return !(*shared)->databases().contains(log.first); });
    for (const auto& [oid, database] : (*shared)->databases()) {
        Status done = record_rows_read(*database, **shared);
        if (done.ok() && node_.leads()) done = raise_alerts(*database);
        if (stop_.is_cancelled()) return;
        if (!done.ok())
            node_.report(
                Severity::kWarning,
                fmt::format("could not check the audit log of database \"{}\" for alerts: {}",
                            database->name, done.error().message()));
    }
}

std::map<TenantId, std::int64_t> AlertMonitor::rows_read() const {
    std::map<TenantId, std::int64_t> totals;
    for (const Tenant* tenant : node_.tenants.tenants())
        totals[id_of_tenant(tenant)] += tenant->usage.rows_read;
    return totals;
}

Status AlertMonitor::record_rows_read(const DatabaseDescriptor& database, const Catalog& shared) {
    // The log only grows, so smaller numbers wait for a later record.
    constexpr std::int64_t kMinRecordedRows = 1000;
    std::map<TenantId, std::int64_t> recorded;
    std::vector<AuditRecord> records;
    for (const auto& [tenant, total] : rows_read()) {
        const RoleDescriptor* role = shared.role(tenant.role);
        const std::int64_t rows = total - recorded_rows_[tenant];
        if (!role || tenant.database != database.oid || rows < kMinRecordedRows) continue;
        recorded[tenant] = total;
        records.push_back({.kind = AuditClass::kRead,
                           .command = std::string(kRowsReadCommand),
                           .detail = std::to_string(rows),
                           .database = database.name,
                           .login = role->name,
                           .role = role->name});
    }
    if (records.empty()) return {};
    TRY(node_.storage->disk_space().check_room(0));
    TRY(commit_audit_records(records, database.oid, node_.storage->transactions(), &stop_, false));
    for (const auto& [tenant, total] : recorded) recorded_rows_[tenant] = total;
    return {};
}

Status AlertMonitor::read_new_records(Oid database, LogState& log) {
    TransactionManager& transactions = node_.storage->transactions();
    const auto slot = transactions.attach_session(0, &stop_);
    slot->set_database(database);
    const auto reader = transactions.begin(*slot, {.read_only = true});
    LedgerStore ledger(*reader, TRY(reader->begin_statement()), database, stop_);
    const auto visit = [&](const LedgerEntry& entry) -> Status {
        if (entry.position < log.next_position) return {};
        if (entry.kind == LedgerKind::kAudit && !entry.is_erased) TRY(examine(entry, log));
        log.next_position = entry.position + 1;
        return {};
    };
    const std::uint64_t sealed = TRY(ledger.sealed());
    if (log.next_position == 0)
        TRY(ledger.scan({kAuditLedgerTable}, visit));
    else
        for (std::uint64_t position = log.next_position; position < sealed; ++position) {
            TRY(stop_.check());
            if (TRY(ledger.slot(position)).table == kAuditLedgerTable)
                TRY(visit(TRY(ledger.entry(position))));
        }
    log.next_position = std::max(log.next_position, sealed);
    return ledger.scan_unsealed(visit);
}

Status AlertMonitor::examine(const LedgerEntry& entry, LogState& log) const {
    AuditRecord record = TRY(alert_fields_of(entry));
    if (record.object_type == kAlertCause) log.pending.erase(record.object_name);
    const bool is_login = record.command == "LOGIN";
    if (!is_login && record.command != kRowsReadCommand) return {};
    const std::int64_t time = entry.time();
    // A quiet database has no records of read volume, so its logins also begin that learning period.
    log.first_rows = log.first_rows.value_or(time);
    if (is_login) log.first_login = log.first_login.value_or(time);
    const std::optional<std::int64_t>& first = is_login ? log.first_login : log.first_rows;
    std::optional<std::string> message =
        is_login ? log.rules.add_login(time, record.login, record.client,
                                       record.detail.substr(0, record.detail.find(':')))
                 : log.rules.add_rows(time, record.login, std::atoll(record.detail.c_str()));
    if (!message ||
        time - *first < node_.setting_files->integer("aerolith.audit_learning_period") * 1'000'000)
        return {};
    // Turning alerts on must not report the whole past.
    if (time + kUnixMicrosAt2000 < system_clock().wall_micros() - 24 * AlertRules::kHour) return {};
    record.kind = is_login ? AuditClass::kLogin : AuditClass::kRead;
    record.command = is_login ? "LOGIN ALERT" : "READ ALERT";
    record.object_type = kAlertCause;
    record.object_name = std::to_string(entry.position);
    record.role = record.login;
    record.detail = std::move(*message);
    log.pending[record.object_name] = record;
    return {};
}

Status AlertMonitor::raise_alerts(const DatabaseDescriptor& database) {
    LogState& log = logs_[database.oid];
    TRY(read_new_records(database.oid, log));
    while (!log.pending.empty()) {
        const AuditRecord alert = std::move(log.pending.extract(log.pending.begin()).mapped());
        // The warning and the metric come first, so that a full disk cannot suppress them.
        node_.report(Severity::kWarning, fmt::format("audit alert in database \"{}\": {}",
                                                     database.name, alert.detail));
        ++alerts_;
        TRY(node_.storage->disk_space().check_room(0));
        TRY(commit_audit_records({&alert, 1}, database.oid, node_.storage->transactions(), &stop_,
                                 false));
    }
    return {};
}

}  // namespace aerolith
