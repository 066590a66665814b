#include "api/graphql/socket_protocol.h"

#include <atomic>

#include "api/graphql/execution.h"
#include "api/graphql/response.h"
#include "api/live/socket_feed.h"

namespace aerolith::api::graphql {
namespace {

constexpr std::string_view kSubprotocol = "graphql-transport-ws";
constexpr std::size_t kMaxSubscriptions = 100, kMaxIdBytes = 256;

void send_message(WebSocket& socket, std::string_view type, std::string_view id,
                  std::string_view payload = {}) {
    socket.send(fmt::format(R"({{"type":"{}","id":{}{}{}}})", type, json_text(Json::string(id)),
                            payload.empty() ? "" : R"(,"payload":)", payload));
}

void send_operation_error(WebSocket& socket, std::string_view id, const Error& error,
                          std::string_view document = {}) {
    send_message(socket, "error", id, fmt::format("[{}]", error_entry(error, document)));
}

std::string_view string_member(const Json& object, std::string_view name) {
    const Json* member = find_member(object, name);
    return member && member->kind == JsonKind::kString ? std::string_view(member->text)
                                                       : std::string_view();
}

/// The state that a subscription shares with its feed, which runs on other threads.
struct Subscriber {
    std::string id;
    PlanPtr plan;
    std::atomic<bool> has_failed = false;

    void send_event(const live::WatchEvent& event, WebSocket& socket) const {
        const Value* progress = plan->fields[0].arguments.find("progress");
        if (event.kind == live::WatchEvent::Kind::kProgress &&
            !(progress && progress->text == "true"))
            return;
        ResponseWriter response(*plan);
        const Status status = response.add(event);
        send_message(socket, "next", id,
                     status.ok() ? response.finish() : execution_failure(status.error()));
    }
};

class SocketProtocol final : public WebSocketHandler {
  public:
    SocketProtocol(Exchange& exchange, OperationCache& cache)
        : gateway_(exchange.gateway()),
          cache_(cache),
          client_(exchange.client()),
          authorization_(exchange.request().header("authorization")),
          has_subprotocol_(exchange.request().header("sec-websocket-protocol").find(kSubprotocol) !=
                           std::string_view::npos) {}

    Status on_open(const std::shared_ptr<WebSocket>& socket) override {
        socket_ = socket;
        return has_subprotocol_ ? Status() : close(4406, "Subprotocol not acceptable");
    }

    Status on_message(std::string_view text) override {
        if (is_closing_) return {};
        const Result<Json> message = parse_request_json(text);
        if (!message.ok()) return close(4400, "Invalid message");
        const std::string_view type = string_member(*message, "type");
        const Json* payload = find_member(*message, "payload");
        if (type == "connection_init") return initialize(payload ? *payload : Json());
        if (type == "ping") socket_->send(R"({"type":"pong"})");
        if (type == "ping" || type == "pong") return {};
        const std::string id(string_member(*message, "id"));
        if (id.empty() || id.size() > kMaxIdBytes) return close(4400, "Invalid message");
        if (type == "subscribe" && payload) return subscribe(id, *payload);
        if (type != "complete") return close(4400, "Invalid message");
        if (const auto ended = subscriptions_.extract(id)) ended.mapped().feed->stop();
        return {};
    }

    void on_drained() override {
        for (const auto& [id, subscription] : subscriptions_) subscription.feed->resume();
    }

    void on_close() override {
        for (const auto& [id, subscription] : subscriptions_) subscription.feed->stop();
        subscriptions_.clear();
    }

  private:
    struct Subscription {
        std::shared_ptr<Subscriber> subscriber;
        std::shared_ptr<live::SocketFeed> feed;
    };

    Status close(std::uint16_t code, std::string_view reason) {
        is_closing_ = true;
        socket_->close(code, reason);
        return {};
    }

