#include "executor/parallel/morsels.h"

#include "executor/operators/key_range.h"
#include "executor/rows/table_format.h"

namespace aerolith {

Result<std::vector<KeySpan>> divide_scan(const PhysicalScan& scan, std::size_t parts,
                                         ExecContext& context) {
    std::vector<KeySpan> spans = TRY(key_spans(scan, context));
    std::vector<KeySpan> pieces;
    for (KeySpan& span : spans) {
        std::vector<KeySpan> some =
            TRY(context.transaction.divide(span, std::max<std::size_t>(parts / spans.size(), 1)));
        pieces.insert(pieces.end(), std::make_move_iterator(some.begin()),
                      std::make_move_iterator(some.end()));
    }
    return pieces;
}

/// Moves the boundaries back to the starts of their hash slots, and removes the spans that become empty.
static void align_to_slots(std::vector<KeySpan>& spans) {
    constexpr std::size_t kSlotEnd = sizeof(IndexId) + sizeof(std::uint16_t);
    for (std::size_t i = 1; i < spans.size(); ++i) {
        std::string& start = spans[i].start;
        // An automatic split adds a zero byte. Every key of the slot is at or above that, and keeping it keeps the
        // span within its shard.
        if (start.size() > kSlotEnd) start.replace(kSlotEnd, std::string::npos, 1, '\0');
        spans[i - 1].end = start;
    }
    std::erase_if(spans, [](const KeySpan& span) { return span.start == span.end; });
}

Result<std::vector<KeySpan>> divide_by_slots(const ParallelScope& scope, std::size_t parts,
                                             ExecContext& context) {
    const auto* source = static_cast<const PhysicalScan*>(scope.source);
    const PhysicalScan* largest = source;
    for (const PhysicalNode* node : scope.colocated)
        if (const auto* scan = static_cast<const PhysicalScan*>(node);
            scan->scanned_bytes > largest->scanned_bytes)
            largest = scan;
    std::vector<KeySpan> spans = TRY(divide_scan(*largest, parts, context));
    align_to_slots(spans);
    for (KeySpan& span : spans) span = same_slots(span, *source->table);
    return spans;
}

KeySpan same_slots(const KeySpan& span, const RelationDescriptor& table) {
    const std::string other = span.start.substr(0, sizeof(IndexId));
    const KeySpan all = KeySpan::of_prefix(index_prefix(table.storage));
    const auto translate = [&](const std::string& key) {
        return key.starts_with(other) ? all.start + key.substr(other.size()) : all.end;
    };
    return {translate(span.start), translate(span.end)};
}

std::vector<const PhysicalHashJoin*> find_broadcast_joins(const PhysicalNode& pipeline,
                                                          ParallelScope& scope) {
    std::vector<const PhysicalHashJoin*> joins;
    for (std::vector<const PhysicalNode*> stack{&pipeline}; !stack.empty();) {
        const PhysicalNode& node = *stack.back();
        stack.pop_back();
        if (scope.is_divided(node)) continue;
        const auto* join = node.kind == PlanKind::kHashJoin
                               ? static_cast<const PhysicalHashJoin*>(&node)
                               : nullptr;
        if (join && join->is_colocated) {
            scope.colocated.push_back(node.child(1).pipeline_source());
            stack.push_back(&node.child(1));
        } else if (join) {
            joins.push_back(join);
        }
        stack.push_back(&node.child());
    }
    return joins;
}

}  // namespace aerolith
