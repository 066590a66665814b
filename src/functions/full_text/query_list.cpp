#include "functions/families.h"
#include "functions/full_text/match.h"
#include "functions/full_text/query_reader.h"
#include "functions/full_text/rewrite.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/full_text/languages.h"

namespace aerolith::fts {
namespace {

using Bytes = std::string_view;

template <std::size_t vector_side>
Status each_matches(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const VectorView vectors = arguments[vector_side].view(),
                     queries = arguments[1 - vector_side].view();
    bool* truths = out.data<bool>();
    QueryReader reader;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        TRY(reader.set_query(queries.get<Bytes>(row)));
        TRY(reader.read(vectors.get<Bytes>(row)));
        truths[row] = matches(reader.found(), reader.query());
    }
    return {};
}
template <Op op>
Status join_at(Bytes left, Bytes right, std::int32_t distance, std::string& out) {
    if (distance < 0 || distance > kMaxPhraseDistance) return invalid_distance();
    TsQuery query = TRY(TsQuery::decode(left));
    query.join(op, TRY(TsQuery::decode(right)), distance);
    return query.encode(out);
}
template <Op op>
Status join(Bytes left, Bytes right, std::string& out) {
    return join_at<op>(left, right, 1, out);
}
Status negate(Bytes bytes, std::string& out) {
    TsQuery query = TRY(TsQuery::decode(bytes));
    query.negate();
    return query.encode(out);
}
Result<bool> contains(Bytes left, Bytes right) {
    const TsQuery all = TRY(TsQuery::decode(left)), some = TRY(TsQuery::decode(right));
    return std::ranges::includes(all.lexemes(), some.lexemes(), {}, &QueryNode::text,
                                 &QueryNode::text);
}
/// Returns the indexable part of a query, that is, the query without its negated subexpressions.
TsQuery without_negations(const QueryNode& node) {
    if (node.op == Op::kLexeme) return {{node}};
    if (node.op == Op::kNot) return {};
    TsQuery left = without_negations(node.left()), right = without_negations(node.right());
    if (left.nodes.empty() || right.nodes.empty())
        return node.op == Op::kOr ? TsQuery() : left.nodes.empty() ? right : left;
    left.join(node.op, std::move(right), node.distance);
    return left;
}
Status indexed_part(Bytes bytes, std::string& out) {
    const TsQuery query = TRY(TsQuery::decode(bytes));
    if (query.nodes.empty()) return {};
    without_negations(query.nodes.back()).print(out);
    if (out.empty()) out = "T";
    return {};
}
Status rewrite_once(Bytes query, Bytes target, Bytes substitute, std::string& out) {
    const TsQuery sought = TRY(TsQuery::decode(target));
    if (sought.nodes.empty()) return out = query, Status();
    QueryRewriter rewriter(TRY(TsQuery::decode(query)));
    TRY(rewriter.replace(sought, TRY(TsQuery::decode(substitute))));
    return rewriter.query().encode(out);
}
Status rewrite_by_rules(EvalContext& context, Bytes query, Bytes sql, std::string& out) {
    QueryRewriter rewriter(TRY(TsQuery::decode(query)));
    auto apply = [&](const Chunk& rules) -> Status {
        for (std::size_t row = 0; row < rules.size; ++row) {
            if (rules.columns[0].is_null(row) || rules.columns[1].is_null(row)) continue;
            const TsQuery sought = TRY(TsQuery::decode(rules.columns[0].at(row).as<Bytes>()));
            TRY(rewriter.replace(sought,
                                 TRY(TsQuery::decode(rules.columns[1].at(row).as<Bytes>()))));
            rewriter.normalise();
        }
        return {};
    };
    if (!TRY(context.read_query(sql, std::array{kTsQuery, kTsQuery}, apply)))
        return Error(SqlState::kInvalidParameterValue,
                     "ts_rewrite query must return two tsquery columns");
    return rewriter.query().encode(out);
}

constexpr FunctionSpec kQueryFunctions[] = {
    internal(3634, "ts_match_vq(tsvector, tsquery) -> boolean", each_matches<0>),
    internal(3635, "ts_match_qv(tsquery, tsvector) -> boolean", each_matches<1>),
    internal(3669, "tsquery_and(tsquery, tsquery) -> tsquery", vectorise<join<Op::kAnd>>),
    internal(3670, "tsquery_or(tsquery, tsquery) -> tsquery", vectorise<join<Op::kOr>>),
    internal(5003, "tsquery_phrase(tsquery, tsquery) -> tsquery", vectorise<join<Op::kPhrase>>),
    internal(3671, "tsquery_not(tsquery) -> tsquery", vectorise<negate>),
    internal(3691, "tsq_mcontains(tsquery, tsquery) -> boolean", vectorise<contains>),
    internal(3692, "tsq_mcontained(tsquery, tsquery) -> boolean", vectorise<swapped<contains>>),
    function(5004, "tsquery_phrase(tsquery, tsquery, integer) -> tsquery",
             vectorise<join_at<Op::kPhrase>>,
             "Builds a phrase query that matches the second query at the given distance after the "
             "first.",
             {"SELECT tsquery_phrase('a', 'b', 3)", "'a' <3> 'b'"}),
    function(3673, "querytree(tsquery) -> text", vectorise<indexed_part>,
             "Returns the part of a tsquery that can be used to search an index.",
             {"SELECT querytree('a & !b')", "'a'"}),
    function(3684, "ts_rewrite(tsquery, tsquery, tsquery) -> tsquery", vectorise<rewrite_once>,
             "Replaces each occurrence of a target subquery with a substitute.",
             {"SELECT ts_rewrite('a & b', 'a'::tsquery, 'c')", "'b' & 'c'"}),
    in_turn(function(
        3685, "ts_rewrite(tsquery, text) -> tsquery", vectorise<rewrite_by_rules>,
        "Rewrites a tsquery with the target and substitute pairs returned by a SELECT command.")),
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

std::span<const FunctionSpec> full_text_query_functions() {
    return fts::kQueryFunctions;
}

}  // namespace aerolith
