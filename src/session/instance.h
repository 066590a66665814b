#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/result.h"
#include "monitoring/log_message.h"
#include "session/session.h"
#include "txn/node/node_storage.h"

namespace aerolith {

/// One line of the client authentication file (pg_hba.conf). If `error` is set, the line is invalid and the rule's
/// other contents are empty.
struct AccessRule {
    int line = 0;
    std::string type;
    std::vector<std::string> databases, users;
    std::string address, netmask, method;
    std::vector<std::string> options;
    std::string error;
};

class SettingFiles;
/// The files of a data directory that hold the node's copy of the configuration of the whole cluster.
inline constexpr const char* kClusterSettingsFile = "/postgresql.cluster.conf";
inline constexpr const char* kClusterHbaFile = "/pg_hba.cluster.conf";

/// The configuration and callbacks that the server passes to Instance::open().
struct InstanceOptions {
    std::string data_directory;
    NodeStorageOptions storage;
    int port = 5433;
    std::string listen_address = "127.0.0.1";
    std::string socket_directory;
    int max_connections = 1000;
    /// Polled while a starting node waits for the rest of the cluster. Returning false ends the wait.
    std::function<bool()> keep_waiting = [] { return true; };
    /// Called once this process has locked the data directory and opened its storage.
    std::function<void()> directory_claimed = [] {};
    /// Returns the superuser's password verifier, or an empty string. Called only to create the initial catalog.
    std::function<Result<std::string>()> first_password = [] { return std::string(); };
    /// Makes the server reload its configuration files. Empty if the server has none.
    std::function<void()> reload;
    /// Setting values by name. They override the values in the configuration files.
    std::map<std::string, std::string> settings;
    /// The values that SHOW reports for the server's other options, by PostgreSQL parameter name.
    std::map<std::string, std::string> shown_options;
    /// Called with the node's settings at startup and after each reload.
    std::function<void(const SettingFiles&)> settings_loaded = [](const SettingFiles&) {};
    /// Receives the log messages of sessions. Must be thread-safe.
    std::function<void(const LogMessage&)> log = [](const LogMessage&) {};
    /// Reads the client authentication file. Empty if the server has no such file.
    std::function<Result<std::vector<AccessRule>>()> access_rules;
    /// Parses the text of kClusterHbaFile. With a `client`, returns only the first rule that matches it.
    std::function<Result<std::vector<AccessRule>>(std::string_view text,
                                                  const SessionOptions* client)>
        parse_cluster_rules;
};

/// The database server of one node. Owns the storage, the catalog cache and the session registry. Thread-safe.
class Instance {
  public:
    /// Opens the data directory. A new directory gets the initial catalog: the databases postgres, template0 and
    /// template1, the schema public and the superuser postgres. A cluster node waits for a leader only if it has no
    /// catalog yet. For `master_key`, see NodeStorage::open().
    static Result<std::unique_ptr<Instance>> open(InstanceOptions options,
                                                  const std::string& master_key);
    ~Instance();

    /// Waits until the cluster has a leader, then cleans up after the previous server process. Until then, only
    /// superusers with `read_from = local` can connect. Fails with 57P03 if `keep_waiting` returns false or no leader
    /// responds.
    Status join(const std::function<bool()>& keep_waiting);

    /// Returns the password verifier (SCRAM-SHA-256$... or md5...) of the role `asked.user`, an empty string if it has
    /// none or it has expired, or nullopt if the role does not exist. Waits until this node has applied all committed
    /// role changes.
    Result<std::optional<std::string>> password_verifier(const SessionOptions& asked);
    /// Must be called with the outcome of each check of a credential, before the client learns it. Returns that outcome,
    /// or 28000 whatever the outcome while the user is throttled at this address. `asked` needs the user, the database and
    /// the client's address. May wait for a commit.
    Status admit_login(const SessionOptions& asked, Status authenticated);
    /// Returns whether the password is that of a role with LOGIN that is a superuser or has the
    /// privileges of pg_monitor. Uses this node's catalog, so it also answers without a leader.
    Result<bool> may_monitor(std::string_view user, std::string_view password,
                             const std::string& client_address);

    /// Starts a session for an authenticated client. Fails as PostgreSQL does: 3D000 if the database does not exist,
    /// 28000 if the role may not log in, 53300 if there are too many connections.
    /// Also admits a role without LOGIN unless `needs_login` is true.
    Result<std::unique_ptr<Session>> start_session(SessionOptions options, FiberExecutor& executor,
                                                   bool needs_login = true);
    /// Handles a CancelRequest. Does nothing if `cancel_key` does not match the session's key.
    void cancel(std::int32_t process_id, std::int32_t cancel_key);
    /// Transfers leadership to another node if this node is the leader. Call it first during shutdown. Returns the id
    /// of the new leader, or 0 if there was no transfer.
    std::uint64_t step_down();
    /// Terminates all sessions with 57P01 and rejects new ones.
    void terminate_sessions();
    /// Reloads the configuration files. See SettingFiles::reload().
    Status reload_settings();
    /// Checks whether this node can serve clients, using only local state. Fails with 57P03 and the reason, or with
    /// 53100 if the disk is full. Otherwise returns a line for each commit group that is down.
    Result<std::string> check_ready();
    const InstanceOptions& options() const;
    NodeStorage& storage();

    struct Parts;
    Parts& parts() { return *parts_; }

  private:
    explicit Instance(std::unique_ptr<Parts> parts);
    Result<std::unique_ptr<Session>> open_session(SessionOptions options, FiberExecutor& executor,
                                                  bool needs_login);

    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith
