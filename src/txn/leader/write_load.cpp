#include "txn/leader/write_load.h"

#include <algorithm>

namespace aerolith {

namespace {

/// Hashes the write number for sampling. Writes follow patterns, so every nth write might always hit the same table.
std::uint64_t scatter(std::uint64_t number) {
    number = (number ^ (number >> 30)) * 0xbf58476d1ce4e5b9;
    number = (number ^ (number >> 27)) * 0x94d049bb133111eb;
    return number ^ (number >> 31);
}

}  // namespace

void WriteLoad::note(std::string_view key) {
    if (max_rate_ == 0) return;
    const std::uint64_t number = written_.fetch_add(1, std::memory_order_relaxed);
    if ((scatter(number) & skipped_.load(std::memory_order_relaxed)) != 0) return;
    std::lock_guard lock(mutex_);
    samples_.push_back({number, std::string(key)});
    if (samples_.size() < kMaxSamples) return;
    const std::uint64_t skipped = 2 * skipped_.load() + 1;
    skipped_.store(skipped);
    std::erase_if(samples_,
                  [&](const Sample& sample) { return (scatter(sample.number) & skipped) != 0; });
}

bool WriteLoad::advance(std::int64_t now) {
    std::lock_guard lock(mutex_);
    if (now - begun_ < kWindowNanos) return false;
    each_per_second_ =
        1e9 * static_cast<double>(skipped_.load() + 1) / static_cast<double>(now - begun_);
    last_ = std::exchange(samples_, {});
    skipped_.store(0);
    begun_ = now;
    return true;
}

std::vector<std::string_view> WriteLoad::keys_of(const Shard& shard) const {
    std::vector<std::string_view> keys;
    for (const Sample& sample : last_) {
        if (sample.key >= shard.start && (shard.end.empty() || sample.key < shard.end))
            keys.emplace_back(sample.key);
    }
    return keys;
}

std::uint64_t WriteLoad::per_second(const Shard& shard) const {
    std::lock_guard lock(mutex_);
    return static_cast<std::uint64_t>(static_cast<double>(keys_of(shard).size()) *
                                      each_per_second_);
}

/// The median of the first half of the samples must also divide the second half.
std::optional<std::string> WriteLoad::middle(const Shard& shard) const {
    if (max_rate_ == 0 || per_second(shard) < max_rate_) return {};
    std::lock_guard lock(mutex_);
    std::vector<std::string_view> keys = keys_of(shard);
    if (keys.size() < kFewestSamples) return {};
    const auto half = keys.begin() + static_cast<std::ptrdiff_t>(keys.size() / 2);
    const auto middle = keys.begin() + static_cast<std::ptrdiff_t>(keys.size() / 4);
    std::nth_element(keys.begin(), middle, half);
    const auto below = std::count_if(half, keys.end(), [&](auto key) { return key < *middle; });
    const auto later = keys.end() - half;
    if (below < later / 4 || below > later - later / 4) return {};
    return std::string(*middle);
}

}  // namespace aerolith
