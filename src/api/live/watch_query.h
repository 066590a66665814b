#pragma once

#include "api/live/watch.h"
#include "replication/watches/table_changes.h"

namespace aerolith::api::live {

/// An event and its position in the change stream. Watchers with the same query share it.
struct PlacedEvent {
    ChangePosition position;
    WatchEvent event;
};
using PlacedEvents = std::vector<std::shared_ptr<const PlacedEvent>>;

/// Converts between positions and the resume tokens of one role and table. Tokens are signed, because an invented
/// position would reveal row versions from before the role could watch the table.
struct ResumeTokens {
    std::string_view key;
    Oid role = kInvalidOid, table = kInvalidOid;

    std::string encode(ChangePosition position) const;
    /// Fails with 22023 unless `token` is a result of encode().
    Result<ChangePosition> decode(std::string_view token) const;
};

/// The statement that turns changes into events. Immutable.
class WatchQuery {
  public:
    /// Finds the table, and runs the statement without rows to check it and the privileges that it needs.
    static Result<WatchQuery> prepare(const WatchRequest& request, SqlSession& session);

    Oid table() const { return table_; }
    /// Returns a digest that is equal for watchers that must receive the same events.
    std::string sharing_key(const Identity& identity) const;
    /// Returns the events that the session may see. Fails with 54000 if they exceed 64 MB.
    Result<PlacedEvents> run(const WatchedChangeBatch& batch, const ResumeTokens& tokens,
                             SqlSession& session) const;

  private:
    Sql statement(std::string_view handle) const;

    WatchRequest request_;
    Oid table_ = kInvalidOid;
};

}  // namespace aerolith::api::live
