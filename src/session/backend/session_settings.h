#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "session/backend/backend_process.h"
#include "session/settings.h"

namespace aerolith {

/// Settings that every statement asks for, in the form it needs them.
struct HotSettings {
    TransactionOptions default_options;
    bool default_uncommitted = false;  // READ UNCOMMITTED was asked for
    std::int64_t statement_timeout_ms = 0;
    std::int64_t idle_timeout_ms = 0, idle_in_transaction_timeout_ms = 0;
    std::size_t work_mem_bytes = 4u << 20;
    std::size_t pending_list_bytes = 4u << 20;
    double hash_mem_multiplier = 2;
    bool synchronous_commit = true;
    bool parallel = true;
    bool reads_from_follower = false;
    bool reads_without_leader = false;  // then too
    bool keeps_foreign_keys = true;
    bool row_security = true;
    bool caches_queries = true;
    bool strings_have_escapes = false;
    bool counts_tables = true, counts_statements = true;
    bool logs_statements = false, logs_durations = false;  // some; all
    std::int64_t logged_statement_ms = -1, logged_plan_ms = -1;
    const Encoding* client_encoding = find_encoding("UTF8");
};

/// "repeatable read"; READ UNCOMMITTED is READ COMMITTED under another name.
IsolationLevel isolation_level_named(std::string_view name);

/// The settings of a session, and what follows from them for its formats, its waits and its client.
class SessionSettings final : public Settings {
  public:
    explicit SessionSettings(BackendProcess& process);
    SessionSettings(const SessionSettings&) = delete;

    /// Takes those of the files, the database, the role and the start-up packet.
    Status start(const DatabaseDescriptor& database, const RoleDescriptor& role);
    /// REQUIRES: between transactions.
    void follow_files();

    const HotSettings& hot() const { return hot_; }
    /// Returns a number that changes with every setting that binding or planning may have read,
    /// except for the role and the search path.
    std::uint64_t planning_version() const { return planning_version_; }
    FormatSettings& format() { return format_; }
    const FormatSettings& format() const { return format_; }
    /// ParameterStatus messages of the start-up.
    std::vector<std::pair<std::string, std::string>> reported() const;
    /// By client_min_messages.
    bool client_hears(Severity severity) const;

    /// What transaction_isolation and its kin say. `uncommitted`: READ UNCOMMITTED was asked for;
    /// nothing: as before.
    void show_transaction(const TransactionOptions& options, std::optional<bool> uncommitted = {});
    /// SET has changed them: they say it already.
    void transaction_was_set(const TransactionOptions& options, bool uncommitted) {
        shown_options_ = options;
        shown_uncommitted_ = uncommitted;
    }

    /// For the other parts of the session, once a new value is known to be well-formed; they may
    /// still refuse it.
    std::function<Status(const SettingSpec&, const std::string&)> on_valid_change;

  private:
    Status changed(const SettingSpec& spec, std::string& value);
    void refresh_hot(const SettingSpec& spec, const std::string& value);

    BackendProcess& process_;
    std::uint64_t files_generation_ = 0, planning_version_ = 0;
    HotSettings hot_;
    FormatSettings format_;
    TransactionOptions shown_options_;
    bool shown_uncommitted_ = false;
};

}  // namespace aerolith
