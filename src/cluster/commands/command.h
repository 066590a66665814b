#pragma once

#include <concepts>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/raft_types.h"
#include "cluster/shards/shard_map.h"
#include "cluster/shards/span_set.h"
#include "cluster/state/origin.h"
#include "cluster/state/state_names.h"
#include "common/assert.h"
#include "common/bytes.h"
#include "common/result.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

// A log entry holds one command: id(u16, little endian) body. Ids and body formats are stored on disk and must never be
// changed or reused.

enum class CommandKind : std::uint16_t {
    kWriteTransaction = 1,
    kTimestampAdvance = 2,
    kSequenceAdvance = 3,
    kSequenceDrop = 4,
    kDropIndex = 5,
    kOriginated = 7,
    kSetMember = 8,
    kDropLocks = 10,
    kSetEvidence = 11,
    kCommitParts = 13,
    kTakeDigests = 15,
    kSetAdminState = 16,
    kSetDigests = 17,
    kSetLabels = 21,
    kSetVersion = 22,
    kSetReplication = 23,
    kCheckedCommit = 24,
    kCommitStaged = 25,
    kGroupCommit = 28,
    kChangeOwnership = 29,
    kSetGroupPlacement = 30,
    kSetGroupRepairs = 31,
    kApprove = 45,
    kSetEnrolment = 52,
};

inline bool is_entry_of(CommandKind kind, std::string_view entry) {
    return entry.size() >= sizeof(CommandKind) && load_little<CommandKind>(entry.data()) == kind;
}

class PartIngester;

/// Everything that a command may read or change while it is applied. It offers no clock, randomness or file access, so
/// the same entry on the same state has the same effects on every replica.
class ApplyContext {
  public:
    ApplyContext(std::uint64_t group, ApplyBatch& batch) : group_(group), batch_(batch) {}

    /// The group and log index of the entry being applied.
    std::uint64_t group() const { return group_; }
    std::uint64_t index() const { return index_; }

    /// Adds a row write to the batch.
    Status write(WriteEffect effect, std::string_view key, std::string_view row, Timestamp commit) {
        const std::uint32_t index =
            key.size() >= 4 ? load_big<std::uint32_t>(key.data()) : kFirstUserIndexId;
        if (index < kPreparedIndexId) catalog_keys_.emplace_back(key);
        if (index == kJournalIndex && is_unstamped_journal_key(key) &&
            journal_kind_of(key) == JournalKind::kNotifications)
            has_notifications_ = true;
        return batch_.write(effect, key, row, commit);
    }
    /// Commits a large transaction by ingesting its table files; see ApplyBatch::ingest().
    /// REQUIRES: the log entry is the only one of its batch.
    Status ingest(const StagedCommit& staged, Timestamp commit) {
        return batch_.ingest(staged, commit);
    }
    /// Returns the object that turns transaction parts (LoggedParts) into table files, or nullptr if their writes are to be
    /// applied one by one.
    PartIngester* ingester() const { return ingester_; }
    void set_ingester(PartIngester& ingester) { ingester_ = &ingester; }
    /// Returns the callback to invoke periodically while a large log entry is applied. It may be empty.
    const std::function<void()>& on_progress() const { return on_progress_; }
    /// Returns the keys of the catalog rows written in this batch.
    const std::vector<std::string>& catalog_keys() const { return catalog_keys_; }
    void put_state(std::string_view name, std::string_view value) { batch_.put_state(name, value); }
    void put_watched_state(std::string_view name, std::string_view value) {
        batch_.put_watched_state(name, value, newest_commit());
    }
    void erase_state(std::string_view name) { batch_.erase_state(name); }
    void erase_states(std::string_view prefix) { batch_.erase_states(prefix); }
    void reclaim_erased_states() { batch_.reclaim_erased_states(); }
    /// Returns the value of a key in the `state` column family as it was before this batch, or `nullopt` if there is
    /// none. The view is valid until the batch is written.
    Result<std::optional<std::string_view>> read_state(std::string_view name) {
        std::string value;
        if (!TRY(batch_.get_state(name, value))) return std::optional<std::string_view>();
        return std::optional<std::string_view>(keep(std::move(value)));
    }
    /// Takes ownership of `bytes` and returns a view that is valid until the batch is written.
    std::string_view keep(std::string bytes) { return states_.emplace_back(std::move(bytes)); }
    /// For a large entry, writes the effects so far to the store; otherwise does nothing. After a crash the entry is
    /// applied again from its beginning.
    Status write_so_far() {
        if (!is_large_) return {};
        TRY(batch_.commit());
        states_.clear();
        if (on_progress_) on_progress_();
        return {};
    }
    /// Marks the entry as large, which enables write_so_far(). REQUIRES: it is the only entry of its batch.
    void set_large(std::function<void()> on_progress) {
        is_large_ = true;
        on_progress_ = std::move(on_progress);
    }
    /// Records that the entry stores a shard of `group`.
    void note_shard_group(std::uint64_t group) { shard_groups_.insert(group); }
    std::set<std::uint64_t> take_shard_groups() { return std::exchange(shard_groups_, {}); }
    void drop_prefix(std::string_view prefix) { batch_.drop_prefix(prefix); }
    /// Returns the newest commit timestamp of all entries up to this one.
    Timestamp newest_commit() const { return std::max(last_commit_, commit_before_); }
    void set_commit_before(Timestamp commit) { commit_before_ = commit; }
    /// Requests checksums of this node's rows as of this log entry, for comparing replicas.
    /// REQUIRES: the entry is the last of its batch.
    void take_digests() { takes_digests_ = true; }
    bool takes_digests() const { return takes_digests_; }
    /// Records that this batch stores a node's row digests (SetDigests).
    void has_digests() { has_digests_ = true; }
    bool digests_changed() const { return has_digests_; }
    /// Records a commit timestamp, which becomes visible once the batch is written.
    void committed(Timestamp timestamp) {
        if (timestamp > last_commit_) last_commit_ = timestamp;
    }
    Timestamp last_commit() const { return last_commit_; }
    /// Records that no later commit may have a timestamp at or below `mark`. Returns the highest such timestamp
    /// recorded in this batch.
    Timestamp close(Timestamp mark) { return closed_ = std::max(closed_, mark); }
    /// Records that all locks of the node's sessions have been released.
    void drop_locks(std::uint64_t node) { dropped_.push_back(node); }
    const std::vector<std::uint64_t>& dropped_locks() const { return dropped_; }
    /// Records which request produced this log entry, so that its waiter is woken once the batch is visible.
    void originated(const Origin& origin) { origins_.push_back({origin, index_}); }
    const std::vector<AppliedOrigin>& origins() const { return origins_; }
    /// Sets the log index of the entry that is applied next.
    void set_index(std::uint64_t index) {
        DEBUG_ASSERT(!takes_digests_);
        index_ = index;
    }
    bool has_notifications() const { return has_notifications_; }
    /// For the commands of commit groups, whose effect on the rows depends on the node's other replicas.
    ApplyBatch& batch() { return batch_; }
    /// Caches the result of keys_of_later_owners() for this batch.
    std::optional<SpanSet>& skipped_keys() { return skipped_keys_; }

