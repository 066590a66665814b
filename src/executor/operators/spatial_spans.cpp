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
        TRY(TRY(context_.scan(rest))->next(first, 1));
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

Result<std::optional<Coordinate>> SpatialEntries::last_position(const KeySpan& span) const {
    KeyValueBatch last;
    TRY(TRY(context_.transaction.scan(context_.snapshot, span, Direction::kReverse,
                                      {&context_.reads()}))
            ->next(last, 1));
    return last.empty() ? std::nullopt : std::optional(key_of(last.key(0)).position);
}

KeySpan SpatialEntries::nulls() const {
    std::string key = prefix_;
    KeyWriter(key).begin(true, {KeyNulls::kLast});
    return KeySpan::of_prefix(key);
}

/// A cell of a grid over a half-plane would hold all ordinary coordinates. The grid therefore covers only the occupied
/// area of each quadrant.
Status SpatialEntries::add_half_plane_spans(const SpatialQuery& query, std::uint8_t level,
                                            std::vector<KeySpan>& spans) const {
    constexpr Coordinate kQuadrantSize = Coordinate{1} << 126;
    KeyValueBatch entry;
    for (Coordinate number = 0; number < 4; ++number) {
        PositionRange bounds{number * kQuadrantSize, number * kQuadrantSize + (kQuadrantSize - 1)};
        if (covering_ranges_within(query, level, bounds).empty()) continue;
        const KeySpan quadrant = span_of(level, bounds);
        TRY(TRY(context_.scan(quadrant))->next(entry, 1));
        if (entry.empty()) continue;
        bounds.first = key_of(entry.key(0)).position;
        bounds.last = TRY(last_position(quadrant)).value_or(bounds.last);
        for (const PositionRange& positions : covering_ranges_within(query, level, bounds))
            spans.push_back(span_of(level, positions));
    }
    return {};
}

Status SpatialEntries::add_spans(const SpatialQuery& query, std::vector<KeySpan>& spans) const {
    const bool is_half_plane = query.window && query.window->axes == 2 &&
                               (query.window->low[0] == 0 || query.window->low[1] == 0);
    for (const std::uint8_t level : TRY(levels())) {
        if (is_half_plane && level != SpatialKey::kEmptyLevel) {
            TRY(add_half_plane_spans(query, level, spans));
            continue;
        }
        for (const PositionRange& positions : covering_ranges(query, level))
            spans.push_back(span_of(level, positions));
    }
    return {};
}

}  // namespace aerolith
