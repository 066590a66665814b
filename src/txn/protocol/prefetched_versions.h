#pragma once

#include <map>
#include <string>
#include <string_view>

#include "storage/timestamp.h"

namespace aerolith {

/// The newest committed versions of keys that are stored on other nodes, as of one batched read.
class PrefetchedVersions {
  public:
    /// The size at which prefetching stops. Keys that were not prefetched are read individually.
    static constexpr std::size_t kMaxBytes = 4u << 20;

    struct Version {
        bool found = false;  ///< false if the key has no version at all
        bool deleted = false;
        Timestamp commit;
        std::string row;  ///< for a deletion, the key to which the row moved, if any
        void fields(auto& archive) { archive(found, deleted, commit, row); }
    };

    void add(std::string key, Version version) {
        bytes_ += sizeof(Map::value_type) + key.size() + version.row.size();
        versions_.insert_or_assign(std::move(key), std::move(version));
    }
    /// Returns nullptr if `key` was not prefetched.
    const Version* find(std::string_view key) const {
        const auto found = versions_.find(key);
        return found == versions_.end() ? nullptr : &found->second;
    }
    /// Returns the approximate memory of all versions that were added.
    std::size_t bytes() const { return bytes_; }

  private:
    using Map = std::map<std::string, Version, std::less<>>;
    std::size_t bytes_ = 0;
    Map versions_;
};

}  // namespace aerolith
