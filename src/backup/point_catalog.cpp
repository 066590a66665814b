#include "backup/point_catalog.h"

#include "backup/cluster_contents.h"
#include "cluster/state/state_names.h"
#include "ddl/catalog/catalog_store.h"
#include "executor/rows/table_format.h"

namespace aerolith {

KeySpan PointCatalog::span() {
    return {index_prefix(kDescriptorIndex), prefix_end(index_prefix(kNameIndex))};
}

Result<PointCatalog> PointCatalog::read(BackupRun& run, const RestorePoint& point) {
    PointCatalog catalog(point);
    const KeySpan keys = span();
    catalog.cluster_version_ = point.backup.cluster_version;
    catalog.note_sequences(point.backup.logged_sequences);
    for (const BackupPart& part : point.backup.parts) {
        if (!keys.contains(part.span.start)) continue;
        const LayeredRows rows = TRY(run.repository.read_part(part));
        for (const auto& [key, row] : rows.entries()) catalog.rows_.emplace(key, row);
    }
    ArchiveReader reader;
    reader.begin_file = [&](const ArchiveFile& file) {
        catalog.note_sequences(file.sequences);
        catalog.cluster_version_ = std::max(catalog.cluster_version_, file.cluster_version);
        return Status();
    };
    reader.change = [&](std::string_view key, std::optional<std::string_view> row) {
        if (!keys.contains(key)) return Status();
        if (row)
            catalog.rows_[std::string(key)] = *row;
        else
            catalog.rows_.erase(std::string(key));
        return Status();
    };
    TRY(replay_archive(run.repository, point, reader, run.cancel));
    return catalog;
}

void PointCatalog::note_sequences(const std::vector<StateChange>& states) {
    for (const StateChange& state : states)
        if (state.after < point_->until) logged_sequences_[state.name] = state.value;
}

Result<DatabaseDescriptor> PointCatalog::find_database(std::string_view name) const {
    const CatalogPtr shared = TRY(of_database(kInvalidOid));
    if (const DatabaseDescriptor* found = shared->find_database(name)) return *found;
    return error(SqlState::kInvalidCatalogName, "database \"{}\" is not in the backup", name);
}

Result<CatalogPtr> PointCatalog::of_database(Oid database) const {
    auto catalog = std::make_shared<Catalog>();
    catalog->set_database(database);
    for (const Oid scope : std::set{kInvalidOid, database}) {
        const KeySpan keys = keys_of_database(kDescriptorIndex, scope);
        for (auto row = rows_.lower_bound(keys.start); row != rows_.lower_bound(keys.end); ++row)
            TRY(decode_foreign_catalog_row(row->first, row->second, *catalog));
    }
    return CatalogPtr(std::move(catalog));
}

Result<std::optional<BackupSequence>> PointCatalog::sequence(SequenceId id) const {
    if (point_->windows.empty()) {
        const std::vector<BackupSequence>& all = point_->backup.sequences;
        const auto id_of = [](const BackupSequence& each) {
            return SequenceId{each.oid, each.generation};
        };
        const auto found = std::ranges::lower_bound(all, id, {}, id_of);
        return found != all.end() && id_of(*found) == id ? std::optional(*found) : std::nullopt;
    }
    const auto logged = logged_sequences_.find(state_names::sequence(id.oid, id.generation));
    if (logged == logged_sequences_.end()) return std::optional<BackupSequence>();
    ByteReader reader(logged->second);
    const auto last_value = TRY(reader.get<std::int64_t>());
    return std::optional(
        BackupSequence{id.oid, id.generation, last_value, TRY(reader.get<std::uint8_t>()) != 0});
}

}  // namespace aerolith
