#pragma once

#include <atomic>
#include <mutex>
#include <set>

#include "session/session.h"
#include "storage/encoding/fields.h"
#include "txn/locks/lock_wait_timer.h"

namespace aerolith {

/// The current state of one session, for pg_stat_activity. Only the session itself writes it. `mutex` protects every
/// field before `fingerprint`.
struct Activity {
    std::mutex mutex;
    SessionOptions options;
    Oid database = kInvalidOid;
    Oid role = kInvalidOid;
    std::int64_t backend_start = 0;
    std::int64_t transaction_start = 0;
    std::int64_t query_start = 0;
    std::int64_t state_change = 0;
    std::string state = "idle";
    std::string query;
    std::set<std::string> exported_snapshots;  ///< exported by the open transaction
    /// Query id of the running statement, as in pg_stat_statements. Not protected by `mutex`.
    std::atomic<std::uint64_t> fingerprint{0};
    /// The monotonic time in nanoseconds at which the running statement or message began, or 0. See TimedRequest.
    std::atomic<std::int64_t> busy_since{0};
    LockWaitTimer lock_waits;
    /// Whether the session's log_min_messages and log_min_error_statement admit the level LOG.
    std::atomic<bool> logs_messages{true}, logs_statements{true};
};

/// One row of pg_stat_activity, in the form that nodes exchange. Times are microseconds since the Unix epoch, or 0 if
/// not set.
struct ActivityRecord {
    std::int32_t process_id = 0;
    Oid database = kInvalidOid;
    Oid role = kInvalidOid;
    std::string database_name, role_name, application_name, client_address;
    std::int32_t client_port = -1;
    std::int64_t backend_start = 0, transaction_start = 0, query_start = 0, state_change = 0;
    std::string state, query;

    /// Returns a copy of `activity`. Locks its mutex.
    static ActivityRecord of(std::int32_t process_id, Activity& activity);

    template <class Archive>
    void fields(Archive& archive) {
        archive(process_id, database, role, database_name, role_name, application_name,
                client_address, client_port, backend_start, transaction_start, query_start,
                state_change, state, query);
    }
};

/// How the connection of a session is encrypted and authenticated, in the form that nodes exchange.
struct ConnectionSecurity {
    std::int32_t process_id = 0;
    bool has_tls = false;
    std::string version = {}, cipher = {};
    std::int32_t bits = 0;
    std::string principal = {};  ///< empty unless the client has logged in with Kerberos

    template <class Archive>
    void fields(Archive& archive) {
        archive(process_id, has_tls, version, cipher, bits, principal);
    }
};

}  // namespace aerolith
