#include "planner/physical/plan_outline.h"

#include "planner/physical/row_search.h"

namespace aerolith {
namespace {

/// The fallback of a nested loop is not a part of the chosen plan.
std::span<const PhysicalPtr> chosen_children(const PhysicalNode& node) {
    return std::span(node.children)
        .first(node.kind == PlanKind::kNestedLoopJoin ? 2 : node.children.size());
}

unsigned join_method_of(const PhysicalNode& node) {
    return node.kind == PlanKind::kNestedLoopJoin ? Hint::kNestLoop
           : node.kind == PlanKind::kHashJoin     ? Hint::kHashJoin
           : node.kind == PlanKind::kMergeJoin    ? Hint::kMergeJoin
                                                  : 0U;
}

unsigned scan_method_of(const PhysicalScan& scan) {
    if (scan.search) return Hint::kBitmapScan;
    if (scan.by_ctid) return Hint::kTidScan;
    return !scan.uses_index() ? Hint::kSeqScan
           : scan.index_only  ? Hint::kIndexOnlyScan
                              : Hint::kIndexScan;
}

void each_searched_index(const RowSearch& search, const auto& visit) {
    if (search.parts.empty()) visit(search.index);
    for (const RowSearch& part : search.parts) each_searched_index(part, visit);
}

void each_used_index(const PhysicalScan& scan, const auto& visit) {
    const auto visit_named = [&](const IndexDescriptor* index) {
        if (index || (index = scan.table->primary_key())) visit(*index);
    };
    if (scan.search)
        each_searched_index(scan.search->rows, visit_named);
    else if (!scan.by_ctid && scan.uses_index())
        visit_named(scan.nearest_index ? scan.nearest_index : scan.index);
}

std::optional<std::string> own_name(const PhysicalNode& node) {
    switch (node.kind) {
        case PlanKind::kScan: {
            const auto& scan = static_cast<const PhysicalScan&>(node);
            return relation_name(scan.alias, scan.repetition);
        }
        case PlanKind::kVirtualScan:
            return static_cast<const PhysicalVirtualScan&>(node).alias;
        case PlanKind::kCteScan:
            return static_cast<const PhysicalCteScan&>(node).alias;
        case PlanKind::kSetFunction:
            return static_cast<const PhysicalSetFunction&>(node).alias;
        case PlanKind::kValues:
            return "*VALUES*";
        default:
            return std::nullopt;
    }
}

Parallelism division_of(const PhysicalNode& node) {
    if (node.kind == PlanKind::kGather) return static_cast<const PhysicalGather&>(node).division;
    if (node.kind == PlanKind::kSort) return static_cast<const PhysicalSort&>(node).division;
    return node.kind == PlanKind::kAggregate ? static_cast<const PhysicalAggregate&>(node).division
                                             : Parallelism();
}

/// The parts of a plan that hints can name.
struct PlanParts {
    struct Scan {
        std::string name;
        const PhysicalScan* node;
        Parallelism division;
    };
    struct Join {
        const PhysicalNode* node;
        RelationNames relations, outer, inner;
    };

    explicit PlanParts(const PhysicalPlan& plan) {
        add_tree(add(*plan.root, {}));
        for (const auto& subquery : plan.subqueries) add_tree(add(*subquery->plan, {}));
    }

    std::vector<Scan> scans;
    std::vector<Join> joins;
    std::vector<JoinTree> trees;
    RelationNames names;

  private:
    void add_tree(JoinTree tree) {
        names = united(names, tree.relations);
        if (!tree.sides.empty()) trees.push_back(std::move(tree));
    }

    JoinTree add(const PhysicalNode& node, Parallelism division) {
        if (division_of(node).any()) division = division_of(node);
        std::vector<JoinTree> below;
        for (const PhysicalPtr& child : chosen_children(node)) {
            const bool is_build = node.kind == PlanKind::kHashJoin && !below.empty() &&
                                  child->kind != PlanKind::kExchange &&
                                  !static_cast<const PhysicalHashJoin&>(node).is_colocated;
            below.push_back(add(*child, is_build ? Parallelism() : division));
        }
        if (node.kind == PlanKind::kCte) add_tree(std::exchange(below[0], {}));
        std::erase_if(below, [](const JoinTree& tree) { return tree.relations.empty(); });
        JoinTree all;
        if (const std::optional<std::string> name = own_name(node)) all.relations = {*name};
        if (node.kind == PlanKind::kScan) {
            const auto& scan = static_cast<const PhysicalScan&>(node);
            division.is_pushed_down |= scan.is_pushed_down_alone;
            scans.push_back({all.relations[0], &scan, division});
        }
        if (all.relations.empty() && below.size() == 1) return std::move(below[0]);
        for (const JoinTree& tree : below) all.relations = united(all.relations, tree.relations);
        if (join_method_of(node) && below.size() == 2 &&
            all.relations.size() == below[0].relations.size() + below[1].relations.size()) {
            joins.push_back({&node, all.relations, below[0].relations, below[1].relations});
            return JoinTree::joining(std::move(below[0]), std::move(below[1]), true);
        }
        for (JoinTree& tree : below) add_tree(std::move(tree));
        return all;
    }
};

/// Compares hints with a plan.
class HintChecker {
  public:
    HintChecker(const PlanHints& hints, const PhysicalPlan& plan)
        : hints_(hints), plan_(plan), parts_(plan) {}

