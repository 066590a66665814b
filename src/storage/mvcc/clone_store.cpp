#include "storage/mvcc/clone_store.h"

#include <algorithm>
#include <thread>

#include "common/unmetered.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/clone_iterator.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/span_divider.h"

namespace aerolith {
namespace {

bool has_row_versions(Family family) {
    return family == Family::kRows || family == Family::kHistory;
}

/// Replaces an empty upper bound by one above all keys.
KeySpan bounded_span(std::string_view lower, std::string_view upper) {
    return {std::string(lower), upper.empty() ? std::string(16, '\xff') : std::string(upper)};
}

/// The rows of a hidden index must not change: their writers no longer see the versions that they replace.
class LoadWithoutHidden final : public StoreLoad {
  public:
    LoadWithoutHidden(std::unique_ptr<StoreLoad> load, const ShareMap& map)
        : load_(std::move(load)), map_(map) {}
    Status put(Family family, std::string_view key, std::string_view value,
               std::string_view more) override {
        return map_.is_hidden(index_of_key(key)) ? Status() : load_->put(family, key, value, more);
    }
    Status finish() override { return load_->finish(); }

  private:
    const std::unique_ptr<StoreLoad> load_;
    const ShareMap& map_;
};

}  // namespace

class CloneStore::Batch final : public StoreBatch {
  public:
    Batch(std::unique_ptr<StoreBatch> batch, const ShareMap& map)
        : writes(std::move(batch)), map_(map) {}

    void put(Family family, std::string_view key, std::string_view value,
             std::string_view more) override {
        if (!is_hidden(family, key)) writes->put(family, key, value, more);
    }
    void erase(Family family, std::string_view key) override {
        if (!is_hidden(family, key)) writes->erase(family, key);
    }
    void erase_range(Family family, std::string_view start, std::string_view end) override {
        if (!has_row_versions(family) || start >= end)
            return writes->erase_range(family, start, end);
        for (KeySpan& part : map_.visible_parts({std::string(start), std::string(end)})) {
            writes->erase_range(family, part.start, part.end);
            erased.emplace_back(family, std::move(part));
        }
    }
    void clear() override {
        writes->clear();
        erased.clear();
        shared.clear();
        hidden.clear();
    }

    /// Returns whether any index still reads the shared span `keys` after this batch.
    bool keeps(const KeySpan& keys) const {
        if (map_.is_hidden(index_of_key(keys.start)))
            return std::ranges::any_of(map_.dependents_of(keys),
                                       [this](const KeySpan& each) { return keeps(each); });
        return std::ranges::none_of(erased, [&](const auto& each) {
            return each.first == Family::kRows && each.second.start <= keys.start &&
                   keys.end <= each.second.end;
        });
    }

    const std::unique_ptr<StoreBatch> writes;
    std::vector<std::pair<Family, KeySpan>> erased;
    std::vector<StoredShare> shared;
    std::vector<std::uint32_t> hidden;

  private:
    bool is_hidden(Family family, std::string_view key) const {
        const std::uint32_t index = index_of_key(key);
        return map_.may_affect_reads(index) && has_row_versions(family) && map_.is_hidden(index);
    }

