#include "txn/sequences/sequence_table.h"

#include <algorithm>

#include "cluster/commands/sequence_advance.h"
#include "cluster/replica/replica.h"
#include "common/assert.h"
#include "runtime/statement_cancel.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/sequences/logged_sequence.h"

namespace aerolith {

namespace {

/// PostgreSQL's SEQ_LOG_VALS: values logged ahead of use.
constexpr std::int64_t kLogAhead = 32;
/// All callers wait while a window is logged, so the window grows in proportion to the values used.
constexpr std::int64_t kMaxLogAhead = 4096, kUsedPerLogAhead = 32;

/// Returns the value after `last`, or nullopt if the sequence is exhausted.
std::optional<std::int64_t> value_after(std::int64_t last, const SequenceOptions& options) {
    std::int64_t next;
    bool overflow = __builtin_add_overflow(last, options.increment, &next);
    if (options.increment > 0) {
        if (!overflow && next <= options.max) return next;
        if (options.cycle) return options.min;
    } else {
        if (!overflow && next >= options.min) return next;
        if (options.cycle) return options.max;
    }
    return {};
}

/// Returns how many values, at most `wanted`, the sequence has from `first` on before it ends or wraps around.
std::int64_t count_values(std::int64_t first, std::int64_t wanted, const SequenceOptions& options) {
    const __int128 bound = options.increment > 0 ? options.max : options.min;
    return static_cast<std::int64_t>(
        std::clamp<__int128>((bound - first) / options.increment + 1, 1, wanted));
}

}  // namespace

std::shared_ptr<SequenceTable::Live> SequenceTable::find(SequenceId id) {
    std::lock_guard lock(mutex_);
    std::shared_ptr<Live>& live = live_[id];
    if (!live) live = std::make_shared<Live>();
    return live;
}

/// REQUIRES: live.mutex held.
Status SequenceTable::load(Live& live, SequenceId id, const SequenceOptions& options) {
    DEBUG_ASSERT(live.mutex.is_locked());
    if (live.loaded) return {};
    live.state = TRY(logged_sequence_state(store_, id, options));
    live.loaded = true;
    return {};
}

Status SequenceTable::log(SequenceId id, std::int64_t last_value, bool is_called) {
    const SequenceAdvance command{id.oid, id.generation, last_value, is_called};
    return replica_.propose_and_wait(encode_entry(command));
}

Result<std::optional<SequenceValues>> SequenceTable::take(SequenceId id,
                                                          const SequenceOptions& options) {
    std::shared_ptr<Live> live = find(id);
    TRY(live->mutex.lock(statement_cancel_token()));
    std::lock_guard lock(live->mutex, std::adopt_lock);
    TRY(load(*live, id, options));
    const SequenceState& state = live->state;
    const std::optional<std::int64_t> first =
        state.is_called ? value_after(state.last_value, options) : state.last_value;
    if (!first) return std::optional<SequenceValues>();
    SequenceValues values;
    values.first = *first;
    values.count = count_values(*first, std::max<std::int64_t>(options.cache, 1), options);
    const __int128 last = *first + static_cast<__int128>(values.count - 1) * options.increment;
    SequenceState next{static_cast<std::int64_t>(last), true, state.log_count - values.count};
    if (__builtin_add_overflow(live->used, values.count, &live->used)) live->used = INT64_MAX;
    if (next.log_count < 0)
        TRY(log_window(id, options,
                       std::clamp(live->used / kUsedPerLogAhead, kLogAhead, kMaxLogAhead), next));
    live->state = next;
    return std::optional<SequenceValues>(values);
}

Status SequenceTable::log_window(SequenceId id, const SequenceOptions& options, std::int64_t size,
                                 SequenceState& next) {
    std::int64_t ahead = next.last_value, count = 0;
    for (; count < size; ++count) {
        std::optional<std::int64_t> value = value_after(ahead, options);
        if (!value || (options.increment > 0 ? *value < ahead : *value > ahead)) break;
        ahead = *value;
    }
    TRY(log(id, ahead, true));
    next.log_count = count;
    return {};
}

Status SequenceTable::set(SequenceId id, std::int64_t value, bool is_called) {
    std::shared_ptr<Live> live = find(id);
    TRY(live->mutex.lock(statement_cancel_token()));
    std::lock_guard lock(live->mutex, std::adopt_lock);
    // If the wait is given up, the entry may still replace the logged window.
    live->state.log_count = 0;
    TRY(log(id, value, is_called));
    live->state = {value, is_called, 0};
    live->loaded = true;
    live->used = 0;
    return {};
}

Result<SequenceState> SequenceTable::state(SequenceId id, const SequenceOptions& options) {
    std::shared_ptr<Live> live = find(id);
    TRY(live->mutex.lock(statement_cancel_token()));
    std::lock_guard lock(live->mutex, std::adopt_lock);
    TRY(load(*live, id, options));
    return live->state;
}

Status SequenceTable::discard(SequenceId id) {
    {
        std::lock_guard lock(mutex_);
        live_.erase(id);
    }
    return replica_.propose_and_wait(encode_entry(SequenceDrop{id.oid, id.generation}));
}

}  // namespace aerolith
