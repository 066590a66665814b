// The methods of ClusterSessions that collect monitoring data from all nodes.
#include "common/unmetered.h"
#include "jobs/job_table.h"
#include "runtime/statement_cancel.h"
#include "session/instance_parts.h"
#include "session/monitor/cluster_sessions.h"
#include "session/monitor/tenant_record.h"

namespace aerolith {
namespace {

/// The counters of one object. Nodes of other versions may send more or fewer values.
struct CountRecord {
    CountedObject object;
    std::vector<std::int64_t> values;

    template <class Archive>
    void fields(Archive& archive) {
        archive(object.database, object.relation, values);
    }
};

std::vector<CountRecord> count_records(const CountTable& table) {
    std::vector<CountRecord> records;
    for (const auto& [object, counts] : table.read())
        records.push_back({object, {counts.values.begin(), counts.values.end()}});
    return records;
}

void apply_count_resets(const std::vector<CountReset>& resets, CountTable& table) {
    for (const CountReset& reset : resets)
        table.reset({reset.database, reset.relation}, reset.which);
}

std::vector<TransactionRecord> transaction_records(NodeStorage& storage) {
    std::vector<TransactionRecord> records;
    for (const TransactionInfo& each : storage.transactions().transactions())
        records.push_back({each});
    return records;
}

}  // namespace

template <class Record>
ClusterSessions::FromNodes<Record> ClusterSessions::collect_from_all_nodes(SessionRequest what,
                                                                           std::vector<Record> own,
                                                                           CancelToken& cancel) {
    FromNodes<Record> all;
    all.emplace(node_ ? node_->configuration().node : 1, std::move(own));
    for (RaftNode node : other_nodes()) {
        ByteWriter request;
        request.put(what);
        const Result<std::string> answer = ask(*node_, node, request.take(), cancel);
        if (!answer.ok()) continue;
        FieldReader reader(*answer);
        std::vector<Record> records;
        reader(records);
        if (reader.finish().ok()) all.emplace(node, std::move(records));
    }
    return all;
}

ClusterSessions::FromNodes<JobRecord> ClusterSessions::all_jobs(CancelToken& cancel) {
    FromNodes<JobRecord> all = collect_from_all_nodes(SessionRequest::kJobs, jobs().list(), cancel);
    Result<std::vector<StoredJob>> stored = JobTable(parts_.storage->transactions()).list();
    if (!stored.ok()) return all;
    for (StoredJob& job : *stored) {
        for (auto& [node, listed] : all) {
            const auto seen = std::ranges::find(listed, job.record.number, &JobRecord::number);
            if (seen == listed.end()) continue;
            if (node == job.node && job.record.state == JobState::kRunning && !seen->has_ended())
                job.record = *seen;
            listed.erase(seen);
        }
        all[job.node].push_back(std::move(job.record));
    }
    return all;
}

Result<std::string> ClusterSessions::send(RaftNode node, CancelToken& cancel,
                                          const auto&... fields) {
    FieldWriter request;
    request(fields...);
    return ask(*node_, node, request.take(), cancel);
}

bool ClusterSessions::any_other_node_confirms(CancelToken& cancel, const auto&... fields) {
    return std::ranges::any_of(other_nodes(), [&](RaftNode node) {
        const Result<std::string> answer = send(node, cancel, fields...);
        return answer.ok() && *answer == "\1";
    });
}

bool ClusterSessions::own_has_exported(Oid database, const std::string& snapshot) {
    const std::lock_guard lock(parts_.sessions_mutex);
    return std::ranges::any_of(parts_.sessions, [&](const auto& session) {
        Activity& activity = *session.second.activity;
        const std::lock_guard inner(activity.mutex);
        return activity.database == database && activity.exported_snapshots.contains(snapshot);
    });
}

bool ClusterSessions::has_exported(Oid database, const std::string& snapshot, CancelToken& cancel) {
    return own_has_exported(database, snapshot) ||
           any_other_node_confirms(cancel, SessionRequest::kHasExported, database, snapshot);
}

bool ClusterSessions::cancel_job(std::uint64_t number, CancelToken& cancel) {
    return jobs().cancel(number) ||
           any_other_node_confirms(cancel, SessionRequest::kCancelJob, number);
}

bool ClusterSessions::steer_job(std::uint64_t number, JobState state, CancelToken& cancel) {
    return jobs().request_state(number, state) ||
           any_other_node_confirms(cancel, SessionRequest::kSteerJob, number, state);
}

ClusterSessions::FromNodes<TransactionRecord> ClusterSessions::all_transactions(
    CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kTransactions,
                                  transaction_records(*parts_.storage), cancel);
}

