#include "features/bm25/statement_scorers.h"

#include "catalog/cold_rows.h"
#include "catalog/inheritance.h"
#include "catalog/row_security.h"
#include "ddl/access/check_access.h"
#include "ddl/access/disclose.h"
#include "ddl/catalog/past_catalog.h"
#include "executor/operators/correlated_loop.h"
#include "executor/rows/table_format.h"
#include "features/support/definitions.h"
#include "planner/bind/masks/row_inputs.h"
#include "session/backend/backend.h"

namespace aerolith {
namespace {

/// Prefers the indexes on the left operand, so that a name in a view does not depend on the caller's search path.
Result<Catalog::IndexLocation> index_of_bm25_query(const ScoreCall& call, std::string_view name,
                                                   ExecContext& context) {
    const Catalog& catalog = *context.session.catalog;
    if (name.empty()) {
        const Catalog::IndexLocation place = catalog.index(call.default_index);
        if (place.index) return place;
        return Error(SqlState::kUndefinedObject, "no BM25 index found for the left operand of <@>")
            .hint(
                "Create an index USING bm25 on the column or expression, or name an index with "
                "to_bm25query(query, index).");
    }
    for (const Oid oid : call.indexes)
        if (const auto place = catalog.index(oid); place.index && place.index->name == name)
            return place;
    const Catalog::IndexLocation place = catalog.index(TRY(context.eval.relation_oid(name)));
    if (place.index && place.index->method == kBm25Method) return place;
    return error(SqlState::kWrongObjectType, "\"{}\" is not a BM25 index", name);
}

/// Returns whether the statement may learn how often a word occurs in all rows of the index.
Result<bool> may_use_bm25_counters(const ScoreCall& call, const Catalog::IndexLocation& place,
                                   Backend& session, ExecContext& context) {
    const RelationDescriptor& table = *place.table;
    const AccessChecker authority(*context.session.catalog, context.session.database);
    // A query can name any index, but a view's owner has chosen only the left operand.
    const bool is_on_operand = std::ranges::count(call.indexes, place.index->oid) > 0;
    const Oid reader = is_on_operand && call.reader ? call.reader : context.session.role;
    const RowInputs::Columns inputs = RowInputs(table, session.bind_environment()).of(*place.index);
    const std::array roles{context.session.role, reader};
    if (first_masked(inputs, masked_columns(table, roles, authority)) != 0) return false;
    // The operand may come through the view of a masked role, so every mask counts.
    if (is_on_operand && Bm25Options::of(*place.index).shares_statistics &&
        first_masked(inputs, masked_for_any_role(table, *context.session.catalog)) == 0)
        return true;
    const std::array access{RelationAccess{.relation = table.oid,
                                           .role = reader,
                                           .needed = privilege::kSelect,
                                           .selected = {inputs.begin(), inputs.end()},
                                           .inserted = {},
                                           .updated = {}}};
    if (!check_privileges(access, {}, session).ok() || has_row_security(table, reader, authority))
        return false;
    if (is_on_operand) return true;
    // The statement may not read the table otherwise, so nothing else checks AS OF SYSTEM TIME or audits the read.
    TRY(check_snapshot_access(access, context.snapshot.timestamp, session));
    TRY(disclose({ValueExit::kStatistics, place.table, access[0].selected}, session));
    return true;
}

/// Returns the catalog by which the statement's tables are read. It differs from the session's for a past snapshot.
Result<CatalogPtr> catalog_of_counters(Backend& session, const ExecContext& context) {
    const Timestamp moment = context.snapshot.timestamp;
    if (moment.value >= context.session.catalog->read_at()) return context.session.catalog;
    const CatalogPtr then = TRY(session.catalog_state().at(moment));
    return catalog_as_of(context.session.catalog, *then, [&](const RelationDescriptor& table) {
        return context.transaction.has_written_in(KeySpan::of_prefix(index_prefix(table.storage)));
    });
}

/// Returns the index or, if it is partitioned, those of all partitions. Returns nullopt if their counters do not cover
/// all rows at the snapshot.
std::optional<std::vector<Catalog::IndexLocation>> counted_bm25_indexes(Oid oid,
                                                                        const Catalog& catalog) {
    const Catalog::IndexLocation root = catalog.index(oid);
    if (!root.index) return std::nullopt;
    const std::string configuration = Bm25Options::of(*root.index).text_config;
    std::vector<Catalog::IndexLocation> all{root};
    std::set<Oid> parents{root.index->oid};
    if (root.table->partition_key) {
        for (const RelationPtr& table :
             descendants_of(root.table->oid, catalog, DetachPolicy::kBySnapshot)) {
            const auto index = std::ranges::find_if(
                table->indexes, [&](const auto& each) { return parents.contains(each.parent); });
            if (index == table->indexes.end()) return std::nullopt;
            parents.insert(index->oid);
            all.push_back({table, &*index});
        }
    }
    std::erase_if(all, [](const auto& place) { return place.table->partition_key.has_value(); });
    for (const auto& [table, index] : all)
        if (!index->valid || index->too_new || is_cold(*table) ||
            Bm25Options::of(*index).text_config != configuration)
            return std::nullopt;
    return all;
}

/// Counts with a query of the current user, to which privileges, row security, masks and the audit log apply.
Status count_readable_documents(const Catalog::IndexLocation& place, const Bm25Scorer& scorer,
                                CorpusCounts& counts, Backend& session, EvalContext& eval) {
    const RelationDescriptor& table = *place.table;
    const IndexDescriptor& index = *place.index;
    const std::string key = TRY(index_column_text(session, table, index.columns[0], false));
    std::string sql = fmt::format("SELECT {} FROM {}{}", key, table.partition_key ? "" : "ONLY ",
                                  eval.relation_name(table.oid));
    if (index.predicate)
        sql += " WHERE " +
               TRY(index_column_text(session, table, {.expression = index.predicate}, false));
    const bool is_array = has_array_documents(index);
    std::vector<std::uint32_t> frequencies;
    Result<bool> read = eval.read_query(sql, {}, [&](const Chunk& rows) -> Status {
        const Vector& documents = rows.columns[0];
        for (std::size_t row = 0; row < rows.size; ++row) {
            if (documents.is_null(row)) continue;
            ++counts.documents;
            counts.total_length += TRY(
                scorer.measure(documents.at(row).as<std::string_view>(), is_array, frequencies));
            for (std::size_t i = 0; i < frequencies.size(); ++i)
                counts.document_frequencies[i] += frequencies[i] > 0;
        }
        return eval.check_interrupts();
    });
    if (read.ok()) return {};
    if (read.error().state() != SqlState::kInsufficientPrivilege) return read.take_error();
    return read.take_error().hint(
        fmt::format("A score depends on all documents of index \"{}\". Grant SELECT on its "
                    "columns, or set its option share_statistics.",
                    index.name));
}

Result<Bm25ScorerPtr> make_statement_scorer(const ScoreCall& call, const Bm25Query& query,
                                            ExecContext& context) {
    Backend& session = *TRY(context.eval.session());
    const Catalog::IndexLocation place = TRY(index_of_bm25_query(call, query.index, context));
    const bool is_allowed = TRY(may_use_bm25_counters(call, place, session, context));
    Bm25Scorer scorer = TRY(Bm25Scorer::of(query.words, Bm25Options::of(*place.index), context));
    CorpusCounts counts{.document_frequencies = std::vector<std::int64_t>(scorer.lexemes().size())};
    const CatalogPtr catalog = TRY(catalog_of_counters(session, context));
    if (const auto indexes = counted_bm25_indexes(place.index->oid, *catalog);
        indexes && is_allowed) {
        for (const auto& [table, index] : *indexes)
            TRY(add_corpus_counts(*table, *index, scorer.lexemes(), counts, context));
    } else if (std::ranges::count(call.indexes, place.index->oid) > 0 ||
               (is_allowed && !has_expressions(*place.index))) {
        TRY(count_readable_documents(place, scorer, counts, session, context.eval));
    } else {
        // The name can come from another role, whose policies and index expressions the query would run.
        return error(is_allowed ? SqlState::kObjectNotInPrerequisiteState
                                : SqlState::kInsufficientPrivilege,
                     "cannot use the statistics of all rows of index \"{}\"", place.index->name)
            .hint("Use the indexed column or expression as the left operand of <@>.");
    }
    scorer.set_counts(std::move(counts));
    return std::make_shared<const Bm25Scorer>(std::move(scorer));
}

/// The scorers of a statement, within work_mem.
struct StatementScorerCache {
    /// The snapshot, the role and the catalog. A routine reuses its context for its expressions.
    std::tuple<std::uint64_t, CommandId, Oid, std::uint64_t> valid_for;
    /// By the reader, the indexes on the left operand, and the query.
    std::map<std::tuple<Oid, std::vector<Oid>, std::string>, Bm25ScorerPtr> scorers;
    std::size_t bytes = 0;
};

class ScoreEvaluator final : public Evaluator {
  public:
    ScoreEvaluator(const Expr& call, ExecContext& context)
        : call_(call),
          is_array_(call.call().function->signature.arguments[0] != type_oid::kText),
          documents_(make_evaluator(*call.children[0], context)),
          queries_(make_evaluator(*call.children[1], context)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        // The reads of a dry run find no rows.
        if (context_.is_dry_run() && !context_.worker.skips_volatile) return not_in_dry_run();
        if (context_.is_dry_run()) return Vector::constant(Value::null(call_.type));
        const Vector documents = TRY(documents_->evaluate(chunk));
        const Vector queries = TRY(queries_->evaluate(chunk));
        Vector scores(call_.type, std::max<std::size_t>(chunk.size, 1));
        Bm25ScorerPtr current;
        std::string_view current_query;
        for (std::size_t row = 0; row < chunk.size; ++row) {
            scores.data<double>()[row] = 0;
            if (documents.is_null(row) || queries.is_null(row)) {
                scores.set_null(row);
                continue;
            }
            if (const auto query = queries.at(row).as<std::string_view>();
                !current || query != current_query)
                current = TRY(scorer_of_call(call_, current_query = query, context_));
            scores.data<double>()[row] -=
                TRY(current->score(documents.at(row).as<std::string_view>(), is_array_));
        }
        return scores;
    }

