#pragma once

#include <map>
#include <mutex>
#include <set>

#include "storage/mvcc/journal_keys.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

/// States that a journal has a record at `time`. It only saves readers the wait for their next poll, and may be lost.
struct JournalGrew {
    static constexpr GroupMessage kKind = GroupMessage::kJournalGrew;
    JournalKind kind = JournalKind::kChanges;
    OracleTime time;
    void fields(auto& archive) { archive(kind, time); }
};

/// Announces the new records of the groups that this node leads. A node gets one announcement for each of its reads, so
/// the messages follow the pace of the readers and not that of the commits. Thread-safe.
class JournalAnnouncer {
  public:
    using Send = std::function<void(RaftNode, const JournalGrew&)>;
    /// `send` must not block.
    explicit JournalAnnouncer(Send send) : send_(std::move(send)) {}

    /// Records that `reader` is about to read the records up to `until`.
    void note_read(RaftNode reader, JournalKind kind, Timestamp until) {
        const std::lock_guard lock(mutex_);
        State& state = states_[kind];
        if (state.newest.timestamp > until) return send_(reader, {kind, state.newest});
        state.readers.insert(reader);
    }
    void note_record(JournalKind kind, OracleTime time) {
        const std::lock_guard lock(mutex_);
        State& state = states_[kind];
        state.newest.raise(time);
        for (const RaftNode reader : std::exchange(state.readers, {}))
            send_(reader, {kind, state.newest});
    }

  private:
    struct State {
        OracleTime newest;
        std::set<RaftNode> readers;
    };
    const Send send_;
    std::mutex mutex_;
    std::map<JournalKind, State> states_;
};

}  // namespace aerolith
