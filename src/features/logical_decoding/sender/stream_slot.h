#pragma once

#include "features/logical_decoding/output/output_options.h"
#include "monitoring/sender_status.h"
#include "replication/stream/change_stream.h"
#include "session/copy_both.h"

namespace aerolith {

class SessionContext;
class SessionFeatures;
class SessionTransaction;

/// Executes START_REPLICATION: sends the slot's changes from `start` on, and stores the positions that the client
/// confirms, until the client sends CopyDone. Fails with a FATAL error after wal_sender_timeout without a reply.
/// REQUIRES: the session has no open transaction.
Status stream_slot(AcquiredSlot& slot, Lsn start, const OutputOptions& options, CopyBoth& link,
                   SenderStatus& status, SessionContext& session, SessionTransaction& transaction);

}  // namespace aerolith
