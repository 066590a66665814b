#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "cluster/state/apply_hooks.h"
#include "common/error.h"
#include "common/result.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

class TenantRegistry;

class MvccStore;
class SequenceManager;
class TransactionManager;
class ClusterNode;
class OrderedStore;
class DigestService;
class DiskSpaceGuard;
class KeyManager;
class Scrub;
class PeerHandler;
class ShardMap;
class XidSource;

struct NodeStorageOptions {
    std::size_t log_segment_bytes = 16u << 20;
    std::size_t memtable_bytes = 32u << 20;
    std::size_t write_buffer_bytes = 128u << 20;
    /// The size of the block cache; 0 selects a quarter of the machine's memory.
    std::size_t block_cache_bytes = 0;
    /// The memory that one transaction may use for its writes before they spill to disk.
    std::size_t write_memory_bytes = 256u << 20;
    /// The memory limit for all columnar segments; 0 disables them.
    std::size_t segment_bytes = 0;
    /// The disk space for columnar segments that do not fit in memory. nullopt selects four times segment_bytes, but at
    /// most a tenth of the free space.
    std::optional<std::size_t> segment_disk_bytes;
    /// For tests: use columnar segments of 100 rows, and build them on every scan.
    bool tiny_segments = false;
    /// The store is flushed whenever the log has grown by this much, which bounds log replay after a crash.
    std::size_t flush_after_log_bytes = 16u << 20;
    std::chrono::microseconds log_poll{50};
    std::chrono::milliseconds history_retention{10 * 60 * 1000};
    std::chrono::milliseconds maintenance_every{250};
    /// How often the node looks for disk space to reclaim.
    std::chrono::milliseconds reclaim_every{5000};

    /// How often all nodes compute digests (checksums) of their rows; 0 means only on request. See DigestService.
    std::chrono::milliseconds digest_interval{0};
    /// How often this node scrubs its rows, that is, verifies them against an earlier digest; 0 means only on request.
    std::chrono::milliseconds scrub_interval{0};

    /// Receives CommitOptions::notifications of the commits of all nodes, as this node applies them.
    OnNotified notified;
    CatalogHooks catalog;

    /// Writes a message to the server log, for example about the peer network or corrupt data.
    std::function<void(Severity, const std::string&)> report;

    // --- Cluster mode only
    /// Requests a restart of the server process, with the reason. May be called again before the restart happens.
    std::function<void(const std::string& why)> restart = [](const std::string&) {};
    /// The size at which a shard is split; 0 disables splitting by size.
    std::uint64_t shard_bytes = 0;
    /// The rate in writes per second at which a shard is split; 0 disables splitting by load.
    std::uint64_t shard_writes = 0;
    /// Handles requests from other nodes about this node's sessions. Must outlive the node.
    PeerHandler* sessions = nullptr;
    /// Executes query plan fragments for other nodes. Must outlive the node.
    PeerHandler* fragments = nullptr;
    /// Finds the tenants for which other nodes read rows. Must outlive the node.
    TenantRegistry* tenants = nullptr;
    /// Called before this node's data is replaced by a snapshot from another node. It must not return until all readers
    /// have stopped.
    std::function<void()> before_install;
};

/// Opens and owns the storage stack of a node: the locked data directory, the ordered store, the log, recovery, the
/// commit path, transactions, sequences and background maintenance. The destructor shuts down cleanly: it applies the
/// remaining log entries and flushes the store.
class NodeStorage {
  public:
    /// Opens the data directory, creating it on first start. Fails if another server is using it, it is not an
    /// AerolithDB data directory, it was written by a newer version, or the disk is full.
    /// `master_key` is the source of the master key for encryption at rest; see KeyManager::open().
    static Result<std::unique_ptr<NodeStorage>> open(const std::string& directory,
                                                     const NodeStorageOptions& options = {},
                                                     const std::string& master_key = {});
    /// Like open(), but uses the given ordered store, such as the simulator's in-memory store.
    static Result<std::unique_ptr<NodeStorage>> open_over(std::unique_ptr<OrderedStore> store,
                                                          const std::string& directory,
                                                          const NodeStorageOptions& options,
                                                          Runtime& runtime);
    ~NodeStorage();

    TransactionManager& transactions();
    SequenceManager& sequences();
    MvccStore& store();
    ShardMap& shard_map();
    DiskSpaceGuard& disk_space();
    /// Returns the keys, and the disk through which all files with user data must be accessed.
    /// REQUIRES: the node was not opened with open_over().
    KeyManager& encryption();
    /// Makes all nodes compute and sign digests of their rows, and waits for a quorum. Returns the log index at which
    /// the digests were taken.
    Result<std::uint64_t> take_digests(CancelToken& cancel);
    /// Verifies this node's rows against an earlier digest (a scrub), and returns the number of rows checked. Fails
    /// with XX001 if they are corrupt, and with 57014 if the scrub is cancelled.
    Result<std::uint64_t> run_scrub(CancelToken& cancel);
    /// Cancels the running scrub. Returns whether one was running.
    bool cancel_scrub();
    DigestService& digests();
    Scrub& scrub();
    /// Returns the cluster components, or nullptr in single-node mode (see NodeIdentity).
    ClusterNode* cluster();
    /// Returns the snapshot for `read_from = local`. With commit groups, it can be older than the catalog.
    Timestamp local_snapshot(CancelToken& cancel);
    /// Returns the node's source of transaction IDs, or nullptr if its cluster does not track their states.
    XidSource* xids();
    /// Blocks the calling thread until this node knows the leader and has caught up with it. Returns 57P03 if
    /// `keep_waiting` returns false before a leader is known. Returns immediately in single-node mode.
    Status await_leader(const std::function<bool()>& keep_waiting);

    /// Removes row versions that no snapshot needs, for keys with one of the `prefixes` (all keys if empty).
    /// `keep_history` keeps the versions within history_retention. `is_full` compacts all these keys, instead of only
    /// the ranges with much garbage. Setting `*cancelled` stops it early. Blocks the calling thread.
    Status vacuum(bool keep_history = false, std::span<const std::string> prefixes = {},
                  std::atomic<bool>* cancelled = nullptr, bool is_full = true);
    /// Implements CHECKPOINT: flushes the store and drops the log segments that are no longer needed.
    Status checkpoint();
    /// Returns whether open() initialized a new data directory.
    bool was_created() const;

    struct Statistics {
        std::uint64_t log_bytes = 0;  ///< size of the log segments that recovery would read
        std::uint64_t log_segments = 0;
        std::uint64_t log_syncs = 0;
        std::uint64_t commits = 0;
        std::uint64_t memtable_bytes = 0;
        std::uint64_t block_cache_bytes = 0;
        std::uint64_t table_file_bytes = 0;
        std::uint64_t tombstones_read = 0;   ///< tombstones that scans stepped over one by one
        std::uint64_t spill_file_bytes = 0;  ///< size of the spill files of running transactions
        std::uint64_t replayed_entries = 0;  ///< log entries replayed at the last start
    };
    Statistics statistics();
    /// Returns the estimated size of the newest committed versions of the rows in `span`. Waits briefly for
    /// local replicas that lack a commit which is visible on this node.
    std::uint64_t approximate_bytes(const KeySpan& span);

  private:
    NodeStorage();
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith
