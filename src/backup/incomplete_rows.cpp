#include "backup/incomplete_rows.h"

#include <fmt/ranges.h>

#include "backup/cluster_contents.h"
#include "cluster/shards/group_directory.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

RestoredObjects RestoredObjects::of_databases(const std::vector<CatalogPtr>& catalogs) {
    RestoredObjects objects;
    for (const auto& [relation, catalog] : permanent_relations(catalogs))
        if (relation->has_rows()) objects.tables.push_back(relation);
    for (const CatalogPtr& catalog : catalogs)
        for (const auto& [oid, database] : catalog->databases()) objects.ledgers.insert(oid);
    return objects;
}

/// Returns the names of the tables that have rows, large values or index entries among `keys`.
static std::string tables_with_keys(const SpanSet& keys, const std::vector<RelationPtr>& tables) {
    constexpr std::size_t kMaxNamed = 20;
    const auto has_keys = [&](IndexId index) {
        return keys.first_within(keys_of_index(index)).has_value();
    };
    std::vector<std::string> names;
    for (const RelationPtr& table : tables)
        if (std::ranges::any_of(table->storages(), has_keys)) names.push_back(table->name);
    const std::size_t named = std::min(names.size(), kMaxNamed);
    return fmt::format(
        "{}{}", fmt::join(std::span(names).first(named), ", "),
        named < names.size() ? fmt::format(" and {} more", names.size() - named) : "");
}

/// Returns whether one of `databases` has sealed ledger entries at `point`, whose blocks have incomplete keys.
static Result<bool> has_incomplete_ledger(BackupRun& run, const RestorePoint& point,
                                          const std::set<Oid>& databases) {
    std::set<std::string, std::less<>> sizes;
    for (const Oid database : databases)
        if (point.incomplete.first_within(keys_of_database(kLedgerBlockIndex, database)))
            sizes.insert(ledger_key(database, LedgerRow::kSize));
    if (sizes.empty()) return false;
    for (const BackupPart& part : point.backup.parts) {
        if (std::ranges::none_of(sizes, [&](const auto& key) { return part.span.contains(key); }))
            continue;
        const LayeredRows rows = TRY(run.repository.read_part(part));
        for (const auto& [key, row] : rows.entries())
            if (sizes.contains(key)) return true;
    }
    bool is_sealed = false;
    ArchiveReader reader;
    reader.change = [&](std::string_view key, std::optional<std::string_view>) {
        is_sealed |= sizes.contains(key);
        return Status();
    };
    TRY(replay_archive(run.repository, point, reader, run.cancel));
    return is_sealed;
}

Result<std::string> describe_incomplete(BackupRun& run, const RestorePoint& point,
                                        const RestoredObjects& objects) {
    std::vector<std::string> sentences;
    if (const std::string names = tables_with_keys(point.incomplete, objects.tables);
        !names.empty())
        sentences.push_back(fmt::format("These tables can lack commits: {}.", names));
    if (const std::string names = tables_with_keys(point.backup.missing, objects.tables);
        !names.empty())
        sentences.push_back(fmt::format("Backup \"{}\" has no rows at all for shards of these: {}.",
                                        point.backup.name, names));
    if (TRY(has_incomplete_ledger(run, point, objects.ledgers)))
        sentences.emplace_back("Ledgers and the audit log can lack entries.");
    return fmt::format("{}", fmt::join(sentences, " "));
}

Status check_complete(BackupRun& run, const RestorePoint& point, const RestoredObjects& objects) {
    const std::string losses = TRY(describe_incomplete(run, point, objects));
    if (losses.empty()) return {};
    if (point.accepts_incomplete) {
        run.warnings.push_back(
            fmt::format("the restore is incomplete. {} Run REINDEX on the tables, and check their "
                        "foreign keys.",
                        losses));
        return {};
    }
    std::string alternative =
        fmt::format("give up the later commits of all tables with WITH (until = '{}')",
                    format_unix_micros(point.complete_until));
    if (!is_complete_backup(point.backup)) {
        const auto complete = TRY(newest_valid_backup(run.repository, is_complete_backup));
        alternative =
            complete ? fmt::format("restore the last complete backup with WITH (backup = '{}')",
                                   complete->name)
                     : "take another backup once the group is back";
    }
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot restore all commits: a commit group was down at that time")
        .detail(losses)
        .hint(fmt::format(
            "Accept that by adding WITH (accept_incomplete) or --accept-incomplete, or {}.",
            alternative));
}

}  // namespace aerolith
