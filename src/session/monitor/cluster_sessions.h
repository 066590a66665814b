#pragma once

#include <optional>

#include "ddl/command_progress.h"
#include "executor/counts/prepared_counts.h"
#include "executor/counts/transaction_counts.h"
#include "monitoring/sender_status.h"
#include "monitoring/session_history.h"
#include "monitoring/statement_table.h"
#include "runtime/jobs.h"
#include "session/instance.h"
#include "session/monitor/activity.h"
#include "session/monitor/node_metrics.h"
#include "txn/node/session_requests.h"
#include "txn/transaction_manager.h"

namespace aerolith {

// The kinds of request that ClusterSessions sends to other nodes. A request is the kind (u8), followed by:
// - kCancel, kTerminate: process id (i32)
// - kResetCounts: count (u32) and that many CountReset records
// - kResetStatements: StatementRecord::Key
// - kCancelJob: job number (u64)
// - kSteerJob: job number (u64), requested JobState (u8)
// - kHasExported: database OID (u32), snapshot name
// - kEndPrepared: PreparedCounts::Key, committed flag (u8); the node that has the key returns CountReset records
// - kNodeService: the name of a NodeService, a colon, and a body; the service defines the body and the response
// The response is a found flag (u8) for kCancel, kTerminate, kHasExported, kCancelJob and kSteerJob, empty for the two
// resets, and a count (u32) and that many records for all other kinds.
enum class SessionRequest : std::uint8_t {
    kList = 1,
    kCancel = 2,
    kTerminate = 3,
    kJobs = 4,
    kMetrics = 5,
    kConnections = 6,
    kSamples = 7,
    kHistory = 8,
    kStatements = 9,
    kCounts = 10,
    kResetCounts = 11,
    kResetStatements = 12,
    kCancelJob = 13,
    kSteerJob = 14,
    kTransactions = 15,
    kHasExported = 16,
    kProgress = 17,
    kEndPrepared = 18,
    kSenders = 19,
    kNodeService = 20,
    kTenants = 21
};

struct TenantRecord;

struct TransactionRecord : TransactionInfo {
    void fields(auto& archive) {
        archive(process_id, transaction_id, start_wall_micros, isolation, oldest_snapshot,
                write_bytes);
    }
};

/// Lists, cancels and terminates the sessions of all nodes, collects their monitoring data, and serves the same
/// requests from other nodes. A node that does not respond in time is left out of the results. In single-node mode only
/// local sessions exist. Thread-safe.
class ClusterSessions final : public SessionRequests {
  public:
    explicit ClusterSessions(Instance::Parts& parts) : parts_(parts) {}
    /// Sets the cluster node, or nullptr in single-node mode.
    /// REQUIRES: no session has started yet.
    void set_node(ClusterNode* node) { node_ = node; }

    /// Returns the sessions of all nodes, ordered by process id. Waits for the other nodes.
    std::vector<ActivityRecord> list(CancelToken& cancel);
    /// Returns the number of sessions of all nodes whose `field` is `oid`. Leaves out the distrusted_nodes() nodes
    /// that report the most.
    Result<std::int64_t> count(Oid ActivityRecord::*field, Oid oid, CancelToken& cancel);
    /// Returns the session with `process_id`, on any node, or nullopt if there is none.
    std::optional<ActivityRecord> find(std::int32_t process_id, CancelToken& cancel);
    /// Cancels the statement of a session on any node (kUserRequest) or terminates the session. Returns false if there
    /// is no such session.
    bool stop(std::int32_t process_id, CancelReason reason, CancelToken& cancel);
    /// Returns whether an open transaction in `database`, on any node, has exported the snapshot named `snapshot`.
    bool has_exported(Oid database, const std::string& snapshot, CancelToken& cancel);

    // The all_*() methods return monitoring records grouped by node (see cluster_reports.cpp).
    template <class Record>
    using FromNodes = std::map<RaftNode, std::vector<Record>>;
    /// Returns the jobs of all nodes, including durable jobs whose node is unreachable.
    FromNodes<JobRecord> all_jobs(CancelToken& cancel);
    /// Cancels the job `number` on whichever node runs it (Jobs::cancel()). Returns false if no node could cancel it.
    bool cancel_job(std::uint64_t number, CancelToken& cancel);
    /// Asks the job `number` to change to `state`, on whichever node runs it (Jobs::request_state()). Returns false if
    /// no node accepted the request.
    bool steer_job(std::uint64_t number, JobState state, CancelToken& cancel);
    FromNodes<NodeMetric> all_metrics(CancelToken& cancel);
    FromNodes<TransactionRecord> all_transactions(CancelToken& cancel);
    FromNodes<ProgressRecord> all_progress(CancelToken& cancel);
    FromNodes<ConnectionSecurity> all_connections(CancelToken& cancel);
    FromNodes<SessionSample> all_samples(CancelToken& cancel);
    FromNodes<SessionSample> all_history(CancelToken& cancel);
    FromNodes<StatementRecord> all_statements(CancelToken& cancel);
    FromNodes<TenantRecord> all_tenants(CancelToken& cancel);
    /// Returns the replication connections of all nodes by process id.
    std::map<std::int32_t, SenderRecord> all_senders(CancelToken& cancel);
    /// Returns the statistics counters summed over all nodes. The entry of a database includes the row counters
    /// (kRowCounts) of its relations.
    CountsByObject summed_counts(CancelToken& cancel);
    /// Applies `resets` on all other nodes but `except`. Ignores nodes that do not respond.
    void reset_counts_on_other_nodes(const std::vector<CountReset>& resets, RaftNode except = 0);
    /// Reports the outcome of a prepared transaction to the node that holds its counters, if that node responds.
    void end_prepared_counts(const PreparedCounts::Key& key, bool committed);
    /// Resets the pg_stat_statements entries that match on all nodes.
    void reset_statements(const StatementReset& reset);

  private:
    /// Limit on a request that is not for a NodeService. The thread of the network serves it.
    static constexpr std::size_t kMaxRequestBytes = 16 * 1024;

    template <class Record>
    FromNodes<Record> collect_from_all_nodes(SessionRequest what, std::vector<Record> own,
                                             CancelToken& cancel);
    Result<std::string> send(RaftNode node, CancelToken& cancel, const auto&... fields);
    bool any_other_node_confirms(CancelToken& cancel, const auto&... fields);
    void send_to_other_nodes(SessionRequest what, const auto& body, RaftNode except = 0);
    Result<std::string> serve_report_request(SessionRequest what, std::string_view body);
    Result<std::string> answer(RaftNode from, std::string_view request) override;
    Result<std::string> serve(RaftNode from, std::string_view request);
    /// Fails if the node is not open, or must not let other nodes control its sessions and jobs.
    Status check_remote_control();
    std::vector<ActivityRecord> own();
    std::vector<ConnectionSecurity> own_connections();
    bool own_has_exported(Oid database, const std::string& snapshot);
    bool stop_own(std::int32_t process_id, CancelReason reason);
    std::vector<ActivityRecord> ask_for_list(RaftNode node, CancelToken& cancel);
    std::vector<RaftNode> other_nodes() const;
    /// Returns the other nodes that may own the session with `process_id`.
    std::vector<RaftNode> nodes_of(std::int32_t process_id) const;

    Instance::Parts& parts_;
    ClusterNode* node_ = nullptr;
};

}  // namespace aerolith
