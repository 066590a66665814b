#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "runtime/wait.h"

namespace aerolith {

/// Whole files by names like "folder/file". Calls block their thread. Thread-safe.
class ObjectStore {
  public:
    virtual ~ObjectStore() = default;

    /// Durable when it returns; nobody ever sees a part of it.
    virtual Status put(const std::string& name, std::string_view bytes) = 0;
    /// 58P01: there is none.
    virtual Result<std::string> get(const std::string& name) = 0;
    /// Of its files, without the folder, ascending; none if there is no such folder.
    virtual Result<std::vector<std::string>> list(const std::string& folder) = 0;
    virtual Status remove(const std::string& name) = 0;
};

/// file:///path, or s3://bucket/prefix. `cancel` ends what takes long, and outlives it.
Result<std::unique_ptr<ObjectStore>> open_object_store(std::string_view uri, CancelToken& cancel);

std::unique_ptr<ObjectStore> open_directory_store(std::string path);
/// `place`: "bucket/prefix". The rest is in the environment, as for Amazon's tools: AWS_ACCESS_KEY_ID,
/// AWS_SECRET_ACCESS_KEY, and if need be AWS_SESSION_TOKEN, AWS_REGION, AWS_ENDPOINT_URL.
Result<std::unique_ptr<ObjectStore>> open_s3_store(std::string_view place, CancelToken& cancel);
/// 22023: it names no place of a kind that there is.
Status check_place(std::string_view uri);

}  // namespace aerolith
