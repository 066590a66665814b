#include <set>

#include "backup/backup.h"

namespace aerolith {

Status BackupRun::for_each_part(std::size_t parts,
                                const std::function<Status(std::size_t part)>& work) {
    std::mutex job_mutex;
    job.progress(0, parts);
    return crew.run(parts, [&](std::size_t part) -> Status {
        TRY(cancel.check());
        TRY(work(part));
        const std::lock_guard lock(job_mutex);
        job.advance();
        return {};
    });
}

Status verify_backup(BackupRun& run, const Manifest& manifest) {
    return run.for_each_part(manifest.parts.size(), [&](std::size_t part) -> Status {
        TRY(run.repository.read_part(manifest.parts[part]));
        return {};
    });
}

/// Manifests go first: whenever it ends, each that is left is whole.
Status expire_backups(BackupRun& run, std::size_t kept) {
    const Repository& repository = run.repository;
    const std::vector<std::string> names = TRY(repository.backups());
    const auto first_kept = names.end() - static_cast<std::ptrdiff_t>(std::min(kept, names.size()));
    std::set<std::string> needed;
    for (auto name = first_kept; name != names.end(); ++name) {
        const Manifest manifest = TRY(repository.read_manifest(*name));
        for (const BackupPart& part : manifest.parts)
            for (const LayerFile& layer : part.layers) needed.insert(layer.name);
    }
    for (auto name = names.begin(); name != first_kept; ++name)
        TRY(repository.remove_manifest(*name));
    for (const std::string& layer : TRY(repository.layers())) {
        TRY(run.cancel.check());
        // Later ones may be of a backup that is under way.
        if (!needed.contains(layer) && !names.empty() && layer < names.back())
            TRY(repository.remove_layer(layer));
    }
    return {};
}

}  // namespace aerolith
