#pragma once

#include "features/audit/alert_monitor.h"
#include "features/audit/audit_record.h"
#include "features/audit/failure_counter.h"
#include "session/instance_parts.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Audits the events that belong to no session, and throttles failed logins. Thread-safe.
class NodeAudit final : public NodeHooks {
  public:
    explicit NodeAudit(Instance::Parts& node) : node_(node), monitor_(node) {}

    /// Throttles the user at this address after too many failures, and records a failure.
    Status admit_login(const SessionOptions& asked, Status authenticated) override;
    /// Counts and records a rejected login. Ignores errors that do not concern authorization, such as a disconnect.
    void on_rejected_login(const SessionOptions& asked, const Error& failure) override;
    void add_metrics(MetricList& list) override;
    void stop() override { monitor_.stop(); }
    /// Records the audit settings of the configuration files and the command line, if they differ from those that this
    /// node recorded last, also before a restart.
    Status record_settings();

    /// Counts a denial, and returns the number of those of the login role in its current window.
    std::int64_t count_denial(const std::string& role);

    /// Returns true if the node knows no leader, or its store has no disk space.
    bool is_unwritable() const;
    /// Writes a record to the server log because it could not be committed.
    void report_unwritten(const AuditRecord& record, std::string_view cause);

    std::atomic<std::uint64_t> failed_logins{0}, login_alerts{0}, denials{0}, unwritten_records{0};

  private:
    void record_login(const SessionOptions& asked, AuditRecord record);
    void alert(const SessionOptions& asked, std::string message);
    /// Ends the expired windows, and returns the time. REQUIRES: `mutex_` is held.
    std::int64_t expire_failures();

    Instance::Parts& node_;
    std::atomic<std::uint64_t> recorded_generation_{0};
    std::mutex mutex_;
    FailureCounter by_user_, by_address_, denials_by_role_;
    AlertMonitor monitor_;
};

}  // namespace aerolith
