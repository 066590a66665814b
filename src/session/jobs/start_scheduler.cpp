#include "session/jobs/start_scheduler.h"

#include "features/cron/cron_scheduler.h"
#include "features/row_expiry/expiry_scheduler.h"
#include "session/instance_parts.h"
#include "session/jobs/job_session.h"
#include "features/incremental_views/view_scheduler.h"
#include "features/subscriptions/subscription_job.h"

namespace aerolith {

std::shared_ptr<JobScheduler> start_job_scheduler(
    Instance& instance, std::function<bool()> leads,
    std::function<void(Severity, const std::string&)> report) {
    Instance::Parts& parts = instance.parts();
    const auto run = [&instance, &parts](DurableJob& job) {
        if (job.stored().record.kind == CronTask::kJob) return run_cron_job(job, instance);
        run_in_session(job, parts);
    };
    const auto due_jobs = [&parts, expiry = std::make_shared<ExpiryScheduler>(parts),
                           streams = std::make_shared<StreamJobScheduler>(parts),
                           cron = std::make_shared<CronScheduler>(instance)](
                              std::span<const StoredJob> stored, CancelToken& cancel) {
        auto due = expiry->due_jobs(stored, cancel);
        if (due.ok()) (void)add_subscription_jobs(stored, parts, *due);  // the next step retries
        if (due.ok()) (void)streams->add_due_jobs(stored, *due, cancel);
        if (due.ok()) cron->add_due_jobs(*due, cancel);
        if (due.ok()) parts.analyzer->add_due_jobs(stored, *due);
        return due;
    };
    return std::make_shared<JobScheduler>(JobScheduler::Host{
        *parts.storage, [&parts] { return parts.has_joined.load() && !parts.terminating.load(); },
        std::move(leads), run, std::move(report), due_jobs});
}

}  // namespace aerolith
