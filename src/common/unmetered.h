#pragma once

#include "common/statement_meter.h"

namespace aerolith {

/// While it lives, what the calling fiber allocates is no statement's, and does not end one.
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
