#include "storage/mvcc_store.h"

#include <algorithm>

#include "common/assert.h"
#include "storage/change_watch.h"
#include "storage/history_reader.h"
#include "storage/row_cache.h"
#include "storage/row_load.h"
#include "storage/segments/segment_store.h"
#include "storage/segments/watched_store.h"

namespace aerolith {
namespace {

void raise_to(std::atomic<std::uint64_t>& greatest, Timestamp to) {
    std::uint64_t old = greatest.load();
    while (old < to.value && !greatest.compare_exchange_weak(old, to.value)) {
    }
}

void tell_cache(RowCache& cache, std::span<const RowChange> changes) {
    for (const RowChange& change : changes) {
        char head[VersionHead::kBytes];
        VersionHead{change.commit, change.deleted, change.keeps_keys}.store(head);
        cache.written(change.key, {head, sizeof head}, change.row);
    }
}

}  // namespace

MvccStore::MvccStore(std::unique_ptr<OrderedStore> engine, std::function<void()> sync_log,
                     std::size_t row_cache_bytes)
    : sync_log_(std::move(sync_log)),
      engine_(std::move(engine)),
      rows_(std::make_unique<RowCache>(*engine_, row_cache_bytes)),
      segments_(std::make_unique<SegmentStore>(*engine_)),
      watched_(watch_store(*engine_,
                           [this](const KeySpan& span) {
                               ++rewrites_;
                               forget(span);
                           })),
      watch_(std::make_unique<ChangeWatch>()) {
    engine_->set_hooks({std::bind_front(&MvccStore::is_garbage, this), sync_log_});
}

MvccStore::~MvccStore() = default;

bool MvccStore::is_garbage(Family family, std::string_view key, std::string_view value) {
    const Result<VersionHead> head = read_version_head(value);
    if (!head.ok() || !(family == Family::kHistory || (family == Family::kRows && head->deleted)) ||
        head->timestamp > horizon_of(key))
        return false;
    if (family == Family::kRows) raise_to(collected_of(key), head->timestamp);
    return true;
}

std::atomic<std::uint64_t>& MvccStore::collected_of(std::string_view key) {
    return collected_[index_of_key(key) % collected_.size()];
}

Result<bool> MvccStore::scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                                     const ChangeVisitor& each) {
    // In this order: what is collected from here on the iterator still has.
    const auto rows = engine_->iterate_newer(span.start, span.end, since.value);
    if (collected_of(span.start).load() > since.value) return false;
    RowBuffer older;
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        const VersionHead head = TRY(read_version_head(rows->value()));
        if (head.timestamp <= since) continue;
        std::optional<std::string_view> row;
        if (head.timestamp > at) {
            if (TRY(get(rows->key(), at, older))) row = older.view();
        } else if (!head.deleted) {
            row = rows->value().substr(VersionHead::kBytes);
        }
        if (!each(rows->key(), row)) return false;
    }
    TRY(rows->status());
    return true;
}

void MvccStore::forget(const KeySpan& span) {
    rows_->forget(span);
    segments_->forget(span);
}

std::size_t MvccStore::row_cache_bytes() const {
    return rows_->bytes();
}

Result<bool> MvccStore::get(std::string_view key, Timestamp at, RowBuffer& out) {
    if (!TRY(rows_->get(key, out.bytes()))) return false;
    VersionHead head = TRY(read_version_head(out.bytes()));
    if (head.timestamp <= at) [[likely]] {
        out.set_from_bytes(VersionHead::kBytes);
        return !head.deleted;
    }
    HistoryReader history(*engine_);
    std::string_view row;
    if (!TRY(history.get(key, at, row))) return false;
    out.assign(row);
    return true;
}

Result<MvccStore::Version> MvccStore::latest(std::string_view key, RowBuffer& out) {
    if (!TRY(rows_->get(key, out.bytes()))) return Version{};
    VersionHead head = TRY(read_version_head(out.bytes()));
    if (head.timestamp.value > ahead_above_.load()) sync_log_();
    out.set_from_bytes(VersionHead::kBytes);
    return Version{true, head.deleted, head.timestamp};
}

void MvccStore::await_log() {
    if (ahead_above_.load() == kNotAhead) return;
    sync_log_();
    ahead_above_.store(kNotAhead);
}

Result<bool> MvccStore::keys_kept_since(std::string_view key, Timestamp at) {
    std::string newest;
    if (!TRY(rows_->get(key, newest))) return false;
    VersionHead head = TRY(read_version_head(newest));
    if (head.timestamp <= at) return true;
    if (!head.keeps_keys) return false;
    std::string first(key), end(key);
    append_history_suffix(first, Timestamp{UINT64_MAX});
    append_history_suffix(end, at);
    std::unique_ptr<StoreIterator> between = engine_->iterate(Family::kHistory, first, end);
    for (between->seek(first); between->valid(); between->next()) {
        if (!TRY(read_version_head(between->value())).keeps_keys) return false;
    }
    TRY(between->status());
    return true;
}

