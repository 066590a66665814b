// Amazon S3's REST API: PutObject, GetObject, DeleteObject, ListObjectsV2. libcurl signs (Signature Version 4).
#include "backup/object_store.h"
#include "backup/s3_response.h"
#include "common/uri_text.h"
#include "runtime/http_client.h"
#include "security/digest.h"
#include "security/hash.h"

namespace aerolith {
namespace {

std::string environment(const char* name, std::string_view otherwise = {}) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* value = std::getenv(name);
    return std::string(value && *value ? value : otherwise);
}

class S3Store final : public ObjectStore {
  public:
    S3Store(std::string_view bucket, std::string prefix, CancelToken& cancel)
        : prefix_(std::move(prefix)), cancel_(cancel) {
        std::string endpoint = environment("AWS_ENDPOINT_URL");
        while (endpoint.ends_with('/')) endpoint.pop_back();
        bucket_url_ = endpoint.empty() ? fmt::format("https://{}.s3.{}.amazonaws.com/",
                                                     percent_encoded(bucket), region_)
                                       : fmt::format("{}/{}/", endpoint, percent_encoded(bucket));
    }

    bool has_credentials() const { return !key_id_.empty() && !secret_.empty(); }

    Status put(const std::string& name, std::string_view bytes) override {
        TRY(ask("PUT", object_path(name), bytes));
        return {};
    }

    Result<std::string> get(const std::string& name) override {
        return ask("GET", object_path(name));
    }

    Result<std::vector<std::string>> list(const std::string& folder) override {
        const std::string prefix = prefix_ + folder + "/";
        std::vector<std::string> names;
        for (;;) {
            // The parameters in the order in which they are signed.
            std::string query = "?list-type=2&prefix=" + percent_encoded(prefix);
            if (!names.empty()) query += "&start-after=" + percent_encoded(prefix + names.back());
            const S3Response page = parse_s3_response(TRY(ask("GET", query)));
            const std::size_t before = names.size();
            for (const std::string_view key : page.keys)
                if (!key.ends_with('/')) names.emplace_back(key.substr(key.rfind('/') + 1));
            if (page.is_last_page) break;
            if (names.size() == before || (before > 0 && names.back() <= names[before - 1]))
                return error(SqlState::kIoError,
                             "could not list files in {}: the response is not a valid S3 listing",
                             bucket_url_);
        }
        std::ranges::sort(names);
        return names;
    }

    Status remove(const std::string& name) override {
        TRY(ask("DELETE", object_path(name)));
        return {};
    }

  private:
    struct Answer {
        long status = 0;  // 0 if there was no response; `body` then holds the error
        std::string body;
    };

    /// Percent-encodes as Signature Version 4 requires, because libcurl signs the URL as given.
    std::string object_path(const std::string& name) const {
        return percent_encoded(prefix_ + name, '%', "-_.~/");
    }

    /// Sends a request. Retries server and network errors for about half a minute.
    Result<std::string> ask(std::string_view method, const std::string& target,
                            std::string_view body = {}) const {
        constexpr int kAttempts = 7;
        for (int attempt = 1;; ++attempt) {
            Answer answer = ask_once(method, bucket_url_ + target, body);
            TRY(cancel_.check());
            if (answer.status / 100 == 2) return std::move(answer.body);
            const bool may_pass =
                answer.status == 0 || answer.status == 429 || answer.status >= 500;
            if (!may_pass || attempt == kAttempts) return failure_of(method, target, answer);
            Event never;
            (void)wait(never, Deadline::after(std::chrono::milliseconds(200 << attempt)), &cancel_);
        }
    }

    Error failure_of(std::string_view method, const std::string& target,
                     const Answer& answer) const {
        const std::string code = parse_s3_response(answer.body).error_code;
        return error(code == "NoSuchKey" ? SqlState::kUndefinedFile : SqlState::kIoError,
                     "could not {} {}{}: {}", method, bucket_url_, target,
                     answer.status == 0
                         ? answer.body
                         : fmt::format("status {} {}", answer.status, percent_encoded(code)));
    }

    Answer ask_once(std::string_view method, const std::string& url, std::string_view body) const {
        HttpRequest request{
            .url = url,
            .method = std::string(method),
            .headers = {"x-amz-content-sha256: " + to_hex(bytes_of(digest_of(body)))},
            .max_silent_seconds = 60,
            .cancel = &cancel_,
            .user_and_password = {{key_id_, secret_}},
            .aws_signature = fmt::format("aws:amz:{}:s3", region_)};
        if (!token_.empty()) request.headers.push_back("x-amz-security-token: " + token_);
        if (method == "PUT") {
            request.headers.emplace_back("Content-Type: application/octet-stream");
            request.body = body;
        }
        HttpReply reply = std::move(HttpClient().send(request).value());
        return reply.failure.empty() ? Answer{reply.status, std::move(reply.body)}
                                     : Answer{0, reply.failure};
    }

    const std::string key_id_ = environment("AWS_ACCESS_KEY_ID");
    const std::string secret_ = environment("AWS_SECRET_ACCESS_KEY");
    const std::string token_ = environment("AWS_SESSION_TOKEN");
    const std::string region_ = environment("AWS_REGION", "us-east-1");
    const std::string prefix_;  // empty, or it ends in a slash
    std::string bucket_url_;    // ends in a slash
    CancelToken& cancel_;
};

}  // namespace

Result<std::unique_ptr<ObjectStore>> open_s3_store(std::string_view place, CancelToken& cancel) {
    const std::string_view bucket = place.substr(0, place.find('/'));
    std::string prefix(place.substr(std::min(bucket.size() + 1, place.size())));
    if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
    auto store = std::make_unique<S3Store>(bucket, std::move(prefix), cancel);
    if (!store->has_credentials())
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the server has no credentials for S3")
            .hint(
                "Start the server with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in its "
                "environment.");
    return std::unique_ptr<ObjectStore>(std::move(store));
}

}  // namespace aerolith
