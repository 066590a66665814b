#pragma once

#include <functional>
#include <memory>
#include <mutex>

#include "cluster/shards/span_set.h"
#include "cluster/state/state_machine.h"
#include "runtime/clock.h"

namespace aerolith {

// Snapshot transfer. A node that is too far behind to catch up from the log pulls the contents of another node's store,
// one chunk per request.
//   request  = version(u8) transfer_id(u64; 0 starts a new transfer) chunk_number(u32) count(u32)
//              { group(u64) min_applied_index(u64) }*
//   response = version(u8) transfer_id(u64) is_last(u8)
//              { column_family(u8) key(u32 size, bytes) value(u32 size, bytes) }*

/// Sends a snapshot request to another node. The callback runs on any thread, with the response or an error.
using FetchState = std::function<void(RaftNode from, std::string request,
                                      std::function<void(Result<std::string>)>)>;

/// The minimum applied index that a snapshot must have, by group id.
using MinAppliedIndexes = std::map<std::uint64_t, RaftIndex>;

/// Encodes the request for chunk `number` of a transfer.
std::string encode_snapshot_request(std::uint64_t transfer, std::uint32_t number,
                                    const MinAppliedIndexes& least);

/// A decoded response, which refers to the bytes of the message.
struct SnapshotChunk {
    struct Entry {
        Family family;
        std::string_view key, value;
    };
    std::uint64_t transfer = 0;
    bool is_last = false;
    std::vector<Entry> entries;

    static Result<SnapshotChunk> decode(std::string_view response);
};

/// Fails with 57P03 if the store's applied index of any Raft group is below the minimum given in `least`.
Status check_applied(MvccStore& store, const MinAppliedIndexes& least);

/// A point-in-time snapshot of the store, served in chunks of about 1 MB.
class SnapshotExport {
  public:
    using Sources = std::vector<std::pair<Family, std::unique_ptr<StoreIterator>>>;

    /// Exports everything but the rows and records of commit groups.
    /// REQUIRES: no entries are applied to rows during the call, so that the column families are consistent.
    explicit SnapshotExport(MvccStore& store, bool has_commit_groups = false);
    /// Returns whether an entry is exported.
    using Filter = std::function<Result<bool>(const SnapshotChunk::Entry&)>;
    /// Exports the entries of the iterators, in chunks of about `chunk_bytes` if that is less than the default.
    SnapshotExport(Sources sources, std::size_t chunk_bytes, Filter keeps = {});

    /// Returns chunk `number`. Chunks must be requested in order; the last one may be requested again.
    Result<std::string> part(std::uint64_t transfer, std::uint32_t number);

  private:
    static constexpr std::size_t kPartBytes = 1u << 20;

    Result<std::string> next_part(std::uint64_t transfer);

    Sources families_;
    std::uint32_t next_ = 0;
    std::string last_part_;
    std::size_t chunk_bytes_;
    Filter keeps_;
};

/// Returns the keys of the column family that a snapshot of the system group has.
SpanSet system_snapshot_keys(Family family, bool has_commit_groups);
/// Returns iterators over those keys. REQUIRES: as for the constructor of SnapshotExport.
SnapshotExport::Sources system_snapshot_sources(MvccStore& store, bool has_commit_groups);
/// Returns a snapshot of the system group that includes the store's GC horizon, which the receiver inherits.
Result<std::unique_ptr<SnapshotExport>> export_system_snapshot(MvccStore& store,
                                                               bool has_commit_groups);

/// The snapshot transfers that this node is serving. Thread-safe.
class SnapshotExports {
  public:
    explicit SnapshotExports(Clock& clock) : clock_(clock) {}

    using Start =
        std::function<Result<std::unique_ptr<SnapshotExport>>(const MinAppliedIndexes& least)>;
    /// Answers one request. Calls `start` if the request opens a new transfer.
    Result<std::string> serve(std::string_view request, const Start& start);

  private:
    struct Running {
        std::unique_ptr<SnapshotExport> state;
        std::int64_t used_at = 0;
    };
    static constexpr std::int64_t kIdleNanos = 60'000'000'000;

    Result<std::string> part(std::uint64_t transfer, std::uint32_t number);

    Clock& clock_;
    std::mutex mutex_;
    std::uint64_t last_transfer_ = 0;
    std::map<std::uint64_t, Running> running_;
};

/// Returns whether a snapshot installation has started and not finished.
Result<bool> is_installing_snapshot(MvccStore& store);
/// Returns the system group's applied index, or its value before an unfinished snapshot installation.
Result<RaftIndex> applied_before_install(MvccStore& store);

}  // namespace aerolith
