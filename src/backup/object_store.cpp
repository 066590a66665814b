#include "backup/object_store.h"
#include "common/statement_boundary.h"
#include "runtime/blocking.h"

namespace aerolith {

namespace {
constexpr std::string_view kFileScheme = "file://", kS3Scheme = "s3://";
}

Status run_off_fiber(const std::function<Status()>& work) {
    Status done;
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        bool threw = false;
        done = guarded(threw, work);
    });
    return done;
}

Status check_place(std::string_view uri) {
    if (uri.starts_with("file:///") ||
        (uri.starts_with(kS3Scheme) && uri.size() > kS3Scheme.size()))
        return {};
    return error(SqlState::kInvalidParameterValue, "invalid backup location \"{}\"", uri)
        .hint("Use file:///an/absolute/path or s3://bucket/prefix.");
}

Result<std::unique_ptr<ObjectStore>> open_object_store(std::string_view uri, CancelToken& cancel) {
    TRY(check_place(uri));
    if (uri.starts_with(kS3Scheme)) return open_s3_store(uri.substr(kS3Scheme.size()), cancel);
    return open_directory_store(std::string(uri.substr(kFileScheme.size())));
}

}  // namespace aerolith
