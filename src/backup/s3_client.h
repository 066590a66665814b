#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "runtime/wait.h"

namespace aerolith {

/// Sends requests of Amazon S3's REST API to one bucket. libcurl signs them (Signature Version 4). The configuration comes from
/// the standard AWS environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN,
/// AWS_REGION and AWS_ENDPOINT_URL. All calls block the calling thread. Thread-safe.
class S3Client {
  public:
    struct Answer {
        long status = 0;  ///< 0 if there was no response; `body` then holds the error
        std::string body, etag = {}, content_range = {};
    };

    /// Fails with 55000 if the credentials are not set.
    static Result<S3Client> open(std::string_view bucket);
    /// Returns the target of a request for an object.
    static std::string object_path(std::string_view key);

    /// Retries server and network errors for about half a minute. Fails with 58P01 if the object does not exist, and otherwise
    /// with 58030. Status 416, for a range beyond the end, is not an error.
    Result<Answer> ask(std::string_view method, const std::string& target, CancelToken& cancel,
                       std::string_view body = {},
                       const std::vector<std::string>& headers = {}) const;
    /// Like ask(), without retries.
    Answer ask_once(std::string_view method, const std::string& target, CancelToken* cancel,
                    std::string_view body = {}, std::vector<std::string> headers = {}) const;
    const std::string& bucket_url() const { return bucket_url_; }

  private:
    std::string key_id_, secret_, token_, region_;
    std::string bucket_url_;  // ends in a slash
};

}  // namespace aerolith
