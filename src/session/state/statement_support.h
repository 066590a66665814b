#pragma once

#include "catalog/descriptors.h"
#include "ddl/statement_context.h"
#include "portal/client.h"
#include "txn/sequences/sequence_source.h"

// Steps that many statement handlers and SQL functions have in common.
namespace aerolith {

/// Fails with 25006 in a read-only transaction. `command` completes the message "cannot execute ...".
Status require_writable(std::string_view command, CatalogView& session);
/// Sends a WARNING to the client.
void warn(Error warning, StatementContext& session);
/// Sends one row of a result in text format.
Status send_row(std::span<const Value> values, Client& client);
/// Returns the options with which the SequenceManager generates the values of a sequence.
SequenceOptions options_of(const SequenceDescriptor& sequence);

}  // namespace aerolith
