#include "api/rest/execute.h"

#include "api/rest/codes.h"
#include "api/rest/page.h"
#include "api/rest/settings.h"
#include "api/rest/text.h"
#include "api/rest/writes.h"

namespace aerolith::api::rest {
namespace {

Status check_row_counts(const Operation& operation, const Page& page) {
    if (operation.kind == Operation::Kind::kPut && page.affected != 1)
        return primary_key_mismatch();
    // A primary key is not unique across a table and those that inherit from it.
    if (operation.is_write() && operation.kind != Operation::Kind::kInsert &&
        page.affected > operation.query.root.range.limit.value_or(INT64_MAX))
        return pgrst<109>(fmt::format("Cannot limit a change to '{}', whose key is not unique",
                                      operation.table->name));
    // A client that asks for one object must not change more rows than it sees.
    const bool counts_changes =
        !operation.returns_rows() || (operation.is_write() && page.affected > 1);
    const std::int64_t rows = counts_changes ? page.affected : page.rows;
    if (operation.representation.format == Representation::Format::kObject && rows != 1)
        return pgrst<116>("Cannot coerce the result to a single JSON object")
            .detail(fmt::format("The result contains {} rows", rows));
    if (page.affected > exact_number(operation.preferences["max-affected"]).value_or(INT64_MAX))
        return pgrst<124>("Query result exceeds max-affected preference constraint")
            .detail(fmt::format("The query affects {} rows", page.affected));
    const std::int64_t offset = operation.query.root.range.offset;
    if (!operation.is_write() && !operation.preferences["count"].empty() && !page.is_estimate &&
        offset > page.total)
        return pgrst<103>("Requested range not satisfiable")
            .detail(fmt::format("An offset of {} was requested, but there are only {} rows.",
                                offset, page.total));
    return {};
}

std::string content_range(const Operation& operation, const Page& page) {
    const bool is_write = operation.is_write();
    const std::string total = operation.preferences["count"].empty()
                                  ? "*"
                                  : std::to_string(is_write ? page.affected : page.total);
    if (page.rows == 0 || (is_write && operation.kind != Operation::Kind::kUpdate))
        return "*/" + total;
    const std::int64_t first = is_write ? 0 : operation.query.root.range.offset;
    return fmt::format("{}-{}/{}", first, first + page.rows - 1, total);
}

int success_status(const Operation& operation, const Page& page, std::int64_t updated_rows) {
    const bool has_inserted = page.affected > updated_rows;
    if (operation.kind == Operation::Kind::kInsert)
        return operation.preferences["resolution"] == "merge-duplicates" && !has_inserted ? 200
                                                                                          : 201;
    if (!operation.returns_rows()) return 204;
    if (operation.kind == Operation::Kind::kPut && has_inserted) return 201;
    return !operation.is_write() && page.rows < page.total ? 206 : 200;
}

std::string location_of(const schema::Table& table, const Json& key) {
    std::string filters;
    for (const auto& [name, value] : key.members)
        filters += fmt::format("{}{}={}{}", filters.empty() ? '?' : '&', percent_encoded(name),
                               value.kind == JsonKind::kNull ? "is.null" : "eq.",
                               percent_encoded(value.text));
    return fmt::format("{}/{}{}", kRestPath, percent_encoded(table.name), filters);
}

Result<Response> plan_response(SqlSession& session, const Representation& representation,
                               const Sql& statement) {
    Response response{.content_type = representation.content_type};
    for (const TextRow& row : TRY(session.rows(Sql(representation.explain).add(statement))))
        response.body += *row[0] + '\n';
    return response;
}

Result<Response> run_statement(SqlSession& session, const Operation& operation,
                               const Configuration& configuration) {
    const Statement statement = TRY(build_statement(operation, configuration.limits));
    if (!configuration.pre_request.empty()) TRY(session.execute(configuration.pre_request));
    if (!operation.representation.explain.empty())
        return plan_response(session, operation.representation, statement.sql);
    Page page = TRY(fetch_page(session, operation, statement));
    TRY(check_row_counts(operation, page));
    ResponseSettings settings;
    if (operation.kind != Operation::Kind::kRead || !configuration.pre_request.empty())
        settings = TRY(ResponseSettings::read(session));

    Response response{success_status(operation, page, settings.updated_rows), "",
                      operation.representation.content_type};
    response.headers.emplace_back("Content-Range", content_range(operation, page));
    if (!operation.preferences.values.empty())
        response.headers.emplace_back("Preference-Applied", operation.preferences.applied());
    if (operation.returns_location() && page.affected == 1) {
        const Json key = TRY(parse_json(page.body));
        response.headers.emplace_back("Location", location_of(*operation.table, key));
    }
    if (operation.returns_rows() && !operation.is_head) response.body = std::move(page.body);
    TRY(settings.apply(response));
    return response;
}

/// Removes an unknown time zone from `preferences`. Must run outside a transaction, which the test would abort.
Status check_time_zone(SqlSession& session, Preferences& preferences) {
    const std::string_view zone = preferences["timezone"];
    if (zone.empty()) return {};
    Result<std::uint64_t> result = session.execute(
        Sql("SELECT pg_catalog.set_config('TimeZone', ").parameter(zone).add(", true)"));
    if (result.ok()) return {};
    if (result.error().state() != SqlState::kInvalidParameterValue) return result.take_error();
    if (preferences["handling"] == "strict")
        return invalid_preferences(fmt::format("timezone={}", zone));
    preferences.values.erase("timezone");
    return {};
}

/// Returns whether the transaction must roll back although the request succeeds.
Result<bool> is_dry_run(const Preferences& preferences, const Configuration& configuration) {
    const std::string_view end = preferences["tx"];
    const bool rolls_back = end.empty() ? configuration.rolls_back : end == "rollback";
    if (rolls_back == configuration.rolls_back || configuration.allows_transaction_override)
        return rolls_back;
    return pgrst<122>(fmt::format("The preference tx={} is not enabled", end))
        .hint("Enable it with ALTER ROLE ... SET pgrst.db_tx_end = 'commit-allow-override'.");
}

}  // namespace

Result<Response> execute_operation(SqlSession& session, const Request& request,
                                   Operation operation) {
    TRY(check_time_zone(session, operation.preferences));
    Response response;
    bool is_rolled_back = false;
    const auto body = [&]() -> Status {
        const Configuration configuration = TRY(begin_request(session, request, operation));
        if (!operation.representation.explain.empty() && !configuration.allows_plans)
            return pgrst<107>("None of these media types are available: application/vnd.pgrst.plan")
                .hint("Enable plans with ALTER ROLE ... SET pgrst.db_plan_enabled = on.");
        const bool rolls_back = TRY(is_dry_run(operation.preferences, configuration));
        response = TRY(run_statement(session, operation, configuration));
        if (!rolls_back) return {};
        TRY(session.execute(Sql("SET CONSTRAINTS ALL IMMEDIATE")));
        is_rolled_back = true;
        return Error(SqlState::kTransactionRollback, "rolled back on request");
    };
    Status status = session.transaction(
        body, operation.is_read_only ? AccessMode::kReadOnly : AccessMode::kReadWrite);
    if (!status.ok() && !is_rolled_back) return status.take_error();
    return response;
}

}  // namespace aerolith::api::rest
