#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <functional>
#include "common/result.h"
#include "runtime/disk.h"
#include "runtime/wait.h"

namespace aerolith {

/// Stores whole files under names of the form "folder/file". All calls block the calling thread. Thread-safe.
class ObjectStore {
  public:
    virtual ~ObjectStore() = default;

    /// Writes a file atomically: readers never see a partial file. The file is durable when the call returns.
    virtual Status put(const std::string& name, std::string_view bytes) = 0;
    /// Returns the contents of a file. Fails with 58P01 if it does not exist.
    virtual Result<std::string> get(const std::string& name) = 0;
    /// Returns the sorted names of the files in `folder`, without the folder prefix. Returns an empty list if the
    /// folder does not exist.
    virtual Result<std::vector<std::string>> list(const std::string& folder) = 0;
    virtual Status remove(const std::string& name) = 0;
};

/// Opens the store at file:///path or s3://bucket/prefix. `cancel` interrupts long operations and must outlive the
/// store.
Result<std::unique_ptr<ObjectStore>> open_object_store(std::string_view uri, CancelToken& cancel);

/// Opens a store in a local directory, which is created on the first write. `readers` has the read
/// permissions, such as 0040 for the group, that the files and directories which the store creates get in addition.
std::unique_ptr<ObjectStore> open_directory_store(std::string path, unsigned readers = 0);
/// Opens an S3 store; see S3Client. `place` is "bucket/prefix".
Result<std::unique_ptr<ObjectStore>> open_s3_store(std::string_view place, CancelToken& cancel);
/// Opens the object at s3://bucket/key as a file that is read, or written from its start. A written object appears, and replaces
/// an older one, only with File::sync_data(). A read fails if the object has been replaced. The calls park the calling fiber.
Result<std::unique_ptr<File>> open_s3_file(std::string_view uri, bool for_reading,
                                           CancelToken& cancel);
/// Runs `work`, which blocks, on another thread while the calling fiber is parked.
Status run_off_fiber(const std::function<Status()>& work);
/// Fails with 22023 unless `uri` is a file:/// or s3:// URI.
Status check_place(std::string_view uri);

}  // namespace aerolith
