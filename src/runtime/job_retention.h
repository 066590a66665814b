#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace aerolith {

struct JobRecord;

/// Chooses which finished jobs to drop so that at most `kept` remain, and returns their positions
/// in ascending order. It takes the oldest of the most frequent kind each time, so that frequent
/// jobs such as AUTO ANALYZE do not displace rare ones such as backups.
/// REQUIRES: `finished` is ordered from oldest to newest.
std::vector<std::size_t> jobs_to_evict(std::span<const JobRecord* const> finished,
                                       std::size_t kept);

}  // namespace aerolith
