#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <typeindex>

#include "common/result.h"

namespace aerolith {

/// Caches objects that are decoded from rarely written metadata entries (Family::kState), one of each type. A reader that
/// has seen any effect of a write never gets an object from before it. Thread-safe.
class StateCache {
  public:
    /// Must exist during each write of an entry from which a cached object can be decoded.
    class Change {
      public:
        explicit Change(StateCache& cache) : cache_(cache) { cache_.count_writers(1); }
        ~Change() { cache_.count_writers(-1); }
        Change(const Change&) = delete;

      private:
        StateCache& cache_;
    };

    /// Returns the cached object, or else the result of `load`, which returns a Result<T>.
    template <class T>
    Result<std::shared_ptr<const T>> get(const auto& load) {
        std::unique_lock lock(mutex_);
        if (const auto found = objects_.find(typeid(T)); found != objects_.end())
            return std::static_pointer_cast<const T>(found->second);
        const std::uint64_t version = version_;
        lock.unlock();
        auto object = std::make_shared<const T>(TRY(load()));
        lock.lock();
        if (writers_ == 0 && version == version_) objects_.emplace(typeid(T), object);
        return object;
    }

  private:
    void count_writers(int step) {
        const std::lock_guard lock(mutex_);
        writers_ += step;
        ++version_;
        objects_.clear();
    }

    std::mutex mutex_;
    int writers_ = 0;
    std::uint64_t version_ = 0;
    std::map<std::type_index, std::shared_ptr<const void>> objects_;
};

}  // namespace aerolith
