#include "features/bm25/top_documents.h"

#include "catalog/native_code.h"
#include "executor/inverted/prefetched_postings.h"
#include "executor/rows/table_format.h"
#include "features/bm25/block_max_search.h"
#include "features/bm25/statement_scorers.h"

namespace aerolith {
namespace {

class Bm25Search final : public DistanceSearch {
  public:
    Bm25Search(const PhysicalScan& node, Bm25ScorerPtr scorer, ExecContext& context)
        : node_(node), scorer_(std::move(scorer)), context_(context) {}

    Status open() {
        constexpr std::size_t kBytesOfPosting = 2;
        index_ = TRY(PostingParts::read(node_.nearest_index->storage, context_));
        // Of a longer list, the search reads so small a part that copying it would not pay.
        std::vector<std::string> copied;
        for (std::size_t i = 0; i < scorer_->lexemes().size(); ++i)
            if (static_cast<std::size_t>(scorer_->counts().document_frequencies[i]) <=
                context_.settings.hash_mem_bytes / kBytesOfPosting)
                copied.push_back(lexeme_term_prefix(scorer_->lexemes()[i]));
        return prefetch_postings(node_.nearest_index->storage, copied, index_, context_);
    }

    Result<DistanceBounds> nearest(std::size_t count) override {
        const std::vector<ScoredRow> best =
            TRY(find_top_documents(*scorer_, index_, count, context_));
        DistanceBounds found{.is_last = best.size() < count};
        const std::string prefix = index_prefix(node_.table->storage);
        for (const ScoredRow& each : best) found.rows.push_back({prefix + each.row, -each.score});
        found.others = found.is_last ? 0 : found.rows.back().bound;
        return found;
    }

  private:
    const PhysicalScan& node_;
    const Bm25ScorerPtr scorer_;
    ExecContext& context_;
    PostingParts index_;
};

/// Returns the index of `table` whose statistics the call probably uses, or null if it is another table's.
const IndexDescriptor* scoring_index_of(const Expr& call, const RelationDescriptor& table) {
    const Expr& query = *call.children[1];
    const NativeFunction* constructor = called_native(query);
    std::string_view name;
    if (query.is_non_null_constant())
        name = Bm25Query::of(call, query.value().as<std::string_view>()).index;
    else if (constructor && constructor->name() == "to_bm25query" && query.children.size() == 2 &&
             query.children[1]->is_non_null_constant())
        name = query.children[1]->value().as<std::string_view>();
    if (name.empty()) return table.find_index(ScoreCall::of(call).default_index);
    const auto named =
        std::ranges::find(table.indexes, name.substr(name.rfind('.') + 1), &IndexDescriptor::name);
    return named == table.indexes.end() ? nullptr : &*named;
}

}  // namespace

std::optional<AccessPath> bm25_path(const LogicalScan& scan, const IndexDescriptor& index,
                                    const IndexExpressions* expressions, const OrderKey& first) {
    const Expr& call = *first.expr;
    const NativeFunction* native = called_native(call);
    if (!native || native->bind != bind_score_call || ScoreCall::of(call).is_secured ||
        !usable_bound(scan.columns, *call.children[1]))
        return std::nullopt;
    const Expr& document = document_below_casts(*call.children[0]);
    const auto is_document = [&](const ScanColumn& column) {
        return document.kind == ExprKind::kColumn && column.id == document.column() &&
               column.number == index.columns[0].number;
    };
    if (index.columns[0].number != 0
            ? std::ranges::none_of(scan.columns, is_document)
            : !same_expr(document, document_below_casts(*expressions->columns[0])))
        return std::nullopt;
    if (const IndexDescriptor* scoring = scoring_index_of(call, *scan.table);
        scoring && scoring->oid != index.oid)
        return std::nullopt;
    AccessPath path{.distance = &call, .nearest_index = &index};
    path.range.shape = call.children[1]->clone();
    return path;
}

Result<std::unique_ptr<DistanceSearch>> open_bm25_search(const PhysicalScan& node,
                                                         const Value& origin,
                                                         ExecContext& context) {
    auto scorer = TRY(scorer_of_call(*node.distance, origin.as<std::string_view>(), context));
    // The work of a search shows which rows have a word, so it needs the same rights as the counters of its index.
    if (!scorer->counts().indexes.contains(node.nearest_index->storage))
        return std::unique_ptr<DistanceSearch>();
    auto search = std::make_unique<Bm25Search>(node, std::move(scorer), context);
    TRY(search->open());
    return std::unique_ptr<DistanceSearch>(std::move(search));
}

}  // namespace aerolith
