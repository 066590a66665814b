#include "backup/recover_node.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "backup/cluster_contents.h"
#include "backup/copy_target.h"
#include "cluster/membership/node_identity.h"
#include "executor/rows/table_format.h"
#include "storage/encryption/key_manager.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/rocksdb/rocks_store.h"
#include "txn/node/data_directory.h"
#include "txn/node/removal_marker.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

namespace fs = std::filesystem;

/// SST files are immutable, so they are hard-linked where possible.
Status copy_node(const fs::path& from, const fs::path& to) {
    try {
        fs::create_directories(to);
        // The log or the store may be a link to another disk.
        constexpr auto kFollow = fs::directory_options::follow_directory_symlink;
        for (fs::recursive_directory_iterator each(from, kFollow), end; each != end; ++each) {
            const fs::path name = each->path().lexically_relative(from);
            std::error_code not_linked;
            if (name == "cluster" || name == "tmp" || name == "segments" ||
                name.filename() == "lost+found")
                each.disable_recursion_pending();
            else if (each->is_directory())
                fs::create_directory(to / name);
            else if (name.extension() == ".sst" &&
                     (fs::create_hard_link(*each, to / name, not_linked), !not_linked))
                continue;
            else if (each->is_regular_file() && !name.string().starts_with(".s.PGSQL."))
                fs::copy_file(*each, to / name);
        }
    } catch (const fs::filesystem_error& failure) {
        return Error(SqlState::kIoError, failure.what());
    }
    return {};
}

Result<SalvagedLog> salvage_directory(const std::string& path, const RecoveryOptions& options) {
    const DataDirectory directory = TRY(DataDirectory::claim(system_disk(), path));
    KeyManager encryption(system_runtime(), path);
    TRY(encryption.open(options.master_key));
    MvccStore store(TRY(open_rocks_store(directory.store_path(), {.disk = &encryption.disk()})));
    const NodeConfiguration member = TRY(NodeIdentity(options.survivor).read(system_disk()));
    SalvagedLog salvaged =
        TRY(salvage_member(member.cluster, store,
                           *TRY(open_segment_log(directory.log_path(), {}, encryption.runtime())),
                           RecoveryPointFile(system_disk(), options.survivor).read(),
                           options.keeps_uncertain.value_or(true)));
    for (const std::string& segment : TRY(system_disk().list(directory.log_path())))
        TRY(system_disk().remove(directory.log_path() + "/" + segment));
    return salvaged;
}

bool has_keys_with_prefix(const std::vector<KeySpan>& spans, std::string_view prefix) {
    const KeySpan all = KeySpan::of_prefix(prefix);
    return std::ranges::any_of(
        spans, [&](const KeySpan& span) { return span.start < all.end && all.start < span.end; });
}

std::vector<std::string> tables_in(const std::vector<KeySpan>& spans,
                                   const std::vector<CatalogPtr>& catalogs) {
    std::vector<std::string> names;
    for (const auto& [table, catalog] : permanent_relations(catalogs)) {
        // The catalogs are in the order of the databases.
        const auto database = std::next(catalog->databases().begin(),
                                        std::ranges::find(catalogs, catalog) - catalogs.begin());
        const auto is_in_spans = [&](IndexId storage) {
            return has_keys_with_prefix(spans, index_prefix(storage));
        };
        if (table->has_rows() && std::ranges::any_of(table->storages(), is_in_spans))
            names.push_back(fmt::format("{}.{}.{}", database->second->name,
                                        catalog->schema(table->schema)->name, table->name));
    }
    return names;
}

Status add_incomplete_ledgers(Recovery& recovery, const Catalog& catalog, MvccStore& store) {
    for (const auto& [oid, database] : catalog.databases()) {
        RowBuffer size;
        if (has_keys_with_prefix(recovery.log.missing, ledger_key(oid, LedgerRow::kBlock)) &&
            TRY(store.get(ledger_key(oid, LedgerRow::kSize), recovery.log.commit, size)))
            recovery.incomplete_tables.push_back(
                fmt::format("{} (ledger history)", database->name));
    }
    return {};
}

Status check_accepted_losses(const Recovery& recovery, const RecoveryOptions& options) {
    if (!recovery.incomplete_tables.empty() && !options.accepts_incomplete_tables)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot recover all data: some tables had rows stored only on other nodes")
            .detail(fmt::format("{}", fmt::join(recovery.incomplete_tables, ", ")))
            .hint(
                "Recover from another surviving node, restore a backup, or pass "
                "--accept-incomplete-tables.");
    if (recovery.log.uncertain_commits == 0 || options.keeps_uncertain.has_value()) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot prove that the last {} transactions are consistent",
                 recovery.log.uncertain_commits)
        .detail(
            "They may have been acknowledged, and may depend on commits of other groups that this "
            "node has not received.")
        .hint(
            "Pass --uncertain-transactions=keep and check the constraints, or "
            "--uncertain-transactions=discard.");
}

Result<Recovery> recover_into(const RecoveryOptions& options, RaftNode node,
                              const std::string& path) {
    TRY(copy_node(options.survivor, path));
    Recovery recovery{node, TRY(salvage_directory(path, options))};
    if (recovery.log.commit == Timestamp())
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot recover from this node: it has never had any data");
    const std::unique_ptr<NodeStorage> storage = TRY(NodeStorage::open(path));
    TRY(begin_timeline(*storage));
    const std::unique_ptr<SessionSlot> slot = storage->transactions().attach_session(0);
    const std::unique_ptr<Transaction> transaction = storage->transactions().begin(*slot);
    const std::vector<CatalogPtr> catalogs = TRY(load_catalogs(*transaction, recovery.log.commit));
    recovery.incomplete_tables = tables_in(recovery.log.missing, catalogs);
    if (!catalogs.empty())
        TRY(add_incomplete_ledgers(recovery, *catalogs.front(), storage->store()));
    TRY(check_accepted_losses(recovery, options));
    return recovery;
}

}  // namespace

Result<Recovery> recover_node(const RecoveryOptions& options) {
    umask(0077);
    Disk& disk = system_disk();
    const NodeIdentity identity(options.survivor);
    if (!TRY(identity.exists(disk)))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "\"{}\" is not the data directory of a cluster node", options.survivor);
    if (const RemovalMarker note(disk, options.survivor); note.exists())
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot recover from this node: it has been removed from its cluster, so its "
                     "data is out of date")
            .hint(fmt::format("If the cluster and its backups are lost and outdated data is "
                              "acceptable, remove \"{}\" and try again.",
                              note.path()));
    const DataDirectory survivor = TRY(DataDirectory::claim(disk, options.survivor));
    if (const std::string mark = survivor.store_path() + ".unsound"; TRY(disk.exists(mark)))
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot recover from this node: its store is marked as corrupt")
            .hint(fmt::format("Use another surviving node, or restore a backup. If corrupt data is "
                              "acceptable, remove \"{}\" and try again.",
                              mark));
    TRY(KeyManager(system_runtime(), options.survivor).unlock(options.master_key));
    const std::string unfinished = TRY(unfinished_copy_path(options.survivor, options.target));
    Result<Recovery> recovery = recover_into(options, TRY(identity.read(disk)).node, unfinished);
    if (!recovery.ok()) {
        std::error_code ignored;
        fs::remove_all(unfinished, ignored);
        return recovery;
    }
    sync();
    TRY(disk.rename(unfinished, options.target));
    TRY(disk.sync_directory(fs::path(options.target).parent_path()));
    return recovery;
}

}  // namespace aerolith
