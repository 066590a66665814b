#include "planner/physical/explain.h"

#include <set>

#include "catalog/system_columns.h"
#include "planner/physical/parallel.h"
#include "planner/physical/row_search.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Names = std::vector<std::string>;

std::string_view join_name(JoinKind kind) {
    switch (kind) {
        case JoinKind::kInner:
            break;
        case JoinKind::kLeft:
            return "Left";
        case JoinKind::kRight:
            return "Right";
        case JoinKind::kFull:
            return "Full";
        case JoinKind::kSemi:
            return "Semi";
        case JoinKind::kAnti:
            return "Anti";
    }
    return "Inner";
}

void identify(ExplainedNode& out, std::string name, std::string_view value) {
    out.identity.emplace_back(std::move(name), JsonTree::string(value));
}

/// `title`: where it is more than the type.
void name_node(ExplainedNode& out, std::string_view type, std::string_view title = {},
               bool is_parallel = false) {
    out.title = fmt::format("{}{}", is_parallel ? "Parallel " : "", title.empty() ? type : title);
    identify(out, "Node Type", type);
    out.identity.emplace_back("Parallel Aware", JsonTree::boolean(is_parallel));
}

void name_target(ExplainedNode& out, std::string kind, std::string_view name,
                 std::string_view alias) {
    out.title += fmt::format(" on {}", name);
    if (alias != name) out.title += fmt::format(" {}", alias);
    identify(out, std::move(kind), name);
    identify(out, "Alias", alias);
}

void name_aggregate(ExplainedNode& out, bool has_groups, std::string_view mode = {}) {
    name_node(
        out, "Aggregate",
        fmt::format("{}{}{}Aggregate", mode, mode.empty() ? "" : " ", has_groups ? "Hash" : ""));
    identify(out, "Strategy", has_groups ? "Hashed" : "Plain");
    identify(out, "Partial Mode", mode.empty() ? "Simple" : mode);
}

void add_list(ExplainedNode& out, std::string label, const Names& texts) {
    if (texts.empty()) return;
    JsonTree& list = out.details.emplace_back(std::move(label), JsonTree::array()).second;
    for (const std::string& text : texts) list.items.push_back(JsonTree::string(text));
}

void add_conditions(ExplainedNode& out, std::string label, const Names& conditions) {
    if (conditions.empty()) return;
    const std::string all = fmt::format("{}", fmt::join(conditions, " AND "));
    out.details.emplace_back(std::move(label),
                             JsonTree::string(conditions.size() > 1 ? "(" + all + ")" : all));
}

void add_division(ExplainedNode& out, const WorkDivision& division) {
    if (division.workers > 0)
        out.details.emplace_back("Workers Planned",
                                 JsonTree::number(std::to_string(division.workers)));
    if (division.nodes > 0)
        out.details.emplace_back("Nodes Planned",
                                 JsonTree::number(std::to_string(division.nodes + 1)));
}

ExplainedNode estimated(const PhysicalNode& plan, double startup_cost) {
    ExplainedNode out{.startup_cost = startup_cost, .cost = plan.cost, .rows = plan.rows};
    for (const Type& type : plan.types) {
        const TypeInfo& info = type_info(type.oid);
        out.width += info.length > 0 ? info.length : 32;
    }
    return out;
}

class Explainer {
  public:
    Explainer(bool verbose, const Measure& measure) : verbose_(verbose), measure_(measure) {}

    /// Adds the node to the parent's children; returns the names of its slots.
    Names add(const PhysicalNode& plan, ExplainedNode& parent) {
        ExplainedNode out = estimated(plan, plan.startup_cost);
        out.measured = measured(plan);
        std::vector<const PhysicalSubquery*> outer = std::exchange(subqueries_, {});
        Names names = describe(plan, out);
        for (const PhysicalSubquery* subquery : std::exchange(subqueries_, std::move(outer))) {
            add(*subquery->plan, out);
            out.children.back().subplan = fmt::format("SubPlan {}", subquery->number);
        }
        if (verbose_ && std::ranges::any_of(names, std::not_fn(&std::string::empty))) {
            add_list(out, "Output", names);
            std::rotate(out.details.begin(), out.details.end() - 1, out.details.end());
        }
        for (const PhysicalNode* shown = &plan; !notes_are_below(*shown); shown = &shown->child()) {
            add_notes(*shown, out);
            if (shown->kind != PlanKind::kProject && shown->kind != PlanKind::kFilter &&
                shown->kind != PlanKind::kExchange)
                break;
        }
        parent.children.push_back(std::move(out));
        return names;
    }

  private:
    /// Notes their subqueries for the node at hand.
    Names printed(const std::vector<ExprPtr>& exprs, const Names& names) {
        Names texts;
        for (const ExprPtr& expr : exprs) {
            texts.push_back(print_expr(*expr, names));
            walk(*expr, [&](const Expr& part) {
                if (part.kind == ExprKind::kSubquery)
                    subqueries_.push_back(
                        part.get<std::shared_ptr<const PhysicalSubquery>>().get());
            });
        }
        return texts;
    }

    /// Their notes belong to a node of PostgreSQL's that is none of ours.
    static bool notes_are_below(const PhysicalNode& plan) {
        return plan.kind == PlanKind::kHashJoin ||
               (plan.kind == PlanKind::kAggregate &&
                static_cast<const PhysicalAggregate&>(plan).division.any());
    }
    void add_notes(const PhysicalNode& plan, ExplainedNode& out) const {
        if (const std::optional<Measured> known = measure_(plan))
            out.notes.insert(out.notes.end(), known->notes.begin(), known->notes.end());
    }
    /// An exchange's rows are those of the node that is shown for it.
    std::optional<Measured> measured(const PhysicalNode& plan) const {
        return measure_(plan.kind == PlanKind::kExchange ? plan.child() : plan);
    }

    Names describe(const PhysicalNode& plan, ExplainedNode& out) {
        switch (plan.kind) {
            case PlanKind::kScan:
                return scan(static_cast<const PhysicalScan&>(plan), out);
            case PlanKind::kVirtualScan: {
                const auto& node = static_cast<const PhysicalVirtualScan&>(plan);
                Names names;
                for (std::int16_t column : node.output)
                    names.push_back(node.table->columns[static_cast<std::size_t>(column) - 1].name);
                name_node(out, "Seq Scan");
                name_target(out, "Relation Name", node.table->name, node.alias);
                add_conditions(out, "Filter", printed(node.filter, names));
                return names;
            }
            case PlanKind::kProject:  // not a node of PostgreSQL's plans: its child stands for it
                return printed(static_cast<const PhysicalProject&>(plan).exprs,
                               describe(plan.child(), out));
            case PlanKind::kExchange:  // nor is it one of these
                return describe(plan.child(), out);
            case PlanKind::kFilter: {
                Names names = describe(plan.child(), out);
                add_conditions(out, "Filter",
                               printed(static_cast<const PhysicalFilter&>(plan).conditions, names));
                return names;
            }
            case PlanKind::kHashJoin:
                return hash_join(static_cast<const PhysicalHashJoin&>(plan), out);
            case PlanKind::kNestedLoopJoin: {
                const auto& node = static_cast<const PhysicalNestedLoopJoin&>(plan);
                Names left = add(node.child(0), out), right = add(node.child(1), out);
                name_node(out, "Nested Loop");
                return join(node.join, node.conditions, std::move(left), right, out);
            }
            case PlanKind::kMergeJoin: {
                const auto& node = static_cast<const PhysicalMergeJoin&>(plan);
                Names left = add(node.child(0), out), right = add(node.child(1), out);
                name_node(out, "Merge Join");
                add_conditions(
                    out, "Merge Cond",
                    {fmt::format("({} = {})", left[node.left_key], right[node.right_key])});
                return join(node.join, node.conditions, std::move(left), right, out);
            }
            case PlanKind::kAggregate:
                return aggregate(static_cast<const PhysicalAggregate&>(plan), out);
            case PlanKind::kGather:
                name_node(out, "Gather");
                add_division(out, static_cast<const PhysicalGather&>(plan).division);
                divide(plan.child());
                return add(plan.child(), out);
            case PlanKind::kDistinct: {
                const auto& node = static_cast<const PhysicalDistinct&>(plan);
                Names names = add(node.child(), out);
                node.sorted ? name_node(out, "Unique") : name_aggregate(out, true);
                if (!node.sorted) add_list(out, "Group Key", printed(node.keys, names));
                return names;
            }
            case PlanKind::kSort:
                return sort(static_cast<const PhysicalSort&>(plan), out);
            case PlanKind::kUpdate:
                return modify(static_cast<const PhysicalModify&>(plan), "Update", out);
            case PlanKind::kDelete:
                return modify(static_cast<const PhysicalModify&>(plan), "Delete", out);
            case PlanKind::kInsert:
                return modify(static_cast<const PhysicalModify&>(plan), "Insert", out);
            case PlanKind::kMerge:
                return modify(static_cast<const PhysicalModify&>(plan), "Merge", out);
            default:
                return plain(plan, out);
        }
    }

    void divide(const PhysicalNode& pipeline) {
        const PhysicalNode* source = pipeline_source(pipeline);
        if (!source) return;
        divided_.insert(source);
        for (const PhysicalPtr& side : source->children) divide(side->child());
    }

    Names scan(const PhysicalScan& node, ExplainedNode& out) {
        Names names;
        for (std::int16_t column : node.output)
            names.push_back(column == kRowKeyColumn ? "ctid"
                            : column < 0            ? std::string(system_column(column).name)
                                                    : node.table->column(column).name);
        if (node.search) {
            name_node(out, "Bitmap Heap Scan", {}, divided_.contains(&node));
            out.children.push_back(search(node.search->rows, node, names));
        } else if (node.by_place) {
            name_node(out, "Tid Scan");
        } else if (node.uses_index()) {
            const IndexDescriptor* index = node.index ? node.index : node.table->primary_key();
            const std::string name = index ? index->name : "row id";
            name_node(out, node.index_only ? "Index Only Scan" : "Index Scan");
            out.title += fmt::format("{} using {}", node.reverse ? " Backward" : "", name);
            identify(out, "Scan Direction", node.reverse ? "Backward" : "Forward");
            identify(out, "Index Name", name);
        } else {
            name_node(out, "Seq Scan", {}, divided_.contains(&node));
        }
        name_target(out, "Relation Name", node.table->name, node.alias);
        add_conditions(out,
                       node.search     ? "Recheck Cond"
                       : node.by_place ? "TID Cond"
                                       : "Index Cond",
                       printed(node.index_conditions, names));
        if (node.search && node.search->ranked) {
            std::vector<ExprPtr> rank;
            rank.push_back(node.search->ranked->rank->clone());
            add_conditions(out, "Highest First", printed(rank, names));
        }
        Names filter = printed(node.search ? node.search->other_conditions : node.filter, names);
        if (node.range.skips_first) {
            const IndexDescriptor* index = node.index ? node.index : node.table->primary_key();
            add_list(out, "Skipped Column", {node.table->column(index->columns[0].number).name});
            for (const std::string& again : printed(node.index_conditions, names))
                std::erase(filter, again);
        }
        add_conditions(out, "Filter", filter);
        return names;
    }

    ExplainedNode search(const RowSearch& rows, const PhysicalScan& scan, const Names& names) {
        ExplainedNode out{.cost = rows.cost,
                          .rows = std::max(1.0, rows.share * scan.search->table_rows)};
        for (const RowSearch& part : rows.parts) out.children.push_back(search(part, scan, names));
        if (!rows.parts.empty()) {
            name_node(out, rows.kind == RowSearch::Kind::kAll ? "BitmapAnd" : "BitmapOr");
            return out;
        }
        const IndexDescriptor* index = rows.index ? rows.index : scan.table->primary_key();
        const std::string name = index ? index->name : "row id";
        name_node(out, "Bitmap Index Scan", "Bitmap Index Scan on " + name);
        identify(out, "Index Name", name);
        add_conditions(out, "Index Cond", printed(rows.conditions, names));
        return out;
    }

    Names sort(const PhysicalSort& node, ExplainedNode& out) {
        ExplainedNode* sorting = &out;
        if (node.division.any()) {
            name_node(out, "Gather Merge");
            add_division(out, node.division);
            divide(node.child());
            sorting = &out.children.emplace_back(estimated(node, node.child().cost));
        }
        Names names = add(node.child(), *sorting), keys;
        for (const SortKey& key : node.keys) {
            keys.push_back(print_expr(*key.expr, names) + (key.descending ? " DESC" : ""));
            if (key.nulls_first != key.descending)
                keys.back() += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
        }
        name_node(*sorting, "Sort");
        add_list(*sorting, "Sort Key", keys);
        return names;
    }

    Names aggregate(const PhysicalAggregate& node, ExplainedNode& out) {
        const bool has_groups = !node.groups.empty();
        ExplainedNode* first = &out;
        name_aggregate(out, has_groups, node.division.any() ? "Finalize" : "");
        if (node.division.any()) {
            ExplainedNode& gather = out.children.emplace_back(estimated(node, node.child().cost));
            name_node(gather, "Gather");
            add_division(gather, node.division);
            add_notes(node, gather);
            divide(node.child());
            first = &gather.children.emplace_back(estimated(node, node.child().cost));
            name_aggregate(*first, has_groups, "Partial");
        }
        const Names below = add(node.child(), *first);
        Names names = printed(node.groups, below);
        add_list(out, "Group Key", names);
        if (first != &out) add_list(*first, "Group Key", names);
        std::ranges::move(printed(node.aggregates, below), std::back_inserter(names));
        return names;
    }

    Names join(JoinKind kind, const std::vector<ExprPtr>& conditions, Names names,
               const Names& right, ExplainedNode& out) {
        if (out.title.ends_with(" Join") && kind != JoinKind::kInner)
            out.title.resize(out.title.rfind(' '));
        if (kind != JoinKind::kInner) out.title += fmt::format(" {} Join", join_name(kind));
        identify(out, "Join Type", join_name(kind));
        const std::size_t left = names.size();
        names.insert(names.end(), right.begin(), right.end());
        add_conditions(out, "Join Filter", printed(conditions, names));
        if (kind == JoinKind::kSemi || kind == JoinKind::kAnti) names.resize(left);
        return names;
    }

    Names hash_join(const PhysicalHashJoin& node, ExplainedNode& out) {
        Names left = add(node.child(0), out);
        ExplainedNode& hash =
            out.children.emplace_back(estimated(node.child(1), node.child(1).cost));
        hash.measured = measured(node.child(1));
        name_node(hash, "Hash", {}, divided_.contains(&node));
        add_notes(node, hash);
        const Names right = add(node.child(1), hash);
        Names keys;
        for (std::size_t i = 0; i < node.left_keys.size(); ++i)
            keys.push_back(fmt::format("({} = {})", print_expr(*node.left_keys[i], left),
                                       print_expr(*node.right_keys[i], right)));
        name_node(out, "Hash Join", {}, divided_.contains(&node));
        add_conditions(out, "Hash Cond", keys);
        return join(node.join, node.conditions, std::move(left), right, out);
    }

    Names modify(const PhysicalModify& node, std::string_view verb, ExplainedNode& out) {
        add(node.child(), out);
        name_node(out, "ModifyTable", verb);
        identify(out, "Operation", verb);
        name_target(out, "Relation Name", node.table->name, node.alias);
        return Names(node.columns.size());
    }

    void set_function(const PhysicalSetFunction& node, Names& names, ExplainedNode& out) {
        const bool is_scan = node.kind == PlanKind::kSetFunction;
        const SetFunction* only = node.items.size() == 1 ? node.items[0].function : nullptr;
        name_node(out, is_scan ? "Function Scan" : "ProjectSet");
        if (is_scan)
            name_target(out, "Function Name", only ? only->signature.name : node.alias, node.alias);
        Names calls;
        for (const SetFunctionItem& item : node.items) {
            calls.push_back(item.function
                                ? fmt::format("{}({})", item.function->signature.name,
                                              fmt::join(printed(item.arguments, names), ", "))
                                : print_expr(*item.scalar, names));
        }
        if (is_scan && verbose_)
            out.details.emplace_back("Function Call",
                                     JsonTree::string(fmt::format("{}", fmt::join(calls, ", "))));
        for (const SetFunctionItem& item : node.items)
            for (const OutputColumn& column : item.columns) names.push_back(column.name);
    }

    Names plain(const PhysicalNode& plan, ExplainedNode& out) {
        Names names;
        for (const PhysicalPtr& child : plan.children) names = add(*child, out);
        switch (plan.kind) {
            case PlanKind::kValues:
                if (static_cast<const PhysicalValues&>(plan).past)
                    name_node(out, "Past Query Scan");
                else if (static_cast<const PhysicalValues&>(plan).tuples.size() == 1)
                    name_node(out, "Result");
                else
                    name_node(out, "Values Scan", "Values Scan on \"*VALUES*\"");
                break;
            case PlanKind::kSetFunction:
            case PlanKind::kProjectSet:
                set_function(static_cast<const PhysicalSetFunction&>(plan), names, out);
                break;
            case PlanKind::kLimit:
                name_node(out, "Limit");
                break;
            case PlanKind::kCommands:
                name_node(out, "Rules");
                break;
            case PlanKind::kLockRows:
                name_node(out, "LockRows");
                break;
            case PlanKind::kRecursive:
                name_node(out, "Recursive Union");
                break;
            case PlanKind::kWindow:
                name_node(out, "WindowAgg");
                std::ranges::move(printed(static_cast<const PhysicalWindow&>(plan).calls, names),
                                  std::back_inserter(names));
                break;
            case PlanKind::kCteScan: {
                const std::string& alias = static_cast<const PhysicalCteScan&>(plan).alias;
                name_node(out, "CTE Scan");
                name_target(out, "CTE Name", alias, alias);
                names = static_cast<const PhysicalCteScan&>(plan).names;
                break;
            }
            case PlanKind::kCte:
                name_node(out, "CTE", "CTE " + static_cast<const PhysicalCte&>(plan).name);
                break;
            case PlanKind::kSetOperation: {
                const auto& node = static_cast<const PhysicalSetOperation&>(plan);
                using Op = LogicalSetOperation::Op;
                const std::string command =
                    fmt::format("{}{}", node.op == Op::kIntersect ? "Intersect" : "Except",
                                node.all ? " All" : "");
                if (node.op == Op::kUnion) {
                    name_node(out, "Append");
                    break;
                }
                name_node(out, "SetOp", "HashSetOp " + command);
                identify(out, "Command", command);
                break;
            }
            default:
                name_node(out, "Result");
                break;
        }
        names.resize(plan.columns.size());
        std::ranges::replace(names, "", "?column?");
        return names;
    }

    const bool verbose_;
    const Measure& measure_;
    std::set<const PhysicalNode*> divided_;
    std::vector<const PhysicalSubquery*> subqueries_;
};

}  // namespace

ExplainedNode explain_plan(const PhysicalPlan& plan, bool verbose, const Measure& measure) {
    ExplainedNode above;
    Explainer(verbose, measure).add(*plan.root, above);
    return std::move(above.children.front());
}

}  // namespace aerolith
