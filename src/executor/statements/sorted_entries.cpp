#include "executor/statements/sorted_entries.h"

#include <boost/sort/pdqsort/pdqsort.hpp>

#include "catalog/descriptors.h"
#include "common/bytes.h"
#include "common/huge_pages.h"
#include "common/prefetch.h"
#include "common/stop_point.h"

namespace aerolith {

[[gnu::noinline]] bool SortedEntries::Entry::has_less_bytes(const Entry& other) const {
    return std::pair(key(), value()) < std::pair(other.key(), other.value());
}

void SortedEntries::add(std::string_view key, std::string_view value) {
    char head[16] = {};
    key.copy(head, sizeof head, sizeof(IndexId));
    char* bytes = static_cast<char*>(arena_.allocate(key.size() + value.size(), 1));
    value.copy(bytes + key.copy(bytes, key.size()), value.size());
    if (entries_.size() == entries_.capacity()) {
        std::vector<Entry> more;
        more.reserve(2 * entries_.size() + 16);
        prefer_huge_pages(more.data(), more.capacity() * sizeof(Entry));
        more.assign(entries_.begin(), entries_.end());
        entries_ = std::move(more);
    }
    entries_.push_back({load_big<std::uint64_t>(head), load_big<std::uint64_t>(head + 8), bytes,
                        static_cast<std::uint32_t>(key.size()),
                        static_cast<std::uint32_t>(value.size())});
}

[[gnu::flatten]] void SortedEntries::sort() {
    constexpr std::size_t kComparisonsPerStop = 1 << 20;
    std::size_t comparisons = 0;
    boost::sort::pdqsort_branchless(entries_.begin(), entries_.end(),
                                    [&](const Entry& left, const Entry& right) {
                                        if (++comparisons % kComparisonsPerStop == 0) stop_point();
                                        return left < right;
                                    });
}

Status SortedEntries::merge(const std::deque<SortedEntries>& parts, const Visitor& visit) {
    constexpr std::size_t kAhead = 32;
    std::vector<std::span<const Entry>> rests;
    for (const SortedEntries& part : parts)
        if (!part.entries_.empty()) rests.emplace_back(part.entries_);
    while (!rests.empty()) {
        const auto least = std::ranges::min_element(
            rests, [](const auto& left, const auto& right) { return left[0] < right[0]; });
        if (least->size() > kAhead) prefetch_memory((*least)[kAhead].bytes);
        const Entry& entry = least->front();
        TRY(visit(entry.key(), entry.value()));
        *least = least->subspan(1);
        if (least->empty()) rests.erase(least);
    }
    return {};
}

}  // namespace aerolith
