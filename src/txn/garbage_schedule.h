#pragma once

#include <cstdint>
#include <optional>

#include "storage/timestamp.h"

namespace aerolith {

/// When the history is to be collected, which writes all of it anew: once many of its versions are below the horizon,
/// minutes after they were superseded.
class GarbageSchedule {
  public:
    static constexpr std::uint64_t kManyVersions = 500'000;

    /// `versions`: superseded since the last collection, up to the commit `visible`. true: one follows.
    bool is_due(std::uint64_t versions, Timestamp visible, Timestamp horizon) {
        const bool has_expired = awaited_ && horizon >= *awaited_;
        if (has_expired) awaited_.reset();
        if (versions < counted_) counted_ = 0;  // by VACUUM
        if (!awaited_ && versions - counted_ >= kManyVersions)
            awaited_ = visible, counted_ = versions;
        if (has_expired) counted_ = 0;
        return has_expired;
    }

  private:
    std::optional<Timestamp> awaited_;
    std::uint64_t counted_ = 0;  // of `versions`, those up to it
};

}  // namespace aerolith
