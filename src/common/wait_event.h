#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// The event that a statement is waiting for. The numeric values are sent between nodes, so add new ones at the end.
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
    kExtension,
    kConcurrencyQueue,
    kAdmissionQueue,
    kCpuQueue,
    kCpuCap,
    kIoLimit,
    kWriteThrottle,
};

/// The wait_event_type and wait_event of pg_stat_activity (PostgreSQL 15 manual, table 28.4 and following).
struct WaitEventName {
    std::string_view type, event;
};
/// Returns empty names for kNone and for unknown events, which a node of a newer version may send.
WaitEventName name_of(WaitEvent event);

struct StatementUse;

/// Makes pg_stat_activity show, for the lifetime of this object, that the calling fiber's statement (if any) is waiting
/// for `event`.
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
