#include "cluster/shards/shard_map.h"
#include "common/clip_text.h"
#include "runtime/job_names.h"
#include "runtime/job_retention.h"
#include "server/http/routes.h"
#include "session/instance_parts.h"
#include "types/json/json_writer.h"

namespace aerolith {
namespace {

/// Nodes that do not respond are listed without metrics.
void write_nodes(Instance::Parts& node, CancelToken& cancel, JsonWriter& json) {
    auto metrics = node.cluster_sessions.all_metrics(cancel);
    if (const ClusterNode* cluster = node.storage->cluster()) {
        const RaftStatus status = cluster->replica().status();
        for (const RaftMember& member : status.configuration) metrics.try_emplace(member.id);
    }
    json.open('[', "nodes");
    for (const auto& [number, all] : metrics) {
        json.open('{').member("node", number).member("answers", !all.empty()).open('{', "metrics");
        for (const NodeMetric& metric : all)
            json.member(metric.label.empty() ? metric.name : metric.name + " " + metric.label,
                        metric.value);
        json.close('}').close('}');
    }
    json.close(']');
}

/// Writes the unfinished jobs and a few finished ones. Their errors are omitted because they may quote user data.
void write_jobs(Instance::Parts& node, CancelToken& cancel, JsonWriter& json) {
    constexpr std::size_t kFinishedShown = 8;
    const auto all = node.cluster_sessions.all_jobs(cancel);
    std::vector<const JobRecord*> finished;
    for (const auto& [number, jobs] : all)
        for (const JobRecord& job : jobs)
            if (job.has_ended()) finished.push_back(&job);
    std::ranges::sort(finished, {}, &JobRecord::finished);
    std::set<const JobRecord*> hidden;
    for (const std::size_t evicted : jobs_to_evict(finished, kFinishedShown))
        hidden.insert(finished[evicted]);
    json.open('[', "jobs");
    for (const auto& [number, jobs] : all) {
        for (const JobRecord& job : jobs) {
            if (hidden.contains(&job)) continue;
            json.open('{').member("node", number).member("kind", job.kind);
            json.member("target", job.target).member("state", name_of(job.state));
            json.member("started", job.started).member("finished", job.finished);
            json.member("done", job.done).member("total", job.total).close('}');
        }
    }
    json.close(']');
}

/// Writes the statements with the highest total execution time.
void write_statements(Instance::Parts& node, CancelToken& cancel, JsonWriter& json) {
    constexpr std::size_t kShown = 10, kShownBytes = 300;
    std::map<std::uint64_t, StatementRecord> by_fingerprint;
    for (auto& [number, records] : node.cluster_sessions.all_statements(cancel)) {
        for (StatementRecord& record : records) {
            if (record.executions.count == 0) continue;
            StatementRecord& sum = by_fingerprint[record.key.fingerprint];
            sum.text = std::move(record.text);
            sum.executions.count += record.executions.count;
            sum.executions.total_nanos += record.executions.total_nanos;
            sum.executions.max_nanos =
                std::max(sum.executions.max_nanos, record.executions.max_nanos);
        }
    }
    std::vector<const StatementRecord*> sums;
    sums.reserve(by_fingerprint.size());
    for (const auto& [fingerprint, sum] : by_fingerprint) sums.push_back(&sum);
    std::ranges::sort(sums, std::greater(),
                      [](const StatementRecord* sum) { return sum->executions.total_nanos; });
    sums.resize(std::min(sums.size(), kShown));
    json.open('[', "statements");
    for (const StatementRecord* sum : sums) {
        json.open('{')
            .member("query", clip_text(sum->text, kShownBytes))
            .member("calls", sum->executions.count);
        json.member("total_nanos", sum->executions.total_nanos)
            .member("max_nanos", sum->executions.max_nanos)
            .close('}');
    }
    json.close(']');
}

}  // namespace

std::string status_json(Instance::Parts& node) {
    CancelToken never;
    JsonWriter json;
    const ClusterNode* cluster = node.storage->cluster();
    json.open('{').member("version", AEROLITH_VERSION).member("time", system_clock().wall_micros());
    json.member("self", cluster ? cluster->configuration().node : 1);
    json.member("shards", node.storage->shard_map().shards()->size());
    write_nodes(node, never, json);
    write_shard_map(node, json);
    write_jobs(node, never, json);
    write_statements(node, never, json);
    return json.close('}').take();
}

}  // namespace aerolith
