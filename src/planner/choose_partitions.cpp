#include "planner/choose_partitions.h"

#include "catalog/partition_index.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/parameters.h"
#include "planner/physical/key_bounds.h"
#include "planner/rules/rule.h"

namespace aerolith {
namespace {

using OidSet = std::set<Oid>;

/// Finds the partitions of one level that can have rows that meet some conditions.
class LevelPruner {
  public:
    /// `columns` belong to a scan of `table` or of an ancestor.
    LevelPruner(const RelationDescriptor& table, const std::vector<ScanColumn>& columns,
                const Catalog& catalog)
        : columns_(columns), index_(PartitionIndex::of(table, catalog)) {
        const std::int16_t number = table.partition_key->columns[0].number;
        if (number == 0) return;
        const auto key = std::ranges::find(columns, table.column(number).name, &ScanColumn::name);
        if (key != columns.end()) key_ = {.number = key->number, .type = key->type};
    }

    OidSet matching(const ConditionList& conditions) const {
        if (std::optional<OidSet> found = key_ ? restrict(conditions) : std::nullopt) return *found;
        std::vector<Oid> all;
        index_->find_between(nullptr, nullptr, all);
        return {all.begin(), all.end()};
    }

  private:
    /// Returns nullopt if the conditions exclude no partition.
    std::optional<OidSet> restrict(const ConditionList& conditions) const {
        std::optional<OidSet> result;
        const auto intersect = [&](const auto& found) {
            OidSet both;
            for (const Oid oid : found)
                if (!result || result->contains(oid)) both.insert(oid);
            result = std::move(both);
        };
        const std::vector<KeyBound> bounds = key_bounds(columns_, conditions, *key_);
        const Value *low = nullptr, *high = nullptr;
        bool includes_high = true;
        for (const KeyBound& bound : bounds) {
            if (const std::optional<std::vector<Oid>> found = equal_to(bound)) intersect(*found);
            if (!bound.value || !bound.value->is_non_null_constant() ||
                !index_->takes(bound.value->type.oid))
                continue;
            if (bound.kind == KeyBound::Kind::kLow) low = &bound.value->value();
            if (bound.kind != KeyBound::Kind::kHigh) continue;
            high = &bound.value->value();
            includes_high = bound.inclusive;
        }
        if (low || high) {
            std::vector<Oid> found;
            index_->find_between(low, high, found, includes_high);
            intersect(found);
        }
        for (const Expr* condition : conditions)
            if (const std::optional<OidSet> found = any_arm(*condition)) intersect(*found);
        return result;
    }

    std::optional<std::vector<Oid>> equal_to(const KeyBound& bound) const {
        std::optional<std::vector<Value>> values;
        if (bound.kind == KeyBound::Kind::kIsNull) values = {Value::null(key_->type)};
        if (bound.kind == KeyBound::Kind::kAnyOf) values = constant_elements(*bound.value);
        if (bound.kind == KeyBound::Kind::kEqual && bound.value->is_constant())
            values = {bound.value->value()};
        if (!values) return std::nullopt;
        std::vector<Oid> found;
        for (const Value& value : *values) {
            if (!index_->takes(value.type().oid)) return std::nullopt;
            index_->find_equal(value, found);
        }
        return found;
    }

    std::optional<OidSet> any_arm(const Expr& condition) const {
        if (condition.kind != ExprKind::kOr) return std::nullopt;
        OidSet any;
        for (const ExprPtr& arm : condition.children) {
            std::optional<OidSet> found = restrict(
                arm->kind == ExprKind::kAnd ? condition_list(arm->children) : ConditionList{&*arm});
            if (!found) return std::nullopt;
            any.merge(*found);
        }
        return any;
    }

    const std::vector<ScanColumn>& columns_;
    const std::shared_ptr<const PartitionIndex> index_;
    std::optional<KeyColumn> key_;
};

class PartitionChooser {
  public:
    PartitionChooser(const Catalog& catalog, EvalContext& eval, PartitionChoice& choice)
        : catalog_(catalog), rules_{eval}, choice_(choice) {}

    void visit_query(LogicalPtr plan) {
        apply_rules_before(prune_partitions, plan, rules_);
        visit(*plan, {});
    }

    /// A scan or a route that was not found keeps all partitions of its table.
    void finish() {
        for (const PartitionChoice::Use& use : choice_.deferred_scans)
            if (!found_.contains(use)) choice_.scanned.erase(use.second);
        for (const PartitionChoice::Use& use : choice_.deferred_routes)
            if (!found_.contains(use)) choice_.routed.erase(use.second);
    }

