#include "backup/s3_client.h"

#include "backup/s3_response.h"
#include "common/uri_text.h"
#include "runtime/http_client.h"
#include "security/digest.h"

namespace aerolith {

static std::string environment(const char* name, std::string_view otherwise = {}) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* value = std::getenv(name);
    return std::string(value && *value ? value : otherwise);
}

Result<S3Client> S3Client::open(std::string_view bucket) {
    S3Client client;
    client.key_id_ = environment("AWS_ACCESS_KEY_ID");
    client.secret_ = environment("AWS_SECRET_ACCESS_KEY");
    client.token_ = environment("AWS_SESSION_TOKEN");
    client.region_ = environment("AWS_REGION", "us-east-1");
    if (client.key_id_.empty() || client.secret_.empty())
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "the server has no credentials for S3")
            .hint(
                "Start the server with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in its "
                "environment.");
    std::string endpoint = environment("AWS_ENDPOINT_URL");
    while (endpoint.ends_with('/')) endpoint.pop_back();
    client.bucket_url_ = endpoint.empty()
                             ? fmt::format("https://{}.s3.{}.amazonaws.com/",
                                           percent_encoded(bucket), client.region_)
                             : fmt::format("{}/{}/", endpoint, percent_encoded(bucket));
    return client;
}

// Percent-encodes as Signature Version 4 requires, because libcurl signs the URL as given.
std::string S3Client::object_path(std::string_view key) {
    return percent_encoded(key, '%', "-_.~/");
}

Result<S3Client::Answer> S3Client::ask(std::string_view method, const std::string& target,
                                       CancelToken& cancel, std::string_view body,
                                       const std::vector<std::string>& headers) const {
    constexpr int kAttempts = 7;
    for (int attempt = 1;; ++attempt) {
        Answer answer = ask_once(method, target, &cancel, body, headers);
        TRY(cancel.check());
        const bool is_ok = answer.status / 100 == 2 || answer.status == 416;
        // The completion of an upload can fail after it has sent status 200.
        const std::string code =
            !is_ok || method == "POST" ? parse_s3_response(answer.body).error_code : "";
        if (is_ok && code.empty()) return answer;
        const bool may_pass =
            is_ok || answer.status == 0 || answer.status == 429 || answer.status >= 500;
        if (!may_pass || attempt == kAttempts)
            return error(code == "NoSuchKey" ? SqlState::kUndefinedFile : SqlState::kIoError,
                         "could not {} {}{}: {}", method, bucket_url_, target,
                         answer.status == 0
                             ? answer.body
                             : fmt::format("status {} {}", answer.status, percent_encoded(code)));
        Event never;
        (void)wait(never, Deadline::after(std::chrono::milliseconds(200 << attempt)), &cancel);
    }
}

S3Client::Answer S3Client::ask_once(std::string_view method, const std::string& target,
                                    CancelToken* cancel, std::string_view body,
                                    std::vector<std::string> headers) const {
    headers.push_back("x-amz-content-sha256: " + to_hex(bytes_of(digest_of(body))));
    if (!token_.empty()) headers.push_back("x-amz-security-token: " + token_);
    HttpRequest request{.url = bucket_url_ + target,
                        .method = std::string(method),
                        .headers = std::move(headers),
                        .max_silent_seconds = cancel ? 60 : 5,
                        .cancel = cancel,
                        .user_and_password = {{key_id_, secret_}},
                        .aws_signature = fmt::format("aws:amz:{}:s3", region_)};
    if (method == "PUT" || method == "POST") {
        request.headers.emplace_back("Content-Type: application/octet-stream");
        request.body = body;
    }
    HttpClient client;
    HttpReply reply = std::move(client.send(request).value());
    if (!reply.failure.empty()) return {0, reply.failure};
    return {reply.status, std::move(reply.body), client.header("ETag"),
            client.header("Content-Range")};
}

}  // namespace aerolith
