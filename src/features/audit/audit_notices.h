#pragma once

#include <optional>

#include "features/audit/audit_record.h"

// The messages that auditing sends to clients.
namespace aerolith {

class SessionContext;
class StatementContext;

/// Returns a warning if this value of a setting requests data that audit records never include.
std::optional<std::string> audit_setting_warning(std::string_view name, std::string_view value);

/// Sends the audit_setting_warning(), if there is one, to the session's client.
void warn_of_audit_setting(std::string_view name, std::string_view value,
                           StatementContext& session);

/// Sends the records to the session's client if pgaudit.log_client is on.
void send_audit_records(std::span<const AuditRecord> records, SessionContext& session);

}  // namespace aerolith
