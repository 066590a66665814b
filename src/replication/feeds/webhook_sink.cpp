#include "replication/feeds/feed_sink.h"
#include "runtime/blocking.h"
#include "runtime/http_client.h"

namespace aerolith {
namespace {

/// Posts each batch as a JSON array, over one connection.
class WebhookFeedSink final : public FeedSink {
  public:
    WebhookFeedSink(const SinkAddress& address, CancelToken& cancel)
        : request_{.url = address.url(),
                   .method = "POST",
                   .headers = {"Content-Type: application/json", "Expect:"},
                   .receive = [](std::string_view) { return true; },
                   .max_response_bytes = 1 << 20,
                   .max_seconds = 60,
                   .cancel = &cancel},
          shown_(address.shown()) {
        for (const auto& [name, value] : address.parameters) {
            if (name == "authorization") request_.headers.push_back("Authorization: " + value);
            if (name == "ca_file") request_.ca_file = value;
        }
    }

    Status write(std::span<const FeedMessage> messages) override {
        std::string body = "[";
        for (const FeedMessage& message : messages) {
            if (body.size() > 1) body += ',';
            message.append_json(body);
        }
        body += ']';
        request_.body = body;
        HttpReply reply;
        run_blocking(nullptr, [&](std::atomic<bool>&) {
            reply = std::move(client_.send(request_).value());
        });
        TRY(request_.cancel->check());
        if (reply.ok()) return {};
        return error(
            SqlState::kConnectionFailure, "could not post to webhook {}: {}", shown_,
            reply.failure.empty() ? fmt::format("status {}", reply.status) : reply.failure);
    }

  private:
    HttpClient client_;
    HttpRequest request_;
    const std::string shown_;
};

}  // namespace

Result<std::unique_ptr<FeedSink>> open_webhook_sink(const SinkAddress& address,
                                                    CancelToken& cancel) {
    constexpr std::string_view kParameters[] = {"authorization", "ca_file"};
    TRY(address.check_parameters(kParameters));
    for (const auto& [name, value] : address.parameters)
        if (name == "ca_file" && value.empty())
            return Error(SqlState::kInvalidParameterValue,
                         "invalid changefeed sink: ca_file is empty");
    if (const std::string fault = url_fault(address.url()); !fault.empty())
        return error(SqlState::kInvalidParameterValue, "invalid changefeed sink: {}", fault);
    return std::unique_ptr<FeedSink>(std::make_unique<WebhookFeedSink>(address, cancel));
}

}  // namespace aerolith
