#include "cluster/replica/raft_storage.h"

#include "common/bytes.h"

namespace aerolith {

namespace {

RaftEntryKind entry_kind(LogRecordKind kind) {
    switch (kind) {
        case LogRecordKind::kBarrier:
            return RaftEntryKind::kBarrier;
        case LogRecordKind::kConfiguration:
            return RaftEntryKind::kConfiguration;
        default:
            return RaftEntryKind::kCommand;
    }
}

void append_anchor(std::string& data, const ChainAnchor& anchor) {
    append_little(data, anchor.index);
    append_little(data, anchor.term);
    data.append(bytes_of(anchor.head));
}

Status read_anchor(ByteReader& reader, std::optional<ChainAnchor>& read) {
    ChainAnchor anchor;
    anchor.index = TRY(reader.get<RaftIndex>());
    anchor.term = TRY(reader.get<RaftTerm>());
    anchor.head = TRY(reader.get<Digest>());
    read = anchor;
    return {};
}

Status replay_entry(const LogRecord& record, RaftPersisted& persisted) {
    if (persisted.entries.empty() && persisted.first_index <= 1)
        persisted.first_index = record.index;
    const RaftIndex end = persisted.first_index + persisted.entries.size();
    if (record.index > end) {
        return error(SqlState::kDataCorrupted, "log entry {} of group {} is missing", end,
                     record.group)
            .detail(fmt::format("The next entry in the log is {}.", record.index));
    }
    if (record.index < persisted.first_index) {  // replaces the whole log read so far
        persisted.first_index = record.index;
        persisted.entries.clear();
    }
    persisted.entries.resize(record.index - persisted.first_index);
    persisted.entries.push_back(
        {record.term, entry_kind(record.kind), std::make_shared<const std::string>(record.data)});
    return {};
}

/// Frees the entries that drop_unanchored() would drop in the end, because the segments on disk can be larger than the
/// memory. The last entry stays, so that the next one is checked against the same index.
void drop_truncated_entries(RaftIndex anchor, RaftPersisted& persisted) {
    if (persisted.entries.empty() || anchor < persisted.first_index) return;
    const auto count =
        std::min<std::size_t>(anchor + 1 - persisted.first_index, persisted.entries.size() - 1);
    persisted.entries.erase(persisted.entries.begin(),
                            persisted.entries.begin() + static_cast<std::ptrdiff_t>(count));
    persisted.first_index += count;
}

Status replay(const LogRecord& record, RecoveredLog& log) {
    RaftPersisted& persisted = log.persisted;
    if (record.kind == LogRecordKind::kVote) {
        ByteReader reader(record.data);
        persisted.hard_state = {record.term, TRY(reader.get<RaftNode>())};
        if (reader.at_end()) return {};
        TRY(read_anchor(reader, log.anchor));
        log.certificates = reader.rest();
        drop_truncated_entries(log.anchor->index, persisted);
        return {};
    }
    if (record.kind == LogRecordKind::kSnapshot) {
        persisted.first_index = record.index + 1;
        persisted.entries.clear();
        log.anchor.reset();
        ByteReader reader(record.data);
        return reader.at_end() ? Status() : read_anchor(reader, log.anchor);
    }
    return replay_entry(record, persisted);
}

/// Drops entries up to the anchor. Their segments still exist, but their chain hashes are no longer known.
void drop_unanchored(RecoveredLog& log) {
    RaftPersisted& persisted = log.persisted;
    if (!log.anchor || log.anchor->index < persisted.first_index) return;
    const auto known = std::min<std::size_t>(log.anchor->index + 1 - persisted.first_index,
                                             persisted.entries.size());
    persisted.entries.erase(persisted.entries.begin(),
                            persisted.entries.begin() + static_cast<std::ptrdiff_t>(known));
    persisted.first_index = log.anchor->index + 1;
}

}  // namespace

Result<std::map<std::uint64_t, RecoveredLog>> recover_logs(LogStore& log) {
    std::map<std::uint64_t, RecoveredLog> logs;
    TRY(log.replay([&](const LogRecord& record) { return replay(record, logs[record.group]); }));
    for (auto& [group, recovered] : logs) drop_unanchored(recovered);
    return logs;
}

LogRecordKind record_kind(RaftEntryKind kind) {
    switch (kind) {
        case RaftEntryKind::kBarrier:
            return LogRecordKind::kBarrier;
        case RaftEntryKind::kConfiguration:
            return LogRecordKind::kConfiguration;
        default:
            return LogRecordKind::kEntry;
    }
}

void RaftStorage::put(const RaftHardState& state, const ChainAnchor& anchor,
                      std::string_view certificates) {
    std::string data;
    append_little(data, state.voted_for);
    append_anchor(data, anchor);
    data.append(certificates);
    pending_.push_back({LogRecordKind::kVote, 0, state.term,
                        std::make_shared<const std::string>(std::move(data))});
}

void RaftStorage::put(RaftAppend append) {
    RaftIndex index = append.first;
    first_unwritten_ = std::min(first_unwritten_, index);
    for (RaftEntry& entry : append.entries)
        pending_.push_back({record_kind(entry.kind), index++, entry.term, std::move(entry.data)});
}

void RaftStorage::put_reset(const ChainAnchor& anchor) {
    first_unwritten_ = 0;
    std::string data;
    append_anchor(data, anchor);
    pending_.push_back({LogRecordKind::kSnapshot, anchor.index, anchor.term,
                        std::make_shared<const std::string>(std::move(data))});
}

void RaftStorage::gather(std::vector<LogRecord>& records) const {
    for (const Pending& record : pending_)
        records.push_back({record.kind, group_, record.index, record.term, *record.data});
}

void RaftStorage::written() {
    pending_.clear();
    first_unwritten_ = UINT64_MAX;
}

Status RaftStorage::write() {
    std::vector<LogRecord> records;
    gather(records);
    TRY(log_.append(records, true));
    written();
    return {};
}

}  // namespace aerolith
