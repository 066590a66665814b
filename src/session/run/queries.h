#pragma once

#include "session/portal.h"

namespace aerolith {

class Backend;

/// A whole query at once, streamed to the client, with its tag. `describes`: its columns are told first.
Status run_query(Portal& portal, bool describes, Client& client, Backend& backend);
/// Up to `max_rows` more rows (0: all) go to the client. True: there may be more.
Result<bool> run_portal(Portal& portal, std::uint64_t max_rows, Client& client, Backend& backend);

/// Starts a cursor's plan at this statement's snapshot.
Status open_cursor(Portal& portal, Backend& backend);
Result<Chunk> fetch_rows(CursorRun& run, std::uint64_t max_rows, Backend& backend);
/// Cursors WITH HOLD read the rest of their rows before the transaction goes.
Status hold_cursors(Backend& backend);

/// Returns whether the planned statement, or one of its WITH queries, is INSERT, UPDATE, DELETE or MERGE.
bool changes_rows(const Prepared& prepared);

}  // namespace aerolith
