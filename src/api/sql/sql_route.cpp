#include "api/sql/sql_route.h"

#include <charconv>

#include "api/core/errors.h"
#include "api/core/fibers.h"
#include "api/core/json.h"
#include "api/sessions/sql_session.h"
#include "api/sessions/text_client.h"

namespace aerolith::api {
namespace {

struct SqlScript {
    std::string text;
    std::optional<TextRow> parameters;  ///< if set, the text must be one statement
    std::uint64_t max_rows = 10000;
};

Result<SqlScript> parse_sql_script(const Json& request) {
    const auto invalid = [](std::string_view member) {
        return error(SqlState::kInvalidParameterValue,
                     "member \"{}\" is missing, unknown or invalid", member)
            .hint(
                R"(Send {"sql": string, "parameters": array, "max_rows": integer}. Only "sql" is required.)");
    };
    if (!find_member(request, "sql")) return invalid("sql");
    SqlScript script;
    for (const auto& [name, value] : request.members) {
        if (name == "sql" && value.kind == JsonKind::kString) {
            script.text = value.text;
        } else if (name == "parameters" && value.kind == JsonKind::kArray) {
            script.parameters.emplace();
            for (const Json& item : value.items) {
                std::optional<std::string>& parameter = script.parameters->emplace_back();
                if (item.kind != JsonKind::kNull)
                    parameter = item.kind == JsonKind::kString ? item.text : json_text(item);
            }
        } else if (name == "max_rows" && value.kind == JsonKind::kNumber) {
            const auto [end, failure] = std::from_chars(
                value.text.data(), value.text.data() + value.text.size(), script.max_rows);
            if (failure != std::errc() || *end != '\0') return invalid(name);
        } else {
            return invalid(name);
        }
    }
    return script;
}

/// Collects the results and notices of a script as JSON text, up to a size limit.
class ScriptResults final : public TextClient {
  public:
    ScriptResults(SqlSession& session, std::uint64_t max_rows)
        : TextClient(session), max_rows_(max_rows) {
        each_row = &add_row_;
    }

    Status describe_rows(std::span<const ResultField> fields,
                         std::span<const ValueFormat>) override {
        columns_.clear();
        for (const ResultField& field : fields)
            separated(columns_) +=
                fmt::format(R"({{"name":{},"type":{}}})", quote(field.name), field.type.oid);
        return {};
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat> formats) override {
        return is_truncated_ ? Status() : TextClient::send_rows(rows, formats);
    }
    Status complete(std::string_view tag) override {
        separated(results_) +=
            fmt::format(R"({{"columns":[{}],"rows":[{}],"command":{},"truncated":{}}})",
                        std::exchange(columns_, {}), std::exchange(rows_, {}), quote(tag),
                        std::exchange(is_truncated_, false));
        row_count = 0;
        return {};
    }
    void notice(const Diagnostic& diagnostic) override {
        if (notices_.size() > kMaxBytes) return;
        separated(notices_) +=
            fmt::format(R"({{"severity":"{}","message":{}}})", severity_name(diagnostic.severity),
                        quote(diagnostic.message));
    }
    std::string json() const {
        return fmt::format(R"({{"results":[{}],"notices":[{}]}})", results_, notices_);
    }

  private:
    static constexpr std::size_t kMaxBytes = 16 << 20;

    static std::string& separated(std::string& list) { return list.empty() ? list : list += ','; }
    static std::string quote(std::string_view text) { return json_text(Json::string(text)); }

    Status add_row(RowView row) {
        is_truncated_ = ++row_count > max_rows_ || results_.size() + rows_.size() > kMaxBytes;
        if (is_truncated_) return {};
        std::string values;
        for (const auto& value : row) separated(values) += value ? quote(*value) : "null";
        separated(rows_).append("[").append(values).append("]");
        return {};
    }

    const RowHandler add_row_ = [this](RowView row) { return add_row(row); };
    const std::uint64_t max_rows_;
    std::string results_, notices_, columns_, rows_;
    bool is_truncated_ = false;
};

Status run_sql_script(const SqlScript& script, SqlSession& pooled, ScriptResults& results) {
    Session& session = pooled.session();
    if (!script.parameters) return session.simple_query(script.text, results);
    std::vector<Session::ParameterValue> parameters;
    for (const auto& value : *script.parameters) parameters.push_back({value});
    TRY(session.parse({}, script.text, {}));
    TRY(session.bind({}, {}, parameters, {}));
    const Session::StatementDescription description = TRY(session.describe_portal({}));
    TRY(results.describe_rows(description.fields, {}));
    return_to(pooled.executor());
    TRY(session.execute({}, 0, true, results));
    return_to(pooled.executor());
    return session.sync(false, results);
}

}  // namespace

Status handle_sql_request(Exchange& exchange) {
    if (exchange.request().method != "POST" || !exchange.request().segments.empty()) {
        exchange.set_header("Allow", "POST");
        return exchange.reject(
            405, Error(SqlState::kProtocolViolation, "SQL must be sent with POST /api/v1/sql"));
    }
    return run_sql_request(exchange);
}

Status run_sql_request(Exchange& exchange) {
    if (const IdentityPtr identity = TRY(exchange.identity()); !login_of(*identity).has_password())
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to run SQL without a password");
    const std::string_view body = TRY(exchange.body());
    const SqlScript script = TRY(parse_sql_script(TRY(parse_request_json(body))));
    SqlSession& session = *TRY(exchange.session());
    session.discard();
    ScriptResults results(session, script.max_rows);
    TRY(session.call(script.text, [&] { return run_sql_script(script, session, results); }));
    if (session.session().transaction_status() != TransactionStatus::kIdle)
        return Error(SqlState::kActiveSqlTransaction,
                     "transaction was left open, and has been rolled back")
            .hint("End the request with COMMIT or ROLLBACK.");
    return exchange.respond(200, results.json());
}

}  // namespace aerolith::api
