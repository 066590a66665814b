#include "txn/leader/part_stager.h"

#include <algorithm>

#include "cluster/commands/write_transaction.h"
#include "runtime/fiber.h"

namespace aerolith {

namespace {

/// Yields, because requests are handled on the network I/O thread.
void let_others_run() {
    if (Fiber* fiber = Fiber::current(); fiber && fiber->slice_used()) fiber->yield();
}

}  // namespace

PartStager::Staged::~Staged() {
    if (numbers_.empty()) return;
    // A part that was retried has several numbers, and its earlier copies are orphans.
    if (!committed_ || numbers_.size() > parts_.size()) stager_.suspects_.store(true);
    stager_.end(numbers_);
}

/// Key ranges are tracked from the first part or not at all, because an incomplete list would be wrong.
void PartStager::begin(Staged& staged) {
    if (staged.parts_.empty() && !staged.spans_ && lists_key_ranges_()) staged.spans_.emplace();
}

void PartStager::Staged::note(std::string_view key, const Shard& shard) {
    if (!spans_) return;
    const auto [found, is_new] = spans_->try_emplace({shard.group, shard.id});
    KeySpan& span = found->second;
    if (is_new || key < span.start) span.start = key;
    if (is_new || key >= span.end) span.end = std::string(key) + '\0';
}

std::vector<PartKeys> PartStager::Staged::keys_of_parts() const {
    std::vector<PartKeys> keys;
    if (!spans_) return keys;
    for (const auto& [shard, span] : *spans_) {
        const std::uint64_t group = shard.first;
        if (std::ranges::find(parts_, group, &PartRef::group) == parts_.end()) continue;
        if (keys.empty() || keys.back().group != group) keys.push_back({group, {}});
        keys.back().spans.push_back(span);
    }
    return keys;
}

PrepareParts PartStager::Staged::announcement(std::size_t first_new, bool is_last) const {
    return {parts_.front(),
            {parts_.begin() + static_cast<std::ptrdiff_t>(first_new), parts_.end()},
            keys_of_parts(),
            is_last};
}

std::uint64_t PartStager::next_number(Staged& staged) {
    std::lock_guard lock(mutex_);
    live_.insert(++last_number_);
    staged.numbers_.insert(last_number_);
    return last_number_;
}

void PartStager::end(const std::set<std::uint64_t>& numbers) {
    std::lock_guard lock(mutex_);
    for (std::uint64_t number : numbers) live_.erase(number);
}

Status PartStager::place(Staged& staged, const std::vector<PartSplitter::Part>& cut, bool sync,
                         const GoOn& go_on) {
    std::vector<PartLogs::Part> parts;
    std::vector<PartRef> names;
    for (const auto& [group, writes] : cut) {
        let_others_run();
        parts.push_back({group, writes.size(), [this, &staged, &writes = writes] {
                             return encode_entry(StagePart{term_, next_number(staged), writes});
                         }});
        names.push_back({group, 0, static_cast<std::uint32_t>(writes.size()), digest_of(writes)});
    }
    const std::vector<std::uint64_t> places = TRY(parts_->stage(parts, sync, go_on));
    for (std::size_t i = 0; i < places.size(); ++i) names[i].index = places[i];
    staged.parts_.insert(staged.parts_.end(), names.begin(), names.end());
    return {};
}

Status PartStager::add(Staged& staged, const WriteChunk& piece, bool sync, const GoOn& go_on,
                       const OnKey& on_key) {
    if (!parts_)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot stage the writes of a large transaction: this node has no shard logs");
    if (!staged.keys_) staged.keys_ = std::make_shared<WrittenKeys>();
    begin(staged);
    PartSplitter cutter = staged.cutter_;
    const bool is_sorted =
        piece.order != WriteChunk::Order::kAny && staged.sorted_parts_ == staged.parts_.size();
    TRY(place(staged,
              TRY(cutter.cut(
                  piece.bytes, *map_.shards(),
                  [&](std::string_view key, const Shard& shard) {
                      staged.keys_->add(key);
                      staged.note(key, shard);
                      on_key(key);
                      let_others_run();
                  },
                  is_sorted)),
              sync, go_on));
    staged.cutter_ = std::move(cutter);
    staged.bytes_ += piece.bytes.size();
    if (is_sorted) staged.sorted_parts_ = staged.parts_.size();
    return {};
}

std::size_t PartStager::max_in_record() const {
    if (map_.has_one_group()) return sizes_.part;
    return lists_key_ranges_() ? std::min(sizes_.record, sizes_.record_to_all) : sizes_.record;
}

Result<std::string> PartStager::finish(Staged& staged, std::string_view entry, bool sync,
                                       const GoOn& go_on) {
    if (staged.bytes_ == 0 && (!parts_ || entry.size() <= max_in_record()))
        return std::string(entry);
    if (!staged.commit_entry_.empty()) return staged.commit_entry_;
    if (!staged.cutter_.is_at_end())
        return Error(SqlState::kDataCorrupted,
                     "could not commit: the staged writes of the transaction are truncated");
    begin(staged);
    const std::string_view writes = TRY(writes_of(entry));
    std::vector<PartSplitter::Part> parts =
        TRY(PartSplitter(sizes_.part)
                .cut(writes, *map_.shards(), [&](std::string_view key, const Shard& shard) {
                    if (staged.keys_) staged.keys_->add(key);
                    staged.note(key, shard);
                }));
    std::string inner(entry.substr(0, entry.size() - writes.size()));
    const auto own = std::ranges::find(parts, kSystemGroup, &PartSplitter::Part::group);
    if (entry.size() <= sizes_.part && own != parts.end()) {
        inner += own->writes;
        parts.erase(own);
    }
    if (!parts.empty()) TRY(place(staged, parts, sync, go_on));
    if (staged.parts_.empty()) return inner;
    staged.commit_entry_ =
        encode_entry(CommitParts{staged.parts_, staged.keys_of_parts(), inner,
                                 static_cast<std::uint32_t>(staged.sorted_parts_)});
    return staged.commit_entry_;
}

// Commits of earlier leaders were applied here before this term began, and have already consumed their parts.
Result<std::vector<PartRef>> PartStager::dead_parts(MvccStore& store) {
    std::vector<PendingPart> kept = TRY(pending_parts(store));
    std::set<std::uint64_t> groups;
    const auto shards = map_.shards();
    for (const Shard& shard : *shards) groups.insert(shard.group);
    for (const std::uint64_t group : groups) {
        const std::vector<PendingPart> elsewhere = parts_->remote_pending_parts(group);
        kept.insert(kept.end(), elsewhere.begin(), elsewhere.end());
    }
    std::vector<PartRef> dead;
    std::lock_guard lock(mutex_);
    for (const PendingPart& part : kept) {
        if (part.epoch < term_ || (part.epoch == term_ && !live_.contains(part.number)))
            dead.push_back({part.group, part.index});
    }
    return dead;
}

}  // namespace aerolith
