#include "backup/backup.h"

namespace aerolith {

Status stage_rows(BackupRun& run, const RestorePoint& point,
                  const std::map<IndexId, IndexId>& storages, Transaction& transaction) {
    const auto storage_of = [](std::string_view key) { return load_big<IndexId>(key.data()); };
    std::string staged;
    const auto write = [&](std::string_view key, std::optional<std::string_view> row) -> Status {
        const auto target = storages.find(storage_of(key));
        if (target == storages.end()) return {};
        staged.clear();
        append_big(staged, target->second);
        staged += key.substr(sizeof(IndexId));
        return row ? transaction.put(staged, *row, PutKind::kReplace) : transaction.erase(staged);
    };
    std::vector<const BackupPart*> parts;
    std::set<IndexId> found;
    for (const BackupPart& part : point.backup.parts) {
        if (!storages.contains(storage_of(part.span.start))) continue;
        parts.push_back(&part);
        found.insert(storage_of(part.span.start));
    }
    // A cluster backup lacks only storages that were created later, and the archive has all their rows.
    if (!point.backup.scope.empty() && found.size() < storages.size())
        return error(SqlState::kUndefinedTable, "this backup contains only {}", point.backup.scope);
    run.job.progress(0, parts.size() + point.windows.size());
    for (const BackupPart* part : parts) {
        TRY(run.cancel.check());
        const LayeredRows rows = TRY(run.repository.read_part(*part));
        for (const auto& [key, row] : rows.entries()) TRY(write(key, row));
        run.job.advance();
    }
    const auto count = [&](const ArchiveFile&) {
        run.job.advance();
        return Status();
    };
    return replay_archive(run.repository, point, {count, write}, run.cancel);
}

}  // namespace aerolith