Result<std::vector<KeySpan>> MvccStore::divide(const KeySpan& span, std::size_t parts) {
    if (span.start >= span.end) return std::vector<KeySpan>{span};
    std::vector<KeySpan> spans;
    std::string start = span.start;
    for (std::string& cut : TRY(engine_->split_keys(Family::kRows, span.start, span.end, parts))) {
        spans.push_back({std::move(start), cut});
        start = std::move(cut);
    }
    spans.push_back({std::move(start), span.end});
    return spans;
}

void MvccStore::set_horizon(Timestamp horizon) {
    raise_to(horizon_, horizon);
}

void MvccStore::set_index_horizons(std::map<std::uint32_t, Timestamp> horizons) {
    const std::lock_guard lock(horizons_mutex_);
    index_horizons_ = std::move(horizons);
    has_index_horizons_.store(!index_horizons_.empty());
}

Timestamp MvccStore::horizon_of(std::uint32_t index) const {
    const Timestamp general = horizon();
    if (!has_index_horizons_.load()) return general;
    const std::lock_guard lock(horizons_mutex_);
    const auto found = index_horizons_.find(index);
    return found == index_horizons_.end() ? general : found->second;
}

Timestamp MvccStore::horizon_of(std::string_view key) const {
    return key.size() < sizeof(std::uint32_t) ? horizon()
                                              : horizon_of(load_big<std::uint32_t>(key.data()));
}

Status MvccStore::collect_history() {
    garbage_.store(0, std::memory_order_relaxed);
    return engine_->compact(Family::kHistory, {}, {}, nullptr);
}

Status MvccStore::collect_garbage(std::string_view prefix, std::atomic<bool>* cancelled) {
    std::string end = prefix_end(prefix);
    TRY(engine_->compact(Family::kHistory, prefix, end, cancelled));
    if (prefix.empty()) garbage_.store(0, std::memory_order_relaxed);
    return engine_->compact(Family::kRows, prefix, end, cancelled);
}

ApplyBatch::ApplyBatch(MvccStore& store, bool several)
    : store_(store), batch_(store.engine_->new_batch()), several_(several) {}

ApplyBatch::~ApplyBatch() = default;

void ApplyBatch::load_from(std::size_t bytes) {
    DEBUG_ASSERT(!several_);
    if (bytes > 0) new_rows_ = std::make_unique<RowLoad>(*store_.engine_, bytes);
}

Status ApplyBatch::write(WriteEffect effect, std::string_view key, std::string_view row,
                         Timestamp commit) {
    if (effect == WriteEffect::kInsertPacked) [[unlikely]]
        return write_packed({TRY(RowPacking::decode(key)), row}, commit);
    store_.watch_->note_row(key, commit);
    if (effect != WriteEffect::kInsertNew) {
        TRY(supersede(key, commit));
    } else if (new_rows_ && new_rows_->add(key, row, commit)) {
        return {};
    }
    VersionHead head{commit, effect == WriteEffect::kDelete || effect == WriteEffect::kMove,
                     effect == WriteEffect::kReplaceKeepingKeys};
    moved_ += head.deleted;
    changes_.push_back({key, row, commit, head.deleted, head.keeps_keys});
    if (several_)
        pending_[key] = {head, row};
    else
        put(Family::kRows, key, {head, row});
    return {};
}

Status ApplyBatch::write_packed(const PackedRows& rows, Timestamp commit) {
    if (new_rows_ && new_rows_->add(rows, commit)) {
        store_.watch_->note_row(rows.packing.encode().substr(0, sizeof(std::uint32_t)), commit);
        return {};
    }
    Status status;
    rows.packing.read(rows.numbers, [&](std::string_view key, std::string_view row) {
        return (status = write(WriteEffect::kInsertNew, arena_.copy(key), arena_.copy(row), commit))
            .ok();
    });
    return status;
}

Status ApplyBatch::supersede(std::string_view key, Timestamp commit) {
    if (several_) {
        auto found = pending_.find(key);
        if (found != pending_.end()) {
            if (!found->second.head.deleted) move_to_history(key, found->second, commit);
            return {};
        }
    }
    if (!TRY(store_.rows_->get(key, old_value_, Caching::kSpare))) return {};
    VersionHead head = TRY(read_version_head(old_value_));
    // The same transaction, of which a crash has left a part behind.
    if (head.timestamp == commit) return {};
    if (!head.deleted) {
        std::string_view row = std::string_view(old_value_).substr(VersionHead::kBytes);
        move_to_history(key, {head, several_ ? arena_.copy(row) : row}, commit);
    }
    return {};
}

