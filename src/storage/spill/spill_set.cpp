#include "storage/spill/spill_set.h"

namespace aerolith {
namespace {

/// The cost of reading a block, in probes of a Bloom filter.
constexpr std::uint64_t kProbesPerBlock = 128;
/// A cursor has one block of each run in memory. A run with large rows counts several times.
constexpr std::size_t kMaxMergedRuns = 256, kBlockBytesPerRun = 64u << 10;

/// Chooses the newest runs that are no smaller together than half of the next older one, as RocksDB's
/// universal compaction does. An entry is then rewritten a logarithmic number of times.
void plan_merge(SpillPartition& partition) {
    std::size_t blocks = 0, weight = 0, first = partition.runs.size();
    for (; first > 0; --first) {
        std::size_t run_blocks = 0, largest = 0;
        for (const SpillRun::Piece& piece : partition.runs[first - 1].pieces) {
            run_blocks += piece.section->block_count();
            largest = std::max(largest, piece.section->max_block_bytes);
        }
        // The newest run alone may be tiny: it must not keep the older ones from being merged.
        if (partition.runs.size() - first >= 2 && run_blocks > 2 * blocks) break;
        blocks += run_blocks;
        weight += 1 + largest / kBlockBytesPerRun;
    }
    partition.first_to_merge = first;
    if (partition.runs.size() - first < 2) return;
    constexpr std::uint64_t kReadsPerRewrite = 3;
    partition.merge_cost =
        weight > kMaxMergedRuns ? 0 : blocks * kReadsPerRewrite * kProbesPerBlock;
}

}  // namespace

void SpillSet::publish(const std::string& name, std::vector<SpillRun> runs, std::uint64_t wasted) {
    auto partition = std::make_shared<SpillPartition>();
    partition->runs = std::move(runs);
    plan_merge(*partition);
    note_waste(*partition, wasted);
    const std::lock_guard lock(mutex_);
    if (partition->runs.empty())
        partitions_.erase(name);
    else
        partitions_[name] = std::move(partition);
}

void SpillSet::note_waste(const SpillPartition& partition, std::uint64_t probes) const {
    if (partition.wasted.fetch_add(probes, std::memory_order_relaxed) + probes >=
        partition.merge_cost)
        is_merge_due_.store(true, std::memory_order_relaxed);
}

Status SpillSet::add(const std::function<Status(const Add&)>& produce, const Pause& pause) {
    writer_.begin(pause);
    TRY(produce([this](const SpillEntry& entry) { return writer_.add(entry); }));
    const std::vector<SpillSectionPtr> sections = TRY(writer_.finish());
    for (auto next = sections.begin(); next != sections.end();) {
        const std::string name(spill_partition((*next)->first_key));
        std::vector<SpillRun> runs;
        std::uint64_t wasted = 0;
        if (const auto old = partitions_.find(name); old != partitions_.end()) {
            runs = old->second->runs;
            wasted = old->second->wasted.load();
        }
        if (runs.empty() || runs.back().pieces.back().section->last_key >= (*next)->first_key)
            runs.emplace_back();
        for (; next != sections.end() && spill_partition((*next)->first_key) == name; ++next)
            runs.back().pieces.push_back({*next});
        publish(name, std::move(runs), wasted);
    }
    return {};
}

void SpillSet::truncate(std::uint64_t sequence) {
    for (const auto& [name, partition] : std::map(partitions_)) {
        std::vector<SpillRun> runs = partition->runs;
        for (SpillRun& run : runs) {
            for (SpillRun::Piece& piece : run.pieces)
                piece.valid_below = std::min(piece.valid_below, sequence);
            std::erase_if(run.pieces, [&](const SpillRun::Piece& piece) {
                return piece.section->min_sequence >= sequence;
            });
        }
        std::erase_if(runs, [](const SpillRun& run) { return run.pieces.empty(); });
        publish(name, std::move(runs), partition->wasted.load());
    }
}

Status SpillSet::merge_all_due(const Pause& pause) {
    is_merge_due_.store(false, std::memory_order_relaxed);
    for (const auto& [name, partition] : std::map(partitions_))
        if (partition->wasted.load() >= partition->merge_cost) TRY(merge(name, partition, pause));
    return {};
}

Status SpillSet::merge(const std::string& name, SpillPartitionPtr partition, const Pause& pause) {
    const std::size_t kept = partition->first_to_merge;
    std::vector<SpillRun> runs(partition->runs.begin(), partition->runs.begin() + kept);
    SpillCursor entries({std::move(partition)}, {}, Direction::kForward, UINT64_MAX, cache_, kept);
    writer_.begin(pause);
    while (const SpillEntry* entry = TRY(entries.next())) TRY(writer_.add(*entry));
    SpillRun merged;
    for (SpillSectionPtr& section : TRY(writer_.finish()))
        merged.pieces.push_back({std::move(section)});
    if (!merged.pieces.empty()) runs.push_back(std::move(merged));
    publish(name, std::move(runs), 0);
    return {};
}

std::vector<SpillPartitionPtr> SpillSet::partitions_in(const KeySpan& span) const {
    std::vector<SpillPartitionPtr> found;
    const std::lock_guard lock(mutex_);
    for (auto next = partitions_.lower_bound(spill_partition(span.start));
         next != partitions_.end() && (span.end.empty() || next->first < span.end); ++next)
        found.push_back(next->second);
    return found;
}

Status SpillSet::find(std::string_view key, std::uint64_t below,
                      const std::function<bool(const SpillEntry&)>& visit) const {
    SpillPartitionPtr partition;
    {
        const std::lock_guard lock(mutex_);
        const auto found = partitions_.find(spill_partition(key));
        if (found == partitions_.end()) return {};
        partition = found->second;
    }
    std::uint64_t wasted = 0;
    bool wants_more = true;
    for (auto run = partition->runs.rbegin(); wants_more && run != partition->runs.rend(); ++run) {
        const std::size_t at = run->pieces_before(key);
        const SpillSection* section =
            at < run->pieces.size() ? run->pieces[at].section.get() : nullptr;
        if (!section || key < section->first_key || section->min_sequence >= below ||
            !section->may_contain(key)) {
            ++wasted;
            continue;
        }
        const KeySpan only_key = KeySpan::of_key(key);
        SpillRunCursor entries(*run, only_key, Direction::kForward, below, cache_);
        bool was_found = false;
        while (wants_more && TRY(entries.next())) {
            was_found = true;
            wants_more = visit(entries.entry());
        }
        if (was_found) continue;
        wasted += kProbesPerBlock;
        TRY(section->note_miss());
    }
    if (partition->runs.size() > 1) note_waste(*partition, wasted);
    return {};
}

std::unique_ptr<SpillCursor> SpillSet::scan(const KeySpan& span, Direction direction,
                                            std::uint64_t below) const {
    std::vector<SpillPartitionPtr> partitions = partitions_in(span);
    for (const SpillPartitionPtr& partition : partitions)
        note_waste(*partition, (partition->runs.size() - 1) * kProbesPerBlock);
    if (direction == Direction::kReverse) std::ranges::reverse(partitions);
    return std::make_unique<SpillCursor>(std::move(partitions), span, direction, below, cache_);
}

bool SpillSet::may_have_key_in(const KeySpan& span) const {
    const auto overlaps = [&](const SpillRun& run) {
        const std::size_t at = run.pieces_before(span.start);
        return at < run.pieces.size() &&
               (span.end.empty() || run.pieces[at].section->first_key < span.end);
    };
    return std::ranges::any_of(partitions_in(span), [&](const SpillPartitionPtr& partition) {
        return std::ranges::any_of(partition->runs, overlaps);
    });
}

std::size_t SpillSet::run_count() const {
    std::size_t count = 0;
    for (const SpillPartitionPtr& partition : partitions_in({})) count += partition->runs.size();
    return count;
}

}  // namespace aerolith
