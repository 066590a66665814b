#pragma once

#include <functional>
#include <memory>

#include "api/sessions/gateway.h"
#include "runtime/wait.h"

// Watches deliver the changes of a table to a client of any protocol. See docs/api/watches.md.
namespace aerolith::api::live {

/// Specifies the query `SELECT <row> FROM <schema>.<table> AS t WHERE <condition>`, which is applied to the old and new
/// version of each changed row. It runs as the caller, so privileges, policies and masks apply as to any query.
struct WatchRequest {
    std::string schema, table;
    Sql row;             ///< an expression whose text is JSON
    Sql condition = {};  ///< empty for all rows
    /// The token of the last event that the client processed, on any node. Empty to start with the next commit.
    std::string resume = {};
};

/// A change in the result of the watch's query. A row that enters the result is an insert, and a row that leaves it is
/// a delete. An update that does not change `row` is omitted.
struct WatchEvent {
    enum class Kind : std::uint8_t {
        kInsert,
        kUpdate,
        kDelete,
        kReset,     ///< rows changed in bulk, as by TRUNCATE: the client should query them again
        kProgress,  ///< only renews the token; sent first, and then periodically
    };
    Kind kind = Kind::kProgress;
    std::string row;      ///< JSON on one line: the new row, or the old one of kDelete
    std::string old_row;  ///< of kUpdate
    std::string resume;
};

/// Returns "insert", "update", "delete", "reset" or "progress".
std::string_view name_of(WatchEvent::Kind kind);

class Watcher;
class WatchHub;
struct PlacedEvent;

/// A running watch, which ends when it is destroyed. It has no session or fiber, and buffers at most one batch of events,
/// so its consumer may be arbitrarily slow. Used by one fiber or thread at a time.
class Watch {
  public:
    /// Starts a watch after checking its query. It reports every transaction that commits after this returns. Fails with
    /// 42809 unless the relation is a table, 22023 for an invalid token, and 72000 for an expired one.
    /// REQUIRES: the caller runs on a fiber and holds no session.
    static Result<std::unique_ptr<Watch>> open(Gateway& gateway, const IdentityPtr& identity,
                                               const WatchRequest& request);
    ~Watch();

    /// Returns the next event, valid until the next call, or nullptr if there is none yet. An error ends the watch.
    Result<const WatchEvent*> poll();
    /// Sets a function that is called when poll() may have a new result. It runs on any thread under a lock, so it must
    /// neither block nor use a watch. It is not called after the watch has been destroyed.
    void set_listener(std::function<void()> listener);
    /// Like poll(), but waits for an event. Fails if `cancel` is cancelled. Replaces the listener.
    Result<const WatchEvent*> next(CancelToken& cancel);

  private:
    std::shared_ptr<WatchHub> hub_;
    std::string key_;
    std::shared_ptr<Watcher> watcher_;
    std::shared_ptr<const PlacedEvent> current_;
    bool has_waited_ = false;
};

}  // namespace aerolith::api::live
