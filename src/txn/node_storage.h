#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "cluster/apply_hooks.h"
#include "common/error.h"
#include "common/result.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "storage/key_value.h"

namespace aerolith {

class MvccStore;
class SequenceManager;
class TransactionManager;
class ClusterNode;
class OrderedStore;
class DigestService;
class DiskSpaceGuard;
class Scrub;
class PeerHandler;
class ShardMap;

struct NodeStorageOptions {
    std::size_t log_segment_bytes = 16u << 20;
    std::size_t memtable_bytes = 32u << 20;
    std::size_t write_buffer_bytes = 128u << 20;
    /// 0: a quarter of the machine's memory.
    std::size_t block_cache_bytes = 0;
    /// The memory that one transaction may use for its writes before they spill to disk.
    std::size_t write_memory_bytes = 256u << 20;
    /// Memory of all column segments; 0: there are none.
    std::size_t segment_bytes = 0;
    /// Of the files of those beyond; nothing: four times as much, at most a tenth of what is free.
    std::optional<std::size_t> segment_disk_bytes;
    /// Of a hundred rows each, which every scan builds: for tests.
    bool tiny_segments = false;
    /// Flush, and with it bound the replay after a crash, when the log has grown by this much.
    std::size_t flush_after_log_bytes = 16u << 20;
    std::chrono::microseconds log_poll{50};
    std::chrono::milliseconds history_retention{10 * 60 * 1000};
    std::chrono::milliseconds maintenance_every{250};
    /// How often the node looks for disk space to reclaim.
    std::chrono::milliseconds reclaim_every{5000};

    /// How often all nodes take digests of their rows, and a node looks whether it still has what
    /// it had (cluster/digests); 0: when somebody asks for it.
    std::chrono::milliseconds digest_interval{0};
    std::chrono::milliseconds scrub_interval{0};

    /// What CommitOptions::notifications says, of every node's commits, as this node applies them.
    OnNotified notified;
    CatalogHooks catalog;

    /// What an operator wants to know: of the network between nodes, of damaged data.
    std::function<void(Severity, const std::string&)> report;

    // --- Of a node in a cluster
    /// The process is to begin anew, and why. May be called again before it does.
    std::function<void(const std::string& why)> restart = [](const std::string&) {};
    /// From which on a shard is split; 0: never.
    std::uint64_t shard_bytes = 0;
    /// The same, in writes per second.
    std::uint64_t shard_writes = 0;
    /// See PartSizes::record; nothing: its default.
    std::optional<std::size_t> commit_record_bytes;
    /// Answers what other nodes ask about this one's sessions; outlives the node.
    PeerHandler* sessions = nullptr;
    /// Runs parts of other nodes' plans; outlives the node.
    PeerHandler* fragments = nullptr;
    /// Before everything the node has is replaced by another node's state: nobody may read when it
    /// returns.
    std::function<void()> before_install;
};

/// What a node stores, opened and wired: the data directory with its lock and format version, the
/// ordered store, the log, recovery, the commit path, transactions, sequences, and the upkeep in
/// the background. Destroying it closes cleanly: what is in the log is applied and flushed.
class NodeStorage {
  public:
    /// Creates the directory on first start. Errors name what is wrong: another server runs in it,
    /// it is not ours, it was written by a newer version, the disk is full.
    static Result<std::unique_ptr<NodeStorage>> open(const std::string& directory,
                                                     const NodeStorageOptions& options = {},
                                                     Runtime& runtime = system_runtime());
    /// Over an ordered store of the caller's (the simulator's in-memory one).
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
    /// Has all nodes sign digests of their rows, and waits for a quorum; where in the log.
    Result<std::uint64_t> take_digests(CancelToken& cancel);
    /// Looks whether this node still has the rows that it had; how many it has. XX001: it has not.
    Result<std::uint64_t> run_scrub(CancelToken& cancel);
    /// Whether one ran.
    bool cancel_scrub();
    DigestService& digests();
    Scrub& scrub();
    /// nullptr when the node is on its own (see NodeIdentity).
    ClusterNode* cluster();
    /// Until the node knows who leads and has applied what the leader had. Blocks its thread.
    /// 57P03 when `keep_waiting` says no more.
    Status await_leader(const std::function<bool()>& keep_waiting);

    /// Removes the versions that no snapshot needs of the keys with the prefixes (none: of all keys).
    /// `keep_history` spares history_retention. `is_full` compacts all these keys, and not only the ranges
    /// with much garbage. Setting `cancelled` ends it early. Blocks its thread.
    Status vacuum(bool keep_history = false, std::span<const std::string> prefixes = {},
                  std::atomic<bool>* cancelled = nullptr, bool is_full = true);
    /// CHECKPOINT: flushes the store and drops the log it no longer needs.
    Status checkpoint();
    /// Whether the directory was new at open().
    bool was_created() const;

    struct Statistics {
        std::uint64_t log_bytes = 0;  ///< in segments that recovery would read
        std::uint64_t log_segments = 0;
        std::uint64_t log_syncs = 0;
        std::uint64_t commits = 0;
        std::uint64_t memtable_bytes = 0;
        std::uint64_t block_cache_bytes = 0;
        std::uint64_t table_file_bytes = 0;
        std::uint64_t tombstones_read = 0;   ///< see DeletedRanges
        std::uint64_t spill_file_bytes = 0;  ///< of running transactions
        std::uint64_t replayed_entries = 0;  ///< at the last start
    };
    Statistics statistics();
    /// Of the newest versions of the rows between two keys, committed ones; an estimate.
    std::uint64_t approximate_bytes(const KeySpan& span);

  private:
    NodeStorage();
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace aerolith