ClusterSessions::FromNodes<NodeMetric> ClusterSessions::all_metrics(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kMetrics, node_metrics(parts_), cancel);
}

ClusterSessions::FromNodes<ProgressRecord> ClusterSessions::all_progress(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kProgress, CommandProgress::list(), cancel);
}

std::vector<ConnectionSecurity> ClusterSessions::own_connections() {
    std::vector<ConnectionSecurity> sessions;
    const Unmetered unmetered;  // the memory watch needs this mutex in order to make room
    std::lock_guard lock(parts_.sessions_mutex);
    for (const auto& [process_id, entry] : parts_.sessions) {
        std::lock_guard session_lock(entry.activity->mutex);
        const SessionOptions& options = entry.activity->options;
        ConnectionSecurity connection{process_id};
        if (const auto& tls = options.encryption)
            connection = {process_id, true, tls->version, tls->cipher, tls->bits};
        if (constexpr std::string_view kMethod = "gss:"; options.system_user.starts_with(kMethod))
            connection.principal = options.system_user.substr(kMethod.size());
        sessions.push_back(std::move(connection));
    }
    return sessions;
}

ClusterSessions::FromNodes<ConnectionSecurity> ClusterSessions::all_connections(
    CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kConnections, own_connections(), cancel);
}

ClusterSessions::FromNodes<SessionSample> ClusterSessions::all_samples(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kSamples, parts_.sample_sessions(), cancel);
}

ClusterSessions::FromNodes<SessionSample> ClusterSessions::all_history(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kHistory, parts_.history.read(), cancel);
}

ClusterSessions::FromNodes<StatementRecord> ClusterSessions::all_statements(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kStatements, parts_.statements.read(), cancel);
}

ClusterSessions::FromNodes<TenantRecord> ClusterSessions::all_tenants(CancelToken& cancel) {
    return collect_from_all_nodes(SessionRequest::kTenants, tenant_records(parts_), cancel);
}

std::map<std::int32_t, SenderRecord> ClusterSessions::all_senders(CancelToken& cancel) {
    std::map<std::int32_t, SenderRecord> senders;
    for (const auto& [node, records] :
         collect_from_all_nodes(SessionRequest::kSenders, SenderStatus::list(), cancel))
        for (const SenderRecord& record : records) senders.emplace(record.process_id, record);
    return senders;
}

CountsByObject ClusterSessions::summed_counts(CancelToken& cancel) {
    CountsByObject sums;
    for (const auto& [node, records] :
         collect_from_all_nodes(SessionRequest::kCounts, count_records(parts_.counts), cancel)) {
        for (const auto& [object, values] : records) {
            Counts counts;
            std::copy_n(values.begin(), std::min(values.size(), counts.values.size()),
                        counts.values.begin());
            sums[object].add(counts);
            if (object.relation != kInvalidOid) sums[{object.database}].add(counts, kRowCounts);
        }
    }
    return sums;
}

void ClusterSessions::send_to_other_nodes(SessionRequest what, const auto& body, RaftNode except) {
    for (RaftNode node : other_nodes())
        if (node != except) (void)send(node, statement_cancel_token(), what, body);
}

void ClusterSessions::reset_counts_on_other_nodes(const std::vector<CountReset>& resets,
                                                  RaftNode except) {
    constexpr std::size_t kPerRequest = kMaxRequestBytes / 2 / sizeof(CountReset);
    for (std::span<const CountReset> rest = resets; !rest.empty();) {
        const auto batch = rest.first(std::min(rest.size(), kPerRequest));
        send_to_other_nodes(SessionRequest::kResetCounts, std::vector(batch.begin(), batch.end()),
                            except);
        rest = rest.subspan(batch.size());
    }
}

