#pragma once

#include "portal/portal.h"

namespace aerolith {

class Backend;
class CteSource;

/// Runs a query to completion, streams its rows to the client and sends the command tag. If `describes`, sends
/// RowDescription first.
Status run_query(Portal& portal, bool describes, Client& client, Backend& backend);
/// Sends up to `max_rows` more rows (0 means all) to the client. Returns true if the portal is suspended and may have
/// more.
Result<bool> run_portal(Portal& portal, std::uint64_t max_rows, Client& client, Backend& backend);

/// Opens the portal's plan as a cursor at this statement's snapshot, which stays pinned. The plan runs when rows are
/// fetched, or at once if it reads `transition_tables`, which the cursor can outlive.
Status open_cursor(Portal& portal, Backend& backend,
                   const std::map<std::uint32_t, CteSource*>* transition_tables = nullptr);
/// Returns the next rows of an open portal, or an empty chunk at the end.
Result<Chunk> fetch_rows(Portal& portal, std::uint64_t max_rows, Backend& backend);
/// Materializes the remaining rows of all WITH HOLD cursors. Call it before the transaction ends.
Status hold_cursors(Backend& backend);

/// Returns whether the planned statement, or one of its WITH queries, is INSERT, UPDATE, DELETE or MERGE.
bool changes_rows(const Prepared& prepared);

}  // namespace aerolith
