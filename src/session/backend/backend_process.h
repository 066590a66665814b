#pragma once

#include <memory>
#include <string_view>

#include "common/statement_meter.h"
#include "session/client.h"
#include "session/instance_parts.h"

namespace aerolith {

/// Who a session is and where it runs: what PostgreSQL keeps in a backend's PGPROC and globals.
struct BackendProcess {
    BackendProcess(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
                   FiberExecutor& executor, std::int32_t id);

    TransactionManager& transactions() const { return node.storage->transactions(); }
    CancelToken& cancel_token() const { return slot->cancel(); }
    TraceContext trace() const { return span ? span->context() : TraceContext(); }
    /// For pg_stat_activity. `query`: empty leaves the last one. `transaction_start`: microseconds
    /// of Unix, 0: there is none.
    void set_activity(std::string_view state, std::string_view query,
                      std::int64_t transaction_start);

    Instance::Parts& node;
    const SessionOptions options;
    const Oid database;
    Oid role;  ///< CURRENT_USER; SessionRoles changes it
    FiberExecutor& executor;
    const std::int32_t id;
    const std::unique_ptr<SessionSlot> slot;
    StatementUse use{slot->cancel()};
    StatementMeter meter{use};
    const std::shared_ptr<Activity> activity = std::make_shared<Activity>();
    Span* span = nullptr;      ///< of the request that runs, if one does
    Client* client = nullptr;  ///< who hears notices and changed settings now, if anybody
};

}  // namespace aerolith
