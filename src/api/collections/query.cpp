#include "api/collections/cursor.h"
#include "api/collections/pipeline_compiler.h"
#include "api/collections/query_sql.h"
#include "security/digest.h"

namespace aerolith::api::collections {

namespace {

constexpr std::int64_t kDefaultPageSize = 100, kMaxPageSize = 10'000;
/// A page ends early once its documents have this many bytes.
constexpr std::size_t kMaxPageBytes = 16 << 20;
constexpr std::size_t kFirstSortKeyColumn = 6;

Result<std::int64_t> page_size(const Query& query) {
    if (query.limit < 0 || query.limit > kMaxPageSize)
        return error(SqlState::kInvalidParameterValue, "the limit of a query must be from 1 to {}",
                     kMaxPageSize);
    return query.limit == 0 ? kDefaultPageSize : query.limit;
}

/// Selects one more row than the page has, which shows whether another page follows.
Sql page_sql(const QuerySql& query, std::int64_t size) {
    Sql sql("SELECT id, version, ");
    sql.add(kEtagSql).add(", ").add(query.projected("doc")).add(", ").add(kTimestampsSql);
    for (const SortField& field : query.order())
        if (field.path != "_id") sql.add(", encode(").add(query.sort_key(field)).add(", 'hex')");
    sql.add(query.clauses()).add(" LIMIT ").number(size + 1);
    return sql;
}

std::string cursor_after(const QuerySql& query, RowView row) {
    std::string cursor = cursor_prefix(query.order());
    for (const auto& key : row.subspan(kFirstSortKeyColumn)) (cursor += '.') += key.value_or("");
    return (cursor += '.') += to_hex(row[0].value_or(""));
}

/// Runs `statement`, which reads `tables`, and returns its plan.
Result<std::string> explain_statement(SqlSession& session, const Sql& statement,
                                      const std::vector<RelationPtr>& tables) {
    // The row counts would reveal hidden rows to a role that may have no other way to run EXPLAIN.
    for (const RelationPtr& table : tables) {
        Sql owns("SELECT pg_has_role(");
        owns.parameter(std::to_string(table->owner)).add("::oid, 'USAGE')");
        if (TRY(session.value(owns)) != "t")
            return error(SqlState::kInsufficientPrivilege,
                         "must be owner of collection \"{}\" to explain a query", table->name);
    }
    std::string plan;
    TRY(session.execute(Sql("EXPLAIN ANALYZE ").add(statement), [&](RowView row) -> Status {
        (plan += row[0].value_or("")) += '\n';
        return {};
    }));
    return plan;
}

/// Sends the only column of each row as a line.
Status send_lines(SqlSession& session, const Sql& statement, const ByteSink& sink) {
    constexpr std::size_t kChunkBytes = 64 << 10;
    std::string lines;
    TRY(session.execute(statement, [&](RowView row) -> Status {
        (lines += row[0].value_or("null")) += '\n';
        if (lines.size() < kChunkBytes) return {};
        TRY(sink(lines));
        lines.clear();
        return {};
    }));
    return lines.empty() ? Status() : sink(lines);
}

}  // namespace

Result<Page> query_documents(SqlSession& session, const CollectionName& name, const Query& query) {
    const std::int64_t size = TRY(page_size(query));
    const QuerySql parts = TRY(QuerySql::build(session, name, query));
    Page page;
    std::size_t bytes = 0;
    const std::uint64_t rows =
        TRY(session.execute(page_sql(parts, size), [&](RowView row) -> Status {
            if (!page.next.empty()) return {};
            bytes += page.documents.emplace_back(document_of(row)).json.size();
            if (std::ssize(page.documents) == size || bytes >= kMaxPageBytes)
                page.next = cursor_after(parts, row);
            return {};
        }));
    if (rows == page.documents.size()) page.next.clear();
    return page;
}

Result<std::string> explain_query(SqlSession& session, const CollectionName& name,
                                  const Query& query) {
    const std::int64_t size = TRY(page_size(query));
    const QuerySql parts = TRY(QuerySql::build(session, name, query));
    return explain_statement(session, page_sql(parts, size), {TRY(find_collection(session, name))});
}

Status export_documents(SqlSession& session, const CollectionName& name, const Query& query,
                        const ByteSink& sink) {
    const QuerySql parts = TRY(QuerySql::build(session, name, query));
    Sql sql("SELECT ");
    sql.add(parts.projected(kDocumentWithIdSql)).add(parts.clauses());
    if (query.limit != 0) sql.add(" LIMIT ").number(query.limit);
    return send_lines(session, sql, sink);
}

Status aggregate_documents(const Gateway& gateway, SqlSession& session, const CollectionName& name,
                           std::string_view pipeline, const ByteSink& sink) {
    const Sql statement = TRY(PipelineCompiler(gateway, session).compile(name, pipeline));
    return send_lines(session, statement, sink);
}

Result<std::string> explain_pipeline(const Gateway& gateway, SqlSession& session,
                                     const CollectionName& name, std::string_view pipeline) {
    PipelineCompiler compiler(gateway, session);
    const Sql statement = TRY(compiler.compile(name, pipeline));
    return explain_statement(session, statement, compiler.tables());
}

}  // namespace aerolith::api::collections
