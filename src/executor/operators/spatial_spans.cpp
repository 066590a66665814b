#include "executor/operators/spatial_spans.h"

#include "storage/encoding/key_codec.h"

namespace aerolith {

SpatialEntries::SpatialEntries(std::string prefix, ExecContext& context)
    : prefix_(std::move(prefix)), values_(prefix_), context_(context) {
    KeyWriter(values_).begin(false, {KeyNulls::kLast});
}

Result<std::vector<std::uint8_t>> SpatialEntries::levels() const {
    std::vector<std::uint8_t> levels;
    KeyValueBatch first;
    for (KeySpan rest = KeySpan::of_prefix(values_); rest.start < rest.end;) {
        TRY(context_.eval.check_interrupts());
        TRY(TRY(context_.transaction.scan(context_.snapshot, rest))->next(first, 1));
        if (first.empty()) break;
        levels.push_back(key_of(first.key(0)).level);
        rest.start = prefix_end(values_ + static_cast<char>(levels.back()));
    }
    return levels;
}

KeySpan SpatialEntries::span_of(std::uint8_t level, const PositionRange& positions) const {
    std::string first = values_, last = values_;
    SpatialKey{level, positions.first}.append_to(first);
    SpatialKey{level, positions.last}.append_to(last);
    return {std::move(first), prefix_end(last)};
}

KeySpan SpatialEntries::nulls() const {
    std::string key = prefix_;
    KeyWriter(key).begin(true, {KeyNulls::kLast});
    return KeySpan::of_prefix(key);
}

Status SpatialEntries::add_spans(const SpatialQuery& query, std::vector<KeySpan>& spans) const {
    for (const std::uint8_t level : TRY(levels()))
        for (const PositionRange& positions : covering_ranges(query, level))
            spans.push_back(span_of(level, positions));
    return {};
}

}  // namespace aerolith
