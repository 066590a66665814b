#include "session/run/measured_plan.h"

namespace aerolith {

ExplainedNode measured_plan(const PhysicalPlan& plan, bool verbose, PlanStatistics* statistics) {
    return explain_plan(plan, verbose, [&](const PhysicalNode& node) -> std::optional<Measured> {
        if (!statistics) return std::nullopt;
        const PlanNodeStatistics& of = (*statistics)[&node];
        Measured measured{of.rows, of.loops, milliseconds(of.first_row_nanoseconds),
                          milliseconds(of.nanoseconds), of.notes};
        if (of.blocks_read + of.blocks_skipped > 0)
            measured.notes.push_back(fmt::format("Segment Blocks: read={} skipped={}",
                                                 of.blocks_read, of.blocks_skipped));
        if (of.filtered > 0)
            measured.notes.push_back(
                fmt::format("Rows Removed by Runtime Filter: {}", of.filtered));
        if (of.large_values_read > 0)
            measured.notes.push_back(fmt::format("Large Values: read={}", of.large_values_read));
        if (of.pieces_read > 0)
            measured.notes.push_back(fmt::format("Large Value Pieces: read={}", of.pieces_read));
        return measured;
    });
}

}  // namespace aerolith
