#pragma once

#include <memory>
#include <string_view>

#include "common/statement_meter.h"
#include "portal/client.h"
#include "portal/statement_recorder.h"
#include "session/instance_parts.h"

namespace aerolith {

/// The identity and execution context of a session: what PostgreSQL keeps in a backend's PGPROC and global variables.
struct BackendProcess {
    BackendProcess(Instance::Parts& node, SessionOptions options, Oid database, Oid role,
                   FiberExecutor& executor, std::int32_t id);

    TransactionManager& transactions() const { return node.storage->transactions(); }
    CancelToken& cancel_token() const { return slot->cancel(); }
    TraceContext trace() const { return span ? span->context() : TraceContext(); }
    /// Updates the session's row in pg_stat_activity. An empty `query` keeps the previous text. `transaction_start` is
    /// in microseconds since the Unix epoch, or 0 outside a transaction.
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
    Span* span = nullptr;      ///< trace span of the running request, or nullptr
    Client* client = nullptr;  ///< receives notices and ParameterStatus; may be nullptr
    StatementRecorder* recorder = nullptr;  ///< set only in byzantine mode

    /// The start time of the last transaction that had effects on another server, which a retry would repeat.
    std::int64_t external_effects_at = -1;
    /// Set while a statement only checks that a read that was reported to the hooks is still allowed.
    bool is_rechecking_read = false;
    /// Set if the client has no password of its role, which it thus shares with other clients.
    bool has_shared_role = false;
};

}  // namespace aerolith
