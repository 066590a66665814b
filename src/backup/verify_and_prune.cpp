#include <set>
#include <thread>

#include "backup/backup.h"
#include "backup/cold_store.h"
#include "backup/cpu_throttle.h"
#include "security/hash.h"

namespace aerolith {

Status BackupRun::for_each_part(std::size_t parts,
                                const std::function<Status(std::size_t part)>& work,
                                std::size_t first,
                                const std::function<Status(std::size_t done)>& reached) {
    std::mutex job_mutex;
    job.progress(first, parts);
    CpuThrottle pace(std::max(1u, std::thread::hardware_concurrency()), busy_share);
    std::atomic<std::size_t> next{first};
    // Work in rounds, so that no pool thread is held while the work is throttled. A throttled round handles one part,
    // and the first round handles one part per thread.
    for (bool is_slow = busy_share < 1; next < parts;) {
        const Deadline end =
            Deadline::after(std::chrono::seconds(is_slow || next == first ? 0 : 1));
        std::atomic<std::int64_t> used{0};
        TRY(worker_group.run(is_slow ? 1 : worker_group.threads, [&](std::size_t) -> Status {
            const std::int64_t before = thread_processor_time();
            for (std::size_t part = next++; part < parts; part = end.passed() ? parts : next++) {
                TRY(cancel.check());
                TRY(work(part));
                const std::lock_guard lock(job_mutex);
                job.advance();
            }
            used += thread_processor_time() - before;
            return {};
        }));
        if (next >= parts) break;
        if (reached) TRY(reached(next));
        is_slow = TRY(pace.rest(used, cancel));
    }
    return {};
}

Status lock_repository(Transaction& transaction, std::string_view place, bool writes) {
    constexpr std::uint32_t kRepositoryLocks = 15100;  // lock class ID of repositories
    place = place.substr(0, place.find_last_not_of('/') + 1);
    TRY(transaction.lock_object(LockClass::kObject, kRepositoryLocks,
                                load_little<std::uint32_t>(sha256(place).data()),
                                writes ? RelationLockMode::kExclusive : RelationLockMode::kShare));
    return lock_cold_objects(transaction);
}

Status verify_backup(BackupRun& run, const RestorePoint& point) {
    TRY(run.for_each_part(point.backup.parts.size(), [&](std::size_t part) -> Status {
        TRY(run.repository.read_part(point.backup.parts[part]));
        return {};
    }));
    TRY(verify_cold_objects(run, point.backup.name));
    return replay_archive(run.repository, point, {.change = [](auto, auto) { return Status(); }},
                          run.cancel);
}

/// Deletes the manifests first, so that every remaining backup is complete even if this is interrupted.
static Status remove_expired(BackupRun& run, std::size_t kept) {
    const Repository& repository = run.repository;
    const std::vector<std::string> names = TRY(repository.backups());
    auto first_kept = names.end();
    // Incomplete backups do not count, so that they never replace a complete one.
    for (; kept > 0 && first_kept != names.begin(); --first_kept)
        kept -= is_complete_backup(TRY(repository.read_manifest(first_kept[-1])));
    std::set<std::string> needed;
    Timestamp oldest = VersionLife::kOpenEnd;
    for (auto name = first_kept; name != names.end(); ++name) {
        const Manifest manifest = TRY(repository.read_manifest(*name));
        oldest = std::min(oldest, manifest.snapshot);
        for (const BackupPart& part : manifest.parts)
            for (const LayerFile& layer : part.layers) needed.insert(layer.file());
    }
    for (auto name = names.begin(); name != first_kept; ++name)
        TRY(repository.remove_manifest(*name));
    for (const std::string& layer : TRY(repository.layers())) {
        TRY(run.cancel.check());
        // Layers with later names may belong to a backup in progress.
        if (!needed.contains(layer) && !names.empty() && layer < names.back())
            TRY(repository.remove_layer(layer));
    }
    if (first_kept != names.begin())
        TRY(expire_cold_objects(run, first_kept[-1], {first_kept, names.end()}));
    return names.empty() ? Status() : repository.remove_archive(oldest, run.cancel);
}

void expire_backups(BackupRun& run, std::size_t kept) {
    if (const Status removed = remove_expired(run, kept); !removed.ok())
        run.warnings.push_back("could not remove old backups: " + removed.error().message());
}

}  // namespace aerolith
