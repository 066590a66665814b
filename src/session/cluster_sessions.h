#pragma once

#include <optional>

#include "executor/counts/transaction_counts.h"
#include "executor/statements/command_progress.h"
#include "runtime/jobs.h"
#include "session/activity.h"
#include "session/instance.h"
#include "session/monitor/session_history.h"
#include "session/monitor/statement_table.h"
#include "session/node_metrics.h"
#include "txn/session_requests.h"
#include "txn/transaction_manager.h"

namespace aerolith {

//   request = kind(u8) [process id(i32) of kCancel and kTerminate
//                       | count(u32) CountReset* of kResetCounts
//                       | StatementRecord::Key of kResetStatements | number(u64) of kCancelJob
//                       | number(u64) JobState(u8) of kSteerJob
//                       | database(u32) name of kHasExported]
//   answer  = kCancel, kTerminate, kHasExported, of jobs: there was such a one(u8) | of resets: nothing
//           | of the others: count(u32) and so many of their records
enum class SessionRequest : std::uint8_t {
    kList = 1,
    kCancel = 2,
    kTerminate = 3,
    kJobs = 4,
    kMetrics = 5,
    kEncrypted = 6,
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
    kProgress = 17
};

struct TransactionRecord : TransactionInfo {
    void fields(auto& archive) {
        archive(process_id, transaction_id, start_wall_micros, isolation, oldest_snapshot,
                write_bytes);
    }
};

/// The sessions of all nodes, as those of this node see and stop them; what other nodes ask about
/// this one's is answered too. A node that does not answer in time has no sessions. On a node that
/// stands alone its own are all. Thread-safe.
class ClusterSessions final : public SessionRequests {
  public:
    explicit ClusterSessions(Instance::Parts& parts) : parts_(parts) {}
    /// REQUIRES: before the first session; nullptr: the node stands alone.
    void set_node(ClusterNode* node) { node_ = node; }

    /// In the order of process ids. Waits for the other nodes.
    std::vector<ActivityRecord> list(CancelToken& cancel);
    std::optional<ActivityRecord> find(std::int32_t process_id, CancelToken& cancel);
    /// False: there is no such session.
    bool stop(std::int32_t process_id, CancelReason reason, CancelToken& cancel);
    /// Returns whether an open transaction in the database has exported the snapshot of that name.
    bool has_exported(Oid database, const std::string& snapshot, CancelToken& cancel);

    // What all nodes do and count, by node (cluster_reports.cpp).
    template <class Record>
    using FromNodes = std::map<RaftNode, std::vector<Record>>;
    /// With those that last, also of nodes that are gone.
    FromNodes<JobRecord> all_jobs(CancelToken& cancel);
    /// See Jobs::cancel().
    bool cancel_job(std::uint64_t number, CancelToken& cancel);
    /// See Jobs::steer().
    bool steer_job(std::uint64_t number, JobState state, CancelToken& cancel);
    FromNodes<NodeMetric> all_metrics(CancelToken& cancel);
    FromNodes<TransactionRecord> all_transactions(CancelToken& cancel);
    FromNodes<ProgressRecord> all_progress(CancelToken& cancel);
    FromNodes<EncryptedSession> all_encrypted(CancelToken& cancel);
    FromNodes<SessionSample> all_samples(CancelToken& cancel);
    FromNodes<SessionSample> all_history(CancelToken& cancel);
    FromNodes<StatementRecord> all_statements(CancelToken& cancel);
    /// A database has the kRowCounts of its relations, too.
    CountsByObject summed_counts(CancelToken& cancel);
    void reset_counts_elsewhere(const std::vector<CountReset>& resets);
    void reset_statements(const StatementRecord::Key& pattern);

  private:
    template <class Record>
    FromNodes<Record> ask_all(SessionRequest what, std::vector<Record> own, CancelToken& cancel);
    bool does_any_other(CancelToken& cancel, const auto&... fields);
    void tell_others(SessionRequest what, const auto& body);
    Result<std::string> answer_report(SessionRequest what, std::string_view body);
    Result<std::string> answer(std::string_view request) override;
    std::vector<ActivityRecord> own();
    std::vector<EncryptedSession> own_encrypted();
    bool own_has_exported(Oid database, const std::string& snapshot);
    bool stop_own(std::int32_t process_id, CancelReason reason);
    std::vector<ActivityRecord> ask_for_list(RaftNode node, CancelToken& cancel);
    std::vector<RaftNode> other_nodes() const;
    /// Those that may have the session, this one left out.
    std::vector<RaftNode> nodes_of(std::int32_t process_id) const;

    Instance::Parts& parts_;
    ClusterNode* node_ = nullptr;
};

}  // namespace aerolith
