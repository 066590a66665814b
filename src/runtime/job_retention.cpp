#include "runtime/job_retention.h"

#include <algorithm>
#include <deque>
#include <map>

#include "runtime/jobs.h"

namespace aerolith {

std::vector<std::size_t> jobs_to_evict(std::span<const JobRecord* const> finished,
                                       std::size_t kept) {
    if (finished.size() <= kept) return {};
    std::map<std::string_view, std::deque<std::size_t>> by_kind;
    for (std::size_t i = 0; i < finished.size(); ++i) by_kind[finished[i]->kind].push_back(i);
    // Of equally frequent kinds, the one with the oldest job goes first.
    const auto rank = [](const auto& kind) {
        return std::pair(kind.second.size(), SIZE_MAX - kind.second.front());
    };
    std::vector<std::size_t> evicted;
    while (finished.size() - evicted.size() > kept) {
        const auto kind = std::ranges::max_element(by_kind, {}, rank);
        evicted.push_back(kind->second.front());
        kind->second.pop_front();
        if (kind->second.empty()) by_kind.erase(kind);
    }
    std::ranges::sort(evicted);
    return evicted;
}

}  // namespace aerolith
