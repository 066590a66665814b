#pragma once

#include "replication/stream/change_stream.h"

// The slot operations that the replication commands and the SQL functions share. Each fails with 42501 unless the
// current role may replicate, and with 55000 for a slot of a changefeed or an incremental view.
namespace aerolith {

class CatalogView;
class SessionContext;

/// Returns whether the current role is a superuser or has the REPLICATION attribute. REQUIRES: the catalog is loaded.
bool may_replicate(CatalogView& session);

/// Creates a slot in the session's database. Fails with 25001 if the session's transaction has written.
Result<std::unique_ptr<AcquiredSlot>> create_client_slot(std::string_view name,
                                                         std::string_view plugin, bool temporary,
                                                         SessionContext& session);
/// Copies a slot. The properties that are not given are those of `source`.
Result<std::unique_ptr<AcquiredSlot>> copy_client_slot(std::string_view source,
                                                       std::string_view name,
                                                       std::optional<std::string_view> plugin,
                                                       std::optional<bool> temporary,
                                                       SessionContext& session);
/// See ChangeStream::acquire_slot().
Result<std::unique_ptr<AcquiredSlot>> acquire_client_slot(std::string_view name,
                                                          SessionContext& session);
/// See ChangeStream::drop_slot().
Status drop_client_slot(std::string_view name, bool waits, SessionContext& session);

/// Returns the error (0A000) for a command or function of physical replication.
Error no_physical_replication(std::string_view operation);

}  // namespace aerolith