void ApplyBatch::move_to_history(std::string_view key, const Version& old, Timestamp superseded) {
    ++moved_;
    history_key_.assign(key);
    append_history_suffix(history_key_, old.head.timestamp);
    const Version version{{superseded, false, old.head.keeps_keys}, old.row};
    if (several_)
        superseded_.emplace_back(arena_.copy(history_key_), version);
    else
        put(Family::kHistory, history_key_, version);
}

void ApplyBatch::put(Family family, std::string_view key, const Version& version) {
    char head[VersionHead::kBytes];
    version.head.store(head);
    batch_->put(family, key, {head, sizeof head}, version.row);
}

/// All that came before is durable first: replayed, it would be laid over these.
Status ApplyBatch::load_new_rows() {
    if (store_.sync_log_) store_.sync_log_();
    TRY(store_.engine_->flush());
    const std::vector<RowLoad::Piece> loaded = TRY(new_rows_->load());
    // To tell the cache of a row costs about as much as to read so much of it again.
    constexpr std::size_t kBytesPerTelling = 128;
    const bool keeps_cache = new_rows_->count() * kBytesPerTelling < store_.rows_->bytes();
    for (const RowLoad::Piece& piece : loaded) {
        const KeySpan span = piece.span();
        if (keeps_cache && store_.rows_->may_have_index_of(span.start))
            piece.for_each(arena_, [&](auto rows) { tell_cache(*store_.rows_, rows); });
        else
            store_.rows_->forget(span);
        if (store_.segments_->watches(span))
            piece.for_each(arena_, [&](auto rows) { store_.segments_->note(rows); });
    }
    return {};
}

void ApplyBatch::put_gathered() {
    if (const auto not_loaded = std::move(new_rows_))
        for (const RowLoad::Piece& piece : not_loaded->pieces())
            piece.for_each(arena_, [&](std::span<const RowChange> rows) {
                for (const RowChange& change : rows)
                    put(Family::kRows, change.key, {{change.commit, false, false}, change.row});
                changes_.insert(changes_.end(), rows.begin(), rows.end());
            });
    std::vector<std::pair<std::string_view, Version>> rows(pending_.begin(), pending_.end());
    auto by_key = [](const auto& entry) { return entry.first; };
    std::ranges::sort(rows, {}, by_key);
    std::ranges::sort(superseded_, {}, by_key);
    for (const auto& [key, version] : rows) put(Family::kRows, key, version);
    for (const auto& [key, version] : superseded_) put(Family::kHistory, key, version);
    pending_.clear();
    superseded_.clear();
}

void ApplyBatch::put_watched_state(std::string_view name, std::string_view value, Timestamp after) {
    store_.watch_->note_state(name, value, after);
    put_state(name, value);
}

Result<bool> ApplyBatch::get_state(std::string_view name, std::string& value) const {
    return store_.get_state(name, value);
}

void ApplyBatch::drop_prefix(std::string_view prefix) {
    erase_span(KeySpan::of_prefix(prefix));
}

void ApplyBatch::drop_span(const KeySpan& span) {
    ++store_.rewrites_;
    erase_span(span);
}

void ApplyBatch::erase_span(const KeySpan& span) {
    if (several_) {
        // The other versions stay pending: a later transaction of the batch may supersede them.
        const auto is_erased = [&](const auto& entry) { return span.contains(entry.first); };
        boost::unordered::erase_if(pending_, is_erased);
        std::erase_if(superseded_, is_erased);
    } else {
        put_gathered();
    }
    batch_->erase_range(Family::kRows, span.start, span.end);
    batch_->erase_range(Family::kHistory, span.start, span.end);
    dropped_.push_back(span);
}

Status ApplyBatch::commit() {
    // Where that fails they are written as all others are, which tells what is wrong with the disk.
    if (new_rows_ && new_rows_->close()) (void)load_new_rows();
    put_gathered();
    TRY(store_.engine_->write(*batch_));
    store_.segments_->note(changes_);
    // Until then snapshots want the versions that the cache still has.
    store_.await_log();
    tell_cache(*store_.rows_, changes_);
    for (const KeySpan& span : dropped_) store_.forget(span);
    changes_.clear();
    dropped_.clear();
    batch_ = store_.engine_->new_batch();
    store_.garbage_.fetch_add(std::exchange(moved_, 0), std::memory_order_relaxed);
    return {};
}

}  // namespace aerolith
