#include "api/graphql/socket_protocol.h"

#include "api/graphql/socket_operation.h"

namespace aerolith::api::graphql {
namespace {

constexpr std::string_view kSubprotocol = "graphql-transport-ws";
constexpr std::size_t kMaxOperations = 100, kMaxIdBytes = 256;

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
        const std::string type = string_member(*message, "type");
        const Json* payload = find_member(*message, "payload");
        if (type == "connection_init") return initialize(payload ? *payload : Json());
        if (type == "ping") socket_->send(R"({"type":"pong"})");
        if (type == "ping" || type == "pong") return {};
        const std::string id = string_member(*message, "id");
        if (id.empty() || id.size() > kMaxIdBytes) return close(4400, "Invalid message");
        if (type == "subscribe" && payload) return subscribe(id, *payload);
        if (type != "complete") return close(4400, "Invalid message");
        if (const auto ended = operations_.extract(id)) ended.mapped()->stop();
        return {};
    }

    void on_drained() override {
        for (const auto& [id, operation] : operations_) operation->resume();
    }

    void on_close() override {
        for (const auto& [id, operation] : operations_) operation->stop();
        operations_.clear();
    }

  private:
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
        socket_->set_authenticated(**identity);
        socket_->send(R"({"type":"connection_ack"})");
        return {};
    }

    Status subscribe(const std::string& id, const Json& payload) {
        if (!is_initialized_) return close(4401, "Unauthorized");
        std::erase_if(operations_, [](const auto& entry) {
            if (!entry.second->has_ended()) return false;
            entry.second->stop();
            return true;
        });
        if (operations_.contains(id)) return close(4409, "Subscriber already exists");
        const Result<OperationRequest> request = OperationRequest::from_json(payload);
        if (!request.ok()) return close(4400, "Invalid message");
        const auto operation = std::make_shared<SocketOperation>(id, socket_);
        operations_.emplace(id, operation);
        if (const Status status = start(*operation, *request); !status.ok())
            operation->fail(status.error(), request->query);
        return {};
    }

    Status start(SocketOperation& operation, const OperationRequest& request) {
        if (operations_.size() > kMaxOperations)
            return error(SqlState::kProgramLimitExceeded,
                         "A connection can have at most {} active operations.", kMaxOperations);
        // Authenticating each operation applies the role's rate limit.
        const IdentityPtr identity = TRY(gateway_.authenticate(authorization_, client_));
        return operation.start(gateway_, cache_, identity, request);
    }

    Gateway& gateway_;
    OperationCache& cache_;
    const ClientAddress client_;
    std::string authorization_;
    const bool has_subprotocol_;
    bool is_initialized_ = false, is_closing_ = false;
    std::shared_ptr<WebSocket> socket_;
    std::map<std::string, std::shared_ptr<SocketOperation>> operations_;
};

}  // namespace

Status accept_socket(Exchange& exchange, OperationCache& cache) {
    return exchange.accept_websocket(std::make_shared<SocketProtocol>(exchange, cache),
                                     kSubprotocol);
}

}  // namespace aerolith::api::graphql
