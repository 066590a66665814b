#include "cluster/state/snapshot_transfer.h"

#include "cluster/commands/group_commit.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/segments/record_prefix.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kVersion = 2;
constexpr Family kFamilies[] = {Family::kRows, Family::kHistory, Family::kIntents, Family::kState};
/// Greater than every key in the store.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): one small allocation at startup
const std::string kAboveAllKeys(16, '\xff');

Error bad_transfer() {
    return Error(SqlState::kProtocolViolation, "invalid snapshot transfer message");
}

}  // namespace

SnapshotExport::Sources system_snapshot_sources(MvccStore& store, bool has_commit_groups) {
    SnapshotExport::Sources sources;
    for (const Family family : kFamilies)
        for (const KeySpan& span : system_snapshot_keys(family, has_commit_groups))
            sources.emplace_back(
                family, store.engine().iterate(family, span.start, span.end, Caching::kNoFill));
    return sources;
}

SpanSet system_snapshot_keys(Family family, bool has_commit_groups) {
    SpanSet keys;
    keys.add({{}, kAboveAllKeys});
    if (family == Family::kState) keys.remove(KeySpan::of_prefix(kSegmentRecordPrefix));
    if (!has_commit_groups) return keys;
    if (family == Family::kState) {
        keys.remove(KeySpan::of_prefix(state_names::kGroupPrefix));
        keys.add(KeySpan::of_prefix(state_names::group_record(kSystemGroup, {})));
    } else {
        keys.remove(keys_outside_system_group());
    }
    return keys;
}

Result<std::unique_ptr<SnapshotExport>> export_system_snapshot(MvccStore& store,
                                                               bool has_commit_groups) {
    for (;;) {
        const IndexHorizons horizons = store.gc_horizon().recorded();
        if (horizons != IndexHorizons()) {
            const auto batch = store.engine().new_batch();
            batch->put(Family::kState, state_names::kSnapshotHorizon, horizons.encode());
            TRY(store.engine().write(*batch));
        }
        auto snapshot = std::make_unique<SnapshotExport>(store, has_commit_groups);
        // Later removals do not affect the snapshot's iterators.
        if (store.gc_horizon().recorded() == horizons) return snapshot;
    }
}

std::string encode_snapshot_request(std::uint64_t transfer, std::uint32_t number,
                                    const MinAppliedIndexes& least) {
    ByteWriter request;
    request.put(kVersion).put(transfer).put(number).put(static_cast<std::uint32_t>(least.size()));
    for (const auto& [group, index] : least) request.put(group).put(index);
    return request.take();
}

Result<SnapshotChunk> SnapshotChunk::decode(std::string_view response) {
    ByteReader reader(response);
    if (TRY(reader.get<std::uint8_t>()) != kVersion) return bad_transfer();
    SnapshotChunk chunk;
    chunk.transfer = TRY(reader.get<std::uint64_t>());
    chunk.is_last = TRY(reader.get<std::uint8_t>()) != 0;
    while (!reader.at_end()) {
        const auto family = TRY(reader.get<Family>());
        if (static_cast<std::size_t>(family) >= kFamilyCount) return bad_transfer();
        const auto key = TRY(reader.get_string());
        const auto value = TRY(reader.get_string());
        chunk.entries.push_back({family, key, value});
    }
    return chunk;
}

Status check_applied(MvccStore& store, const MinAppliedIndexes& least) {
    for (const auto& [group, index] : least) {
        std::string value;
        const bool found = TRY(store.get_state(state_names::applied(group), value));
        const RaftIndex applied = found ? TRY(decode_applied(value)).index : 0;
        if (applied < index)
            return error(SqlState::kCannotConnectNow,
                         "cannot provide a snapshot: the source node is too far behind in "
                         "Raft group {}",
                         group);
    }
    return {};
}

SnapshotExport::SnapshotExport(MvccStore& store, bool has_commit_groups)
    : SnapshotExport(system_snapshot_sources(store, has_commit_groups), kPartBytes) {}

SnapshotExport::SnapshotExport(Sources sources, std::size_t chunk_bytes, Filter keeps)
    : families_(std::move(sources)),
      chunk_bytes_(std::min(chunk_bytes, kPartBytes)),
      keeps_(std::move(keeps)) {
    for (const auto& [family, entries] : families_) entries->seek({});
}

Result<std::string> SnapshotExport::part(std::uint64_t transfer, std::uint32_t number) {
    if (number == next_) {
        last_part_ = TRY(next_part(transfer));
        ++next_;
    } else if (number + 1 != next_) {
        return bad_transfer();
    }
    return last_part_;
}

Result<std::string> SnapshotExport::next_part(std::uint64_t transfer) {
    ByteWriter writer;
    writer.put(kVersion).put(transfer);
    const std::size_t last = writer.bytes().size();
    writer.put(std::uint8_t{0});
    while (!families_.empty() && writer.bytes().size() < chunk_bytes_) {
        auto& [family, rows] = families_.front();
        if (!rows->valid()) {
            TRY(rows->status());
            families_.erase(families_.begin());
            continue;
        }
        if (!keeps_ || TRY(keeps_({family, rows->key(), rows->value()})))
            writer.put(family).put(rows->key()).put(rows->value());
        rows->next();
    }
    writer.bytes()[last] = static_cast<char>(families_.empty());
    return writer.take();
}

Result<std::string> SnapshotExports::part(std::uint64_t transfer, std::uint32_t number) {
    std::lock_guard lock(mutex_);
    auto found = running_.find(transfer);
    if (found == running_.end()) return bad_transfer();
    found->second.used_at = clock_.monotonic_nanos();
    return found->second.state->part(transfer, number);
}

Result<std::string> SnapshotExports::serve(std::string_view request, const Start& start) {
    ByteReader reader(request);
    if (TRY(reader.get<std::uint8_t>()) != kVersion) return bad_transfer();
    auto transfer = TRY(reader.get<std::uint64_t>());
    const auto number = TRY(reader.get<std::uint32_t>());
    if (transfer != 0) return part(transfer, number);
    MinAppliedIndexes least;
    for (auto count = TRY(reader.get<std::uint32_t>()); count > 0; --count) {
        const auto group = TRY(reader.get<std::uint64_t>());
        least[group] = TRY(reader.get<RaftIndex>());
    }
    std::unique_ptr<SnapshotExport> state = TRY(start(least));
    {
        std::lock_guard lock(mutex_);
        const std::int64_t now = clock_.monotonic_nanos();
        std::erase_if(running_,
                      [&](const auto& each) { return now - each.second.used_at > kIdleNanos; });
        transfer = ++last_transfer_;
        running_[transfer] = {std::move(state), now};
    }
    return part(transfer, 0);
}

Result<bool> is_installing_snapshot(MvccStore& store) {
    std::string value;
    return store.get_state(state_names::kTakeover, value);
}

Result<RaftIndex> applied_before_install(MvccStore& store) {
    std::string value;
    if (TRY(store.get_state(state_names::kTakeover, value)))
        return value.size() < sizeof(RaftIndex) ? 0 : load_little<RaftIndex>(value.data());
    if (!TRY(store.get_state(state_names::applied(kSystemGroup), value))) return RaftIndex{0};
    return TRY(decode_applied(value)).index;
}

}  // namespace aerolith
