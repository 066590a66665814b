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

/// Names a span of a trace (W3C Trace Context); all zeros: none.
struct TraceContext {
    std::uint64_t trace_high = 0, trace_low = 0, span = 0;

    /// "00-<trace>-<span>-01". None: it is malformed, or its trace is not sampled.
    static TraceContext of_traceparent(std::string_view text);
    /// Of a statement's comment as sqlcommenter writes it: /*traceparent='...'*/
    static TraceContext in_comment(std::string_view sql);

    explicit operator bool() const { return span != 0; }
    void fields(auto& archive) { archive(trace_high, trace_low, span); }
};

/// As OpenTelemetry has it.
struct SpanRecord {
    enum class Kind : std::uint8_t { kInternal = 1, kServer = 2 };
    using Attribute = std::pair<const char*, std::variant<std::string, std::int64_t>>;

    TraceContext context;
    std::uint64_t parent = 0;
    std::string name;
    Kind kind = Kind::kInternal;
    std::int64_t begin = 0, end = 0;  ///< microseconds of Unix
    std::vector<Attribute> attributes;
    bool has_failed = false;
};

/// The spans that have ended and wait to be sent; bounded. Thread-safe.
class SpanQueue {
  public:
    /// It begins off: no span is recorded.
    void turn(bool on);
    bool is_on() const { return is_on_.load(std::memory_order_relaxed); }
    /// Allocates nothing: a statement that is being ended can call it.
    void add(SpanRecord span);
    std::vector<SpanRecord> take();
    void count_lost(std::size_t spans) { lost_ += spans; }
    std::uint64_t lost() const { return lost_; }

  private:
    static constexpr std::size_t kMostSpans = 4096;

    std::atomic<bool> is_on_{false};
    std::atomic<std::uint64_t> lost_{0};
    std::mutex mutex_;
    std::vector<SpanRecord> spans_;
};

/// Of this process.
SpanQueue& spans();

/// Lasts as long as it lives. Without a parent, or while the queue is off, it is nothing.
class Span {
  public:
    Span(TraceContext parent, std::string_view name,
         SpanRecord::Kind kind = SpanRecord::Kind::kInternal) {
        if (parent && spans().is_on()) begin(parent, name, kind);
    }
    ~Span() {
        if (record_) end();
    }

    /// Null: it is nothing.
    SpanRecord* record() { return record_.get(); }
    /// For its children.
    TraceContext context() const { return record_ ? record_->context : TraceContext(); }
    /// Only the SQLSTATE is told: a message may quote data.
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
