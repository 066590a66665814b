#include "common/scoped_value.h"
#include "portal/delaying_client.h"
#include "session/backend/client_statement.h"
#include "session/backend/traced_request.h"
#include "session/monitor/measuring_client.h"
#include "session/session_impl.h"
#include "session/timed_request.h"

namespace aerolith {

Status SessionImpl::simple_query(std::string_view sql, Client& client) {
    const ScopedValue hears(process_.client, &client);
    if (!transaction_.is_open()) settings_.apply_reloaded_files();
    const TimedRequest timed(*process_.activity);
    CancelTimer timer = begin_message("active", sql);
    const std::int64_t begin = system_clock().monotonic_nanos();
    TracedRequest traced(sql, backend_.process(), backend_.settings());
    Status ran = run_string(sql, timer, client);
    traced.note_outcome(ran);
    if (!ran.ok()) ran = fail(ran.take_error());
    end_request({sql}, begin, ran.ok());
    return ran;
}

SessionImpl::QueryStringStatement SessionImpl::part_of(const RawStatement& raw,
                                                       std::string_view sql) {
    if (!is_query_kind(raw.kind) || sql.size() > QueryCache::kMaxTextBytes ||
        !raw.shape.hints.empty())
        return {raw, sql, sql};
    const std::string_view text =
        sql.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length));
    return {raw, sql, sql, backend_.query_cache().look_up(text, parser_)};
}

Status SessionImpl::run_string(std::string_view sql, CancelTimer& timer, Client& client) {
    std::optional<QueryCache::Lookup> whole = backend_.query_cache().look_up(sql, parser_);
    const RawStatement* cached = whole ? whole->raw : nullptr;
    const std::string_view parsed_text = cached ? whole->raw_text : sql;
    const std::vector<RawStatement> parsed =
        cached ? std::vector<RawStatement>() : TRY(parse_text(sql));
    const std::span<const RawStatement> statements = cached ? std::span(cached, 1) : parsed;
    backend_.log().begins({sql}, statements);
    if (statements.empty()) return client.empty_query();
    TracedRequest::describe(statements.front(), parsed_text, backend_.process());
    const bool is_idle = transaction_.state() == TransactionState::kIdle;
    // The statements of one message share a statement_timestamp(). See also run_statement().
    if (!is_idle) backend_.eval().set_statement_time(backend_.eval().clock_time());
    const ScopedValue frame(backend_.frame(),
                            StatementFrame{.is_multi_statement = statements.size() > 1,
                                           .is_sole_statement = is_idle && statements.size() == 1});
    for (std::size_t i = 0; i + 1 < statements.size(); ++i) {
        QueryStringStatement part = part_of(statements[i], sql);
        TRY(run_counted(part, client));
        timer.restart(std::chrono::milliseconds(settings_.hot().statement_timeout_ms));
        TimedRequest::restart(*process_.activity);
    }
    QueryStringStatement last =
        statements.size() == 1
            ? QueryStringStatement{statements[0], parsed_text, sql, std::move(whole)}
            : part_of(statements.back(), sql);
    const bool is_alone =
        transaction_.state() == TransactionState::kIdle && is_query_kind(last.raw.kind);
    DelayingClient answer(client);
    const ScopedValue<Client*> hears(process_.client, &answer);
    Status ran = run_last(last, answer);
    for (int runs = 1; !ran.ok() && is_alone && can_retry_statement(ran.error(), answer, runs);
         ++runs) {
        transaction_.abort_statement();
        answer.discard();
        ran = run_last(last, answer);
    }
    if (ran.ok()) return answer.release();
    answer.flush_row_description().ok();
    return ran;
}

Status SessionImpl::run_statement(QueryStringStatement& part, Portal& portal, Client& client) {
    const RawStatement& raw = part.raw;
    const std::string_view sql = part.sql;
    TRY(check_may_run(*raw.statement));
    TRY(cancel_token().check());
    ClientStatement admission(backend_, raw.statement.get());
    TRY(admission.admit());
    const bool starts_transaction = transaction_.state() == TransactionState::kIdle;
    if (transaction_.state() != TransactionState::kFailed) TRY(transaction_.ensure());
    // Clients test now() = statement_timestamp() to find out whether a transaction block is open.
    if (starts_transaction) backend_.eval().set_statement_time(settings_.format().now);
    if (process_.recorder)
        process_.recorder->begin_statement(
            part.parsed_text.data() == sql.data() ? sql.substr(raw.begin, raw.length) : sql, {});
    if (!is_query_kind(raw.kind)) {
        const ScopedValue whole(backend_.frame().query_string, sql);
        std::string tag = TRY(backend_.utilities().run(
            raw,
            sql.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length)),
            client));
        return tag.empty() ? Status() : client.complete(tag);
    }
    TRY(backend_.catalog_state().load());
    if (part.lookup)
        TRY(backend_.query_cache().fill_portal(*part.lookup, raw, sql, portal));
    else
        portal.statement = TRY(backend_.planner().prepare(raw, sql, {}, false));
    return backend_.portal_runner().run_query(portal, true, client);
}

Status SessionImpl::run_counted(QueryStringStatement& part, Client& client) {
    backend_.statistics().begin_statement(part.raw.shape);
    backend_.features().notify(&SessionHooks::begin_statement,
                               part.parsed_text.substr(static_cast<std::size_t>(part.raw.begin),
                                                       static_cast<std::size_t>(part.raw.length)));
    MeasuringClient answer(client);
    Portal portal;
    TRY(run_statement(part, portal, answer));
    backend_.statistics().end_statement(part.raw, part.parsed_text, answer.run(portal.plan.get()));
    return {};
}

/// Runs the last statement of a query string and commits the implicit transaction. Statements before a COMMIT in the
/// string have already been committed.
Status SessionImpl::run_last(QueryStringStatement& part, Client& client) {
    TRY(run_counted(part, client));
    TRY(check_end());
    if (transaction_.state() != TransactionState::kImplicit) return {};
    return ClientStatement::commit_implicit(backend_);
}

}  // namespace aerolith
