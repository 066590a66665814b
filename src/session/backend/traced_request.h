#pragma once

#include "common/scoped_value.h"
#include "runtime/trace.h"
#include "session/backend/backend.h"

namespace aerolith {

/// While it lives the session works in the span of a Query or an Execute, if that belongs to a trace.
class TracedRequest {
  public:
    TracedRequest(std::string_view sql, Backend& session)
        : span_(spans().is_on() ? parent_of(sql, session) : TraceContext(), "postgresql",
                SpanRecord::Kind::kServer),
          current_(session.process().span, &span_) {}

    void note_outcome(const auto& result) { span_.note_outcome(result); }
    /// The request's first statement names its span. `sql`: what it was parsed from.
    static void describe(const RawStatement& raw, std::string_view sql, Backend& session);

  private:
    static TraceContext parent_of(std::string_view sql, Backend& session);

    Span span_;
    const ScopedValue<Span*> current_;
};

}  // namespace aerolith