    /// Returns an empty string if the plan follows the hint.
    std::string problem_of(const Hint& hint) const {
        for (const std::string& name : hint.relations)
            if (!std::ranges::binary_search(parts_.names, name))
                return fmt::format("the plan has no relation with the alias \"{}\"", name);
        switch (hint.kind) {
            case Hint::Kind::kScan:
            case Hint::Kind::kParallel:
            case Hint::Kind::kPlacement:
                return problem_of_scans(hint);
            case Hint::Kind::kJoin:
            case Hint::Kind::kMemoize:
                return problem_of_joins(hint);
            case Hint::Kind::kLeading:
                return follows(hint.order, false) ? ""
                                                  : "the relations cannot be joined in this order";
            default:
                return {};
        }
    }

  private:
    bool is_for(const Hint& hint, const std::string& name) const {
        if (hint.kind != Hint::Kind::kPlacement) return hints_.find(hint.kind, {name}) == &hint;
        return hint.relations.empty() || std::ranges::binary_search(hint.relations, name);
    }

    std::string problem_of_scans(const Hint& hint) const {
        bool has_scan = false, has_workers = false, is_distributed = false;
        for (const auto& [name, scan, division] : parts_.scans) {
            if (!is_for(hint, name)) continue;
            has_scan = true;
            has_workers |= division.workers > 0;
            is_distributed |= division.nodes > 0 || division.is_pushed_down;
            if (hint.kind != Hint::Kind::kScan) continue;
            if (std::string problem = problem_of_scan(hint, *scan); !problem.empty())
                return problem;
        }
        if (!has_scan && !hint.relations.empty()) return "the relation is not a table";
        if (hint.is_hard && hint.workers > 0 && !has_workers)
            return "the scan cannot run in parallel";
        return hint.allows(Hint::kDistributed) && !is_distributed
                   ? "the scan cannot run on other nodes"
                   : "";
    }

    std::string problem_of_scan(const Hint& hint, const PhysicalScan& scan) const {
        const auto is_named = [&](const IndexDescriptor& index) {
            return std::ranges::any_of(hint.names, [&](const std::string& name) {
                return has_name(index, name, plan_.partitioned_tables);
            });
        };
        if (!hint.names.empty() && std::ranges::none_of(scan.table->indexes, is_named))
            return fmt::format("table \"{}\" has no such index", scan.table->name);
        bool is_followed = hint.allows(scan_method_of(scan));
        each_used_index(scan, [&](const IndexDescriptor& index) {
            is_followed &= hint.names.empty() || is_named(index);
        });
        return is_followed
                   ? ""
                   : "no such scan is possible for the conditions and the order of the query";
    }

    std::string problem_of_joins(const Hint& hint) const {
        bool has_join = false;
        for (const PlanParts::Join& join : parts_.joins) {
            if (join.relations != hint.relations) continue;
            has_join = true;
            const bool memoizes = join.node->kind == PlanKind::kNestedLoopJoin &&
                                  static_cast<const PhysicalNestedLoopJoin*>(join.node)->memoizes;
            if (hint.kind == Hint::Kind::kJoin ? !hint.allows(join_method_of(*join.node))
                                               : hint.allows(Hint::kMemoize) != memoizes)
                return "this method is not possible for the join";
        }
        // A hint that only forbids a method is also followed without a join.
        return has_join || !std::has_single_bit(hint.methods)
                   ? ""
                   : "the plan does not join exactly these relations; add a Leading hint";
    }

    /// A side of a join can have several relations without joining them, as a UNION has.
    bool follows(const JoinTree& tree, bool is_side) const {
        if (tree.sides.empty()) return true;
        bool has_join = false;
        for (const PlanParts::Join& join : parts_.joins) {
            if (join.relations != tree.relations) continue;
            has_join = true;
            if (join.outer != tree.sides[0].relations &&
                (tree.is_directed || join.inner != tree.sides[0].relations))
                return false;
        }
        return has_join ? follows(tree.sides[0], true) && follows(tree.sides[1], true) : is_side;
    }

