#pragma once

#include "common/statement_meter.h"

namespace aerolith {

/// Suspends statement metering for its lifetime: the calling fiber's allocations are not charged to any statement and
/// cannot abort one.
class Unmetered {
  public:
    Unmetered() = default;
    Unmetered(const Unmetered&) = delete;
    Unmetered& operator=(const Unmetered&) = delete;
    ~Unmetered() { StatementMeter::exchange(meter_); }

  private:
    StatementMeter* const meter_ = StatementMeter::exchange(nullptr);
};

}  // namespace aerolith
