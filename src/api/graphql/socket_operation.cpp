#include "api/graphql/socket_operation.h"

#include "api/graphql/response.h"
#include "common/statement_boundary.h"
#include "common/unmetered.h"

namespace aerolith::api::graphql {

void SocketOperation::send(std::string_view type, std::string_view payload) {
    const std::string message = fmt::format(R"({{"type":"{}","id":{}{}{}}})", type, id_,
                                            payload.empty() ? "" : R"(,"payload":)", payload);
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    if (has_ended_) return;
    has_ended_ = type != "next";
    socket_->send(message);
}

void SocketOperation::fail(const Error& error, std::string_view document) {
    send("error", fmt::format("[{}]", error_entry(error, document)));
}

void SocketOperation::resume() {
    if (feed_) feed_->resume();
}

void SocketOperation::stop() {
    if (feed_) std::exchange(feed_, nullptr)->stop();
    const std::lock_guard lock(mutex_);
    has_ended_ = true;
    stopped_.cancel(CancelReason::kAdministrator);
    if (session_) session_->cancel();
}

void SocketOperation::set_session(SqlSession* session) {
    const std::lock_guard lock(mutex_);
    session_ = session;
    if (session && has_ended_) session->cancel();
}

/// Returns the payload of "next", or the error that kept the operation from starting.
Result<std::string> SocketOperation::execute(Gateway& gateway, OperationCache& cache,
                                             const Identity& identity,
                                             const OperationRequest& request) {
    const SessionLease session = TRY(gateway.borrow(identity, &stopped_));
    PreparedOperation prepared = TRY(prepare_operation(cache, gateway, *session, request));
    set_session(session.get());
    bool threw = false;
    Result<std::string> response =
        guarded(threw, [&] { return execute_operation(std::move(prepared), *session); });
    set_session(nullptr);
    if (threw) session->discard();
    if (!response.ok()) return execution_failure(response.error());
    return response;
}

Status SocketOperation::start(Gateway& gateway, OperationCache& cache, const IdentityPtr& identity,
                              const OperationRequest& request) {
    if (TRY(is_subscription(request))) {
        SessionLease session = TRY(gateway.open_session(*identity));
        const PreparedOperation prepared =
            TRY(prepare_operation(cache, gateway, *session, request));
        session.reset();
        return watch(gateway, identity, prepared);
    }
    // Shutdown releases the route, which owns the cache, before it waits for this fiber.
    const bool has_started = gateway.spawn(
        [self = shared_from_this(), &gateway, cache = cache.shared_from_this(), identity, request] {
            bool threw = false;
            const Result<std::string> response =
                guarded(threw, [&] { return self->execute(gateway, *cache, *identity, request); });
            if (!response.ok()) return self->fail(response.error(), request.query);
            self->send("next", *response);
            self->send("complete");
        });
    return has_started ? Status() : Error(SqlState::kAdminShutdown, "The server is shutting down.");
}

void SocketOperation::send_event(const Plan& plan, const live::WatchEvent& event) {
    const Value* progress = plan.fields[0].arguments.find("progress");
    if (event.kind == live::WatchEvent::Kind::kProgress && !(progress && progress->text == "true"))
        return;
    ResponseWriter response(plan);
    const Status status = response.add(event);
    send("next", status.ok() ? response.finish() : execution_failure(status.error()));
}

Status SocketOperation::watch(Gateway& gateway, const IdentityPtr& identity,
                              const PreparedOperation& prepared) {
    const PlanPtr plan = prepared.plan;
    const schema::Table& table = *plan->fields[0].field->table;
    const Value* after = plan->fields[0].arguments.non_null("after");
    const live::WatchRequest request{
        table.schema, table.name, bind_variables(plan->watched_row, prepared.variables),
        bind_variables(plan->watched_condition, prepared.variables), after ? after->text : ""};
    std::unique_ptr<live::Watch> changes = TRY(live::Watch::open(gateway, identity, request));
    feed_ = live::SocketFeed::start(
        gateway, std::move(changes), socket_,
        {[self = shared_from_this(), plan](const live::WatchEvent& event, WebSocket&) {
             self->send_event(*plan, event);
         },
         [self = shared_from_this()](const Error& error, WebSocket&) { self->fail(error); }});
    return {};
}

}  // namespace aerolith::api::graphql
