#include "common/wait_event.h"

#include "common/statement_meter.h"

namespace aerolith {

WaitEventName name_of(WaitEvent event) {
    switch (event) {
        case WaitEvent::kNone:
            break;
        case WaitEvent::kRowLock:
            return {"Lock", "transactionid"};
        case WaitEvent::kRelationLock:
            return {"Lock", "relation"};
        case WaitEvent::kObjectLock:
            return {"Lock", "object"};
        case WaitEvent::kAdvisoryLock:
            return {"Lock", "advisory"};
        case WaitEvent::kCommit:
            return {"IO", "WALSync"};
        case WaitEvent::kSleep:
            return {"Timeout", "PgSleep"};
        case WaitEvent::kClientRead:
            return {"Client", "ClientRead"};
        case WaitEvent::kClientWrite:
            return {"Client", "ClientWrite"};
        case WaitEvent::kExtension:
            return {"Extension", "Extension"};
        case WaitEvent::kConcurrencyQueue:
            return {"Scheduler", "ConcurrencyQueue"};
        case WaitEvent::kAdmissionQueue:
            return {"Scheduler", "AdmissionQueue"};
        case WaitEvent::kCpuQueue:
            return {"Scheduler", "CpuQueue"};
        case WaitEvent::kCpuCap:
            return {"Scheduler", "CpuCap"};
        case WaitEvent::kIoLimit:
            return {"Scheduler", "IoLimit"};
        case WaitEvent::kWriteThrottle:
            return {"Scheduler", "WriteThrottle"};
    }
    return {};
}

Waiting::Waiting(WaitEvent event) : use_(StatementMeter::running_use()) {
    if (use_) outer_ = use_->wait_event.exchange(event, std::memory_order_relaxed);
}

Waiting::~Waiting() {
    if (use_) use_->wait_event.store(outer_, std::memory_order_relaxed);
}

}  // namespace aerolith
