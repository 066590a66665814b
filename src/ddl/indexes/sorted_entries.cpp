#include "ddl/indexes/sorted_entries.h"

#include <boost/sort/pdqsort/pdqsort.hpp>

#include "catalog/descriptors.h"
#include "common/byte_numbers.h"
#include "common/short_bytes.h"
#include "common/stop_point.h"

namespace aerolith {
namespace {

constexpr std::size_t kEntrySizesBytes = 2 * sizeof(std::uint32_t);

/// Returns the first 16 bytes after the index id as an integer, which distinguishes most keys.
[[gnu::always_inline]] inline unsigned __int128 head_of_key(std::string_view key) {
    key.remove_prefix(sizeof(IndexId));
    std::uint64_t high = 0, low = 0;
    if (key.size() > 8) {
        const std::size_t size = std::min<std::size_t>(key.size(), 16);
        high = load_big<std::uint64_t>(key.data());
        low = load_big<std::uint64_t>(key.data() + size - 8) << 8 * (16 - size);
    } else if (!key.empty()) {
        high = number_of_bytes(key) << 8 * (8 - key.size());
    }
    return static_cast<unsigned __int128>(high) << 64 | low;
}

struct EntryToSort {
    unsigned __int128 head;
    const char* bytes;  // key, value
    std::uint32_t key_size, value_size;

    std::string_view key() const { return {bytes, key_size}; }
    std::string_view value() const { return {bytes + key_size, value_size}; }
    [[gnu::noinline]] bool has_less_bytes(const EntryToSort& other) const {
        return std::pair(key(), value()) < std::pair(other.key(), other.value());
    }
};

/// Returns the number of bounds that are <= `key`. `heads` holds head_of_key() of each bound.
std::size_t range_of_key(std::string_view key, std::span<const std::string> bounds,
                         std::span<const unsigned __int128> heads) {
    if (bounds.empty()) return 0;
    const auto head = head_of_key(key);
    const auto is_passed = [&](std::size_t at) {
        if (heads[at] == head) [[unlikely]]
            return bounds[at] <= key;
        return heads[at] < head;
    };
    std::size_t first = 0;
    for (std::size_t left = bounds.size(); left > 1; left -= left / 2)
        first += is_passed(first + left / 2) * (left / 2);
    return first + is_passed(first);
}

}  // namespace

void IndexEntryBuffer::add(std::string_view key, std::string_view value) {
    // Blocks have a uniform size so that the allocator can reuse freed ones.
    constexpr std::size_t kBlockBytes = 32 * 1024;
    const std::size_t size = kEntrySizesBytes + key.size() + value.size();
    if (blocks_.empty() || blocks_.back().size + size > blocks_.back().room)
        blocks_.emplace_back(std::max(size, kBlockBytes));
    Block& block = blocks_.back();
    char* to = block.bytes.get() + std::exchange(block.size, block.size + size);
    store_little(to, std::uint64_t{value.size()} << 32 | key.size());
    copy_short(to + kEntrySizesBytes, key);
    copy_short(to + kEntrySizesBytes + key.size(), value);
    ++count_;
    bytes_ += size;
}

void SortedEntries::for_each_in(const IndexEntryBuffer::Block& block, const auto& visit) {
    for (const char *at = block.bytes.get(), *end = at + block.size; at < end;) {
        const std::string_view key(at + kEntrySizesBytes, load_little<std::uint32_t>(at));
        const std::string_view value(key.end(), load_little<std::uint32_t>(at + 4));
        visit(key, value);
        at = value.end();
    }
}

std::vector<std::string> SortedEntries::choose_bounds(
    const std::deque<IndexEntryBuffer>& parts) const {
    constexpr std::size_t kRangeBytes = 512 * 1024, kMaxRanges = 512;
    std::vector<std::string_view> samples;
    for (const IndexEntryBuffer& part : parts)
        for (const IndexEntryBuffer::Block& block : part.blocks_)
            samples.emplace_back(block.bytes.get() + kEntrySizesBytes,
                                 load_little<std::uint32_t>(block.bytes.get()));
    std::ranges::sort(samples);
    const std::size_t ranges = std::min(bytes_ / kRangeBytes, kMaxRanges);
    std::vector<std::string> bounds;
    for (std::size_t i = 1; i < ranges; ++i)
        bounds.emplace_back(samples[i * samples.size() / ranges]);
    return bounds;
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): frees the unsorted entries on return
IndexEntryBuffer SortedEntries::sort_range(std::vector<IndexEntryBuffer> shares) {
    std::size_t count = 0;
    WorkCounter work;
    for (const IndexEntryBuffer& share : shares) count += share.count_;
    std::vector<EntryToSort> entries;
    entries.reserve(count);
    for (const IndexEntryBuffer& share : shares)
        for (const IndexEntryBuffer::Block& block : share.blocks_)
            for_each_in(block, [&](std::string_view key, std::string_view value) {
                entries.push_back({head_of_key(key), key.data(),
                                   static_cast<std::uint32_t>(key.size()),
                                   static_cast<std::uint32_t>(value.size())});
            });
    boost::sort::pdqsort_branchless(
        entries.begin(), entries.end(),
        [&](const EntryToSort& left, const EntryToSort& right) __attribute__((always_inline)) {
            work.add();
            if (left.head == right.head) [[unlikely]]
                return left.has_less_bytes(right);
            return left.head < right.head;
        });
    IndexEntryBuffer sorted;
    for (const EntryToSort& entry : entries) sorted.add(entry.key(), entry.value());
    return sorted;
}

Status SortedEntries::sort(std::deque<IndexEntryBuffer> parts, const WorkerGroup& worker_group) {
    for (const IndexEntryBuffer& part : parts) count_ += part.count_, bytes_ += part.bytes_;
    const std::vector<std::string> bounds = choose_bounds(parts);
    std::vector<unsigned __int128> heads;
    heads.reserve(bounds.size());
    for (const std::string& bound : bounds) heads.push_back(head_of_key(bound));
    ranges_.resize(bounds.size() + 1);
    std::vector<std::vector<IndexEntryBuffer>> dealt(parts.size());  // by part, by range
    TRY(worker_group.run(parts.size(), [&](std::size_t part) {
        dealt[part].resize(ranges_.size());
        for (IndexEntryBuffer::Block& block : parts[part].blocks_) {
            stop_point();
            for_each_in(block, [&](std::string_view key, std::string_view value) {
                dealt[part][range_of_key(key, bounds, heads)].add(key, value);
            });
            block.bytes.reset();
        }
        return Status();
    }));
    return worker_group.run(ranges_.size(), [&](std::size_t range) {
        stop_point();
        std::vector<IndexEntryBuffer> shares;
        shares.reserve(dealt.size());
        for (std::vector<IndexEntryBuffer>& part : dealt) shares.push_back(std::move(part[range]));
        ranges_[range] = sort_range(std::move(shares));
        return Status();
    });
}

Status SortedEntries::read(const Reader& visit) const {
    for (const IndexEntryBuffer& range : ranges_) {
        for (const IndexEntryBuffer::Block& block : range.blocks_) {
            Status status;
            for_each_in(block, [&](std::string_view key, std::string_view value) {
                if (status.ok()) status = visit(key, value);
            });
            TRY(std::move(status));
        }
    }
    return {};
}

}  // namespace aerolith
