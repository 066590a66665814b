#include <filesystem>

#include "backup/object_store.h"
#include "runtime/disk.h"

namespace aerolith {
namespace {

class DirectoryStore final : public ObjectStore {
  public:
    explicit DirectoryStore(std::filesystem::path root) : root_(std::move(root)) {}

    Status put(const std::string& name, std::string_view bytes) override {
        const std::filesystem::path path = root_ / name;
        TRY(provide(path.parent_path()));
        Status written = disk_.replace_file(path, bytes);
        if (!written.ok()) (void)disk_.remove(path.string() + std::string(kUnfinished));
        return written;
    }

    Result<std::string> get(const std::string& name) override {
        return disk_.read_file(root_ / name);
    }

    Result<std::vector<std::string>> list(const std::string& folder) override {
        if (!TRY(disk_.exists(root_ / folder))) return std::vector<std::string>();
        return disk_.list(root_ / folder);
    }

    Status remove(const std::string& name) override {
        const std::filesystem::path path = root_ / name;
        TRY(disk_.remove(path));
        return disk_.sync_directory(path.parent_path());
    }

  private:
    static constexpr std::string_view kUnfinished = ".new";  // see Disk::replace_file()

    /// Creates `folder` and syncs each parent: a file is durable only if all directories on its path are.
    Status provide(const std::filesystem::path& folder) {
        if (TRY(disk_.exists(folder))) return {};
        TRY(provide(folder.parent_path()));
        TRY(disk_.create_directories(folder));
        return disk_.sync_directory(folder.parent_path());
    }

    Disk& disk_ = system_disk();
    const std::filesystem::path root_;
};

}  // namespace

std::unique_ptr<ObjectStore> open_directory_store(std::string path) {
    return std::make_unique<DirectoryStore>(std::move(path));
}

}  // namespace aerolith
