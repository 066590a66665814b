#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "storage/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A value that a state has got, behind the commit `after` and before the next.
struct StateChange {
    Timestamp after;
    std::string name, value;

    void fields(auto& archive) { archive(after, name, value); }
};

/// Where commits have written lately, so that who wants their versions need not read all rows. In
/// memory, and bounded: of too many keys it keeps the first and the last of each index. One thread
/// notes, in the order of the commits and before they are visible; the rest is thread-safe.
class ChangeWatch {
  public:
    explicit ChangeWatch(std::size_t most_keys = 256 << 10) : most_keys_(most_keys) {}

    /// `key`: or what the keys of many rows begin with.
    void note_row(std::string_view key, Timestamp commit) {
        if (is_on_.load(std::memory_order_relaxed))
            add(key, commit);
        else
            missed_.store(commit.value, std::memory_order_relaxed);
    }
    void note_state(std::string_view name, std::string_view value, Timestamp after);

    /// It begins off. Of what was stored before it was made it knows nothing: forget() that.
    void turn(bool on);
    /// Whether it has noted all rows and states of the commits behind that one.
    bool knows_since(Timestamp from) const;
    /// Where within a span the commits in (from, to] have written, and perhaps more: ascending, apart; all of it if
    /// it does not know. REQUIRES: `to` is visible.
    std::vector<KeySpan> spans(const KeySpan& within, Timestamp from, Timestamp to) const;
    /// Those that it has noted of that time, in their order.
    std::vector<StateChange> states(Timestamp from, Timestamp to) const;
    /// The commits at or below it.
    void forget(Timestamp last);
    /// Commits above it may have yet to be archived, by whichever node; none while it is off.
    Timestamp wanted_from() const;
    /// Half of its room is taken.
    bool is_filling() const;

  private:
    struct Key {
        std::string key;
        Timestamp commit;
    };
    struct Range {
        std::string first, last;
        Timestamp newest;
    };

    void add(std::string_view key, Timestamp commit);

    const std::size_t most_keys_;
    std::atomic<bool> is_on_{false};
    std::atomic<std::uint64_t> missed_{0};  // the newest commit of which something was not noted
    mutable std::mutex mutex_;
    Timestamp forgotten_;
    std::deque<Key> keys_;
    std::map<std::string, Range, std::less<>> ranges_;  // by the prefix of the index
    std::deque<StateChange> states_;
};

}  // namespace aerolith
