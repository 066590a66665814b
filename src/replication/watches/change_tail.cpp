#include "replication/watches/change_tail.h"

namespace aerolith {

Result<bool> ChangeTail::advance(const std::set<Oid>& tables) {
    const Timestamp limit = slot_.end();
    std::unique_ptr<WatchedChangeReader> reader = std::move(shared_reader_);
    if (!reader || tables.empty()) {
        const std::lock_guard lock(mutex_);
        cached_.clear();
        idle_readers_.clear();
    }
    if (tables.empty()) return false;
    if (!reader) reader = std::make_unique<WatchedChangeReader>(slot_, ChangePosition{limit});
    const ChangePosition start = reader->position();
    WatchedChangeBatch batch = TRY(reader->read(tables, limit));
    shared_reader_ = std::move(reader);

    const std::lock_guard lock(mutex_);
    bool has_more = !batch.changes.empty();
    std::erase_if(cached_, [&](const auto& entry) { return !tables.contains(entry.first); });
    for (const Oid table : tables) {
        if (cached_.contains(table)) continue;
        cached_[table].start = start;
        has_more = true;
    }
    for (WatchedChangePtr& change : batch.changes) {
        Cached& cached = cached_.at(change->table);
        cached.bytes += change->bytes;
        cached.changes.push_back(std::move(change));
    }
    end_ = batch.end;
    evict();
    return has_more;
}

// Each table has an equal share, so that a bulk load does not send the watchers of other tables to the store.
void ChangeTail::evict() {
    constexpr std::size_t kMaxBytes = 32 << 20;
    constexpr std::int64_t kMaxAgeMicros = 60'000'000;
    const std::int64_t oldest = end_.commit.wall_micros() - kMaxAgeMicros;
    for (auto& [table, cached] : cached_) {
        for (; !cached.changes.empty(); cached.changes.pop_front()) {
            const WatchedChange& first = *cached.changes.front();
            if (cached.bytes <= kMaxBytes / cached_.size() &&
                first.position.commit.wall_micros() >= oldest)
                break;
            cached.start = first.position;
            cached.bytes -= first.bytes;
        }
    }
}

std::map<Oid, ChangeTail::Extent> ChangeTail::extents() {
    const std::lock_guard lock(mutex_);
    std::map<Oid, Extent> all;
    for (const auto& [table, cached] : cached_)
        all[table] = {cached.start,
                      cached.changes.empty() ? cached.start : cached.changes.back()->position};
    return all;
}

Result<WatchedChangeBatch> ChangeTail::read(Oid table, ChangePosition start) {
    std::unique_lock lock(mutex_);
    const auto found = cached_.find(table);
    if (found == cached_.end() || start < found->second.start) {
        lock.unlock();
        Result<WatchedChangeBatch> stored = read_stored(table, start);
        if (stored.ok())
            extend_backwards(table, start, *stored);
        else
            TRY(slot_.retaining(start.resolved()));
        return stored;
    }
    const std::deque<WatchedChangePtr>& changes = found->second.changes;
    WatchedChangeBatch batch;
    auto next = std::ranges::upper_bound(changes, start, {}, &WatchedChange::position);
    for (; next != changes.end() && !batch.is_full(); ++next) batch.add(*next);
    batch.end = next == changes.end() ? std::max(start, end_) : batch.changes.back()->position;
    return batch;
}

// After a failover, many watchers resume shortly before the start of the cache. Only the first needs the store.
void ChangeTail::extend_backwards(Oid table, ChangePosition start,
                                  const WatchedChangeBatch& batch) {
    const std::lock_guard lock(mutex_);
    const auto found = cached_.find(table);
    if (found == cached_.end() || start >= found->second.start || batch.end < found->second.start)
        return;
    Cached& cached = found->second;
    for (auto change = batch.changes.rbegin(); change != batch.changes.rend(); ++change) {
        if ((*change)->position > cached.start) continue;
        cached.changes.push_front(*change);
        cached.bytes += (*change)->bytes;
    }
    cached.start = start;
}

Result<WatchedChangeBatch> ChangeTail::read_stored(Oid table, ChangePosition start) {
    constexpr std::size_t kMaxIdleReaders = 16;
    std::unique_ptr<WatchedChangeReader> reader;
    {
        const std::lock_guard lock(mutex_);
        const auto idle = std::ranges::find(idle_readers_, start, &WatchedChangeReader::position);
        if (idle != idle_readers_.end()) {
            reader = std::move(*idle);
            idle_readers_.erase(idle);
        }
    }
    if (!reader) reader = std::make_unique<WatchedChangeReader>(slot_, start);
    const Timestamp limit = slot_.end();
    WatchedChangeBatch batch = TRY(reader->read({table}, limit));
    if (batch.end.resolved() >= limit) return batch;
    const std::lock_guard lock(mutex_);
    idle_readers_.push_front(std::move(reader));
    if (idle_readers_.size() > kMaxIdleReaders) idle_readers_.pop_back();
    return batch;
}

}  // namespace aerolith
