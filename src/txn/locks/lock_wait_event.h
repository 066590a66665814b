#pragma once

#include "common/wait_event.h"
#include "txn/locks/lock_modes.h"

namespace aerolith {

inline WaitEvent wait_event_of(LockClass lock_class) {
    constexpr WaitEvent kEvents[] = {WaitEvent::kRowLock, WaitEvent::kRelationLock,
                                     WaitEvent::kObjectLock, WaitEvent::kAdvisoryLock};
    return kEvents[static_cast<std::size_t>(lock_class) % std::size(kEvents)];
}

}  // namespace aerolith
