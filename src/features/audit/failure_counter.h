#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>

namespace aerolith {

/// Counts failures by key, in a fixed window that begins at each key's first failure. Not thread-safe.
class FailureCounter {
  public:
    /// Ends the windows that began at or before `time`, and the oldest ones if there are too many.
    void expire(std::int64_t time) {
        constexpr std::size_t kMaxKeys = 100'000;
        while (!windows_.empty() &&
               (windows_.front().first <= time || windows_.size() > kMaxKeys)) {
            counts_.erase(windows_.front().second);
            windows_.pop_front();
        }
    }
    std::int64_t count(const std::string& key) const {
        const auto found = counts_.find(key);
        return found == counts_.end() ? 0 : found->second;
    }
    /// Counts a failure at the time `now`, and returns the new count.
    std::int64_t add(const std::string& key, std::int64_t now) {
        if (!counts_.contains(key)) windows_.emplace_back(now, key);
        return ++counts_[key];
    }

  private:
    std::map<std::string, std::int64_t> counts_;
    std::deque<std::pair<std::int64_t, std::string>> windows_;  // start and key, oldest first
};

}  // namespace aerolith
