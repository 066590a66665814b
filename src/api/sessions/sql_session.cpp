#include "api/sessions/sql_session.h"

#include "api/core/fibers.h"
#include "api/core/json.h"
#include "api/sessions/text_client.h"
#include "monitoring/api_counters.h"
#include "session/routines/routine_calls.h"
#include "session/session_impl.h"
#include "types/text/database_encoding.h"

namespace aerolith::api {

constexpr std::string_view kPooledStatementName = "api", kClaimsSetting = "request.jwt.claims";

namespace {

/// Checks that the database can exchange Unicode text, and that its encoding has the characters of `statement`.
Status check_api_encoding(std::string_view statement) {
    if (is_utf8_database()) return {};
    if (database_encoding().number == Encoding::kSqlAscii)
        return not_supported("the HTTP API in a database with the encoding SQL_ASCII");
    TRY(check_request_text(statement));
    std::string unused;
    return encode_text(database_encoding(), statement, unused);
}

}  // namespace

SqlSession::SqlSession(SessionPool& pool, std::unique_ptr<Session> session, const Login& login)
    : pool_(pool),
      session_(std::move(session)),
      backend_(static_cast<SessionImpl&>(*session_).backend()),
      key_(login.session_key),
      login_role_(login.role_id) {
    ++api_counters.sessions;
    backend_.process().has_shared_role = !login.has_password();
    SessionSettings& settings = backend_.settings();
    // RESET would not restore a value that a login trigger has set.
    for (const SettingSpec* spec : settings.chosen())
        if (settings.source(*spec) == SettingSource::kSession) discard();
    settings.on_valid_change = [this, may_run_sql = login.has_password(),
                                apply = std::move(settings.on_valid_change)](
                                   const SettingSpec& spec, const std::string& value) -> Status {
        // An exposed function that evaluates its argument as SQL must not let a caller pose as another.
        if (!may_run_sql && same_setting_word(spec.name, kClaimsSetting) && value != claims_)
            return error(SqlState::kInsufficientPrivilege,
                         "permission denied to set parameter \"{}\"", kClaimsSetting)
                .detail("The claims of an API request are read-only.");
        if (is_session_scoped(spec) || !spec.name.starts_with("transaction_"))
            changed_settings_.insert(&spec);
        return apply(spec, value);
    };
}

SqlSession::~SqlSession() {
    return_to(executor());
    statements_.clear();
    session_.reset();
    --api_counters.sessions;
}

FiberExecutor& SqlSession::executor() const {
    return backend_.process().executor;
}
FiberExecutor& SqlSession::workers() const {
    return backend_.workers();
}
Oid SqlSession::database() const {
    return backend_.database();
}
Oid SqlSession::role() const {
    return backend_.current_role();
}
bool SqlSession::is_terminated() const {
    return session_->cancel_token().reason() >= CancelReason::kIdleInTransactionTimeout;
}

void SqlSession::cancel() {
    is_cancelled_ = true;
    cancel_token().cancel(
        CancelReason::kAdministrator);  // The next statement would clear kUserRequest.
}

void SqlSession::omit_audited_reads() {
    backend_.process().is_rechecking_read = true;
}

Status SqlSession::begin_request(const Login& login, std::shared_ptr<const Catalog> catalog) {
    return_to(executor());
    cancel_token().clear_statement();
    catalog_ = std::move(catalog);
    backend_.process().is_rechecking_read = false;
    if (claims_ == login.claims) return {};
    claims_ = login.claims;
    Status installed = backend_.settings().set_initial(kClaimsSetting, claims_);
    if (!installed.ok()) discard();
    return installed;
}

bool SqlSession::has_session_state() {
    const SessionSettings& settings = backend_.settings();
    for (const SettingSpec* spec : std::exchange(changed_settings_, {}))
        if (settings.source(*spec) == SettingSource::kSession ||
            settings.value(spec->name) != settings.initial_value(*spec))
            return true;
    return backend_.transaction_state().is_open() ||
           session_->transaction_status() != TransactionStatus::kIdle ||
           backend_.catalog_state().has_temporary_schema() || !backend_.portals().all().empty() ||
           !backend_.prepared_statements().all().empty() || backend_.features().has_state() ||
           !backend_.parts().notifications.channels_of(backend_.notifications().mailbox()).empty();
}

bool SqlSession::end_request() {
    return_to(executor());
    catalog_.reset();
    if (is_discarded_ || is_terminated() || has_session_state()) return false;
    backend_.settings().erase_unset_custom();
    backend_.eval().seed_random(seeds_.next());  // undoes setseed()
    backend_.sequence_cache().clear();
    backend_.process().transactions().lock_manager().release_all_advisory(
        backend_.process().slot->locks());
    return true;
}

Status SqlSession::call(std::string_view statement, const std::function<Status()>& work) {
    const OnEventLoop on_loop(executor(), workers());
    cancel_token().clear_statement();
    Status status = cancel_token().check();
    bool threw = false;
    const bool runs = status.ok();
    if (runs) {
        const MemoryOwner::MessageScope message(session_->meter().use().memory);
        const StatementMeter::Scope metered(session_->meter());
        status = guarded(threw, [&]() -> Status {
            TRY(check_api_encoding(statement));
            return work();
        });
    }
    return_to(executor());
    if (status.ok()) return status;
    if (threw) {
        status = session_->recover(status.take_error());
        discard();
    }
    if (is_cancelled_ && status.error().state() == SqlState::kAdminShutdown)
        status = Error(SqlState::kQueryCanceled,
                       "canceling statement because its request was abandoned");
    if (runs) session_->report(status.error(), statement);
    return status;
}

Status SqlSession::prepare(const std::string& text) {
    constexpr std::size_t kMaxStatements = 64, kMaxStatementBytes = 32 * 1024;
    // A schema change may alter the inferred types of parameters, which replanning would keep.
    const std::uint64_t generation = backend_.parts().catalogs.generation();
    const bool has_own_changes = backend_.catalog_state().has_own_changes();
    if (std::exchange(statements_generation_, generation) != generation || has_own_changes)
        statements_.clear();
    if (const auto found = statements_.find(text); found != statements_.end()) {
        found->second.last_use = ++uses_;
        backend_.prepared_statements().add(found->second.prepared);
        return {};
    }
    TRY(check_request_text(text));
    TRY(session_->parse(kPooledStatementName, text, {}));
    PreparedPtr prepared = TRY(backend_.prepared_statements().find(kPooledStatementName));
    prepared->fixed_result = false;
    if (text.size() > kMaxStatementBytes || has_own_changes) return {};
    if (statements_.size() == kMaxStatements)
        statements_.erase(std::ranges::min_element(
            statements_, {}, [](const auto& entry) { return entry.second.last_use; }));
    statements_[text] = {std::move(prepared), ++uses_};
    return {};
}

Result<std::uint64_t> SqlSession::execute(const Sql& sql, const RowHandler& each_row) {
    TextClient client(*this);
    client.each_row = &each_row;
    std::vector<Session::ParameterValue> parameters;
    parameters.reserve(sql.parameters().size());
    for (const std::optional<std::string>& value : sql.parameters()) {
        if (value) TRY(check_request_text(*value));
        parameters.push_back({value});
    }
    const std::string text = sql.text();
    const auto work = [&]() -> Status {
        TRY(prepare(text));
        Status bound = session_->bind({}, kPooledStatementName, parameters, {});
        session_->close_statement(kPooledStatementName);
        TRY(std::move(bound));
        return_to(executor());
        TRY(session_->execute({}, 0, true, client));
        return_to(executor());
        return session_->sync(false, client);
    };
    Status status = call(text, std::cref(work));
    if (status.ok()) return client.row_count;
    // The client never sees the generated text that the position refers to.
    if (!client.has_handler_failed()) status.error().diagnostic().position = -1;
    return status.take_error();
}

Result<std::vector<TextRow>> SqlSession::rows(const Sql& sql) {
    std::vector<TextRow> rows;
    TRY(execute(sql, [&](RowView row) {
        rows.emplace_back(row.begin(), row.end());
        return Status();
    }));
    return rows;
}

Result<std::optional<std::string>> SqlSession::value(const Sql& sql) {
    std::optional<std::string> value;
    bool is_first = true;
    TRY(execute(sql, [&](RowView row) {
        if (std::exchange(is_first, false) && !row.empty()) value = row[0];
        return Status();
    }));
    return value;
}

Status SqlSession::transaction(const std::function<Status()>& body, AccessMode mode) {
    TRY(execute(mode == AccessMode::kReadOnly ? Sql("BEGIN READ ONLY") : Sql("BEGIN")));
    if (Status status = body(); !status.ok()) {
        if (!execute(Sql("ROLLBACK")).ok()) discard();
        return status;
    }
    TRY(execute(Sql("COMMIT")));
    return {};
}

}  // namespace aerolith::api
