#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// What a statement waits for. Nodes tell each other the numbers: new ones go at the end.
enum class WaitEvent : std::uint8_t {
    kNone,
    kRowLock,
    kRelationLock,
    kObjectLock,
    kAdvisoryLock,
    kCommit,
    kSleep,
    kClientRead,
    kClientWrite,
};

/// PostgreSQL 15 manual, table 28.4 and those after it.
struct WaitEventName {
    std::string_view type, event;
};
/// Empty of kNone, and of what only a newer node knows.
WaitEventName name_of(WaitEvent event);

struct StatementUse;

/// While it lives, the statement that the calling fiber works for, if any, is seen to wait.
class Waiting {
  public:
    explicit Waiting(WaitEvent event);
    ~Waiting();
    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;

  private:
    const StatementUse* const use_;
    WaitEvent outer_ = WaitEvent::kNone;
};

}  // namespace aerolith
