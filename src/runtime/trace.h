#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// Identifies a span of a trace (W3C Trace Context). All zeros means that there is no span.
struct TraceContext {
    std::uint64_t trace_high = 0, trace_low = 0, span = 0;

    /// Parses a traceparent value, "00-<trace>-<span>-01". Returns an empty context if the value is malformed or the
    /// trace is not sampled.
    static TraceContext of_traceparent(std::string_view text);
    /// Extracts the context from a sqlcommenter comment in `sql`: /*traceparent='...'*/. Returns an empty context if
    /// there is none.
    static TraceContext in_comment(std::string_view sql);

    explicit operator bool() const { return span != 0; }
    void fields(auto& archive) { archive(trace_high, trace_low, span); }
};

/// The data of one span, following the OpenTelemetry data model.
struct SpanRecord {
    enum class Kind : std::uint8_t { kInternal = 1, kServer = 2 };
    using Attribute = std::pair<const char*, std::variant<std::string, std::int64_t>>;

    TraceContext context;
    std::uint64_t parent = 0;
    std::string name;
    Kind kind = Kind::kInternal;
    std::int64_t begin = 0, end = 0;  ///< microseconds since the Unix epoch
    std::vector<Attribute> attributes;
    bool has_failed = false;
};

/// A bounded queue of finished spans that are waiting to be exported. Thread-safe.
class SpanQueue {
  public:
    /// Enables or disables the recording of spans. Initially disabled.
    void turn(bool on);
    bool is_on() const { return is_on_.load(std::memory_order_relaxed); }
    /// Queues `span`, or counts it as lost if the queue is full. Does not allocate, so it is safe to call while a
    /// statement is being aborted.
    void add(SpanRecord span);
    /// Removes and returns all queued spans.
    std::vector<SpanRecord> take();
    void count_lost(std::size_t spans) { lost_ += spans; }
    std::uint64_t lost() const { return lost_; }

  private:
    static constexpr std::size_t kMaxSpans = 4096;

    std::atomic<bool> is_on_{false};
    std::atomic<std::uint64_t> lost_{0};
    std::mutex mutex_;
    std::vector<SpanRecord> spans_;
};

/// Returns the process-wide span queue.
SpanQueue& spans();

/// Records a span that covers the lifetime of this object. Does nothing if `parent` is empty or tracing is disabled.
class Span {
  public:
    Span(TraceContext parent, std::string_view name,
         SpanRecord::Kind kind = SpanRecord::Kind::kInternal) {
        if (parent && spans().is_on()) begin(parent, name, kind);
    }
    ~Span() {
        if (record_) end();
    }

    /// Returns the span's data, or nullptr if the span is not being recorded.
    SpanRecord* record() { return record_.get(); }
    /// Returns the parent context for child spans, which is empty if the span is not being recorded.
    TraceContext context() const { return record_ ? record_->context : TraceContext(); }
    /// Marks the span as failed if `result` is an error. Records only the SQLSTATE, because the message may contain
    /// user data.
    void note_outcome(const auto& result) {
        if (record_ && !result.ok()) fail(result.error().state());
    }

  private:
    void begin(TraceContext parent, std::string_view name, SpanRecord::Kind kind);
    void fail(SqlState state);
    void end();

    std::unique_ptr<SpanRecord> record_;
};

}  // namespace aerolith
