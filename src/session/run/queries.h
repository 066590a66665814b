#pragma once

#include "portal/portal.h"

namespace aerolith {

class CteSource;
class Portals;
class SessionConstraints;
class SessionContext;
class SessionLog;
class StatementRunner;

/// Runs the queries of a session's portals and cursors.
class PortalRunner {
  public:
    PortalRunner(SessionContext& session, StatementRunner& runner, Portals& portals,
                 SessionLog& log, SessionConstraints& constraints)
        : session_(session),
          runner_(runner),
          portals_(portals),
          log_(log),
          constraints_(constraints) {}

    Portals& portals() { return portals_; }

    /// Runs a query to completion, streams its rows to the client and sends the command tag. If `describes`, sends
    /// RowDescription first.
    Status run_query(Portal& portal, bool describes, Client& client);
    /// Sends up to `max_rows` more rows (0 means all) to the client. Returns true if the portal is suspended and may
    /// have more.
    Result<bool> run_portal(Portal& portal, std::uint64_t max_rows, Client& client);
    /// Opens the portal's plan as a cursor at this statement's snapshot, which stays pinned. The plan runs when rows
    /// are fetched, or at once if it reads `transition_tables`, which the cursor can outlive.
    Status open_cursor(Portal& portal,
                       const std::map<std::uint32_t, CteSource*>* transition_tables = nullptr);
    /// Returns the next rows of an open portal, or an empty chunk at the end.
    Result<Chunk> fetch_rows(Portal& portal, std::uint64_t max_rows);

  private:
    SessionContext& session_;
    StatementRunner& runner_;
    Portals& portals_;
    SessionLog& log_;
    SessionConstraints& constraints_;
};

/// Returns whether the planned statement, or one of its WITH queries, is INSERT, UPDATE, DELETE or MERGE.
bool changes_rows(const Prepared& prepared);

}  // namespace aerolith
