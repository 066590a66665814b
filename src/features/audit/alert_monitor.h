#pragma once

#include "features/audit/alert_rules.h"
#include "features/audit/audit_record.h"
#include "session/instance_parts.h"

namespace aerolith {

struct LedgerEntry;
class Service;

/// Background service for the setting aerolith.audit_alert_interval. On every node, it records how many rows each role
/// has read there. On the leader, it also applies the AlertRules to the new records of each database, and records and
/// logs the alerts.
class AlertMonitor {
  public:
    explicit AlertMonitor(Instance::Parts& node);
    ~AlertMonitor();

    /// Cancels the current round and waits for its end.
    void stop();
    /// Returns the number of alerts that this node has raised. Thread-safe.
    std::uint64_t alerts() const { return alerts_; }

  private:
    /// The state after reading a database's log up to `next_position`.
    struct LogState {
        AlertRules rules;
        std::uint64_t next_position = 0;
        std::optional<std::int64_t> first_login, first_rows;  // the times at which learning began
        /// The alerts that the log does not have yet, by the position of their cause.
        std::map<std::string, AuditRecord> pending;
    };

    void step();
    std::map<TenantId, std::int64_t> rows_read() const;
    Status record_rows_read(const DatabaseDescriptor& database, const Catalog& shared);
    Status read_new_records(Oid database, LogState& log);
    Status examine(const LedgerEntry& entry, LogState& log) const;
    Status raise_alerts(const DatabaseDescriptor& database);

    Instance::Parts& node_;
    CancelToken stop_;
    std::int64_t last_round_ = 0;  // monotonic nanoseconds
    std::map<TenantId, std::int64_t> recorded_rows_;
    std::map<Oid, LogState> logs_;
    std::atomic<std::uint64_t> alerts_{0};
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
