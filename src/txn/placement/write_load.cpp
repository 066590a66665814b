#include "txn/placement/write_load.h"

#include <algorithm>
#include <map>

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

void WriteLoad::note_read(std::string_view key) {
    if (scatter(reads_.fetch_add(1, std::memory_order_relaxed)) % 4 == 0) note(key);
}

bool WriteLoad::advance(std::int64_t now) {
    std::lock_guard lock(mutex_);
    if (now - begun_ < kWindowNanos) return false;
    each_per_second_ =
        1e9 * static_cast<double>(skipped_.load() + 1) / static_cast<double>(now - begun_);
    last_ = std::exchange(samples_, {});
    std::ranges::sort(last_, {}, &Sample::key);
    skipped_.store(0);
    begun_ = now;
    return true;
}

std::span<const WriteLoad::Sample> WriteLoad::samples_of(const Shard& shard) const {
    const auto from = [&](const std::string& key) {
        return std::ranges::lower_bound(last_, key, {}, &Sample::key);
    };
    return {from(shard.start), shard.end.empty() ? last_.end() : from(shard.end)};
}

std::vector<std::string> WriteLoad::busy_keys() const {
    constexpr std::size_t kMaxKeys = 32;
    std::lock_guard lock(mutex_);
    std::vector<std::string> keys;
    for (std::size_t i = 0; i < last_.size(); i += last_.size() / kMaxKeys + 1)
        keys.push_back(last_[i].key);
    return keys;
}

std::uint64_t WriteLoad::per_second(const Shard& shard) const {
    std::lock_guard lock(mutex_);
    return static_cast<std::uint64_t>(static_cast<double>(samples_of(shard).size()) *
                                      each_per_second_);
}

/// The median of the first half of the samples must also divide the second half.
std::optional<std::string> WriteLoad::middle(const Shard& shard) const {
    if (max_rate_ == 0 || per_second(shard) < max_rate_) return {};
    std::lock_guard lock(mutex_);
    std::map<std::uint64_t, std::string_view> in_order;
    for (const Sample& sample : samples_of(shard)) in_order[sample.number] = sample.key;
    std::vector<std::string_view> keys;
    for (const auto& [number, key] : in_order) keys.push_back(key);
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
