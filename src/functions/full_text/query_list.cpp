#include "functions/families.h"
#include "functions/full_text/match.h"
#include "functions/spec.h"
#include "functions/typed_order.h"
#include "functions/vectorise.h"

namespace aerolith::fts {
namespace {

using Bytes = std::string_view;

Result<bool> vector_matches(Bytes vector, Bytes query) {
    const TsVector document = TRY(TsVector::decode(vector));
    return matches(document, TRY(TsQuery::decode(query)));
}
Result<bool> query_matches(Bytes query, Bytes vector) {
    return vector_matches(vector, query);
}
template <Op op>
Status join_at(Bytes left, Bytes right, std::int32_t distance, std::string& out) {
    if (distance < 0 || distance > kLongestDistance) return invalid_distance();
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
Result<bool> is_contained(Bytes left, Bytes right) {
    return contains(right, left);
}

constexpr FunctionSpec kQueryFunctions[] = {
    internal(3662, "tsquery_lt(tsquery, tsquery) -> boolean", order_typed<IsLess>),
    internal(3663, "tsquery_le(tsquery, tsquery) -> boolean", order_typed<IsLessEqual>),
    internal(3664, "tsquery_eq(tsquery, tsquery) -> boolean", order_typed<IsEqual>),
    internal(3665, "tsquery_ne(tsquery, tsquery) -> boolean", order_typed<IsNotEqual>),
    internal(3666, "tsquery_ge(tsquery, tsquery) -> boolean", order_typed<IsGreaterEqual>),
    internal(3667, "tsquery_gt(tsquery, tsquery) -> boolean", order_typed<IsGreater>),
    internal(3668, "tsquery_cmp(tsquery, tsquery) -> integer", compare_typed),
    internal(3634, "ts_match_vq(tsvector, tsquery) -> boolean", vectorise<vector_matches>),
    internal(3635, "ts_match_qv(tsquery, tsvector) -> boolean", vectorise<query_matches>),
    internal(3669, "tsquery_and(tsquery, tsquery) -> tsquery", vectorise<join<Op::kAnd>>),
    internal(3670, "tsquery_or(tsquery, tsquery) -> tsquery", vectorise<join<Op::kOr>>),
    internal(5003, "tsquery_phrase(tsquery, tsquery) -> tsquery", vectorise<join<Op::kPhrase>>),
    internal(3671, "tsquery_not(tsquery) -> tsquery", vectorise<negate>),
    internal(3691, "tsq_mcontains(tsquery, tsquery) -> boolean", vectorise<contains>),
    internal(3692, "tsq_mcontained(tsquery, tsquery) -> boolean", vectorise<is_contained>),
    function(5004, "tsquery_phrase(tsquery, tsquery, integer) -> tsquery",
             vectorise<join_at<Op::kPhrase>>, "One so many words behind the other.",
             {"SELECT tsquery_phrase('a', 'b', 3)", "'a' <3> 'b'"}),
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

std::span<const FunctionSpec> full_text_query_functions() {
    return fts::kQueryFunctions;
}

}  // namespace aerolith
