#include "features/bm25/score_call.h"

#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// The positions of the hidden arguments.
enum ScoreArgument : std::size_t {
    kScoreReader = 2,
    kScoreIsSecured,
    kScoreDefaultIndex,
    kScoreIndexes
};

/// Maps the attnums of the columns that `document` reads to their ids. Returns their table, or null unless all are
/// columns of one table.
RelationPtr table_of_document(BindContext& context, const Expr& document,
                              std::map<std::int16_t, ColumnId>& ids) {
    Oid table = kInvalidOid;
    for (const ColumnId id : columns_read_by(document)) {
        const std::optional<StatementUses::Origin> origin = context.uses.origin_of(id);
        if (!origin || (table && table != origin->table)) return nullptr;
        table = origin->table;
        ids[origin->attribute] = id;
    }
    return context.environment.catalog.relation(table);
}

bool is_indexed_document(BindContext& context, const Expr& document,
                         const RelationDescriptor& table, const IndexDescriptor& index,
                         const std::map<std::int16_t, ColumnId>& ids) {
    if (const std::int16_t number = index.columns[0].number)
        return document_below_casts(document).kind == ExprKind::kColumn && ids.contains(number);
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        const auto id = ids.find(column.number);
        row.push_back({column.number, id != ids.end() ? id->second : context.new_column(),
                       column.name, column.type});
    }
    const auto compared_only = context.uses.without_calls();
    const Result<IndexExpressions> key = bind_index(context, table, index, row);
    // A stored expression is bound with its collations, and the statement only at the end.
    ExprPtr collated = document.clone();
    Collations collations(context);
    collations.learn(table, row);
    return key.ok() && collations.apply(collated).ok() &&
           same_expr(document_below_casts(*collated), document_below_casts(*key->columns[0]));
}

}  // namespace

Bm25Query Bm25Query::of(const Expr& call, std::string_view operand) {
    const bool is_text = call.call().function->signature.arguments[1] == type_oid::kText;
    return is_text ? Bm25Query{{}, operand} : parse(operand).value();
}

Result<Bm25Query> Bm25Query::parse(std::string_view value) {
    const std::size_t colon = value.find(':');
    if (colon == value.npos) return Bm25Query{{}, value};
    return Bm25Query{value.substr(0, colon), value.substr(colon + 1)};
}

std::string Bm25Query::text() const {
    if (index.empty() && words.find(':') == words.npos) return std::string(words);
    return fmt::format("{}:{}", index, words);
}

ScoreCall ScoreCall::of(const Expr& call) {
    if (call.children.size() < kScoreIndexes) return {};
    const auto oid_of = [&](std::size_t argument) {
        return static_cast<Oid>(call.children[argument]->value().as<std::int32_t>());
    };
    ScoreCall bound{oid_of(kScoreReader), call.children[kScoreIsSecured]->value().as<bool>(),
                    oid_of(kScoreDefaultIndex)};
    for (std::size_t i = kScoreIndexes; i < call.children.size(); ++i)
        bound.indexes.push_back(oid_of(i));
    return bound;
}

Status bind_score_call(BindContext& context, Expr& call) {
    if (context.recorder.is_on() || !context.uses.is_executable()) return {};
    const Expr& document = *call.children[0];
    std::map<std::int16_t, ColumnId> ids;
    const RelationPtr table = table_of_document(context, document, ids);
    if (!table) return {};
    std::vector<ExprPtr> indexes;
    const IndexDescriptor* chosen = nullptr;
    bool is_shared = false;
    for (const IndexDescriptor& index : table->indexes) {
        if (index.method != kBm25Method ||
            !is_indexed_document(context, document, *table, index, ids))
            continue;
        indexes.push_back(make_oid_constant(index.oid));
        is_shared |= Bm25Options::of(index).shares_statistics;
        // Unlike the order of their OIDs, that of the names survives a dump.
        if (index.valid && !index.predicate && (!chosen || index.name < chosen->name))
            chosen = &index;
    }
    if (indexes.empty()) return {};
    const Oid reader = context.uses.reader();
    const bool is_secured = !is_shared && TRY(context.policies.is_secured(*table));
    call.children.push_back(
        make_oid_constant(reader == context.environment.role ? kInvalidOid : reader));
    call.children.push_back(make_constant(Value::boolean(is_secured)));
    call.children.push_back(make_oid_constant(chosen ? chosen->oid : kInvalidOid));
    std::ranges::move(indexes, std::back_inserter(call.children));
    return {};
}

const Expr& document_below_casts(const Expr& document) {
    constexpr Oid kBpcharToText = 401;
    const auto below_string_casts = [](const Expr* expr) {
        while (expr->kind == ExprKind::kRelabel || is_call_of(*expr, kBpcharToText))
            expr = expr->children[0].get();
        return expr;
    };
    const Expr* inner = below_string_casts(&document);
    if (inner->kind == ExprKind::kArrayCast &&
        below_string_casts(inner->children[1].get())->kind == ExprKind::kElement)
        inner = below_string_casts(inner->children[0].get());
    return *inner;
}

}  // namespace aerolith
