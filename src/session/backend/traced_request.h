#pragma once

#include "common/scoped_value.h"
#include "parser/parser.h"
#include "runtime/trace.h"
#include "session/state/backend_process.h"
#include "session/state/session_settings.h"

namespace aerolith {

/// A scope that makes the span of a Query or Execute message the session's current span. The span is recorded only if
/// the request belongs to a trace.
class TracedRequest {
  public:
    TracedRequest(std::string_view sql, BackendProcess& process, const SessionSettings& settings)
        : span_(spans().is_on() ? parent_of(sql, settings) : TraceContext(), "postgresql",
                SpanRecord::Kind::kServer),
          current_(process.span, &span_) {}

    void note_outcome(const auto& result) { span_.note_outcome(result); }
    /// Sets the span's name and attributes from the request's first statement. `sql` is the text from which `raw` was
    /// parsed.
    static void describe(const RawStatement& raw, std::string_view sql,
                         const BackendProcess& process);

  private:
    static TraceContext parent_of(std::string_view sql, const SessionSettings& settings);

    Span span_;
    const ScopedValue<Span*> current_;
};

}  // namespace aerolith
