#include "backup/backup_scheduler.h"

#include "backup/backup.h"
#include "backup/cluster_contents.h"
#include "runtime/timeout_scale.h"
#include "txn/placement/unavailable_keys.h"
#include "txn/rows/row_locator.h"

namespace aerolith {
namespace {

bool archives(const BackupPlan& plan) {
    return !plan.place.empty() && plan.archive_interval.count() > 0;
}

/// Returns where the archive ends after each backup before `newest`, latest first, for as long as it stops short of the
/// following backup. Such gaps arise because a backup can be taken while no node is archiving.
Result<std::vector<Timestamp>> open_ends_before(const Manifest& newest,
                                                const Repository& repository,
                                                const std::vector<ArchiveWindow>& windows) {
    std::vector<Timestamp> ends;
    Timestamp next = newest.snapshot;
    const std::vector<std::string> names = TRY(repository.backups());
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
        if (*name >= newest.name) continue;
        Result<Manifest> read = repository.read_manifest(*name);
        if (!read.ok() || read->timeline != newest.timeline) break;
        const RestorePoint point = roll_forward(std::move(*read), windows);
        if (point.until >= next && !point.windows.empty()) break;
        ends.push_back(point.until);
        next = point.backup.snapshot;
    }
    return ends;
}

}  // namespace

BackupScheduler::BackupScheduler(Host host)
    : host_(std::move(host)),
      service_(
          thread_scheduler().start_service({"backup", {}, std::chrono::milliseconds(250)}, [this] {
              const bool is_last = is_stopping_.load();
              if (!is_last) step();
              if (is_last && archiver_)
                  attempt("could not archive commits", archiving_,
                          [&] { return archive_if_due(true); });
              if (is_last) has_stopped_.set();
              return false;
          })) {}

BackupScheduler::~BackupScheduler() {
    is_stopping_.store(true);
    stop_backup_.cancel(CancelReason::kShutdown);
    service_->wake();
    (void)wait(has_stopped_, Deadline::after(std::chrono::seconds(5) * failure_timeout_scale));
    stop_.cancel(CancelReason::kShutdown);
}

std::optional<std::int64_t> BackupScheduler::age_of(const std::atomic<std::int64_t>& time) {
    const std::int64_t then = time.load();
    if (then == 0) return std::nullopt;
    return std::max<std::int64_t>(system_clock().wall_micros() - then, 0) / 1'000'000;
}

void BackupScheduler::attempt(std::string_view what, Attempts& attempts,
                              const std::function<Status()>& work) {
    if (!attempts.next.passed()) return;
    const Status done = work();
    std::string failure = done.ok() ? "" : std::string(done.error().message());
    if (!done.ok() && !done.error().diagnostic().detail.empty())
        failure += ". " + done.error().diagnostic().detail;
    if (!done.ok() && !done.error().diagnostic().hint.empty())
        failure += " Hint: " + done.error().diagnostic().hint;
    if (!done.ok()) attempts.next = Deadline::after(attempts.pause);
    if (std::exchange(attempts.failure, failure) != failure && !done.ok() && !stop_.is_cancelled())
        host_.report(Severity::kWarning, fmt::format("{} to {}: {}", what, plan_.place, failure));
}

void BackupScheduler::step() {
    follow_plan();
    if (plan_.place.empty() || !host_.leads()) return stand_by();
    if (backed_up_at_.load() == 0) {
        backed_up_at_.store(system_clock().wall_micros());
        if (archives(plan_)) archived_at_.store(system_clock().wall_micros());
    }
    if (!place_)
        attempt("could not start scheduled backups", opening_, [&] { return open_place(); });
    if (!place_) return discard_old_changes();
    if (archives(plan_))
        attempt("could not archive commits", archiving_, [&] { return archive_if_due(false); });
    if (place_)
        attempt("could not write a scheduled backup", backing_up_,
                [&] { return back_up_if_due(); });
}

void BackupScheduler::follow_plan() {
    MvccStore& store = host_.storage.store();
    // The order of these reads matters: nothing is visible while a snapshot from another node is being installed.
    const std::uint64_t replacements = store.replacements();
    const Timestamp visible = host_.storage.transactions().visible();
    BackupPlan plan = host_.plan();
    if (visible == Timestamp() || (plan == plan_ && replacements == replacements_)) return;
    stand_by();
    if (!archives(plan_) || replacements != replacements_) store.watch().discard_up_to(visible);
    store.watch().turn(archives(plan));
    plan_ = std::move(plan);
    replacements_ = replacements;
}

/// A backup that is already running continues.
void BackupScheduler::stand_by() {
    archiver_.reset();
    place_.reset();
    backed_up_at_.store(0);
    archived_at_.store(0);
    discard_old_changes();
}

/// Keeps the recent changes, which the previous leader may not have archived.
void BackupScheduler::discard_old_changes() {
    ChangeTracker& watch = host_.storage.store().watch();
    const Timestamp visible = host_.storage.transactions().visible();
    const std::chrono::microseconds kept = 2 * plan_.archive_interval + std::chrono::seconds(30);
    const Timestamp old = Timestamp::start_of_millisecond(
        std::max<std::int64_t>(system_clock().wall_micros() - kept.count(), 0));
    watch.discard_up_to(watch.is_filling() ? visible : std::min(visible, old));
}

