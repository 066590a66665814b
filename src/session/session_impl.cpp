#include "session/session_impl.h"

#include <openssl/rand.h>

#include "parser/ast/setting.h"
#include "parser/ast/transaction.h"
#include "parser/backslash_quote.h"
#include "portal/delaying_client.h"
#include "runtime/fiber.h"
#include "session/feature.h"
#include "session/monitor/lock_wait_log.h"
#include "session/monitor/memory_watch.h"
#include "session/routines/routine_calls.h"
#include "types/user_defined/type_registry.h"

namespace aerolith {
namespace {

/// Returns whether `statement` can free memory that the session keeps, and keeps none itself.
bool releases_memory(const ast::Statement& statement) {
    using enum ast::StatementKind;
    if (statement.kind == kSet) {
        const ast::SetKind kind = statement.as<ast::SetStatement>().set_kind;
        return kind == ast::SetKind::kResetAll || kind == ast::SetKind::kReset ||
               kind == ast::SetKind::kDefault;
    }
    return statement.kind == kDiscard || statement.kind == kDeallocate ||
           statement.kind == kClosePortal || statement.kind == kUnlisten;
}

}  // namespace

SessionImpl::SessionImpl(Instance& instance, SessionOptions options, Oid database, Oid role,
                         FiberExecutor& executor, std::int32_t process_id)
    : backend_(instance.parts(), std::move(options), database, role, executor, process_id) {
    RAND_bytes(reinterpret_cast<unsigned char*>(&cancel_key_), sizeof(cancel_key_));
}

Result<std::unique_ptr<ReplicationCommands>> SessionImpl::open_replication(
    std::unique_ptr<CopyBoth> link) {
    const auto open = find_feature_part(&Feature::open_replication);
    if (!open) return not_supported("a replication connection");
    return open(std::move(link), backend_);
}

CancelTimer SessionImpl::begin_message(std::string_view state, std::string_view query) {
    cancel_token().clear_statement();
    process_.node.refresh_tenants(process_.database);
    transaction_.begin_request();
    backend_.features().notify(&SessionHooks::begin_statement, query);
    process_.set_activity(state, query,
                          transaction_.is_open() ? transaction_.current().start_wall_micros() : 0);
    return {process_.executor, cancel_token(),
            std::chrono::milliseconds(settings_.hot().statement_timeout_ms)};
}

void SessionImpl::show_idle() {
    const TransactionState state = transaction_.state();
    process_.set_activity(state == TransactionState::kFailed  ? "idle in transaction (aborted)"
                          : state == TransactionState::kBlock ? "idle in transaction"
                                                              : "idle",
                          "",
                          transaction_.is_open() ? transaction_.current().start_wall_micros() : 0);
    release_catalog();
}

void SessionImpl::release_catalog() {
    // The workers of a suspended portal keep running.
    const bool has_portals = !backend_.portals().all().empty();
    if (transaction_.is_open() && has_portals) return;
    backend_.catalog_state().enter_idle();
    if (!transaction_.is_open() && !has_portals) unpin_outdated_types(process_.use);
}

void SessionImpl::end_request(const SessionLog::Request& request, std::int64_t begin,
                              bool has_succeeded) {
    const std::int64_t nanos = system_clock().monotonic_nanos() - begin;
    if (has_succeeded) backend_.log().ended(request, nanos);
    backend_.statistics().end_request(nanos);
    if (process_.slot->locks().wait_timer)
        log_ended_lock_waits(process_.id, *process_.activity, process_.node);
    show_idle();
}

void SessionImpl::report(const Error& error, std::string_view statement) {
    const PreparedPtr failed = std::exchange(active_statement_, nullptr);
    backend_.features().notify(&SessionHooks::on_error, error);
    backend_.statistics().count_error(error.diagnostic());
    backend_.log().report(error.diagnostic(), failed ? std::string_view(failed->text) : statement);
    release_catalog();
}

Error SessionImpl::fail(Error error) {
    backend_.features().notify(&SessionHooks::on_error, error);
    if (error.diagnostic().severity == Severity::kError && settings_.boolean("exit_on_error"))
        error.diagnostic().severity = Severity::kFatal;
    transaction_.abort_statement();
    return error;
}

std::chrono::milliseconds SessionImpl::idle_timeout() const {
    bool in_transaction = transaction_.is_in_block();
    return std::chrono::milliseconds(in_transaction ? settings_.hot().idle_in_transaction_timeout_ms
                                                    : settings_.hot().idle_timeout_ms);
}

TransactionStatus SessionImpl::transaction_status() const {
    if (transaction_.state() == TransactionState::kBlock) return TransactionStatus::kInTransaction;
    return transaction_.state() == TransactionState::kFailed ? TransactionStatus::kFailed
                                                             : TransactionStatus::kIdle;
}

Status SessionImpl::check_may_run(const ast::Statement& statement) const {
    if (statement.kind == ast::StatementKind::kTransaction) {
        auto kind = statement.as<ast::TransactionStatement>().transaction;
        if (kind == ast::TransactionKind::kCommit || kind == ast::TransactionKind::kRollback ||
            kind == ast::TransactionKind::kRollbackTo || kind == ast::TransactionKind::kPrepare)
            return {};
    }
    TRY(transaction_.check_not_failed());
    Status fits = check_retained_memory(process_.node, process_.use);
    return fits.ok() || releases_memory(statement) ? Status() : std::move(fits);
}

Result<std::vector<RawStatement>> SessionImpl::parse_text(std::string_view sql) {
    const SessionEval::Away away = backend_.away();
    if (may_have_backslash_quote(sql)) {
        const std::string& allowed = settings_.value("backslash_quote");
        const bool is_safe =
            find_encoding(settings_.value("client_encoding"))->is_server_encoding();
        if (allowed == "off" || (allowed == "safe_encoding" && !is_safe))
            TRY(reject_backslash_quotes(sql, settings_.hot().strings_have_escapes));
    }
    auto parsed = parser_.parse(sql, settings_.hot().strings_have_escapes);
    if (settings_.hot().strings_have_escapes && settings_.value("escape_string_warning") == "on")
        for (Error& warning : parser_.take_warnings())
            backend_.notice(std::move(warning.diagnostic()));
    return parsed;
}

Status SessionImpl::check_end() {
    return transaction_.is_open() ? cancel_token().check() : Status();
}

/// A conflict, or the loss of locks with a failed node, can be hidden by a retry as long as nothing has been sent to
/// the client, or through dblink, whose effects a rollback does not undo.
bool SessionImpl::can_retry_statement(const Error& error, const DelayingClient& answer, int runs) {
    constexpr int kMaxRuns = 50;
    return error.state() == SqlState::kSerializationFailure && !answer.has_sent_output() &&
           runs < kMaxRuns && cancel_token().check().ok() &&
           backend_.process().external_effects_at != backend_.eval().transaction_time();
}

std::vector<Notification> SessionImpl::take_notifications() {
    if (backend_.notifications().mailbox().is_empty() ||
        transaction_status() != TransactionStatus::kIdle)
        return {};
    return backend_.notifications().mailbox().take();
}

void SessionImpl::set_notification_listener(std::function<void()> listener) {
    backend_.notifications().mailbox().set_listener(std::move(listener));
}

/// Stack unwinding may have left the statement's state inconsistent, so discard it.
Error SessionImpl::recover(Error failure) noexcept {
    if (Fiber* fiber = Fiber::current()) fiber->close_reserve();
    backend_.planner().clear_generated();
    parser_ = Parser();
    backend_.catalog_state().discard();
    transaction_.abort_statement();
    show_idle();
    return failure;
}

}  // namespace aerolith
