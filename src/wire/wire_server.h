#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

class WireBackend;
struct WireShared;

struct WireOptions {
    /// Comma-separated IP addresses, "localhost" or "*". Empty disables TCP.
    std::string listen_addresses = "127.0.0.1";
    int port = 5433;
    /// Empty disables the Unix socket.
    std::string socket_directory;
    std::string hba_file;
    /// If this file exists and has rules, they replace those of `hba_file` for TCP.
    std::string cluster_hba_file;
    /// The path of pg_ident.conf, which need not exist.
    std::string ident_file;
    /// The file in which Kerberos records recent authenticators, to detect a replay.
    std::string kerberos_replay_file;
    /// The UID of the data directory's owner, whom peer authentication accepts as role postgres.
    std::uint32_t owner_user_id = 0;
    /// The TLS certificate and its private key. Set both or neither.
    std::string certificate_file;
    std::string key_file;
    /// The CA certificates for verifying client certificates. If empty, clients are not asked for a certificate.
    std::string client_authority_file;
    int max_connections = 1000;
    /// The number of I/O threads. 0 means one per core.
    int io_threads = 0;
    std::chrono::microseconds poll{50};
    std::chrono::milliseconds authentication_timeout{60'000};
    std::function<void(Severity, const std::string&)> log;
};

/// Accepts client connections, authenticates them and serves the PostgreSQL wire protocol.
class WireServer {
  public:
    /// Loads pg_hba.conf (creating it if it is missing) and the certificate, binds all addresses and starts the I/O
    /// threads. `backend` must outlive the server.
    static Result<std::unique_ptr<WireServer>> start(WireOptions options, WireBackend& backend);
    ~WireServer();

    /// Reloads pg_hba.conf and pg_ident.conf. On failure the old contents of both stay in effect.
    Status reload();
    /// Reloads the TLS certificate for new connections. On failure the old one stays in use.
    /// REQUIRES: the server was started with a certificate.
    Status reload_certificate();
    /// While set, each session that is between transactions ends, unless WireBackend::check_may_stay() succeeds.
    /// Setting it again repeats the check of the idle sessions.
    void set_draining(bool is_draining);
    /// Returns the number of sessions other than replication connections.
    int client_session_count() const;
    /// Stops accepting connections and closes those that have no session yet.
    void stop_accepting();
    /// Waits up to `limit` for all connections to close. Returns false on timeout.
    bool wait_until_idle(std::chrono::milliseconds limit);
    int connection_count() const;
    /// Returns the port of the first TCP listener, which the kernel chooses if WireOptions::port was 0. Returns 0 if
    /// there is no TCP listener.
    int port() const;
    /// Returns the options, the current pg_hba.conf rules and the TLS context, for other protocols to share.
    const WireShared& shared() const;

  private:
    WireServer();
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith
