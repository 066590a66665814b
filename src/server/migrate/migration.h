#pragma once

#include "runtime/clock.h"
#include "server/migrate/connection.h"

namespace aerolith::migrate {

/// The options of `aerolith migrate`; migrate_command.cpp describes them.
struct MigrationOptions {
    std::string from;
    std::string to = "postgresql://postgres@127.0.0.1:5433";
    bool check = false;
    bool follow = false;
    bool verify = false;
    bool cutover = false;
    bool all_steps = false;
    bool abort = false;
    bool accept_schema = false;
    bool skip_unsupported = false;
    bool skip_verify = false;
    int timeout_seconds = 60;
    std::uint64_t max_cutover_bytes = 256 << 20;
};

/// The durable state of a migration, stored in aerolith_migration.state of the target database. A phase is stored
/// before its work begins, and that work can be repeated.
enum class Phase : std::uint8_t {
    kNone,     ///< Nothing is stored, and the source is unchanged.
    kCopying,  ///< Roles and schema exist. The subscription is being set up, or copies the tables.
    kFollowing,  ///< All streamed tables are copied.
    kClosing,    ///< A cutover may have closed the source, which is still authoritative.
    kSwitched,   ///< The target is authoritative. Only the cleanup remains.
    kAborting,   ///< The source is authoritative. Only the cleanup remains.
};

/// The connections and the state of one run of `aerolith migrate`.
struct Migration {
    MigrationOptions options;
    Endpoint from, to;
    /// The migrated database. `source` is not open in kSwitched, and `target` until its database exists.
    Connection source, target;
    /// Another database of the source's server, which stays reachable when the migrated one is closed.
    Connection source_server;
    /// The system identifier of the source and the OID of its database.
    std::string source_id;
    /// The name of the publication, the slot and the subscription. It needs no quotes.
    std::string name;
    Phase phase = Phase::kNone;

    /// Opens `source_server`, and `target` if its database exists.
    static Result<Migration> open(const MigrationOptions& options);
    /// Opens `source_server`, replacing any earlier connection.
    Status connect_source_server();
    /// Returns a connection for creating and dropping databases on the target.
    Result<Connection> connect_target_server() const;
    /// Opens `target`, waits for other runs on that database to end, and reads the stored state.
    Status connect_target();
    /// Lets other runs proceed. This run must not change anything afterwards.
    Status release_lock();

    /// Returns the statements that store a new migration in kCopying.
    std::string state_script() const;
    Status set_phase(Phase next);
    Status drop_state();

    /// Returns the end of a wait that starts now and is limited by --timeout.
    Deadline deadline() const {
        return Deadline::after(std::chrono::seconds(options.timeout_seconds));
    }
};

/// Prints a line to standard output at once. Ignores write errors, which must not end a cutover.
void print_line(const std::string& line);

}  // namespace aerolith::migrate
