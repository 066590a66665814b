#include "storage/mvcc/share_map.h"

#include <algorithm>
#include <mutex>

#include "storage/cache/index_summary.h"

namespace aerolith {
namespace {

constexpr std::size_t kShareRecordPrefixBytes = 16;

std::string share_record_key(std::string_view name) {
    return std::string(kShareRecordPrefixBytes, '\xff').append(name);
}

std::string hidden_record_key(std::uint32_t index) {
    return share_record_key(with_big_endian("\xff", index));
}

/// Returns the lowest index that can have keys from `key` on.
std::uint32_t first_index_from(std::string key) {
    key.resize(sizeof(std::uint32_t));
    return index_of_key(key);
}

}  // namespace

KeySpan span_in_index(const KeySpan& span, std::uint32_t index) {
    constexpr std::size_t kIdBytes = sizeof index;
    KeySpan moved = whole_index(index);
    if (span.end.compare(0, kIdBytes, span.start, 0, kIdBytes) == 0)
        moved.end = moved.start + span.end.substr(kIdBytes);
    moved.start.append(span.start, kIdBytes);
    return moved;
}

std::string SharedSpan::encode() const {
    return ByteWriter().put(source).put(at.value).put(std::string_view(keys.end)).take();
}

Result<SharedSpan> SharedSpan::decode(std::string_view key, std::string_view row) {
    ByteReader reader(row);
    SharedSpan span;
    span.source = TRY(reader.get<std::uint32_t>());
    span.at.value = TRY(reader.get<std::uint64_t>());
    span.keys = {std::string(key), std::string(TRY(reader.get_string()))};
    if (key.size() < sizeof span.source || span.keys.end <= key ||
        span.keys.end > index_span_of(key).end || span.source == index_of_key(key))
        return Error(SqlState::kDataCorrupted, "stored key range of a clone is corrupt");
    return span;
}

std::optional<KeySpan> common_keys(const KeySpan& one, const KeySpan& other) {
    KeySpan common{std::max(one.start, other.start), std::min(one.end, other.end)};
    if (common.start >= common.end) return std::nullopt;
    return common;
}

Status ShareMap::load(OrderedStore& store) {
    std::vector<StoredShare> shares;
    std::set<std::uint32_t> hidden;
    const auto records = store.iterate(Family::kIntents, share_record_key({}), {});
    for (records->seek(share_record_key({})); records->valid(); records->next()) {
        const std::string_view name = records->key().substr(kShareRecordPrefixBytes);
        ByteReader reader(records->value());
        if (reader.at_end()) {
            hidden.insert(index_of_key(name.substr(1)));
            continue;
        }
        const Timestamp commit{TRY(reader.get<std::uint64_t>())};
        const auto bytes = TRY(reader.get<std::uint64_t>());
        shares.push_back({TRY(SharedSpan::decode(name, reader.rest())), commit, bytes});
    }
    TRY(records->status());
    const std::lock_guard lock(mutex_);
    shares_.clear();
    by_source_.clear();
    lost_ = 0;
    for (const StoredShare& share : shares) insert(share);
    hidden_ = std::move(hidden);
    for (const std::uint32_t index : hidden_) set_flag(index, kAffectsReads);
    return {};
}

bool ShareMap::may_affect_reads(std::string_view lower, std::string_view upper) const {
    if (!has_flags_.load()) return false;
    constexpr std::size_t kIdBytes = sizeof(std::uint32_t);
    if (lower.size() < kIdBytes || upper.size() < kIdBytes) return true;
    const std::uint32_t index = index_of_key(lower);
    const std::uint32_t last = index_of_key(upper) - (upper.size() == kIdBytes ? 1 : 0);
    return last != index || may_affect_reads(index);
}

bool ShareMap::is_hidden(std::uint32_t index) const {
    if (!may_affect_reads(index)) return false;
    const std::shared_lock lock(mutex_);
    return hidden_.contains(index);
}

std::set<std::uint32_t> ShareMap::hidden() const {
    const std::shared_lock lock(mutex_);
    return hidden_;
}

std::vector<KeySpan> ShareMap::visible_parts(KeySpan span) const {
    std::vector<KeySpan> parts;
    const std::shared_lock lock(mutex_);
    for (auto index = hidden_.lower_bound(first_index_from(span.start)); index != hidden_.end();
         ++index) {
        KeySpan keys = whole_index(*index);
        if (keys.start >= span.end) break;
        if (span.start < keys.start) parts.push_back({span.start, std::move(keys.start)});
        span.start = std::move(keys.end);
    }
    if (span.start < span.end) parts.push_back(std::move(span));
    return parts;
}

ShareMap::Shares::const_iterator ShareMap::first_ending_after(std::string_view key) const {
    const auto next = shares_.upper_bound(key);
    return next != shares_.begin() && key < std::prev(next)->second.keys.end ? std::prev(next)
                                                                             : next;
}

void ShareMap::add_chains(const KeySpan& span, std::vector<ShareChain>& chains) const {
    const std::shared_lock lock(mutex_);
    expand({span}, span, chains);
}

bool ShareMap::may_share(const KeySpan& span) const {
    constexpr std::size_t kMaxSources = 64;
    std::vector<ShareChain> chains;
    add_chains(span, chains);
    return std::ranges::all_of(
        chains, [](const ShareChain& chain) { return chain.sources.size() < kMaxSources; });
}

void ShareMap::expand(const ShareChain& chain, const KeySpan& span,
                      std::vector<ShareChain>& out) const {
    const auto part = [&](const KeySpan& keys) {
        return ShareChain{
            chain.sources.empty() ? keys : span_in_index(keys, index_of_key(chain.keys.start)),
            chain.sources, chain.commit};
    };
    std::string position = span.start;
    for (auto next = first_ending_after(position); next != shares_.end(); ++next) {
        const StoredShare& share = next->second;
        const std::optional<KeySpan> keys = common_keys(share.keys, span);
        if (!keys) break;
        if (!chain.sources.empty() && share.commit > chain.sources.back().at) continue;
        if (position < keys->start) out.push_back(part({position, keys->start}));
        position = keys->end;
        ShareChain longer = part(*keys);
        if (share.is_lost()) {
            longer.is_lost = true;
            out.push_back(std::move(longer));
            continue;
        }
        if (longer.sources.empty()) longer.commit = share.commit;
        longer.sources.push_back({share.source, share.at});
        expand(longer, span_in_index(*keys, share.source), out);
    }
    if (position < span.end) out.push_back(part({position, span.end}));
}

std::vector<StoredShare> ShareMap::overlapping(const KeySpan& span, std::size_t limit) const {
    std::vector<StoredShare> found;
    const std::shared_lock lock(mutex_);
    for (auto next = first_ending_after(span.start);
         next != shares_.end() && next->first < span.end && found.size() < limit; ++next)
        found.push_back(next->second);
    return found;
}

std::vector<KeySpan> ShareMap::dependents_of(const KeySpan& span) const {
    std::vector<KeySpan> found;
    const std::shared_lock lock(mutex_);
    for (auto next = by_source_.lower_bound({first_index_from(span.start), {}, {}});
         next != by_source_.end(); ++next) {
        const auto& [source, at, start] = *next;
        if (whole_index(source).start >= span.end) break;
        if (const auto keys = common_keys(shares_.at(start).source_keys(), span))
            found.push_back(span_in_index(*keys, index_of_key(start)));
    }
    return found;
}

std::optional<Timestamp> ShareMap::next_read_of(std::uint32_t source, Timestamp from) const {
    const std::shared_lock lock(mutex_);
    const auto next = by_source_.lower_bound({source, from, {}});
    if (next == by_source_.end() || std::get<0>(*next) != source) return std::nullopt;
    return std::get<1>(*next);
}

std::uint64_t ShareMap::digest_of(std::uint32_t index) const {
    if (!may_be_involved(index)) return 0;
    std::uint64_t digest = 0;
    const auto add = [&](const StoredShare& share) {
        digest += std::hash<std::string>()(share.keys.start + share.encode());
    };
    std::ranges::for_each(overlapping(whole_index(index)), add);
    const std::shared_lock lock(mutex_);
    for (auto next = by_source_.lower_bound({index, {}, {}});
         next != by_source_.end() && std::get<0>(*next) == index; ++next)
        add(shares_.at(std::get<2>(*next)));
    return digest;
}

std::optional<std::uint32_t> ShareMap::find_unused_hidden() const {
    const std::shared_lock lock(mutex_);
    for (const std::uint32_t index : hidden_) {
        const auto next = by_source_.lower_bound({index, {}, {}});
        if (next == by_source_.end() || std::get<0>(*next) != index) return index;
    }
    return std::nullopt;
}

void ShareMap::set_flag(std::uint32_t index, std::uint8_t flag) {
    flags_[index % flags_.size()] |= flag;
    has_flags_ = true;
}

void ShareMap::insert(const StoredShare& share) {
    shares_.emplace(share.keys.start, share);
    set_flag(index_of_key(share.keys.start), kAffectsReads);
    if (share.is_lost()) {
        ++lost_;
        return;
    }
    by_source_.emplace(share.source, share.at, share.keys.start);
    set_flag(share.source, kIsSource);
}

void ShareMap::add(const StoredShare& share, StoreBatch& batch) {
    batch.put(Family::kIntents, share_record_key(share.keys.start),
              ByteWriter().put(share.commit.value).put(share.bytes).take(), share.encode());
    const std::lock_guard lock(mutex_);
    insert(share);
}

void ShareMap::remove(const StoredShare& share, StoreBatch& batch) {
    batch.erase(Family::kIntents, share_record_key(share.keys.start));
    const std::lock_guard lock(mutex_);
    shares_.erase(share.keys.start);
    by_source_.erase({share.source, share.at, share.keys.start});
    if (share.is_lost()) --lost_;
}

void ShareMap::set_hidden(std::uint32_t index, bool is_hidden, StoreBatch& batch) {
    const std::lock_guard lock(mutex_);
    if (is_hidden) {
        batch.put(Family::kIntents, hidden_record_key(index), {});
        hidden_.insert(index);
        set_flag(index, kAffectsReads);
    } else {
        batch.erase(Family::kIntents, hidden_record_key(index));
        hidden_.erase(index);
    }
}

void ShareMap::clear_flags_if_empty() {
    const std::lock_guard lock(mutex_);
    if (!shares_.empty() || !hidden_.empty() || !has_flags_.exchange(false)) return;
    for (std::atomic<std::uint8_t>& flags : flags_) flags = 0;
}

}  // namespace aerolith
