#include "planner/advice/row_feedback.h"

#include "common/node_owned.h"
#include "common/unmetered.h"
#include "planner/physical/plan_outline.h"

namespace aerolith {
namespace {

/// An estimate is wrong if it is off by this factor, and it or the count reaches this number of rows.
constexpr double kMinMisestimate = 4, kMinCorrectedRows = 100;

struct RowObservation {
    const PhysicalNode* node;
    double rows;
    bool is_complete;  // otherwise `rows` is a lower bound

    bool is_underestimated() const {
        return rows >= std::max(node->rows * kMinMisestimate, kMinCorrectedRows);
    }
    bool is_overestimated() const {
        return is_complete && node->rows >= std::max(rows * kMinMisestimate, kMinCorrectedRows);
    }
};

bool is_join_node(const PhysicalNode& node) {
    return node.kind == PlanKind::kHashJoin || node.kind == PlanKind::kNestedLoopJoin ||
           node.kind == PlanKind::kMergeJoin;
}

bool has_uncertain_rows(const PhysicalNode& node) {
    if (node.kind != PlanKind::kScan) return is_join_node(node);
    const auto& scan = static_cast<const PhysicalScan&>(node);
    return !scan.unique_lookup && !(scan.filter.empty() && scan.index_conditions.empty());
}

/// Returns whether the child returns all of its rows. A hash join can filter one side by the keys of the other.
bool reads_all_of(const PhysicalNode& node, std::size_t child, bool is_complete) {
    if (node.kind == PlanKind::kHashJoin)
        return is_complete && (child == 1) != static_cast<const PhysicalHashJoin&>(node).left_first;
    if (node.kind == PlanKind::kSort && static_cast<const PhysicalSort&>(node).limit) return false;
    return is_complete && node.kind != PlanKind::kLimit && node.kind != PlanKind::kSetOperation &&
           (node.kind != PlanKind::kCte || child == 1);
}

void add_observations(const PhysicalNode& node, const RowFeedback::Run& run, bool is_complete,
                      std::vector<RowObservation>& found) {
    if (const std::optional<double> rows =
            has_uncertain_rows(node) ? run.rows_of(node) : std::nullopt)
        found.push_back(
            {&node, std::max(1.0, *rows),
             is_complete && (node.kind != PlanKind::kScan ||
                             static_cast<const PhysicalScan&>(node).expected_rows == 0)});
    // Such a filter has some of the scan's conditions.
    if (node.kind == PlanKind::kFilter &&
        (node.child().kind == PlanKind::kScan || node.child().kind == PlanKind::kGather))
        return;
    // The other children of these run many times.
    const bool repeats = node.kind == PlanKind::kNestedLoopJoin ||
                         node.kind == PlanKind::kMergeJoin || node.kind == PlanKind::kRecursive ||
                         node.kind == PlanKind::kGraphSearch;
    for (std::size_t i = 0; i < (repeats ? 1 : node.children.size()); ++i)
        add_observations(node.child(i), run, reads_all_of(node, i, is_complete), found);
}

bool has_uncertain_node(const PhysicalNode& node) {
    return has_uncertain_rows(node) ||
           std::ranges::any_of(node.children,
                               [](const PhysicalPtr& child) { return has_uncertain_node(*child); });
}

}  // namespace

// The counts of one user of a role must not reveal the rows that a policy hides from another.
bool RowFeedback::is_worth_counting(const PhysicalPlan& plan) {
    return plan.id != 0 && !plan.hides_rows && has_uncertain_node(*plan.root);
}

std::shared_ptr<const RowFeedback::Entry> RowFeedback::find(const Statement& statement) const {
    if (is_empty_.load(std::memory_order_relaxed)) return nullptr;
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find(statement);
    return found == entries_.end() ? nullptr : found->second;
}

void RowFeedback::store(const Statement& statement, const Entry& entry) {
    const Unmetered unmetered;  // a statement must not be paused while it holds the mutex
    const NodeOwned owned;
    auto copy = std::make_shared<const Entry>(entry);
    const std::lock_guard lock(mutex_);
    // The neighbour of a hash value is a random choice.
    if (const auto next = entries_.upper_bound(statement);
        entries_.size() >= kMaxStatements && !entries_.contains(statement))
        entries_.erase(next == entries_.end() ? entries_.begin() : next);
    entries_[statement] = std::move(copy);
    is_empty_ = false;
}

bool RowFeedback::observe(const Statement& statement, const Run& run,
                          const std::function<Tables()>& tables_of) {
    std::vector<RowObservation> observations;
    add_observations(*run.plan.root, run, run.has_read_all, observations);
    const std::shared_ptr<const Entry> known = find(statement);
    const auto is_wrong = [](const RowObservation& each) {
        return each.is_underestimated() || each.is_overestimated();
    };
    if (!known && std::ranges::none_of(observations, is_wrong)) return false;

    const Tables tables = tables_of();
    Entry entry = known && known->tables == tables.hash ? *known : Entry{tables.hash};
    std::multimap<RelationNames, const RowObservation*> by_names;
    for (const RowObservation& each : observations)
        by_names.emplace(relation_names(*each.node), &each);
    bool has_changed = false;
    for (const auto& [names, seen] : by_names) {
        const auto range = entry.ranges.find(names);
        if (by_names.count(names) > 1) continue;  // partitions
        if (range != entry.ranges.end()) {
            const Range before = range->second;
            if (seen->is_complete || run.inputs != before.inputs)
                range->second.low = std::min(before.low, seen->rows);
            range->second.high = std::max(before.high, seen->rows);
            range->second.is_confirmed = true;
            has_changed |= !before.is_confirmed || range->second.low * 2 <= before.low ||
                           range->second.high >= before.high * 2;
        } else if (entry.ranges.size() < kMaxRanges &&
                   (seen->is_underestimated() ||
                    (seen->is_overestimated() && tables.are_analyzed))) {
            // Without statistics, the planner assumes a minimum size on purpose.
            entry.ranges[names] = {seen->rows, seen->is_complete ? seen->rows : Hint::Rows().high,
                                   run.inputs};
            has_changed = true;
        }
    }
    if (has_changed) store(statement, entry);
    return has_changed;
}

std::vector<Hint> RowFeedback::hints(const Statement& statement,
                                     const std::function<Tables()>& tables) const {
    std::vector<Hint> hints;
    const std::shared_ptr<const Entry> entry = find(statement);
    if (!entry || entry->tables != tables().hash) return hints;
    for (const auto& [names, range] : entry->ranges)
        if (range.is_confirmed)
            hints.push_back({.kind = Hint::Kind::kRows,
                             .relations = names,
                             .rows = {.low = range.low, .high = range.high}});
    return hints;
}

}  // namespace aerolith