    Status initialize(const Json& payload) {
        if (is_initialized_) return close(4429, "Too many initialisation requests");
        for (const char* name : {"authorization", "Authorization"})
            if (find_member(payload, name)) authorization_ = string_member(payload, name);
        const Result<IdentityPtr> identity = gateway_.authenticate(authorization_, client_);
        if (!identity.ok())
            return code_of(identity.error().diagnostic()).starts_with("28")
                       ? close(4403, "Forbidden")
                       : close(1013, "Try again later");
        is_initialized_ = true;
        socket_->set_authenticated((*identity)->max_request_bytes);
        socket_->send(R"({"type":"connection_ack"})");
        return {};
    }

    Status subscribe(const std::string& id, const Json& payload) {
        if (!is_initialized_) return close(4401, "Unauthorized");
        std::erase_if(subscriptions_,
                      [](const auto& entry) { return entry.second.subscriber->has_failed.load(); });
        if (subscriptions_.contains(id)) return close(4409, "Subscriber already exists");
        const Result<OperationRequest> request = OperationRequest::from_json(payload);
        if (!request.ok()) return close(4400, "Invalid message");
        if (const Status status = run(id, *request); !status.ok())
            send_operation_error(*socket_, id, status.error(), request->query);
        return {};
    }

    Status run(const std::string& id, const OperationRequest& request) {
        // Authenticating each operation applies the role's rate limit.
        const IdentityPtr identity = TRY(gateway_.authenticate(authorization_, client_));
        SessionLease session = TRY(gateway_.open_session(*identity));
        PreparedOperation prepared = TRY(prepare_operation(cache_, gateway_, *session, request));
        if (prepared.plan->kind == OperationKind::kSubscription) {
            session.reset();
            Status status = watch(id, identity, prepared);
            if (!status.ok())
                status.error().diagnostic().position = prepared.plan->fields[0].arguments.position;
            return status;
        }
        socket_->cancel_on_disconnect(*session, [&] {
            const Result<std::string> response = execute_operation(std::move(prepared), *session);
            send_message(*socket_, "next", id,
                         response.ok() ? *response : execution_failure(response.error()));
        });
        send_message(*socket_, "complete", id);
        return {};
    }

    Status watch(const std::string& id, const IdentityPtr& identity,
                 const PreparedOperation& prepared) {
        if (subscriptions_.size() >= kMaxSubscriptions)
            return error(SqlState::kProgramLimitExceeded,
                         "A connection can have at most {} subscriptions.", kMaxSubscriptions);
        const Plan& plan = *prepared.plan;
        const schema::Table& table = *plan.fields[0].field->table;
        const Value* after = plan.fields[0].arguments.non_null("after");
        const live::WatchRequest request{
            table.schema, table.name, bind_variables(plan.watched_row, prepared.variables),
            bind_variables(plan.watched_condition, prepared.variables), after ? after->text : ""};
        std::unique_ptr<live::Watch> changes = TRY(live::open_watch(gateway_, identity, request));
        const auto subscriber = std::make_shared<Subscriber>();
        subscriber->id = id;
        subscriber->plan = prepared.plan;
        live::SocketFeed::Protocol protocol{
            [subscriber](const live::WatchEvent& event, WebSocket& socket) {
                subscriber->send_event(event, socket);
            },
            [subscriber](const Error& error, WebSocket& socket) {
                subscriber->has_failed = true;
                send_operation_error(socket, subscriber->id, error);
            }};
        subscriptions_[id] = {subscriber, live::SocketFeed::start(gateway_, std::move(changes),
                                                                  socket_, std::move(protocol))};
        return {};
    }

    Gateway& gateway_;
    OperationCache& cache_;
    const ClientAddress client_;
    std::string authorization_;
    const bool has_subprotocol_;
    bool is_initialized_ = false, is_closing_ = false;
    std::shared_ptr<WebSocket> socket_;
    std::map<std::string, Subscription> subscriptions_;
};

}  // namespace

Status accept_socket(Exchange& exchange, OperationCache& cache) {
    return exchange.accept_websocket(std::make_shared<SocketProtocol>(exchange, cache),
                                     kSubprotocol);
}

}  // namespace aerolith::api::graphql
