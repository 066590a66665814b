#include "cluster/groups/snapshot_installer.h"

namespace aerolith {

SnapshotInstaller::SnapshotInstaller(SnapshotInstallerHost host, MvccStore& store, FetchState fetch,
                                     Runtime& runtime, std::function<void(const Error&)> on_fatal)
    : host_(std::move(host)),
      store_(store),
      fetch_(std::move(fetch)),
      runtime_(runtime),
      on_fatal_(std::move(on_fatal)),
      service_(
          runtime.scheduler.start_service({"takeover", {}, kLook}, [this] { return step(); })) {}

SnapshotInstaller::~SnapshotInstaller() {
    stop();
}

void SnapshotInstaller::begin() {
    std::lock_guard lock(mutex_);
    if (!std::exchange(wanted_, true)) job_.emplace(jobs().begin("state takeover", "all groups"));
}

void SnapshotInstaller::stop() {
    service_.reset();
    if (import_) import_->stop();
}

bool SnapshotInstaller::step() {
    std::optional<Status> outcome;
    {
        std::lock_guard lock(mutex_);
        if (!wanted_ || (import_ && !outcome_)) return false;
        outcome = std::exchange(outcome_, std::nullopt);
        import_.reset();
    }
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (outcome && outcome->ok()) {
        finish();
        return true;
    }
    if (!host_.is_needed()) {
        finish();
        return true;
    }
    if (outcome) again_at_ = now + kPauseNanos;
    if (now < again_at_) return false;
    const std::vector<RaftNode> sources = host_.sources();
    if (sources.empty()) return false;
    import_from(sources[attempts_++ % sources.size()]);
    return false;
}

void SnapshotInstaller::import_from(RaftNode source) {
    auto import = std::make_shared<SnapshotImport>(
        store_,
        [this](RaftNode from, std::string request, auto done) {
            fetch(from, std::move(request), std::move(done));
        },
        source, host_.least(),
        [this](const MinAppliedIndexes& asked) { return begin_import(asked); },
        [this](Status outcome) { imported(std::move(outcome)); });
    {
        std::lock_guard lock(mutex_);
        import_ = import;
    }
    import->start();
}

void SnapshotInstaller::fetch(RaftNode from, std::string request,
                              std::function<void(Result<std::string>)> done) {
    {
        std::lock_guard lock(mutex_);
        if (job_) job_->advance();
    }
    fetch_(from, std::move(request), std::move(done));
}

/// The node is suspended only now, because the source may need its participation to advance far enough.
Status SnapshotInstaller::begin_import(const MinAppliedIndexes& asked) {
    if (!suspended_.exchange(true)) host_.suspend();
    if (host_.least() == asked) return {};
    return Error(SqlState::kCannotConnectNow,
                 "the requested snapshot is too old: the local Raft log was truncated meanwhile");
}

void SnapshotInstaller::imported(Status outcome) {
    std::lock_guard lock(mutex_);
    outcome_ = std::move(outcome);
}

/// A replica for which the snapshot is too old requests another installation.
void SnapshotInstaller::finish() {
    {
        std::lock_guard lock(mutex_);
        wanted_ = false;
        if (job_) job_->finish();
        job_.reset();
    }
    suspended_.store(false);
    attempts_ = 0;
    Status gone_on = host_.go_on();
    if (!gone_on.ok()) on_fatal_(gone_on.error());
}

}  // namespace aerolith
