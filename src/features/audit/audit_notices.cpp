#include "features/audit/audit_notices.h"

#include "session/settings/setting_values.h"
#include "session/state/session_context.h"

namespace aerolith {

std::optional<std::string> audit_setting_warning(std::string_view name, std::string_view value) {
    if (name != "pgaudit.log_parameter" && name != "pgaudit.log_rows") return std::nullopt;
    const Result<std::string> canonical = canonical_setting(*find_setting(name), value);
    if (!canonical.ok() || *canonical != "on") return std::nullopt;
    return fmt::format("{} has no effect: audit records never include {}", name,
                       name == "pgaudit.log_rows" ? "row counts" : "parameter values");
}

void warn_of_audit_setting(std::string_view name, std::string_view value,
                           StatementContext& session) {
    if (const auto warning = audit_setting_warning(name, value))
        session.notice(Severity::kWarning, *warning);
}

void send_audit_records(std::span<const AuditRecord> records, SessionContext& session) {
    if (records.empty() || !session.settings().boolean("pgaudit.log_client")) return;
    const std::string& level = session.settings().value("pgaudit.log_level");
    const Severity severity = level == "warning"  ? Severity::kWarning
                              : level == "notice" ? Severity::kNotice
                              : level == "info"   ? Severity::kInfo
                              : level == "log"    ? Severity::kLog
                                                  : Severity::kDebug;
    for (const AuditRecord& record : records) {
        Error notice = error(SqlState::kSuccessfulCompletion, "AUDIT: {},{},{},{},{}",
                             audit_class_name(record.kind), record.command, record.object_type,
                             record.object_name, record.statement)
                           .severity(severity)
                           .because(ErrorReason::kWithoutValues);
        if (severity == Severity::kWarning) notice.diagnostic().state = SqlState::kWarning;
        session.notice(notice.diagnostic());
    }
}

}  // namespace aerolith
