// Amazon S3's REST API: PutObject, GetObject, DeleteObject, ListObjectsV2.
#include "backup/object_store.h"
#include "backup/s3_client.h"
#include "backup/s3_response.h"
#include "common/uri_text.h"

namespace aerolith {
namespace {

class S3Store final : public ObjectStore {
  public:
    S3Store(S3Client client, std::string prefix, CancelToken& cancel)
        : client_(std::move(client)), prefix_(std::move(prefix)), cancel_(cancel) {}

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
                             client_.bucket_url());
        }
        std::ranges::sort(names);
        return names;
    }

    Status remove(const std::string& name) override {
        TRY(ask("DELETE", object_path(name)));
        return {};
    }

  private:
    std::string object_path(const std::string& name) const {
        return S3Client::object_path(prefix_ + name);
    }

    Result<std::string> ask(std::string_view method, const std::string& target,
                            std::string_view body = {}) const {
        return TRY(client_.ask(method, target, cancel_, body)).body;
    }

    const S3Client client_;
    const std::string prefix_;  // empty, or it ends in a slash
    CancelToken& cancel_;
};

}  // namespace

Result<std::unique_ptr<ObjectStore>> open_s3_store(std::string_view place, CancelToken& cancel) {
    const std::string_view bucket = place.substr(0, place.find('/'));
    std::string prefix(place.substr(std::min(bucket.size() + 1, place.size())));
    if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
    return std::unique_ptr<ObjectStore>(
        std::make_unique<S3Store>(TRY(S3Client::open(bucket)), std::move(prefix), cancel));
}

}  // namespace aerolith
