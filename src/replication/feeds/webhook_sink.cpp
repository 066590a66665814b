#include <curl/curl.h>

#include "replication/feeds/feed_sink.h"
#include "runtime/blocking.h"

namespace aerolith {
namespace {

/// Posts each batch as a JSON array, over one connection.
class WebhookFeedSink final : public FeedSink {
  public:
    WebhookFeedSink(CURL* curl, const SinkAddress& address, CancelToken& cancel)
        : curl_(curl), shown_(address.shown()), cancel_(cancel) {
        add_header("Content-Type: application/json");
        add_header("Expect:");
        for (const auto& [name, value] : address.parameters) {
            if (name == "authorization") add_header("Authorization: " + value);
            if (name == "ca_file") curl_easy_setopt(curl, CURLOPT_CAINFO, value.c_str());
        }
        curl_easy_setopt(curl, CURLOPT_URL, address.url().c_str());
        curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers_);
        curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 10L);
        curl_easy_setopt(curl, CURLOPT_TIMEOUT, 60L);
        curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
        curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
        curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, is_cancelled);
        curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &cancel_);
    }
    WebhookFeedSink(const WebhookFeedSink&) = delete;
    ~WebhookFeedSink() override {
        curl_easy_cleanup(curl_);
        curl_slist_free_all(headers_);
    }

    Status write(std::span<const FeedMessage> messages) override {
        std::string body = "[";
        for (const FeedMessage& message : messages) {
            if (body.size() > 1) body += ',';
            message.append_json(body);
        }
        body += ']';
        curl_easy_setopt(curl_, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
        curl_easy_setopt(curl_, CURLOPT_POSTFIELDS, body.data());
        CURLcode outcome = CURLE_OK;
        run_blocking(nullptr, [&](std::atomic<bool>&) { outcome = curl_easy_perform(curl_); });
        TRY(cancel_.check());
        long status = 0;
        curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &status);
        if (outcome == CURLE_OK && status / 100 == 2) return {};
        return error(
            SqlState::kConnectionFailure, "could not post to webhook {}: {}", shown_,
            outcome == CURLE_OK ? fmt::format("status {}", status) : curl_easy_strerror(outcome));
    }

  private:
    void add_header(const std::string& line) {
        headers_ = curl_slist_append(headers_, line.c_str());
    }
    static std::size_t discard(char*, std::size_t, std::size_t bytes, void*) { return bytes; }
    static int is_cancelled(void* cancel, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
        return static_cast<CancelToken*>(cancel)->is_cancelled();
    }

    CURL* const curl_;
    curl_slist* headers_ = nullptr;
    const std::string shown_;
    CancelToken& cancel_;
};

}  // namespace

Result<std::unique_ptr<FeedSink>> open_webhook_sink(const SinkAddress& address,
                                                    CancelToken& cancel) {
    constexpr std::string_view kParameters[] = {"authorization", "ca_file"};
    TRY(address.check_parameters(kParameters));
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), curl_url_cleanup);
    if (const CURLUcode fault = curl_url_set(url.get(), CURLUPART_URL, address.url().c_str(), 0))
        return error(SqlState::kInvalidParameterValue, "invalid changefeed sink: {}",
                     curl_url_strerror(fault));
    CURL* curl = curl_easy_init();
    if (!curl) return Error(SqlState::kOutOfMemory, "out of memory");
    return std::unique_ptr<FeedSink>(std::make_unique<WebhookFeedSink>(curl, address, cancel));
}

}  // namespace aerolith
