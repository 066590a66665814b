#include "storage/mvcc/change_tracker.h"

#include <algorithm>

namespace aerolith {

void ChangeTracker::add(std::string_view key, Timestamp commit) {
    const std::lock_guard lock(mutex_);
    if (keys_.size() < max_keys_) return keys_.push_back({std::string(key), commit});
    const std::string_view index = key.substr(0, sizeof(std::uint32_t));
    auto found = ranges_.find(index);
    if (found == ranges_.end())
        found = ranges_.emplace(index, Range{std::string(key), std::string(key), commit}).first;
    Range& range = found->second;
    if (key < range.first) range.first = key;
    // Each key also represents all keys that have it as a prefix.
    if (range.last.starts_with(key) || (key > range.last && !key.starts_with(range.last)))
        range.last = key;
    range.newest = std::max(range.newest, commit);
}

void ChangeTracker::note_state(std::string_view name, std::string_view value, Timestamp after) {
    const std::lock_guard lock(mutex_);
    if (is_on_.load() && states_.size() < max_keys_)
        states_.push_back({after, std::string(name), std::string(value)});
    else
        note_missed({after.value + 1});
}

void ChangeTracker::turn(bool on) {
    is_on_.store(on);
    if (on) return;
    const std::lock_guard lock(mutex_);
    for (const Key& key : keys_) forgotten_ = std::max(forgotten_, key.commit);
    if (!states_.empty()) forgotten_ = std::max(forgotten_, {states_.back().after.value + 1});
    for (const auto& [index, range] : ranges_) forgotten_ = std::max(forgotten_, range.newest);
    keys_ = {};
    ranges_ = {};
    states_ = {};
}

bool ChangeTracker::is_complete_since(Timestamp from) const {
    const std::lock_guard lock(mutex_);
    return is_on_.load() && from >= forgotten_ && from.value >= missed_.load();
}

std::vector<KeySpan> ChangeTracker::spans(const KeySpan& within, Timestamp from,
                                          Timestamp to) const {
    std::vector<KeySpan> noted, merged;
    {
        const std::lock_guard lock(mutex_);
        for (const auto& [key, commit] : keys_)
            if (commit > from && commit <= to &&
                (within.contains(key) || within.start.starts_with(key)))
                noted.push_back({key, {}});
        for (const auto& [index, range] : ranges_)
            if (range.newest > from) noted.push_back({range.first, prefix_end(range.last)});
    }
    if (!is_complete_since(from)) return {within};
    std::ranges::sort(noted, {}, &KeySpan::start);
    for (KeySpan& span : noted) {
        if (span.end.empty()) span.end = prefix_end(span.start);
        if (span.start < within.start) span.start = within.start;
        if (span.end > within.end) span.end = within.end;
        if (span.start >= span.end) continue;
        if (merged.empty() || merged.back().end < span.start)
            merged.push_back(std::move(span));
        else if (merged.back().end < span.end)
            merged.back().end = std::move(span.end);
    }
    return merged;
}

std::vector<StateChange> ChangeTracker::states(Timestamp from, Timestamp to) const {
    std::vector<StateChange> found;
    const std::lock_guard lock(mutex_);
    for (const StateChange& state : states_)
        if (state.after >= from && state.after < to) found.push_back(state);
    return found;
}

void ChangeTracker::discard_up_to(Timestamp last) {
    const std::lock_guard lock(mutex_);
    forgotten_ = std::max(forgotten_, last);
    while (!keys_.empty() && keys_.front().commit <= last) keys_.pop_front();
    while (!states_.empty() && states_.front().after < last) states_.pop_front();
    std::erase_if(ranges_, [&](const auto& each) { return each.second.newest <= last; });
}

bool ChangeTracker::is_filling() const {
    const std::lock_guard lock(mutex_);
    return std::max(keys_.size(), states_.size()) >= max_keys_ / 2;
}

}  // namespace aerolith
