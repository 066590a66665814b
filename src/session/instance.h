#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/result.h"
#include "session/monitor/log_message.h"
#include "session/session.h"
#include "txn/node_storage.h"

namespace aerolith {

/// A line of the file that says who may connect; `error`: it says nothing else.
struct AccessRule {
    int line = 0;
    std::string type;
    std::vector<std::string> databases, users;
    std::string address, netmask, method;
    std::vector<std::string> options;
    std::string error;
};

class SettingFiles;

struct InstanceOptions {
    std::string data_directory;
    NodeStorageOptions storage;
    int port = 5433;
    std::string listen_address = "127.0.0.1";
    std::string socket_directory;
    int max_connections = 1000;
    /// Asked now and then while a node of a cluster waits for the others at its start.
    std::function<bool()> keep_waiting = [] { return true; };
    /// Has the server read its files again; null: it has none.
    std::function<void()> reload;
    /// Name and value; they outrank those of the files.
    std::map<std::string, std::string> settings;
    /// What SHOW says of the server's other options, by PostgreSQL's names.
    std::map<std::string, std::string> shown_options;
    /// Hears of the node's settings at its start and after each reload.
    std::function<void(const SettingFiles&)> settings_loaded = [](const SettingFiles&) {};
    /// What sessions have to tell. Thread-safe.
    std::function<void(const LogMessage&)> log = [](const LogMessage&) {};
    /// Reads that file; null: there is none.
    std::function<Result<std::vector<AccessRule>>()> access_rules;
};

/// The database of one node: storage, catalog, sessions. Thread-safe.
class Instance {
  public:
    /// Opens the data directory; a new one gets its first catalog (databases postgres and
    /// template1, schema public, superuser postgres). In a cluster it waits for a leader only if it has no
    /// catalog yet.
    static Result<std::unique_ptr<Instance>> open(InstanceOptions options);
    ~Instance();

    /// Waits for a leader, and clears up what the last process has left; before that only superusers
    /// get in, with read_from = local. 57P03 when `keep_waiting` says no more, or no leader answers.
    Status join(const std::function<bool()>& keep_waiting);

    /// What authentication needs of a role; nullopt: there is none.
    struct Credentials {
        std::string password_verifier;  // SCRAM-SHA-256$... or md5...; empty: none, or expired
        bool can_login = false;
        bool superuser = false;
    };
    Result<std::optional<Credentials>> credentials(const SessionOptions& asked);
    /// Returns whether the password is that of a role with LOGIN that is a superuser or has the
    /// privileges of pg_monitor. Uses this node's catalog, so it also answers without a leader.
    Result<bool> may_monitor(std::string_view user, std::string_view password);

    /// After authentication. Fails as PostgreSQL does: 3D000 database "x" does not exist, 28000
    /// role is not permitted to log in, 53300 too many connections.
    Result<std::unique_ptr<Session>> start_session(SessionOptions options, FiberExecutor& executor);
    /// CancelRequest: ignored when the key does not match.
    void cancel(std::int32_t process_id, std::int32_t cancel_key);
    /// Before the rest of the stop: another node of the cluster shall lead, if this one does. Which;
    /// 0: none.
    std::uint64_t step_down();
    /// Ends all sessions: each cancels with 57P01.
    void terminate_sessions();
    /// See SettingFiles::reload().
    Status reload_settings();
    /// 57P03 with the reason why a client had better go to another node. Asks nobody.
    Status check_ready();
    int session_count() const;
    const InstanceOptions& options() const;
    NodeStorage& storage();

    struct Parts;
    Parts& parts() { return *parts_; }

  private:
    explicit Instance(std::unique_ptr<Parts> parts);
    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith
