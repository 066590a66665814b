#include "api/live/watch_route.h"

#include "api/core/errors.h"
#include "api/core/json.h"
#include "api/live/collection_watch.h"
#include "api/live/socket_feed.h"

namespace aerolith::api::live {
namespace {

std::string event_message(const WatchEvent& event) {
    std::string members;
    if (const std::optional<DocumentChange> change = DocumentChange::of(event)) {
        members = fmt::format(R"("id":{},"version":{},"document":{},)", change->id, change->version,
                              change->document);
        if (!change->old_id.empty()) members += fmt::format(R"("old_id":{},)", change->old_id);
    }
    return fmt::format(R"({{"op":"{}",{}"resume":"{}"}})", name_of(event.kind), members,
                       event.resume);
}

std::string error_message(const Error& error) {
    return R"({"op":"error",)" + error_json(error).substr(1);
}

void close_with_error(const Error& error, WebSocket& socket) {
    constexpr int kFirstPrivateCloseCode = 4000;
    socket.send(error_message(error));
    socket.close(static_cast<std::uint16_t>(kFirstPrivateCloseCode + http_status(error)),
                 code_of(error.diagnostic()));
}

class CollectionSocket final : public WebSocketHandler {
  public:
    /// If `watch` is null, the first message has the credentials: a browser cannot set the headers of a handshake.
    CollectionSocket(Exchange& exchange, CollectionWatch request, std::unique_ptr<Watch> watch)
        : gateway_(exchange.gateway()),
          client_(exchange.client()),
          request_(std::move(request)),
          watch_(std::move(watch)) {}

    Status on_open(const std::shared_ptr<WebSocket>& socket) override {
        socket_ = socket;
        expects_message_ = !watch_;
        if (watch_) forward();
        return {};
    }
    Status on_message(std::string_view text) override {
        const Status started = authenticate(text);
        if (started.ok()) return {};
        on_close();
        close_with_error(started.error(), *socket_);
        return {};
    }
    void on_drained() override {
        if (feed_) feed_->resume();
    }
    void on_close() override {
        if (feed_) feed_->stop();
    }

  private:
    Status authenticate(std::string_view text) {
        if (!std::exchange(expects_message_, false))
            return Error(SqlState::kInvalidParameterValue, "a running watch accepts no messages");
        const Json message = TRY(parse_request_json(text));
        const Json* credentials = find_member(message, "authorization");
        if (!credentials || credentials->kind != JsonKind::kString)
            return Error(SqlState::kInvalidParameterValue,
                         "the first message must have the string \"authorization\"");
        const IdentityPtr identity = TRY(gateway_.authenticate(credentials->text, client_));
        socket_->set_authenticated(*identity);
        watch_ = TRY(request_.open(gateway_, identity));
        forward();
        return {};
    }
    void forward() {
        const auto send = [](const WatchEvent& event, WebSocket& socket) {
            socket.send(event_message(event));
        };
        feed_ = SocketFeed::start(gateway_, std::move(watch_), socket_, {send, close_with_error});
    }

    Gateway& gateway_;
    const ClientAddress client_;
    const CollectionWatch request_;
    std::unique_ptr<Watch> watch_;
    std::shared_ptr<WebSocket> socket_;
    std::shared_ptr<SocketFeed> feed_;
    bool expects_message_ = false;
};

Status stream_event_lines(Watch& watch, Exchange& exchange) {
    exchange.set_header("Cache-Control", "no-store");
    TRY(exchange.respond(200, {}, "application/x-ndjson"));
    for (;;) {
        Result<const WatchEvent*> event = watch.poll();
        if (event.ok() && !*event) {
            TRY(exchange.flush());
            event = watch.next(exchange.cancel_token());
        }
        if (!event.ok()) return exchange.write(error_message(event.error()) + '\n');
        TRY(exchange.write(event_message(**event) + '\n'));
    }
}

}  // namespace

Status serve_collection_watch(Exchange& exchange, std::string_view collection) {
    CollectionWatch request{std::string(collection), {}, {}};
    for (const auto& [name, value] : exchange.request().query) {
        if (name != "filter" && name != "resume")
            return error(SqlState::kInvalidParameterValue, "a watch has no parameter \"{}\"", name);
        (name == "filter" ? request.filter : request.resume) = value;
    }
    std::unique_ptr<Watch> watch;
    if (!exchange.is_websocket() || !exchange.request().header("authorization").empty()) {
        const IdentityPtr identity = TRY(exchange.identity());
        watch = TRY(request.open(exchange.gateway(), identity));
    }
    if (!exchange.is_websocket()) return stream_event_lines(*watch, exchange);
    return exchange.accept_websocket(
        std::make_shared<CollectionSocket>(exchange, std::move(request), std::move(watch)));
}

}  // namespace aerolith::api::live
