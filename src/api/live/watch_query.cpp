#include "api/live/watch_query.h"

#include <charconv>

#include "api/auth/login.h"
#include "replication/watches/changed_rows.h"
#include "security/digest.h"
#include "security/hash.h"

namespace aerolith::api::live {
namespace {

/// Returns the event for the visible versions of a row, where an empty string stands for no version.
std::optional<WatchEvent> event_between(std::string before, std::string after) {
    using Kind = WatchEvent::Kind;
    if (before == after) return std::nullopt;
    if (after.empty()) return WatchEvent{Kind::kDelete, std::move(before), {}, {}};
    const Kind kind = before.empty() ? Kind::kInsert : Kind::kUpdate;
    return WatchEvent{kind, std::move(after), std::move(before), {}};
}

}  // namespace

std::string ResumeTokens::encode(ChangePosition position) const {
    constexpr std::size_t kSignatureBytes = 12;
    const std::string text =
        fmt::format("{:016x}{:016x}", position.commit.value, position.sequence);
    return text + to_hex(hmac_sha256(key, fmt::format("{} {} {}", role, table, text))
                             .substr(0, kSignatureBytes));
}

Result<ChangePosition> ResumeTokens::decode(std::string_view token) const {
    constexpr std::size_t kDigits = 16;
    ChangePosition position;
    if (token.size() > 2 * kDigits) {
        std::from_chars(&token[0], &token[kDigits], position.commit.value, 16);
        std::from_chars(&token[kDigits], &token[2 * kDigits], position.sequence, 16);
    }
    if (equal_secrets(token, encode(position))) return position;
    return Error(SqlState::kInvalidParameterValue,
                 "cannot resume the watch: the token was not issued for this role and table");
}

Result<WatchQuery> WatchQuery::prepare(const WatchRequest& request, SqlSession& session) {
    WatchQuery query;
    query.request_ = request;
    const Catalog& catalog = *session.catalog();
    if (const SchemaDescriptor* schema = catalog.find_schema(request.schema))
        if (const RelationPtr table = catalog.find_relation(schema->oid, request.table))
            query.table_ = table->oid;
    TRY(query.run({}, {}, session));
    return query;
}

Sql WatchQuery::statement(std::string_view handle) const {
    Sql sql("SELECT t.aerolith_change_number, ");
    sql.add(request_.row).add(" FROM ").name(request_.schema, request_.table);
    sql.add(" AS t TABLESAMPLE aerolith_changed_rows(").parameter(handle).add(")");
    if (!request_.condition.empty()) sql.add(" WHERE ").add(request_.condition);
    return sql;
}

std::string WatchQuery::sharing_key(const Identity& identity) const {
    const Sql sql = statement({});
    std::string text = fmt::format("{} {} ", identity.role_id, table_);
    const auto add = [&](const std::optional<std::string>& part) {
        text += part ? fmt::format("{}:{}", part->size(), *part) : "-";
    };
    add(login_of(identity).session_key);  // A policy can depend on the address or the login method.
    add(identity.claims);
    add(sql.text());
    std::ranges::for_each(sql.parameters(), add);
    return sha256(text);
}

Result<PlacedEvents> WatchQuery::run(const WatchedChangeBatch& batch, const ResumeTokens& tokens,
                                     SqlSession& session) const {
    constexpr std::size_t kMaxBytes = 64 << 20;
    const std::size_t count = batch.changes.size();
    const ChangedRows rows(table_, batch.changes);
    std::vector<std::string> versions(2 * count);
    std::size_t bytes = 0;
    TRY(session.execute(statement(rows.handle()), [&](RowView row) -> Status {
        const std::string_view json = row[1].value_or("null");
        if ((bytes += json.size()) > kMaxBytes)
            return Error(SqlState::kProgramLimitExceeded, "a batch of watch events exceeds 64 MB");
        std::string& version = versions.at(std::stoul(std::string(*row[0]))) = json;
        for (const char line_end : {'\n', '\r'})
            for (std::size_t at = 0; (at = version.find(line_end, at)) != version.npos;)
                version[at] = ' ';
        return {};
    }));
    PlacedEvents events;
    for (std::size_t i = 0; i < count; ++i) {
        std::optional<WatchEvent> event =
            event_between(std::move(versions[2 * i]), std::move(versions[2 * i + 1]));
        if (rows.is_reset(i) && (i + 1 == count || !rows.is_reset(i + 1)))
            event = WatchEvent{WatchEvent::Kind::kReset, {}, {}, {}};
        if (!event) continue;
        const ChangePosition position = batch.changes[i]->position;
        event->resume = tokens.encode(position);
        events.push_back(
            std::make_shared<const PlacedEvent>(PlacedEvent{position, std::move(*event)}));
    }
    return events;
}

}  // namespace aerolith::api::live
