#include "api/collections/query_sql.h"
#include "api/collections/cursor.h"
#include "functions/json/pipelines/projection.h"
#include "parser/jsonpath/json_path.h"

namespace aerolith::api::collections {

namespace {

bool filter_reads_id(const DocumentFilter& filter) {
    return filter.is_logical() ? std::ranges::any_of(filter.children, filter_reads_id)
                               : filter.path[0].name == "_id";
}

/// A predicate always returns an item, so @? would be true for every document.
Result<Sql> jsonpath_condition(const std::string& path) {
    TRY(check_request_text(path));
    const JsonPathTree tree = TRY(parse_json_path(path));
    const JsonPathNode& root = tree.nodes[tree.root];
    Sql sql = root.kind >= JsonPathKind::kEqual && root.next == 0 ? Sql("doc @@ ") : Sql("doc @? ");
    return sql.parameter(path).add("::jsonpath");
}

}  // namespace

Result<QuerySql> QuerySql::build(SqlSession& session, const CollectionName& name,
                                 const Query& query) {
    const RelationPtr table = TRY(find_collection(session, name));
    QuerySql built(*table);
    TRY(built.set_order(query.sort));
    if (!query.projection.empty()) {
        const std::string projection = TRY(request_jsonb(query.projection));
        pipelines::Dependencies unused;
        TRY(pipelines::Projection::parse(JsonbView(projection),
                                         pipelines::Projection::Syntax::kQuery, unused));
        built.projection_ = query.projection;
    }
    built.clauses_.add(" FROM ").name(name.schema, name.table);
    built.clauses_.add(clause(" WHERE ", TRY(built.conditions(query))));
    Sql order;
    for (const SortField& field : built.order_) {
        order.separate(", ").add(built.sort_key(field));
        if (field.descending) order.add(" DESC");
    }
    built.clauses_.add(" ORDER BY ").add(order);
    return built;
}

Status QuerySql::set_order(const std::string& sort) {
    if (!sort.empty()) order_ = TRY(parse_sort_fields(TRY(parse_request_json(sort))));
    const auto id = std::ranges::find(order_, std::string_view("_id"), &SortField::path);
    if (id != order_.end())
        order_.erase(id + 1, order_.end());
    else
        order_.push_back({"_id", !order_.empty() && order_.back().descending});
    return {};
}

Result<Sql> QuerySql::conditions(const Query& query) const {
    const std::string bytes =
        TRY(request_jsonb(query.filter.empty() ? "{}" : std::string_view(query.filter)));
    const DocumentFilter filter = TRY(parse_document_filter(JsonbView(bytes)));
    FieldBounds bounds;
    Sql after;
    if (!query.after.empty()) after = after_keys(TRY(decode_cursor(query.after, order_)), bounds);
    Sql where = index_conditions(filter, indexed_, std::move(bounds));
    if (!after.empty()) where.separate(" AND ").add(after);
    if (!query.jsonpath.empty())
        where.separate(" AND ").add(TRY(jsonpath_condition(query.jsonpath)));
    if (filter.children.empty()) return where;
    where.separate(" AND ").add("aerolith.document_matches(");
    where.add(filter_reads_id(filter) ? Sql(kDocumentWithIdSql) : Sql("doc"));
    where.add(", ").parameter(query.filter).add("::jsonb)");
    return where;
}

/// Returns the condition that a row sorts after `keys`, and narrows `bounds` to where an index scan can start.
Sql QuerySql::after_keys(const std::vector<std::string>& keys, FieldBounds& bounds) const {
    if (const SortField& first = order_[0]; has_ordered_index(first)) {
        KeyBounds& range = bounds[first.path];
        (first.descending ? range.upper : range.lower) = keys[0];
    }
    // A row comparison is decided by its first unequal pair, so a descending field swaps its sides.
    Sql greater, less;
    for (std::size_t at = 0; at < order_.size(); ++at) {
        const SortField& field = order_[at];
        (field.descending ? less : greater).separate(", ").add(sort_key(field));
        (field.descending ? greater : less)
            .separate(", ")
            .parameter(key_parameter(field.path, keys[at]));
    }
    return Sql("(").add(greater).add(") > (").add(less).add(")");
}

bool QuerySql::has_ordered_index(const SortField& field) const {
    return field.path == "_id" || indexed_.ordered.contains(field.path);
}

Sql QuerySql::sort_key(const SortField& field) const {
    if (has_ordered_index(field)) return ordered_key_sql(field.path);
    return Sql("aerolith.document_sort_key(doc,")
        .literal(field.path)
        .add(field.descending ? Sql(", true)") : Sql(", false)"));
}

Sql QuerySql::projected(SqlText document) const {
    if (projection_.empty()) return Sql(document);
    return compose("aerolith.document_project({}, {}::jsonb)", Sql(document),
                   Sql().parameter(projection_));
}

}  // namespace aerolith::api::collections
