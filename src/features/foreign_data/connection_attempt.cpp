#include "features/foreign_data/connection_attempt.h"

#include <libpq-fe.h>
#include <poll.h>
#include <unistd.h>

#include <thread>

#include "common/unmetered.h"
#include "runtime/wait.h"

namespace aerolith {
namespace {

constexpr int kRemotePollMilliseconds = 50;

struct RemoteSlot {
    ~RemoteSlot() { --in_use; }

    static inline std::atomic<long> in_use{0};
    const long number = ++in_use;
};

struct ConnectionAttempt {
    ~ConnectionAttempt() { PQfinish(connection); }

    PGconn* connection = nullptr;
    std::atomic<bool> is_abandoned{false};
    Event done;
};

/// Blocks until the attempt succeeds, fails, is cancelled or exceeds connect_timeout.
PGconn* connect_remote(const ForeignOptions& options, const std::atomic<bool>& cancelled) {
    std::vector<const char*> names, values;
    std::int64_t timeout = 0;
    for (const auto& [name, value] : options) {
        if (name == "connect_timeout") timeout = std::int64_t{1000} * std::atoi(value.c_str());
        names.push_back(name.c_str());
        values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    values.push_back(nullptr);
    PGconn* connection = PQconnectStartParams(names.data(), values.data(), 0);
    PQsetNoticeProcessor(
        connection, [](void*, const char*) {}, nullptr);
    auto state = PGRES_POLLING_WRITING;
    for (std::int64_t waited = 0; state != PGRES_POLLING_OK && state != PGRES_POLLING_FAILED &&
                                  !cancelled && (timeout <= 0 || waited < timeout);) {
        if (poll_remote(connection, state == PGRES_POLLING_READING ? POLLIN : POLLOUT))
            state = PQconnectPoll(connection);
        else
            waited += kRemotePollMilliseconds;
    }
    return connection;
}

}  // namespace

bool poll_remote(const PGconn* connection, short events) {
    pollfd socket{PQsocket(connection), events, 0};
    return socket.fd < 0 || poll(&socket, 1, kRemotePollMilliseconds) > 0;
}

Result<std::shared_ptr<void>> reserve_remote_slot() {
    const long limit = std::min(sysconf(_SC_OPEN_MAX) / 8, 1024L);
    const auto slot = std::make_shared<RemoteSlot>();
    if (slot->number <= limit) return std::shared_ptr<void>(slot);
    return error(SqlState::kTooManyConnections,
                 "a node can have at most {} connections to other servers", limit);
}

Result<pg_conn*> connect_in_background(const ForeignOptions& options, std::shared_ptr<void> slot,
                                       CancelToken& cancel) {
    // An allocation that aborted the statement would leave the attempt running.
    const Unmetered unmetered;
    const auto attempt = std::make_shared<ConnectionAttempt>();
    std::thread([attempt, options, held = std::move(slot)] {
        attempt->connection = connect_remote(options, attempt->is_abandoned);
        attempt->done.set();
    }).detach();
    if (wait(attempt->done, Deadline::never(), &cancel) == WaitResult::kReady)
        return std::exchange(attempt->connection, nullptr);
    attempt->is_abandoned = true;
    return cancel.error();
}

}  // namespace aerolith
