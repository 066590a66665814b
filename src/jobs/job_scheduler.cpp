#include "jobs/job_scheduler.h"

#include "runtime/job_retention.h"
#include "runtime/wait.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"

namespace aerolith {
namespace {

constexpr std::size_t kKeptJobs = 100;
constexpr std::chrono::seconds kTimeout{3};
/// A job that is taken over this often without a new checkpoint is paused: it may be what crashes its nodes.
constexpr std::uint32_t kMaxIdleClaims = 3;

}  // namespace

JobScheduler::JobScheduler(Host host)
    : host_(std::move(host)),
      table_(host_.storage.transactions()),
      self_(node_of(host_.storage)),
      service_(thread_scheduler().start_service({"jobs", {}, std::chrono::milliseconds(250)},
                                                [this] { return poll(); })) {}

JobScheduler::~JobScheduler() {
    stop_.cancel(CancelReason::kShutdown);
}

void JobScheduler::expect_job() {
    constexpr int kQuickPolls = 10;
    quick_polls_ = kQuickPolls;
    service_->wake();
}

bool JobScheduler::poll() {
    if (host_.is_ready()) (void)step();
    if (quick_polls_ == 0) return false;
    --quick_polls_;
    Event never;
    (void)wait(never, Deadline::after(std::chrono::milliseconds(3)), &stop_);
    return true;
}

Status JobScheduler::step() {
    running_.remove_if([](const std::future<void>& job) {
        return job.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    const std::vector<StoredJob> stored = TRY(table_.list());
    std::erase_if(missed_, [&](const auto& node) {
        return std::ranges::none_of(stored, [&](const StoredJob& job) {
            return job.node == node.first && !job.record.has_ended();
        });
    });
    std::vector<const JobRecord*> finished;
    for (const StoredJob& job : stored) {
        if (job.record.has_ended())
            finished.push_back(&job.record);
        else if (job.record.state != JobState::kPaused && TRY(is_left(job)))
            TRY(take_over(job));
        // With organizations, the node that has changed the state cannot interrupt the job.
        const JobState state = job.record.state;
        if ((state == JobState::kPaused || state == JobState::kCancelling) &&
            jobs().is_running(job.record.number) && TRY(has_organizations()))
            jobs().cancel(job.record.number);
    }
    if (!host_.leads()) {
        if (!TRY(has_organizations())) return {};
        finished.clear();
    }
    const auto erase = [](std::optional<StoredJob>& found) {
        found.reset();
        return Status();
    };
    for (const std::size_t evicted : jobs_to_evict(finished, kKeptJobs))
        TRY(table_.change(finished[evicted]->number, erase, &stop_));
    for (std::unique_ptr<DurableJob>& job : TRY(host_.due_jobs(stored, stop_)))
        start(std::move(job));
    return {};
}

void JobScheduler::start(std::unique_ptr<DurableJob> job) {
    running_.push_back(std::async(std::launch::async, [this, job = std::move(job)]() mutable {
        host_.run(*std::exchange(job, nullptr));
    }));
}

Result<bool> JobScheduler::has_organizations() const {
    return !TRY(read_node_organizations(host_.storage.store())).empty();
}

Result<bool> JobScheduler::is_left(const StoredJob& job) {
    if (jobs().is_running(job.record.number)) return false;
    const ClusterNode* cluster = host_.storage.cluster();
    if (!cluster) return true;
    std::optional<std::vector<std::uint64_t>> able;
    if (TRY(has_organizations())) able = TRY(host_.nodes_for(job.origin));
    const bool can_stay = !able || std::ranges::count(*able, job.node) > 0;
    if (job.node == self_ && can_stay) return true;
    const bool adopts = able ? !able->empty() && able->front() == self_ : host_.leads();
    const bool is_connected = std::ranges::count(cluster->connected_members(), job.node) > 0;
    if (is_connected || !(able || adopts)) missed_.erase(job.node);
    if (!adopts || is_connected) return adopts && !can_stay;
    return missed_.try_emplace(job.node, Deadline::after(kTimeout)).first->second.passed();
}

Status JobScheduler::take_over(const StoredJob& seen) {
    StoredJob claimed;
    const auto claim = [&](std::optional<StoredJob>& found) -> Status {
        if (!found || found->claim != seen.claim || found->record.state != seen.record.state)
            return Error(SqlState::kObjectInUse,
                         "could not take over the job because it was changed concurrently");
        found->node = self_;
        ++found->claim;
        if (++found->idle_claims > kMaxIdleClaims) {
            found->record.state = JobState::kPaused;
            found->record.error = "the job was taken over repeatedly without making progress";
        }
        claimed = *found;
        return {};
    };
    TRY(table_.change(seen.record.number, claim, &stop_));
    const JobRecord& record = claimed.record;
    const std::string name =
        fmt::format("job {} ({} {})", record.number, record.kind, record.target);
    if (record.state == JobState::kPaused) {
        host_.report(Severity::kWarning, fmt::format("{} is paused: {}", name, record.error));
        return {};
    }
    host_.report(Severity::kLog, name + " is resuming on this node");
    start(std::make_unique<DurableJob>(host_.storage, claimed));
    return {};
}

}  // namespace aerolith