  private:
    const Expr& call_;
    const bool is_array_;
    const EvaluatorPtr documents_, queries_;
    ExecContext& context_;
};

}  // namespace

Result<Bm25ScorerPtr> scorer_of_call(const Expr& call, std::string_view operand,
                                     ExecContext& context) {
    constexpr std::size_t kBytesOfScorer = 512, kBytesForQueryByte = 16;
    if (!context.session.catalog) return not_supported("<@> outside a session");
    std::shared_ptr<void>& slot = context.statement.feature_caches[kBm25Method];
    if (!slot) slot = std::make_shared<StatementScorerCache>();
    auto& cache = *static_cast<StatementScorerCache*>(slot.get());
    const decltype(cache.valid_for) now{context.snapshot.timestamp.value,
                                        context.snapshot.visible_before, context.session.role,
                                        context.session.catalog->number()};
    if (cache.valid_for != now) cache = {now};

    const ScoreCall bound = ScoreCall::of(call);
    const Bm25Query query = Bm25Query::of(call, operand);
    std::tuple key(bound.reader, bound.indexes, query.text());
    if (const auto known = cache.scorers.find(key); known != cache.scorers.end())
        return known->second;
    Bm25ScorerPtr made = TRY(make_statement_scorer(bound, query, context));
    if (cache.bytes > context.settings.work_mem_bytes) cache = {now};
    cache.bytes += kBytesOfScorer + kBytesForQueryByte * operand.size();
    cache.scorers.emplace(std::move(key), made);
    return made;
}

EvaluatorPtr make_score_evaluator(const Expr& call, ExecContext& context) {
    return std::make_unique<ScoreEvaluator>(call, context);
}

}  // namespace aerolith
