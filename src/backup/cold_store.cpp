#include "backup/cold_store.h"

#include "backup/cluster_contents.h"
#include "catalog/descriptor_codec.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/system_sequences.h"
#include "security/digest.h"
#include "security/secure_random.h"
#include "storage/mvcc/version_scan.h"

namespace aerolith {
namespace {

constexpr std::uint32_t kColdObjectLocks = 16190;  // lock class ID
constexpr std::string_view kColdListSuffix = ".list";
using ColdObjects = std::vector<ColdRows::Object>;

std::string cold_digest(std::string_view bytes) {
    return std::string(bytes_of(digest_of(bytes)).substr(0, 16));
}

Result<ColdObjects> cold_objects_of(std::span<const RelationPtr> tables) {
    ColdObjects objects;
    for (const RelationPtr& table : tables)
        std::ranges::move(TRY(cold_rows(*table)).objects, std::back_inserter(objects));
    return objects;
}

Result<ColdObjects> listed_cold_objects(const Repository& repository, const std::string& backup) {
    Result<std::string> list = repository.read_cold(backup + std::string(kColdListSuffix));
    if (!list.ok() && list.error().state() == SqlState::kUndefinedFile) return ColdObjects();
    return decode_fields<ColdObjects>(TRY(std::move(list)));
}

Result<std::string> read_cold_copy(const Repository& repository, const ColdRows::Object& object) {
    std::string bytes = TRY(repository.read_cold(object.name));
    if (cold_digest(bytes) == object.digest) return bytes;
    return error(SqlState::kDataCorrupted, "backup file \"cold/{}\" is corrupt", object.name);
}

/// Removes the names of the objects that a descriptor refers to, now or at a time that can still be read.
Status erase_referenced(std::set<std::string>& names, Transaction& transaction,
                        NodeStorage& storage, CancelToken& cancel) {
    const Snapshot snapshot = TRY(transaction.begin_statement());
    const auto visit = [&](std::string_view key, std::string_view row) -> Status {
        const Result<DescriptorKey> parsed = parse_descriptor_key(key);
        if (!parsed.ok() || parsed->object_class != ObjectClass::kRelation) return {};
        for (const ColdRows::Object& object : TRY(cold_rows(TRY(decode_relation(row)))).objects)
            names.erase(object.name);
        return {};
    };
    const KeySpan all = KeySpan::of_prefix(index_prefix(kDescriptorIndex));
    TRY(scan_entries(transaction, snapshot, all, cancel,
                     [&](std::string_view key, std::string_view row) -> Result<bool> {
                         TRY(visit(key, row));
                         return true;
                     }));
    MvccStore& store = storage.store();
    return scan_changes(
        store, {all}, store.horizon_of(kDescriptorIndex), snapshot.timestamp,
        [&](const VersionLife& version) { return visit(version.key, version.row); },
        [&](std::string_view) -> Result<bool> {
            TRY(cancel.check());
            return true;
        });
}

}  // namespace

Result<ColdStore> ColdStore::open(std::string_view location, NodeStorage& storage,
                                  CancelToken& cancel) {
    if (location.empty())
        return Error(SqlState::kObjectNotInPrerequisiteState, "the cold tier has no location")
            .hint(
                "Set aerolith.cold_location on every node, for example to 's3://bucket/prefix', "
                "and reload the configuration.");
    ColdStore store;
    store.store_ = TRY(open_object_store(location, cancel));
    store.location_ = location;
    store.folder_ = fmt::format("cluster-{:x}", TRY(assigned_once(kColdFolderSequence, storage)));
    return store;
}

std::string ColdStore::new_name() {
    return fmt::format("{}-{}.parquet", backup_name(system_clock().wall_micros()),
                       to_hex(secure_random_bytes(8)));
}

Result<ColdRows::Object> ColdStore::put(std::string name, std::string_view bytes) const {
    TRY(store_->put(folder_ + '/' + name, bytes));
    return ColdRows::Object{std::move(name), cold_digest(bytes)};
}

Result<std::string> ColdStore::get(const ColdRows::Object& object) const {
    Result<std::string> bytes = store_->get(folder_ + '/' + object.name);
    if (bytes.ok() && cold_digest(*bytes) == object.digest) return bytes;
    Error failure = !bytes.ok()
                        ? bytes.take_error()
                        : error(SqlState::kDataCorrupted, "cold object \"{}/{}/{}\" is corrupt",
                                location_, folder_, object.name);
    if (failure.state() != SqlState::kUndefinedFile && failure.state() != SqlState::kDataCorrupted)
        return failure;
    return std::move(failure).hint(
        "Check that aerolith.cold_location names the same storage on every node. If the object is "
        "lost, restore the table from a backup.");
}

Status lock_cold_objects(Transaction& transaction) {
    TRY(transaction.lock_object(LockClass::kObject, kColdObjectLocks, 0, RelationLockMode::kShare));
    return {};
}

Result<std::optional<std::uint64_t>> sweep_cold_objects(std::string_view location,
                                                        NodeStorage& storage, CancelToken& cancel) {
    const ColdStore store = TRY(ColdStore::open(location, storage, cancel));
    // An object that is listed before the lock is granted belongs to a transaction that has ended by then.
    const std::vector<std::string> listed = TRY(store.list());
    std::set<std::string> garbage(listed.begin(), listed.end());
    if (garbage.empty()) return std::optional<std::uint64_t>(0);
    const auto session = storage.transactions().attach_session(0, &cancel);
    const auto transaction = storage.transactions().begin(*session);
    if (TRY(transaction->lock_object(LockClass::kObject, kColdObjectLocks, 0,
                                     RelationLockMode::kExclusive, WaitPolicy::kSkipLocked)) ==
        LockOutcome::kNotAvailable)
        return std::optional<std::uint64_t>();
    TRY(storage.transactions().catch_up(cancel));
    TRY(erase_referenced(garbage, *transaction, storage, cancel));
    // The lock is kept, because a restore would rely on an object that it finds.
    for (const std::string& name : garbage)
        if (Status removed = store.remove(name);
            !removed.ok() && removed.error().state() != SqlState::kUndefinedFile)
            return removed.take_error();
    return std::optional<std::uint64_t>(garbage.size());
}

Status back_up_cold_objects(BackupRun& run, const std::string& backup,
                            std::span<const RelationPtr> tables) {
    const ColdObjects objects = TRY(cold_objects_of(tables));
    if (objects.empty()) return {};
    const ColdStore store = TRY(ColdStore::open(run.cold_location, run.storage, run.cancel));
    const std::vector<std::string> copied = TRY(run.repository.cold_files());
    for (const ColdRows::Object& object : objects) {
        TRY(run.cancel.check());
        if (!std::ranges::binary_search(copied, object.name))
            TRY(run.repository.write_cold(object.name, TRY(store.get(object))));
    }
    return run.repository.write_cold(backup + std::string(kColdListSuffix), encode_fields(objects));
}

Status restore_cold_objects(BackupRun& run, std::span<const RelationPtr> tables) {
    const ColdObjects objects = TRY(cold_objects_of(tables));
    if (objects.empty()) return {};
    const ColdStore store = TRY(ColdStore::open(run.cold_location, run.storage, run.cancel));
    for (const ColdRows::Object& object : objects) {
        TRY(run.cancel.check());
        if (!store.get(object).ok())
            TRY(store.put(object.name, TRY(read_cold_copy(run.repository, object))));
    }
    return {};
}

Status verify_cold_objects(BackupRun& run, const std::string& backup) {
    for (const ColdRows::Object& object : TRY(listed_cold_objects(run.repository, backup))) {
        TRY(run.cancel.check());
        TRY(read_cold_copy(run.repository, object));
    }
    return {};
}

Status expire_cold_objects(BackupRun& run, const std::string& expired,
                           std::span<const std::string> kept) {
    std::set<std::string> needed;
    for (const std::string& backup : kept)
        for (const ColdRows::Object& object : TRY(listed_cold_objects(run.repository, backup)))
            needed.insert(object.name);
    for (const std::string& name : TRY(run.repository.cold_files())) {
        TRY(run.cancel.check());
        if (name.substr(0, expired.size()) <= expired && !needed.contains(name))
            TRY(run.repository.remove_cold(name));
    }
    return {};
}

}  // namespace aerolith