    const PlanHints& hints_;
    const PhysicalPlan& plan_;
    const PlanParts parts_;
};

/// Unlike std::hash, the result does not depend on the build.
std::uint64_t mixed(std::uint64_t hash, std::uint64_t value) {
    return (std::rotl(hash, 23) ^ value ^ 0xcbf29ce484222325) * 0x100000001b3;
}
std::uint64_t mixed(std::uint64_t hash, std::string_view text) {
    for (const unsigned char c : text) hash = mixed(hash, c);
    return mixed(hash, text.size());
}

/// Partitions that are scanned alike count once, because their number depends on the constants.
std::uint64_t node_id(const PhysicalNode& node, const PhysicalPlan& plan) {
    if (node.kind == PlanKind::kScan) {
        const auto& scan = static_cast<const PhysicalScan&>(node);
        std::uint64_t hash = mixed(mixed(scan_method_of(scan), scan.alias), scan.repetition);
        each_used_index(scan, [&](const IndexDescriptor& index) {
            hash = mixed(hash, root_index(index, plan.partitioned_tables).name);
        });
        return hash;
    }
    std::uint64_t hash = 0, previous = 0;
    for (const PhysicalPtr& child : chosen_children(node))
        if (const std::uint64_t id = node_id(*child, plan);
            id != 0 && id != std::exchange(previous, id))
            hash = hash == 0 ? id : mixed(hash, id);
    return hash != 0 && join_method_of(node) ? mixed(hash, join_method_of(node)) : hash;
}

/// Adds the hint, or removes both if one for the same relations differs, as in two partitions or two copies of a subquery.
void add_unless_conflicting(Hint hint, std::vector<Hint>& hints,
                            std::set<RelationNames>& conflicts) {
    if (conflicts.contains(hint.relations)) return;
    const auto earlier = std::ranges::find_if(hints, [&](const Hint& each) {
        return each.kind == hint.kind && each.relations == hint.relations;
    });
    if (earlier == hints.end()) return hints.push_back(std::move(hint));
    if (print_hints({{*earlier}}) == print_hints({{hint}})) return;
    conflicts.insert(hint.relations);
    hints.erase(earlier);
}

}  // namespace

RelationNames relation_names(const PhysicalNode& node) {
    RelationNames names;
    if (const std::optional<std::string> name = own_name(node)) names = {*name};
    for (const PhysicalPtr& child : chosen_children(node).subspan(node.kind == PlanKind::kCte))
        names = united(names, relation_names(*child));
    return names;
}

PlanHints plan_outline(const PhysicalPlan& plan) {
    PlanParts parts(plan);
    PlanHints outline;
    std::set<RelationNames> conflicts;
    for (JoinTree& tree : parts.trees)
        add_unless_conflicting(
            {.kind = Hint::Kind::kLeading, .relations = tree.relations, .order = std::move(tree)},
            outline.all, conflicts);
    for (const PlanParts::Join& join : parts.joins)
        add_unless_conflicting({Hint::Kind::kJoin, join.relations, join_method_of(*join.node)},
                               outline.all, conflicts);
    for (const PlanParts::Scan& scan : parts.scans) {
        Hint hint{Hint::Kind::kScan, {scan.name}, scan_method_of(*scan.node)};
        each_used_index(*scan.node, [&](const IndexDescriptor& index) {
            const std::string& name = root_index(index, plan.partitioned_tables).name;
            if (std::ranges::count(hint.names, name) == 0) hint.names.push_back(name);
        });
        add_unless_conflicting(std::move(hint), outline.all, conflicts);
    }
    return outline;
}

std::uint64_t plan_id(const PhysicalPlan& plan) {
    std::uint64_t hash = node_id(*plan.root, plan);
    for (const auto& subquery : plan.subqueries)
        if (const std::uint64_t id = node_id(*subquery->plan, plan)) hash = mixed(hash, id);
    return hash;
}

std::vector<UnusedHint> unused_hints(const PlanHints& hints, const PhysicalPlan& plan) {
    const HintChecker checker(hints, plan);
    std::vector<UnusedHint> unused;
    for (std::size_t i = 0; i < hints.all.size(); ++i)
        if (std::string reason = hints.all[i].text.empty() ? "" : checker.problem_of(hints.all[i]);
            !reason.empty())
            unused.push_back({i, std::move(reason)});
    return unused;
}

}  // namespace aerolith