void ClusterSessions::end_prepared_counts(const PreparedCounts::Key& key, bool committed) {
    if (const auto resets = parts_.prepared_counts.end(key, committed, parts_.counts)) {
        reset_counts_on_other_nodes(*resets);
        return;
    }
    CancelToken& cancel = statement_cancel_token();
    for (RaftNode holder : other_nodes()) {
        const Result<std::string> answer =
            send(holder, cancel, SessionRequest::kEndPrepared, key, committed);
        if (!answer.ok() || answer->empty()) continue;
        FieldReader reader(*answer);
        std::vector<CountReset> resets;
        reader(resets);
        if (!reader.finish().ok() || resets.empty()) return;
        apply_count_resets(resets, parts_.counts);
        reset_counts_on_other_nodes(resets, holder);
        return;
    }
}

void ClusterSessions::reset_statements(const StatementReset& reset) {
    parts_.statements.reset(reset);
    send_to_other_nodes(SessionRequest::kResetStatements, reset);
}

Result<std::string> ClusterSessions::serve_report_request(SessionRequest what,
                                                          std::string_view body) {
    FieldReader request(body);
    FieldWriter answer;
    switch (what) {
        case SessionRequest::kJobs:
            answer(jobs().list());
            break;
        case SessionRequest::kCancelJob: {
            std::uint64_t number = 0;
            request(number);
            TRY(check_remote_control());
            answer(jobs().cancel(number));
            break;
        }
        case SessionRequest::kHasExported: {
            Oid database = kInvalidOid;
            std::string snapshot;
            request(database, snapshot);
            answer(request.finish().ok() && own_has_exported(database, snapshot));
            break;
        }
        case SessionRequest::kSteerJob: {
            std::uint64_t number = 0;
            JobState state{};
            request(number, state);
            TRY(check_remote_control());
            answer(request.finish().ok() && state >= JobState::kRunning &&
                   state <= JobState::kCancelled && jobs().request_state(number, state));
            break;
        }
        case SessionRequest::kMetrics:
        case SessionRequest::kTransactions: {
            const std::lock_guard lock(parts_.open_mutex);
            if (!parts_.is_open)
                return Error(SqlState::kCannotConnectNow,
                             "the node is starting up or shutting down");
            if (what == SessionRequest::kMetrics)
                answer(node_metrics(parts_));
            else
                answer(transaction_records(*parts_.storage));
            break;
        }
        case SessionRequest::kProgress:
            answer(CommandProgress::list());
            break;
        case SessionRequest::kSenders:
            answer(SenderStatus::list());
            break;
        case SessionRequest::kConnections:
            answer(own_connections());
            break;
        case SessionRequest::kSamples:
            answer(parts_.sample_sessions());
            break;
        case SessionRequest::kHistory:
            answer(parts_.history.read());
            break;
        case SessionRequest::kStatements:
            answer(parts_.statements.read());
            break;
        case SessionRequest::kTenants:
            answer(tenant_records(parts_));
            break;
        case SessionRequest::kCounts:
            answer(count_records(parts_.counts));
            break;
        case SessionRequest::kResetCounts: {
            std::vector<CountReset> resets;
            request(resets);
            TRY(request.finish());
            apply_count_resets(resets, parts_.counts);
            break;
        }
        case SessionRequest::kEndPrepared: {
            PreparedCounts::Key key;
            bool committed = false;
            request(key, committed);
            TRY(request.finish());
            if (const auto resets = parts_.prepared_counts.end(key, committed, parts_.counts))
                answer(*resets);
            break;
        }
        case SessionRequest::kResetStatements: {
            StatementReset reset;
            request(reset);
            TRY(request.finish());
            parts_.statements.reset(reset);
            break;
        }
        default:
            return Error(SqlState::kProtocolViolation,
                         "received an unknown session request from another node");
    }
    return answer.take();
}

}  // namespace aerolith
