// An object as a stream: ranged GetObject, and PutObject or a multipart upload.
#include "backup/object_store.h"
#include "backup/s3_client.h"
#include "backup/s3_response.h"
#include "common/number_spelling.h"
#include "common/uri_text.h"

namespace aerolith {
namespace {

class S3File final : public File {
  public:
    S3File(S3Client client, std::string_view key, CancelToken& cancel)
        : client_(std::move(client)), path_(S3Client::object_path(key)), cancel_(cancel) {}
    /// The parts of an unfinished upload would stay in the bucket, unlisted.
    ~S3File() override {
        if (!upload_.empty())
            (void)run_off_fiber([this] {
                return client_.ask_once("DELETE", path_ + '?' + upload_, nullptr), Status();
            });
    }

    Status fetch(std::uint64_t offset) {
        std::vector<std::string> headers{
            fmt::format("Range: bytes={}-{}", offset, offset + kPartBytes - 1)};
        if (!etag_.empty()) headers.push_back("If-Match: " + etag_);
        S3Client::Answer answer = TRY(ask("GET", path_, {}, headers));
        if (answer.status == 416) answer.body.clear();
        buffer_at_ = answer.status == 206 ? offset : 0;
        buffer_ = std::move(answer.body);
        if (offset == 0) {
            etag_ = answer.etag;
            size_ = answer.status == 206
                        ? number_or_zero<std::uint64_t>(
                              answer.content_range.substr(answer.content_range.rfind('/') + 1))
                        : buffer_.size();
        }
        if (buffer_at_ + buffer_.size() <= size_ &&
            (offset >= size_ || offset < buffer_at_ + buffer_.size()))
            return {};
        return error(SqlState::kIoError, "could not read {}{}: the response has the wrong range",
                     client_.bucket_url(), path_);
    }

    Result<std::size_t> pread(char* to, std::size_t size, std::uint64_t offset) override {
        std::size_t done = 0;
        for (; done < size && offset + done < size_;
             done += buffer_.copy(to + done, size - done, offset + done - buffer_at_))
            if (offset + done < buffer_at_ || offset + done >= buffer_at_ + buffer_.size())
                TRY(fetch(offset + done));
        return done;
    }
    Result<std::uint64_t> size() override { return size_; }

    Status pwrite(std::string_view bytes, std::uint64_t offset) override {
        ASSERT(offset == size_);
        size_ += bytes.size();
        buffer_ += bytes;
        // An upload has at most 10,000 parts, so they grow.
        return buffer_.size() < kPartBytes * (1 + parts_ / 1000) ? Status() : send_part();
    }
    Status sync_data() override {
        if (upload_.empty()) {
            TRY(ask("PUT", path_, buffer_));
            return {};
        }
        if (!buffer_.empty()) TRY(send_part());
        TRY(ask("POST", path_ + '?' + upload_,
                "<CompleteMultipartUpload>" + part_list_ + "</CompleteMultipartUpload>"));
        upload_.clear();
        return {};
    }

    Status truncate(std::uint64_t) override { UNREACHABLE(); }
    Status fill_zero(std::uint64_t) override { UNREACHABLE(); }
    Status reserve(std::uint64_t) override { UNREACHABLE(); }

  private:
    static constexpr std::size_t kPartBytes = 8 << 20;

    Result<S3Client::Answer> ask(std::string_view method, const std::string& target,
                                 std::string_view body = {},
                                 const std::vector<std::string>& headers = {}) {
        S3Client::Answer answer;
        TRY(run_off_fiber([&]() -> Status {
            answer = TRY(client_.ask(method, target, cancel_, body, headers));
            return {};
        }));
        return answer;
    }

    Status send_part() {
        if (upload_.empty())
            upload_ = "uploadId=" +
                      percent_encoded(
                          parse_s3_response(TRY(ask("POST", path_ + "?uploads=")).body).upload_id);
        const std::string etag =
            TRY(ask("PUT", fmt::format("{}?partNumber={}&{}", path_, ++parts_, upload_), buffer_))
                .etag;
        part_list_ +=
            fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", parts_, etag);
        buffer_.clear();
        return {};
    }

    const S3Client client_;
    const std::string path_;
    CancelToken& cancel_;
    std::string buffer_, etag_;
    std::uint64_t buffer_at_ = 0, size_ = 0;
    std::string upload_;  // the query parameter of an unfinished multipart upload
    std::string part_list_;
    std::size_t parts_ = 0;
};

}  // namespace

Result<std::unique_ptr<File>> open_s3_file(std::string_view uri, bool for_reading,
                                           CancelToken& cancel) {
    const std::string_view place = uri.substr(std::string_view("s3://").size());
    const std::size_t slash = place.find('/');
    if (slash == 0 || slash == place.npos || place.ends_with('/'))
        return error(SqlState::kInvalidName, "invalid S3 URL \"{}\"", uri)
            .hint("Use s3://bucket/key.");
    auto file = std::make_unique<S3File>(TRY(S3Client::open(place.substr(0, slash))),
                                         place.substr(slash + 1), cancel);
    if (for_reading) TRY(file->fetch(0));
    return std::unique_ptr<File>(std::move(file));
}

}  // namespace aerolith
