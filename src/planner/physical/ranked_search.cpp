#include "catalog/operator_classes/operator_class.h"
#include "functions/full_text/rank.h"
#include "planner/physical/row_search.h"

namespace aerolith {
namespace {

/// Returns a copy of `expr` with slots replaced by column IDs, which are the same at every plan node.
ExprPtr over_columns(const Expr& expr, const PhysicalNode& input) {
    ExprPtr copy = expr.clone();
    rewrite(copy, [&](ExprPtr& part) {
        if (part->kind == ExprKind::kSlot)
            part = make_column(input.columns[part->column()], part->type);
    });
    return copy;
}

bool is_steady(const ExprPtr& expr) {
    return !expr || (!is_volatile(*expr) && !contains_kind(*expr, ExprKind::kSubquery));
}

/// Returns the expression that computes a sort key, and the node over whose rows it is evaluated.
std::pair<const ExprPtr*, const PhysicalNode*> source_of(const SortKey& sort_key,
                                                         const PhysicalSort& sort) {
    const ExprPtr* key = &sort_key.expr;
    const PhysicalNode* input = &sort.child();
    while ((*key)->kind == ExprKind::kSlot && input->kind == PlanKind::kProject) {
        key = &static_cast<const PhysicalProject&>(*input).exprs[(*key)->column()];
        input = &input->child();
    }
    return {key, input};
}

/// Follows a rank expression from its sort down to a scan, through nodes that drop no rows.
class RankFollower {
  public:
    RankFollower(const PhysicalSort& sort, const Expr& rank, const PhysicalNode& input)
        : sort_(sort),
          rank_(rank),
          document_(over_columns(*rank.children[0], input)),
          query_(over_columns(*rank.children[1], input)) {}

    void follow(const PhysicalNode& node) {
        if (node.kind == PlanKind::kProject) return follow(node.child());
        if (node.kind == PlanKind::kScan) return mark(static_cast<const PhysicalScan&>(node));
        if (node.kind != PlanKind::kNestedLoopJoin) return;
        // FROM t, to_tsquery() q: the overall top rows are among the top rows for each query.
        const auto& join = static_cast<const PhysicalNestedLoopJoin&>(node);
        if (join.join != JoinKind::kInner || !join.conditions.empty()) return;
        for (const Correlation& correlation : join.correlations)
            if (query_->kind == ExprKind::kColumn &&
                query_->column() == join.child().columns[correlation.outer->column()])
                parameter_ = correlation.parameter;
        follow(join.child(1));
    }

  private:
    bool is_query(const Expr& operand) const {
        return same_expr(operand, *query_) || (operand.kind == ExprKind::kParameter &&
                                               operand.get<ParameterRef>().index == parameter_);
    }

    bool first_wins_tie(const PhysicalScan& scan) const {
        if (sort_.keys.size() == 1) return true;
        const RelationDescriptor& table = *scan.table;
        if (sort_.keys[1].descending || table.key_columns.size() != 1 || table.sharding.is_hashed())
            return false;
        const auto [key, input] = source_of(sort_.keys[1], sort_);
        if ((*key)->kind != ExprKind::kSlot) return false;
        const auto slot = std::ranges::find(scan.columns, input->columns[(*key)->column()]);
        return slot != scan.columns.end() &&
               scan.output.begin()[slot - scan.columns.begin()] == table.key_columns[0];
    }

    /// The match condition on the document also guarantees that no rank is NULL.
    void mark(const PhysicalScan& scan) const {
        if (!scan.search || scan.search->rows.kind != RowSearch::Kind::kTerms) return;
        const RowSearch& search = scan.search->rows;
        for (std::size_t i = 0; i < search.terms.parts.size(); ++i) {
            const TermCondition& served = search.terms.parts[i];
            if (!served.op || served.any || !is_query(*served.operand)) continue;
            const Expr& document = *search.conditions[i]->children[0];
            const auto found = operator_class_of(search.index->columns[served.column]);
            if (!found.ok() || *found != &kTsVectorOps ||
                !same_expr(*over_columns(document, scan), *document_))
                continue;
            ExprPtr rank = rank_.clone();
            rank->children[0] = document.clone();
            rank->children[1] = served.operand->clone();
            // The plan is still being built.
            std::const_pointer_cast<BitmapSearch>(scan.search)->ranked =
                RankedSearch{served.column, std::move(rank), &sort_, first_wins_tie(scan)};
            return;
        }
    }

    const PhysicalSort& sort_;
    const Expr& rank_;
    const ExprPtr document_, query_;
    std::optional<std::uint32_t> parameter_;
};

}  // namespace

void push_down_ranking(PhysicalSort& sort) {
    if (!sort.limit || sort.keys.empty() || !sort.keys[0].descending) return;
    if (!is_steady(sort.limit) || !is_steady(sort.offset)) return;
    const auto [key, input] = source_of(sort.keys[0], sort);
    if (is_call_of(**key, fts::kPlainRankFunction) && is_steady(*key))
        RankFollower(sort, **key, *input).follow(*input);
}

}  // namespace aerolith