    const ShareMap& map_;
};

CloneStore::CloneStore(std::unique_ptr<OrderedStore> engine, const GcHorizon& horizon)
    : horizon_(horizon), engine_(std::move(engine)) {
    loaded_ = map_.load(*engine_);
}

// The engine's compactions run until it is destroyed.
CloneStore::~CloneStore() {
    const std::lock_guard lock(closing_mutex_);
    is_closing_ = true;
}

// --- Reads

auto CloneStore::read_consistently(const auto& read) {
    for (;;) {
        const std::uint64_t version = version_.load();
        if (version % 2 == 1) {
            const std::lock_guard wait(change_mutex_);
            continue;
        }
        auto result = read();
        if (version_.load() == version) return result;
    }
}

std::vector<ShareChain> CloneStore::chains_of(const KeySpan& span) const {
    std::vector<ShareChain> chains;
    map_.add_chains(span, chains);
    return chains;
}

bool CloneStore::is_lost(std::string_view key) const {
    return map_.has_lost() && chains_of(KeySpan::of_key(key)).front().is_lost;
}

bool CloneStore::has_lost(const KeySpan& span) const {
    const auto has_lost_chain = [this](const KeySpan& part) {
        return std::ranges::any_of(chains_of(part), &ShareChain::is_lost);
    };
    return map_.has_lost() && std::ranges::any_of(map_.visible_parts(span), has_lost_chain);
}

Result<bool> CloneStore::get(Family family, std::string_view key, std::string& value) {
    if (!loaded_.ok()) [[unlikely]]
        return loaded_.error().clone();
    if (!map_.may_affect_reads(index_of_key(key)) || !has_row_versions(family)) [[likely]]
        return engine_->get(family, key, value);
    return read_consistently([&]() -> Result<bool> {
        if (map_.is_hidden(index_of_key(key))) return false;
        if (TRY(engine_->get(family, key, value))) return true;
        if (family != Family::kRows) return false;
        return read_shared_row(*engine_, chains_of(KeySpan::of_key(key)).front(), key, value);
    });
}

void CloneStore::get_sorted(Family family, std::span<const std::string_view> keys,
                            const FoundValue& found) {
    const auto is_affected = [&](std::string_view key) {
        return map_.may_affect_reads(index_of_key(key));
    };
    if (loaded_.ok() && std::ranges::none_of(keys, is_affected))
        engine_->get_sorted(family, keys, found);
}

std::unique_ptr<StoreIterator> CloneStore::iterate(Family family, std::string_view lower,
                                                   std::string_view upper, Caching caching) {
    if (!has_row_versions(family) || !map_.may_affect_reads(lower, upper)) [[likely]]
        return engine_->iterate(family, lower, upper, caching);
    // Such an iterator looks up the versions of known rows. Its cost must not grow with the hidden indexes.
    if (family == Family::kHistory && lower.empty() && upper.empty())
        return engine_->iterate(family, lower, upper, caching);
    const KeySpan span = bounded_span(lower, upper);
    return read_consistently([&]() -> std::unique_ptr<StoreIterator> {
        std::vector<ShareChain> chains;
        for (KeySpan& part : map_.visible_parts(span)) {
            // The history of a clone is its own.
            if (family == Family::kRows)
                map_.add_chains(part, chains);
            else
                chains.push_back({std::move(part)});
        }
        if (chains.size() == 1 && chains[0].sources.empty() && !chains[0].is_lost &&
            chains[0].keys.start == span.start && chains[0].keys.end == span.end)
            return engine_->iterate(family, lower, upper, caching);
        return std::make_unique<CloneIterator>(*engine_, family, std::move(chains), caching);
    });
}

std::unique_ptr<StoreIterator> CloneStore::iterate_newer(std::string_view lower,
                                                         std::string_view upper,
                                                         std::uint64_t stamp) {
    if (!map_.may_affect_reads(lower, upper)) return engine_->iterate_newer(lower, upper, stamp);
    const auto is_newer = [&](const StoredShare& share) { return share.commit.value > stamp; };
    auto own = read_consistently([&]() -> std::unique_ptr<StoreIterator> {
        if (map_.is_hidden(index_of_key(lower)) ||
            std::ranges::any_of(map_.overlapping(bounded_span(lower, upper)), is_newer))
            return nullptr;
        return engine_->iterate_newer(lower, upper, stamp);
    });
    return own ? std::move(own) : iterate(Family::kRows, lower, upper, Caching::kNoFill);
}

// --- Sizes

// The source's present size only apportions the estimate, so that its growth does not count for the clone.
std::uint64_t CloneStore::bytes_of_part(const StoredShare& share, const KeySpan& part) {
    if (share.is_lost() || (part.start == share.keys.start && part.end == share.keys.end))
        return share.bytes;
    const auto whole = static_cast<double>(logical_bytes(share.source_keys()));
    const auto bytes = static_cast<double>(logical_bytes(span_in_index(part, share.source)));
    const double fraction = whole == 0 ? 0 : std::min(1.0, bytes / whole);
    return static_cast<std::uint64_t>(fraction * static_cast<double>(share.bytes));
}

std::uint64_t CloneStore::logical_bytes(const KeySpan& span) {
    std::uint64_t bytes = engine_->approximate_bytes(Family::kRows, span.start, span.end);
    for (const StoredShare& share : map_.overlapping(span))
        bytes += bytes_of_part(share, *common_keys(share.keys, span));
    return bytes;
}

std::uint64_t CloneStore::own_bytes(const KeySpan& span) {
    std::uint64_t bytes = 0;
    for (const KeySpan& part : map_.visible_parts(span))
        bytes += engine_->approximate_bytes(Family::kRows, part.start, part.end);
    return bytes;
}

std::uint64_t CloneStore::approximate_bytes(Family family, std::string_view lower,
                                            std::string_view upper) {
    if (!has_row_versions(family) || !map_.may_affect_reads(lower, upper))
        return engine_->approximate_bytes(family, lower, upper);
    std::uint64_t bytes = 0;
    for (const KeySpan& part : map_.visible_parts({std::string(lower), std::string(upper)}))
        bytes += family == Family::kRows ? logical_bytes(part)
                                         : engine_->approximate_bytes(family, part.start, part.end);
    return bytes;
}

Result<std::vector<std::string>> CloneStore::split_keys(Family family, std::string_view lower,
                                                        std::string_view upper, std::size_t parts) {
    const KeySpan span = bounded_span(lower, upper);
    const std::vector<StoredShare> shares =
        family == Family::kRows ? map_.overlapping(span, 2) : std::vector<StoredShare>();
    if (shares.empty()) return engine_->split_keys(family, lower, upper, parts);
    const StoredShare& share = shares.front();
    if (share.is_lost() || span.start < share.keys.start || span.end > share.keys.end ||
        2 * own_bytes(span) > bytes_of_part(share, span)) {
        const auto keys = iterate(family, lower, upper);
        const auto measure = std::bind_front(&CloneStore::approximate_bytes, this, family);
        return SpanDivider(*keys, lower, upper, measure).divide(parts);
    }
    const KeySpan source = span_in_index(span, share.source);
    std::vector<std::string> cuts = TRY(split_keys(family, source.start, source.end, parts));
    for (std::string& cut : cuts) set_index_id(cut, index_of_key(lower));
    return cuts;
}

// --- Writes

std::unique_ptr<StoreBatch> CloneStore::new_batch() {
    return std::make_unique<Batch>(engine_->new_batch(), map_);
}

StoreStaging CloneStore::new_staging() {
    StoreStaging staging = engine_->new_staging();
    staging.load = std::make_unique<LoadWithoutHidden>(std::move(staging.load), map_);
    return staging;
}

void CloneStore::share(StoreBatch& batch, const SharedSpan& span, Timestamp commit) {
    static_cast<Batch&>(batch).shared.push_back({span, commit});
}

void CloneStore::hide(StoreBatch& batch, std::uint32_t index) {
    static_cast<Batch&>(batch).hidden.push_back(index);
}

Status CloneStore::write(StoreBatch& given) {
    auto& batch = static_cast<Batch&>(given);
    StoreBatch& writes = *batch.writes;
    bool changes_shares = !batch.shared.empty() || !batch.hidden.empty();
    if (!changes_shares && batch.erased.empty()) [[likely]]
        return engine_->write(writes);
    const Unmetered unmetered;
    const std::lock_guard lock(change_mutex_);
    for (const auto& [family, span] : batch.erased) {
        for (KeySpan& keys : map_.dependents_of(span))
            if (batch.keeps(keys))
                while (keys.start < keys.end) TRY(unshare_chunk(keys));
        changes_shares |= family == Family::kRows && !map_.overlapping(span, 1).empty();
    }
    if (!changes_shares) return engine_->write(writes);
    return change(writes, [&] {
        for (const auto& [family, span] : batch.erased)
            if (family == Family::kRows) cut(span, writes);
        for (const std::uint32_t index : batch.hidden) map_.set_hidden(index, true, writes);
        for (StoredShare share : batch.shared) {
            cut(share.keys, writes);
            if (!share.is_lost()) share.bytes = logical_bytes(share.source_keys());
            map_.add(share, writes);
        }
        // A compaction records the horizon and then looks for shares, so one of the two notices the other.
        const IndexHorizons collected = horizon_.recorded();
        for (StoredShare share : batch.shared) {
            if (share.is_lost()) continue;
            if (collected.of(share.source) > share.at || map_.is_hidden(share.source)) {
                cut(share.keys, writes);
                share.source = 0;
                map_.add(share, writes);
                continue;
            }
            const std::lock_guard noting(unflushed_mutex_);
            Timestamp& oldest = unflushed_reads_.try_emplace(version_ + 1, share.at).first->second;
            oldest = std::min(oldest, share.at);
        }
    });
}

Status CloneStore::change(StoreBatch& batch, const std::function<void()>& edit) {
    ++version_;
    edit();
    while (const std::optional<std::uint32_t> index = map_.find_unused_hidden()) {
        const KeySpan keys = whole_index(*index);
        for (const Family family : {Family::kRows, Family::kHistory})
            batch.erase_range(family, keys.start, keys.end);
        cut(keys, batch);
        map_.set_hidden(*index, false, batch);
    }
    Status written = engine_->write(batch);
    if (!written.ok()) ASSERT(map_.load(*engine_).ok());
    ++version_;
    return written;
}

void CloneStore::cut(const KeySpan& span, StoreBatch& batch) {
    for (const StoredShare& share : map_.overlapping(span)) {
        {
            const std::lock_guard lock(unflushed_mutex_);
            for (const std::uint32_t index : {share.source, index_of_key(share.keys.start)})
                unflushed_cuts_[index] = version_ + 1;
        }
        map_.remove(share, batch);
        for (const KeySpan& rest :
             {KeySpan{share.keys.start, span.start}, KeySpan{span.end, share.keys.end}}) {
            if (rest.start >= rest.end) continue;
            map_.add({{rest, share.source, share.at}, share.commit, bytes_of_part(share, rest)},
                     batch);
        }
    }
}

// Changes nothing that a reader can see, so it needs no log entry.
Status CloneStore::unshare_chunk(KeySpan& span) {
    constexpr std::size_t kChunkBytes = 256u << 10;
    ShareChain chain = std::move(chains_of(span).front());
    KeySpan chunk = chain.keys;
    const Timestamp commit = chain.commit;
    const bool is_lost = chain.is_lost, is_shared = !chain.sources.empty();
    const auto batch = engine_->new_batch();
    if (is_shared && !is_lost) {
        CloneIterator rows(*engine_, Family::kRows, {std::move(chain)}, Caching::kNoFill);
        std::size_t bytes = 0;
        for (rows.seek(chunk.start); rows.valid() && bytes < kChunkBytes; rows.next()) {
            bytes += rows.key().size() + rows.stamped_value().value.size();
            if (rows.is_shared()) batch->put(Family::kRows, rows.key(), rows.value());
        }
        TRY(rows.status());
        if (rows.valid()) chunk.end = rows.key();
    }
    if (is_shared)
        TRY(change(*batch, [&] {
            cut(chunk, *batch);
            if (is_lost) map_.add({{chunk, 0, {}}, commit}, *batch);
        }));
    span.start = std::move(chunk.end);
    return {};
}

// --- Garbage collection

void CloneStore::set_hooks(StoreHooks hooks) {
    if (hooks.is_garbage)
        hooks.is_garbage = [this, has_expired = std::move(hooks.is_garbage)](
                               Family family, std::string_view key, std::string_view value) {
            if (!has_expired(family, key, value) || !loaded_.ok()) return false;
            const std::uint32_t index = index_of_key(key);
            if (!map_.may_be_involved(index)) return true;
            const std::uint64_t version = version_.load();
            if (const Result<bool> needed = is_needed(family, key, value); !needed.ok() || *needed)
                return false;
            // A removal is durable at once, whereas a crash can bring a share back.
            const std::lock_guard lock(unflushed_mutex_);
            return !unflushed_cuts_.contains(index) && version % 2 == 0 && version == version_;
        };
    engine_->set_hooks(std::move(hooks));
}

Result<bool> CloneStore::is_needed(Family family, std::string_view key, std::string_view value) {
    const std::uint32_t index = index_of_key(key);
    const VersionHead head = TRY(read_version_head(value));
    if (family == Family::kHistory) {
        if (head.deleted) return false;  // a forwarding entry
        const Timestamp begin{~load_big<std::uint64_t>(&key[key.size() - sizeof(std::uint64_t)])};
        return map_.next_read_of(index, begin).value_or(head.timestamp) < head.timestamp;
    }
    const std::shared_lock lock(closing_mutex_);
    if (is_closing_) return true;
    // A tombstone hides a shared row, and leads the readers of its clones to the history.
    std::string row;
    if (TRY(read_shared_row(*engine_, chains_of(KeySpan::of_key(key)).front(), key, row)))
        return true;
    if (map_.next_read_of(index, {}).value_or(head.timestamp) >= head.timestamp) return false;
    const auto history = engine_->iterate(Family::kHistory, key, prefix_end(key), Caching::kNoFill);
    for (history->seek(key); history->valid(); history->next())
        if (TRY(is_needed(Family::kHistory, history->key(), history->value()))) return true;
    TRY(history->status());
    return false;
}

bool CloneStore::has_unflushed_changes() const {
    const std::lock_guard lock(unflushed_mutex_);
    return !unflushed_cuts_.empty() || !unflushed_reads_.empty();
}

Timestamp CloneStore::oldest_unflushed_read() const {
    Timestamp oldest{UINT64_MAX};
    const std::lock_guard lock(unflushed_mutex_);
    for (const auto& [version, at] : unflushed_reads_) oldest = std::min(oldest, at);
    return oldest;
}

Status CloneStore::flush() {
    const std::uint64_t flushed = version_.load();
    TRY(engine_->flush());
    const std::unique_lock unchanged(change_mutex_, std::try_to_lock);
    const std::lock_guard lock(unflushed_mutex_);
    std::erase_if(unflushed_cuts_, [&](const auto& each) { return each.second <= flushed; });
    std::erase_if(unflushed_reads_, [&](const auto& each) { return each.first <= flushed; });
    if (unchanged && unflushed_cuts_.empty()) map_.clear_flags_if_empty();
    return {};
}

Status CloneStore::allow_compactions(bool allows) {
    has_disk_space_ = allows;
    return engine_->allow_compactions(allows);
}

// The files are gone at once. After a crash, no share may exist or be applied that has relied on them.
Status CloneStore::drop_files(Family family, std::string_view lower, std::string_view upper) {
    constexpr std::uint64_t kBytesWorthFlush = 1u << 20;
    std::unique_lock lock(unflushed_mutex_);
    const bool was_shared = unflushed_cuts_.contains(index_of_key(lower));
    lock.unlock();
    if (was_shared || (has_several_logs_ && has_disk_space_)) {
        if (engine_->approximate_bytes(family, lower, upper) < kBytesWorthFlush) return {};
        TRY(flush());
    }
    return engine_->drop_files(family, lower, upper);
}

// --- Ending shares in the background

bool CloneStore::has_diverged(const StoredShare& share) {
    constexpr std::uint64_t kFewBytes = 4u << 10;
    constexpr std::size_t kMaxSources = 8;
    const auto is_long = [](const ShareChain& chain) { return chain.sources.size() > kMaxSources; };
    if (share.bytes < kFewBytes || std::ranges::any_of(chains_of(share.keys), is_long)) return true;
    // Scans of the clone step over the rows that the source has gained.
    const KeySpan source = share.source_keys();
    if (logical_bytes(source) > 3 * share.bytes + (1u << 20)) return true;
    const KeySpan& keys = share.keys;
    const std::uint64_t changed =
        engine_->approximate_bytes(Family::kRows, keys.start, keys.end) +
        engine_->approximate_bytes(Family::kHistory, keys.start, keys.end);
    // The copy frees the source's rows if nothing else needs them.
    const bool is_last = map_.is_hidden(share.source) && map_.dependents_of(source).size() == 1;
    return changed > (is_last ? share.bytes / 8 : share.bytes / 4 * 3);
}

Status CloneStore::bypass_empty_source(const StoredShare& share) {
    const KeySpan source = share.source_keys();
    const std::vector<StoredShare> next = map_.overlapping(source, 1);
    if (next.empty() || next[0].is_lost() || next[0].commit > share.at ||
        next[0].keys.start > source.start || next[0].keys.end < source.end)
        return {};
    const auto rows = engine_->iterate(Family::kRows, source.start, source.end, Caching::kNoFill);
    rows->seek(source.start);
    if (rows->valid() || !rows->status().ok()) return rows->status();
    const auto batch = engine_->new_batch();
    return change(*batch, [&] {
        cut(share.keys, *batch);
        map_.add({{share.keys, next[0].source, next[0].at}, share.commit, share.bytes}, *batch);
    });
}

Result<KeySpan> CloneStore::check_first_share(KeySpan& span, bool ends_any) {
    std::unique_lock lock(change_mutex_);
    std::vector<StoredShare> first = map_.overlapping(span, 1);
    span.start = first.empty() ? span.end : first[0].keys.end;
    if (first.empty() || first[0].is_lost()) return KeySpan();
    TRY(bypass_empty_source(first[0]));
    first = map_.overlapping(first[0].keys, 1);
    lock.unlock();
    return !first.empty() && (ends_any || has_diverged(first[0])) ? first[0].keys : KeySpan();
}

Status CloneStore::unshare_diverged(std::mutex& writers, std::size_t max_shares,
                                    std::size_t max_chunks) {
    while (has_disk_space_) {
        if (unsharing_.start < unsharing_.end) {
            if (max_chunks-- == 0) break;
            std::this_thread::yield();  // std::mutex is not fair
            const std::scoped_lock lock(writers, change_mutex_);
            TRY(unshare_chunk(unsharing_));
            continue;
        }
        if (max_shares-- == 0) break;
        KeySpan rest = bounded_span(next_checked_, {});
        unsharing_ = TRY(check_first_share(rest, false));
        next_checked_ = rest.start < rest.end ? rest.start : "";
        if (next_checked_.empty()) break;
    }
    return {};
}

Status CloneStore::unshare(std::mutex& writers, KeySpan span, bool all,
                           const std::atomic<bool>* cancelled) {
    span = bounded_span(span.start, span.end);
    for (KeySpan keys; has_disk_space_ && !(cancelled && *cancelled);) {
        if (keys.start < keys.end) {
            std::this_thread::yield();
            const std::scoped_lock lock(writers, change_mutex_);
            TRY(unshare_chunk(keys));
        } else if (span.start < span.end) {
            keys = TRY(check_first_share(span, all));
        } else {
            break;
        }
    }
    return {};
}

}  // namespace aerolith
