#pragma once

#include "replication/stream/change_stream.h"
#include "session/replication/output/output_options.h"
#include "session/replication/sender/copy_both.h"
#include "session/replication/sender/sender_status.h"

namespace aerolith {

class Backend;

/// Executes START_REPLICATION: sends the slot's changes from `start` on, and stores the positions that the client
/// confirms, until the client sends CopyDone. Fails with a FATAL error after wal_sender_timeout without a reply.
/// REQUIRES: the session has no open transaction.
Status stream_slot(AcquiredSlot& slot, Lsn start, const OutputOptions& options, CopyBoth& link,
                   SenderStatus& status, Backend& session);

}  // namespace aerolith
