#include "runtime/trace.h"

#include <charconv>

#include "runtime/clock.h"
#include "runtime/random.h"

namespace aerolith {

TraceContext TraceContext::of_traceparent(std::string_view text) {
    constexpr std::string_view kForm = "00-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
    const auto fits = [](char c, char form) {
        return form == 'x' ? (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') : c == form;
    };
    if (!std::ranges::equal(text, kForm, fits)) return {};
    const auto number = [&](std::size_t at, std::size_t digits) {
        std::uint64_t value = 0;
        std::from_chars(text.data() + at, text.data() + at + digits, value, 16);
        return value;
    };
    const TraceContext context{number(3, 16), number(19, 16), number(36, 16)};
    const bool is_sampled = number(53, 2) & 1;
    return is_sampled && (context.trace_high | context.trace_low) != 0 ? context : TraceContext();
}

TraceContext TraceContext::in_comment(std::string_view sql) {
    constexpr std::string_view kKey = "traceparent='";
    const std::size_t key = sql.rfind(kKey), comment = sql.rfind("/*", key);
    if (key == sql.npos || comment == sql.npos || sql.find("*/", comment) < key) return {};
    sql.remove_prefix(key + kKey.size());
    return of_traceparent(sql.substr(0, sql.find('\'')));
}

SpanQueue& spans() {
    static SpanQueue queue;
    return queue;
}

void SpanQueue::add(SpanRecord span) {
    const std::lock_guard lock(mutex_);
    if (spans_.size() < spans_.capacity())
        spans_.push_back(std::move(span));
    else
        count_lost(1);
}

void SpanQueue::turn(bool on) {
    const std::lock_guard lock(mutex_);
    if (on) spans_.reserve(kMaxSpans);
    is_on_.store(on, std::memory_order_relaxed);
}

std::vector<SpanRecord> SpanQueue::take() {
    const std::lock_guard lock(mutex_);
    std::vector<SpanRecord> taken(std::make_move_iterator(spans_.begin()),
                                  std::make_move_iterator(spans_.end()));
    spans_.clear();
    return taken;
}

void Span::begin(TraceContext parent, std::string_view name, SpanRecord::Kind kind) {
    const TraceContext own{parent.trace_high, parent.trace_low, system_random().next() | 1};
    record_.reset(
        new SpanRecord{own, parent.span, std::string(name), kind, system_clock().wall_micros()});
}

void Span::fail(SqlState state) {
    record_->has_failed = true;
    record_->attributes.emplace_back("db.response.status_code", std::string(sqlstate_code(state)));
}

void Span::end() {
    record_->end = system_clock().wall_micros();
    spans().add(std::move(*record_));
}

}  // namespace aerolith
