#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include "common/bytes.h"

namespace aerolith {

/// Maps staged loads (OrderedStore::new_staging) to their commit timestamps. A table file is written before its
/// timestamp is known, so its values begin with a placeholder that identifies the load. Readers substitute the
/// timestamp, and compactions rewrite the placeholder. Uses eight bytes per load for the lifetime of the store.
/// Thread-safe; resolve() takes no lock.
class StagedStamps {
  public:
    /// The upper 16 bits that mark a placeholder. No real timestamp before the year 4000 has them.
    static constexpr std::uint64_t kTag = std::uint64_t{0xFFFE} << 48;

    static std::uint64_t placeholder(std::uint64_t load) { return kTag | load; }
    static bool is_placeholder(std::uint64_t stamp) { return stamp >> 48 == kTag >> 48; }
    static bool has_placeholder(std::string_view value) {
        return value.size() >= sizeof(std::uint64_t) &&
               is_placeholder(load_little<std::uint64_t>(value.data()));
    }

    /// Returns the commit timestamp of the bulk load if `stamp` is the placeholder of an ingested load, and otherwise
    /// `stamp` itself.
    std::uint64_t resolve(std::uint64_t stamp) const {
        if (!is_placeholder(stamp)) [[likely]]
            return stamp;
        const Table* table = current_.load(std::memory_order_acquire);
        const std::uint64_t load = stamp - kTag;
        const std::uint64_t known = table && load < table->size() ? (*table)[load].load() : 0;
        return known != 0 ? known : stamp;
    }
    /// Replaces the placeholder at the start of `value`, if there is one, with the commit timestamp of its bulk load.
    void resolve(std::string& value) const {
        if (has_placeholder(value))
            store_little(value.data(), resolve(load_little<std::uint64_t>(value.data())));
    }

    void set(std::uint64_t load, std::uint64_t stamp) {
        const std::lock_guard lock(mutex_);
        if (tables_.empty() || load >= tables_.back()->size()) {
            auto larger = std::make_unique<Table>(2 * load + 64);
            for (std::size_t i = 0; !tables_.empty() && i < tables_.back()->size(); ++i)
                (*larger)[i].store((*tables_.back())[i].load());
            current_.store(tables_.emplace_back(std::move(larger)).get());
        }
        (*tables_.back())[load].store(stamp);
    }

  private:
    using Table = std::vector<std::atomic<std::uint64_t>>;
    std::mutex mutex_;
    // The last is the current table. Older ones are kept because readers may still use them.
    std::vector<std::unique_ptr<Table>> tables_;
    std::atomic<const Table*> current_{nullptr};
};

}  // namespace aerolith