  private:
    const std::uint64_t group_;
    ApplyBatch& batch_;
    PartIngester* ingester_ = nullptr;
    Timestamp commit_before_;
    std::deque<std::string> states_;
    std::set<std::uint64_t> shard_groups_;
    std::function<void()> on_progress_;
    bool is_large_ = false;
    std::vector<std::string> catalog_keys_;
    bool takes_digests_ = false;
    bool has_digests_ = false;
    Timestamp last_commit_;
    Timestamp closed_;
    std::uint64_t index_ = 0;
    std::vector<AppliedOrigin> origins_;
    std::vector<std::uint64_t> dropped_;
    bool has_notifications_ = false;
    std::optional<SpanSet> skipped_keys_;
};

/// A command whose body is its fields(archive).
template <class T>
concept CommandWithFields = requires(T command, FieldReader& reader) {
    command.fields(reader);
};

/// A command with its own format. The result of decode() may hold views into the entry.
template <class T>
concept CommandWithCodec = requires(const T command, ByteReader& reader, ByteWriter& writer) {
    { T::decode(reader) } -> std::same_as<Result<T>>;
    { command.encode(writer) } -> std::same_as<void>;
};

/// A type of log entry.
template <class T>
concept Command = requires(const T command, ApplyContext& context) {
    requires CommandWithFields<T> || CommandWithCodec<T>;
    { T::kId } -> std::convertible_to<CommandKind>;
    { command.apply(context) } -> std::same_as<Status>;
};

/// Returns the log entry for a command: its id followed by its body.
template <Command T>
std::string encode_entry(const T& command) {
    if constexpr (CommandWithFields<T>) {
        return encode_fields(T::kId, command);
    } else {
        ByteWriter writer;
        writer.put(T::kId);
        command.encode(writer);
        return writer.take();
    }
}

/// Decodes the rest of `reader` as the body of a command, or as a stored record. The result may hold views into the
/// input. Fails with XX001 if the body is corrupt.
template <class T>
Result<T> decode_body(ByteReader& reader) {
    if constexpr (CommandWithCodec<T>) {
        return T::decode(reader);
    } else {
        Result<T> body = decode_fields<T>(reader.rest());
        if (body.ok()) return body;
        return Error(SqlState::kDataCorrupted, "stored record is truncated");
    }
}

}  // namespace aerolith
