#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "common/oid.h"

// The records of SubscriptionStore. `kTag`, key() and fields() define an on-disk format. Positions (LSNs) are those of
// the publisher, and 0 means none. Times are microseconds since the Unix epoch, and 0 means never.
namespace aerolith {

/// The definition of a subscription: a row of pg_subscription.
struct SubscriptionRecord {
    static constexpr char kTag = 's';
    static constexpr Oid kCatalog = 6100;  // pg_subscription

    Oid oid = kInvalidOid, database = kInvalidOid, owner = kInvalidOid;
    std::string name, comment, connection;
    std::string slot;  ///< empty for slot_name = NONE
    std::vector<std::string> publications;
    bool enabled = true, binary = false, disable_on_error = false;
    enum class Streaming : std::uint8_t { kOff, kOn, kParallel };
    Streaming streaming = Streaming::kParallel;  ///< only stored and dumped
    bool password_required = true;
    bool only_local = false;    ///< origin = none
    bool run_as_owner = false;  ///< changes run as `owner`, not as the owner of each table
    bool failover = false;      ///< the publisher synchronizes the slot to its standbys
    bool two_phase = false;     ///< only stored and dumped: the subscription cannot be enabled
    std::string synchronous_commit = "off";
    std::uint64_t skip_lsn = 0;
    std::uint32_t origin = 0;  ///< the OriginRecord that holds the applied position
    /// A fencing token, incremented by every ALTER and whenever a job starts workers. A worker that started with an
    /// older version cannot commit.
    std::uint64_t version = 0;

    auto key() const { return std::tuple(oid); }
    void fields(auto& archive) {
        archive(oid, database, owner, name, comment, connection, slot, publications, enabled,
                binary, streaming, disable_on_error, password_required, only_local,
                synchronous_commit, skip_lsn, origin, version, run_as_owner, failover, two_phase);
    }
};

/// A table of a subscription: a row of pg_subscription_rel. Readers must ignore tables that have been dropped.
struct SubscribedTable {
    static constexpr char kTag = 't';
    enum class State : char { kInitial = 'i', kCopying = 'd', kCopied = 's', kReady = 'r' };

    Oid subscription = kInvalidOid, table = kInvalidOid;
    State state = State::kInitial;
    std::uint64_t lsn = 0;  ///< the initial copy includes the commits before this position

    bool needs_copy() const { return state == State::kInitial || state == State::kCopying; }
    auto key() const { return std::tuple(subscription, table); }
    void fields(auto& archive) { archive(subscription, table, state, lsn); }
};

/// A replication origin and its progress.
struct OriginRecord {
    static constexpr char kTag = 'o';

    std::uint32_t id = 0;
    std::string name;
    std::uint64_t remote_lsn = 0;

    auto key() const { return std::tuple(id); }
    void fields(auto& archive) { archive(id, name, remote_lsn); }
};

/// The progress of an apply worker, for monitoring.
struct ApplyProgress {
    std::uint64_t received_lsn = 0, applied_lsn = 0;
    std::int64_t send_time = 0, receipt_time = 0, apply_time = 0;
    /// The publisher's commit time of the oldest transaction that is being applied, or 0 if there is none.
    std::int64_t pending_since = 0;

    bool operator==(const ApplyProgress&) const = default;
    void fields(auto& archive) {
        archive(received_lsn, applied_lsn, send_time, receipt_time, apply_time, pending_since);
    }
};

/// The monitoring data of a subscription. Its job updates the record about once a second.
struct SubscriptionStatus {
    static constexpr char kTag = 'a';
    struct Worker {
        std::int32_t process_id = 0;
        Oid table =
            kInvalidOid;  ///< the table that the worker copies; invalid for the apply worker

        void fields(auto& archive) { archive(process_id, table); }
    };

    Oid subscription = kInvalidOid;
    std::uint64_t job = 0;
    std::vector<Worker> workers;
    ApplyProgress progress;
    std::int64_t apply_errors = 0, sync_errors = 0, reset_time = 0;
    std::string error;  ///< empty once the subscription has recovered
    std::uint64_t error_lsn = 0;
    std::int64_t error_time = 0;

    /// Returns the replication lag in microseconds. Without a connection, it counts from the last message.
    std::int64_t lag(std::int64_t now) const {
        std::int64_t since = progress.pending_since;
        if (since == 0 && (workers.empty() || !error.empty())) since = progress.receipt_time;
        return since == 0 || since > now ? 0 : now - since;
    }
    auto key() const { return std::tuple(subscription); }
    void fields(auto& archive) {
        archive(subscription, job, workers, progress, apply_errors, sync_errors, reset_time, error,
                error_lsn, error_time);
    }
};

/// A row of aerolith.replication_conflicts.
struct ConflictRecord {
    static constexpr char kTag = 'c';

    Oid subscription = kInvalidOid;
    std::uint64_t number = 0;
    Oid table = kInvalidOid;
    std::string kind, resolution;
    std::optional<std::string> local_row, remote_row, remote_old_row;  ///< JSON objects
    std::uint64_t lsn = 0;
    std::int64_t detected = 0, remote_time = 0;

    auto key() const { return std::tuple(subscription, number); }
    void fields(auto& archive) {
        archive(subscription, number, table, kind, resolution, local_row, remote_row,
                remote_old_row, lsn, detected, remote_time);
    }
};

}  // namespace aerolith
