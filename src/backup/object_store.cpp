#include "backup/object_store.h"

namespace aerolith {

Result<std::unique_ptr<ObjectStore>> open_object_store(std::string_view uri, CancelToken& cancel) {
    constexpr std::string_view kFile = "file://", kS3 = "s3://";
    if (uri.starts_with("file:///"))
        return open_directory_store(std::string(uri.substr(kFile.size())));
    if (uri.starts_with(kS3) && uri.size() > kS3.size())
        return open_s3_store(uri.substr(kS3.size()), cancel);
    return error(SqlState::kInvalidParameterValue, "\"{}\" is no place for backups", uri)
        .hint("Write file:///an/absolute/path or s3://bucket/prefix.");
}

}  // namespace aerolith
