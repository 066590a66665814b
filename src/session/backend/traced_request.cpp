#include "session/backend/traced_request.h"

namespace aerolith {

TraceContext TracedRequest::parent_of(std::string_view sql, const SessionSettings& settings) {
    const TraceContext named = TraceContext::in_comment(sql);
    return named ? named : TraceContext::of_traceparent(settings.value("aerolith.traceparent"));
}

/// Follows OpenTelemetry's semantic conventions for databases.
void TracedRequest::describe(const RawStatement& raw, std::string_view sql,
                             const BackendProcess& process) {
    SpanRecord* span = process.span ? process.span->record() : nullptr;
    if (!span || !span->attributes.empty()) return;
    std::string text = raw.shape.normalize(
        sql.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length)));
    std::string verb(text.begin(), std::ranges::find_if_not(
                                       text, [](unsigned char c) { return std::isalpha(c); }));
    for (char& c : verb) c = static_cast<char>(std::toupper(c));
    if (!verb.empty()) span->name = std::move(verb);
    span->attributes = {{"db.system.name", "postgresql"},
                        {"db.namespace", process.options.database},
                        {"db.query.text", std::move(text)},
                        {"aerolith.query_id", static_cast<std::int64_t>(raw.shape.fingerprint)},
                        {"aerolith.pid", process.id}};
}

}  // namespace aerolith
