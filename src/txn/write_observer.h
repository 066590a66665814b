#pragma once

#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Follows the transactions of a SessionSlot, in order to have their writes endorsed. An error fails the write or the
/// commit.
class WriteObserver {
  public:
    virtual ~WriteObserver() = default;

    /// Called by Transaction::put() and Transaction::erase().
    virtual Status before_write(std::string_view key) = 0;
    /// Called in byzantine mode once the commit groups have prepared their shares. May append writes to `entry`, the
    /// WriteTransaction for the system group.
    virtual Status before_signing(std::string& /*entry*/) { return {}; }
};

}  // namespace aerolith
