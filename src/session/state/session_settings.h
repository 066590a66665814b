#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "plpgsql/extra_checks.h"
#include "session/settings/settings.h"
#include "session/state/backend_process.h"
#include "session/state/transaction_timer.h"

namespace aerolith {

/// Parsed copies of the settings that every statement reads.
struct HotSettings {
    TransactionOptions default_options;
    // The default isolation level was given as READ UNCOMMITTED, which runs as READ COMMITTED.
    bool default_uncommitted = false;
    std::int64_t statement_timeout_ms = 0;
    std::int64_t idle_timeout_ms = 0, idle_in_transaction_timeout_ms = 0;
    TcpSettings tcp;
    plpgsql::ExtraChecks extra_checks;
    std::size_t work_mem_bytes = 4u << 20;
    std::size_t pending_list_bytes = 4u << 20;
    double hash_mem_multiplier = 2;
    bool synchronous_commit = true;
    bool parallel = true;
    bool reads_from_follower = false;
    bool reads_without_leader = false;  // read_from = local; implies reads_from_follower
    bool enforces_foreign_keys = true;
    bool row_security = true;
    bool caches_queries = true;
    bool uses_row_feedback = true;
    bool strings_have_escapes = false;
    bool counts_tables = true, counts_statements = true, counts_nested_statements = false;
    bool counts_plpgsql_calls = false, counts_sql_calls = false;  // track_functions
    bool counts_planning = false;
    // Whether log_statement is other than `none`, and whether log_duration is on.
    bool logs_statements = false, logs_durations = false;
    std::int64_t logged_statement_ms = -1, logged_plan_ms = -1;
    const Encoding* client_encoding = find_encoding("UTF8");
};

/// Returns the level for a lower-case name such as "repeatable read". READ UNCOMMITTED maps to READ COMMITTED.
IsolationLevel isolation_level_named(std::string_view name);

/// The settings of a session. Applies each change to the session's formats, lock timeouts and HotSettings, and reports
/// it to the client if the protocol requires that.
class SessionSettings final : public Settings {
  public:
    explicit SessionSettings(BackendProcess& process);
    SessionSettings(const SessionSettings&) = delete;

    /// Loads the initial values from the configuration files, the database, the role and the startup packet. If
    /// `catalog` is given, its settings for all roles apply too; internal sessions omit it.
    Status start(const DatabaseDescriptor& database, const RoleDescriptor& role,
                 const Catalog* catalog = nullptr);
    /// Applies the configuration files if they have been reloaded.
    /// REQUIRES: no transaction is open.
    void apply_reloaded_files();

    const HotSettings& hot() const { return hot_; }
    /// Returns the memory for one sort, and for one hash table, within the limit of the resource group.
    std::size_t work_mem_bytes() const;
    std::size_t hash_mem_bytes() const;
    /// Returns a number that changes whenever a setting changes that binding or planning may depend on, except for the
    /// role and the search path.
    std::uint64_t planning_version() const { return planning_version_; }
    FormatSettings& format() { return format_; }
    const FormatSettings& format() const { return format_; }
    /// Returns the names and values for the ParameterStatus messages at startup.
    std::vector<std::pair<std::string, std::string>> reported() const;
    /// Returns whether client_min_messages allows a message of `severity` to be sent to the client.
    bool is_sent_to_client(Severity severity) const;

    /// Updates transaction_isolation, transaction_read_only and transaction_deferrable to match `options`.
    /// `uncommitted` is true if READ UNCOMMITTED was requested; nullopt keeps the previous choice.
    void show_transaction(const TransactionOptions& options, std::optional<bool> uncommitted = {});
    /// Records that SET has already changed the transaction_* settings to match `options`. `uncommitted` is true if
    /// READ UNCOMMITTED was requested.
    void transaction_was_set(const TransactionOptions& options, bool uncommitted) {
        shown_options_ = options;
        shown_uncommitted_ = uncommitted;
    }

    /// Called with a setting's new value once it is known to be well-formed, to notify the session's other components.
    /// They may still reject the value by returning an error.
    std::function<Status(const SettingSpec&, const std::string&)> on_valid_change;
    /// Enforces transaction_timeout in the sessions of clients.
    TransactionTimer transaction_timer;

  private:
    Status changed(const SettingSpec& spec, std::string& value);
    std::int64_t group_limit(std::atomic<std::int64_t> ResourceLimits::*limit) const;
    void refresh_hot(const SettingSpec& spec, const std::string& value);

    BackendProcess& process_;
    std::uint64_t files_generation_ = 0, planning_version_ = 0;
    HotSettings hot_;
    FormatSettings format_;
    TransactionOptions shown_options_;
    bool shown_uncommitted_ = false;
};

}  // namespace aerolith