  private:
    void visit(const LogicalOp& op, const ConditionList& conditions) {
        if (op.kind == LogicalKind::kScan) visit_scan(op.as<LogicalScan>(), conditions);
        if (op.kind == LogicalKind::kInsert) visit_insert(op.as<LogicalInsert>());
        for_each_subquery(op, [&](const LogicalOp& plan) { visit_query(plan.clone()); });
        const ConditionList below = op.kind == LogicalKind::kFilter
                                        ? condition_list(op.as<LogicalFilter>().conditions)
                                        : ConditionList();
        for (const LogicalPtr& child : op.children) visit(*child, below);
    }

    void visit_scan(const LogicalScan& scan, const ConditionList& conditions) {
        if (scan.columns.empty() ||
            !choice_.deferred_scans.contains({scan.columns[0].id, scan.table->oid}))
            return;
        found_.insert({scan.columns[0].id, scan.table->oid});
        add_matching(*scan.table, scan.columns, conditions, choice_.scanned[scan.table->oid]);
    }

    void add_matching(const RelationDescriptor& table, const std::vector<ScanColumn>& columns,
                      const ConditionList& conditions, OidSet& out) const {
        for (const Oid oid : LevelPruner(table, columns, catalog_).matching(conditions)) {
            out.insert(oid);
            if (const RelationPtr partition = catalog_.relation(oid); partition->partition_key)
                add_matching(*partition, columns, conditions, out);
        }
    }

    void visit_insert(const LogicalInsert& insert) {
        if (insert.row.empty() ||
            !choice_.deferred_routes.contains({insert.row[0].id, insert.table->oid}))
            return;
        found_.insert({insert.row[0].id, insert.table->oid});
        add_targets(*insert.table, insert, choice_.routed[insert.table->oid]);
    }

    void add_targets(const RelationDescriptor& table, const LogicalInsert& insert,
                     OidSet& out) const {
        const std::shared_ptr<const PartitionIndex> index = PartitionIndex::of(table, catalog_);
        std::vector<Oid> found;
        if (const std::optional<std::vector<Value>> keys = inserted_keys(table, insert))
            for (const Value& key : *keys) index->find_equal(key, found);
        else
            index->find_between(nullptr, nullptr, found);
        for (const Oid oid : OidSet(found.begin(), found.end())) {
            out.insert(oid);
            if (const RelationPtr partition = catalog_.relation(oid); partition->partition_key)
                add_targets(*partition, insert, out);
        }
    }

    /// Returns the values of the first key column of `table` in all rows, if they are constants.
    static std::optional<std::vector<Value>> inserted_keys(const RelationDescriptor& table,
                                                           const LogicalInsert& insert) {
        const std::int16_t number = table.partition_key->columns[0].number;
        if (number == 0) return std::nullopt;
        const ColumnDescriptor& key = *insert.table->find_column(table.column(number).name);
        const Expr& value =
            *std::ranges::find(insert.values, key.number, &AssignmentTarget::number)->expr;
        if (value.is_constant()) return std::vector{value.value()};
        if (value.kind != ExprKind::kColumn || insert.child().kind != LogicalKind::kValues)
            return std::nullopt;
        const auto& list = insert.child().as<LogicalValues>();
        const auto column = std::ranges::find(list.columns, value.column(), &OutputColumn::id);
        if (column == list.columns.end() || list.past) return std::nullopt;
        std::vector<Value> keys;
        for (const std::vector<ExprPtr>& row : list.rows) {
            const Expr& cell = *row.begin()[column - list.columns.begin()];
            if (!cell.is_constant()) return std::nullopt;
            keys.push_back(cell.value());
        }
        return keys;
    }

    const Catalog& catalog_;
    RuleContext rules_;
    PartitionChoice& choice_;
    std::set<PartitionChoice::Use> found_;
};

}  // namespace

void choose_partitions(LogicalPtr plan, std::span<const Value> values, const Catalog& catalog,
                       EvalContext& eval, PartitionChoice& choice) {
    choice.is_first_pass = false;
    if (deeper_than(*plan, kMaxPlanDepth)) return;
    if (!values.empty()) substitute_parameters(*plan, values);
    PartitionChooser chooser(catalog, eval, choice);
    chooser.visit_query(std::move(plan));
    chooser.finish();
}

}  // namespace aerolith
