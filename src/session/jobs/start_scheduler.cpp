#include "session/jobs/start_scheduler.h"

#include "ddl/organizations/node_roles.h"
#include "session/feature.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/jobs/job_session.h"

namespace aerolith {

std::shared_ptr<JobScheduler> start_job_scheduler(
    Instance& instance, std::function<bool()> leads,
    std::function<void(Severity, const std::string&)> report) {
    Instance::Parts& parts = instance.parts();
    const auto run = [&instance, &parts](DurableJob& job) {
        const JobKind* kind = find_job_kind(job.stored().record.kind);
        kind && kind->run ? kind->run(job, instance) : run_in_session(job, parts);
    };
    const auto due_jobs = [&parts](std::span<const StoredJob> stored, CancelToken& cancel) {
        std::vector<std::unique_ptr<DurableJob>> due;
        // The next step retries after an error.
        for (const auto& feature : parts.features) (void)feature->add_due_jobs(stored, due, cancel);
        parts.analyzer->add_due_jobs(stored, due);
        return Result<decltype(due)>(std::move(due));
    };
    const auto nodes_for =
        [&parts](const JobOrigin& origin) -> Result<std::optional<std::vector<std::uint64_t>>> {
        const CatalogPtr shared = TRY(parts.catalog(kPostgresDatabase));
        return nodes_for_jobs(origin.database, origin.session_role, *shared, *parts.storage);
    };
    return std::make_shared<JobScheduler>(JobScheduler::Host{
        *parts.storage, [&parts] { return parts.has_joined.load() && !parts.terminating.load(); },
        std::move(leads), run, std::move(report), due_jobs, nodes_for});
}

}  // namespace aerolith