/// Checks the timeline, so that an empty node started to restore these backups does not back itself up on top of them.
Status BackupScheduler::open_place() {
    Place place{TRY(Repository::open(plan_.place, plan_.keys, true, stop_)),
                TRY(timeline_of(host_.storage))};
    const std::optional<Manifest> newest = TRY(newest_valid_backup(place.repository));
    if (newest) TRY(check_same_scope(*newest, {}));
    if (newest && newest->timeline != place.timeline)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the existing backups belong to another cluster, or predate a restore or "
                     "recovery; to use this location anyway, run BACKUP CLUSTER once "
                     "WITH (take_over)");
    if (newest) backed_up_at_.store(newest->taken_at);
    lacks_group_ = newest && !is_complete_backup(*newest);
    needs_backup_ = !newest && !backup_.valid();
    place_ = std::make_shared<const Place>(std::move(place));
    return {};
}

Status BackupScheduler::begin_archive() {
    NodeStorage& storage = host_.storage;
    const Repository& repository = place_->repository;
    next_window_ = Deadline::after(std::chrono::seconds(0));
    TRY(storage.transactions().catch_up(stop_));
    const Timestamp now = storage.transactions().visible();
    // Returns false if the row versions since `from` have been garbage-collected.
    const auto begin_at = [&](Timestamp from) -> Result<bool> {
        auto begun = Archiver::begin(repository, storage, place_->timeline, from, stop_);
        if (!begun.ok() && begun.error().state() == SqlState::kSnapshotTooOld) return false;
        if (has_group_lost_history(storage.transactions().rows(), from, stop_)) return false;
        archiver_.reset();
        archiver_ = TRY(std::move(begun));
        return true;
    };
    std::optional<Manifest> newest = TRY(newest_valid_backup(repository, is_complete_backup));
    if (!newest) newest = TRY(newest_valid_backup(repository));
    if (newest) {
        const std::vector<ArchiveWindow> windows = TRY(repository.windows());
        const RestorePoint end = roll_forward(std::move(*newest), windows);
        const std::vector<Timestamp> open_ends =
            TRY(open_ends_before(end.backup, repository, windows));
        if (end.backup.timeline == place_->timeline && end.until <= now &&
            TRY(begin_at(end.until))) {
            for (const Timestamp earlier : open_ends)
                if (!TRY(begin_at(earlier))) break;
            return {};
        }
        host_.report(Severity::kWarning,
                     fmt::format("the archive in {} has a gap starting at {}; taking a new backup",
                                 plan_.place, format_unix_micros(end.time())));
    }
    needs_backup_ = true;
    archiver_ = TRY(Archiver::begin(repository, storage, place_->timeline,
                                    storage.transactions().visible(), stop_));
    return {};
}

Status BackupScheduler::archive_if_due(bool is_last) {
    if (!archiver_) TRY(begin_archive());
    if (!is_last && !next_window_.passed() && !host_.storage.store().watch().is_filling())
        return {};
    next_window_ = Deadline::after(plan_.archive_interval);
    const std::int64_t began = system_clock().wall_micros();
    Status archived = archiver_->archive();
    if (archived.ok())
        archived_at_.store(began);
    else if (archived.error().state() == SqlState::kSnapshotTooOld)
        stand_by();
    else
        lacks_group_ = true;
    return archived;
}

Status BackupScheduler::back_up_if_due() {
    if (backup_.valid()) {
        if (backup_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
        Status taken = backup_.get();
        needs_backup_ = needs_backup_ || !taken.ok();
        TRY(std::move(taken));
    } else if (lacks_group_ &&
               TRY(UnavailableKeys::find(host_.storage.transactions().rows().groups(), stop_))
                   .keys()
                   .empty()) {
        const std::optional<Manifest> newest = TRY(newest_valid_backup(place_->repository));
        needs_backup_ = needs_backup_ || (newest && !is_complete_backup(*newest));
        lacks_group_ = false;
        return {};
    } else if (!needs_backup_ && backup_age() < plan_.backup_interval.count()) {
        return {};
    }
    // Another session or node may be taking a backup, or may have just finished one.
    for (const StoredJob& job : TRY(JobTable(host_.storage.transactions()).list()))
        if (job.record.kind == BackupTask::kJob && job.record.target == plan_.place &&
            !job.record.has_ended())
            return {};
    if (const std::optional<Manifest> newest = TRY(newest_valid_backup(place_->repository)))
        backed_up_at_.store(newest->taken_at);
    if (!needs_backup_ && backup_age() < plan_.backup_interval.count()) return {};
    needs_backup_ = lacks_group_ = false;
    stop_backup_.clear_statement();
    backup_ = std::async(std::launch::async,
                         [this, place = place_, plan = plan_] { return back_up(*place, plan); });
    return {};
}

Status BackupScheduler::back_up(const Place& place, const BackupPlan& plan) {
    TransactionManager& transactions = host_.storage.transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &stop_backup_);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    TRY(lock_repository(*transaction, plan.place, true));
    const BackupTask task{plan.place, plan.keys, {}, false, plan.kept};
    DurableJob job(host_.storage, std::string(BackupTask::kJob), plan.place,
                   {kTemplate1Database, kBootstrapRole, kBootstrapRole}, task);
    return job.run(stop_backup_, [&]() -> Status {
        BackupRun run{place.repository, host_.storage, {},
                      stop_backup_,     job.shown(),   plan.busy_share};
        run.cold_location = plan.cold_location;
        const Manifest taken = TRY(take_backup(run, task, job));
        lacks_group_ = !is_complete_backup(taken);
        for (const std::string& warning : run.warnings) host_.report(Severity::kWarning, warning);
        host_.report(Severity::kLog,
                     fmt::format("backup {} written to {}", taken.name, plan.place));
        return {};
    });
}

}  // namespace aerolith
