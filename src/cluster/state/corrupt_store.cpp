#include "cluster/state/corrupt_store.h"

#include <filesystem>

#include "cluster/commands/group_commit.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/state_names.h"
#include "storage/encryption/encrypted_disk.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/rocksdb/rocks_store.h"
#include "storage/segments/record_prefix.h"

namespace aerolith {
namespace {

Status remove_store(const std::string& path) {
    std::error_code failure;
    std::filesystem::remove_all(path, failure);
    if (!failure) return {};
    return error(SqlState::kIoError, "could not remove \"{}\": {}", path, failure.message());
}

Status copy_states(Disk& disk, const std::string& from, const std::string& to) {
    const RocksStoreOptions options{.disk = dynamic_cast<EncryptedDisk*>(&disk)};
    MvccStore old(TRY(open_rocks_store(from, options)));
    const std::unique_ptr<OrderedStore> fresh = TRY(open_rocks_store(to, options));
    const std::unique_ptr<StoreBatch> batch = fresh->new_batch();
    const auto states = old.engine().iterate(Family::kState, {}, {});
    for (states->seek({}); states->valid(); states->next())
        if (!states->key().starts_with(kSegmentRecordPrefix))
            batch->put(Family::kState, states->key(), states->value());
    TRY(states->status());
    for (std::uint32_t group = TRY(stored_commit_groups(old)); group > 0; --group)
        batch->put(Family::kState, state_names::incomplete_group(kSystemGroup + group), {});
    const std::string had = ByteWriter().put(TRY(applied_before_install(old))).take();
    batch->put(Family::kState, state_names::kTakeover, had);
    TRY(fresh->write(*batch));
    return fresh->flush();
}

}  // namespace

Status mark_store_unsound(Disk& disk, const std::string& store) {
    return disk.replace_file(store + ".unsound", {});
}

Result<bool> replace_corrupt_store(Disk& disk, const std::string& store) {
    const std::string mark = store + ".unsound", fresh = store + ".new", aside = store + ".damaged";
    const std::string parent = std::filesystem::path(store).parent_path();
    const bool is_marked = TRY(disk.exists(mark));
    if (is_marked) {
        if (TRY(disk.exists(store))) {
            TRY(remove_store(fresh));
            TRY(copy_states(disk, store, fresh));
            TRY(remove_store(aside));
            TRY(disk.rename(store, aside));
            TRY(disk.sync_directory(parent));
        }
        TRY(disk.remove(mark));
        TRY(disk.sync_directory(parent));
    }
    if (TRY(disk.exists(store)) || !TRY(disk.exists(fresh))) return is_marked;
    TRY(disk.rename(fresh, store));
    TRY(disk.sync_directory(parent));
    return true;
}

}  // namespace aerolith
