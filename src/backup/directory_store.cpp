#include <filesystem>

#include "backup/object_store.h"
#include "runtime/disk.h"

namespace aerolith {
namespace {

class DirectoryStore final : public ObjectStore {
  public:
    DirectoryStore(std::filesystem::path root, unsigned readers)
        : root_(std::move(root)), readers_(readers) {}

    Status put(const std::string& name, std::string_view bytes) override {
        const std::filesystem::path path = root_ / name;
        TRY(provide(path.parent_path()));
        Status written = readers_ ? put_shared(path, bytes) : disk_.replace_file(path, bytes);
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

    static Status permit(const std::filesystem::path& path, unsigned bits) {
        std::error_code failure;
        permissions(path, std::filesystem::perms(bits), std::filesystem::perm_options::add,
                    failure);
        if (!failure) return {};
        return error(SqlState::kIoError, "could not change the permissions of \"{}\": {}",
                     path.string(), failure.message());
    }

    /// The file has its permissions before a reader can see its final name.
    Status put_shared(const std::filesystem::path& path, std::string_view bytes) {
        const std::string unfinished = path.string() + std::string(kUnfinished);
        const std::unique_ptr<File> file = TRY(disk_.open(unfinished, OpenMode::kCreate));
        TRY(permit(unfinished, readers_));
        TRY(file->truncate(0));
        TRY(file->pwrite(bytes, 0));
        TRY(file->sync_data());
        TRY(disk_.rename(unfinished, path));
        return disk_.sync_directory(path.parent_path());
    }

    /// Creates `folder` and syncs each parent: a file is durable only if all directories on its path are.
    Status provide(const std::filesystem::path& folder) {
        if (TRY(disk_.exists(folder))) return {};
        TRY(provide(folder.parent_path()));
        TRY(disk_.create_directories(folder));
        if (readers_) TRY(permit(folder, readers_ | readers_ >> 2));  // read and search
        return disk_.sync_directory(folder.parent_path());
    }

    Disk& disk_ = system_disk();
    const std::filesystem::path root_;
    const unsigned readers_;
};

}  // namespace

std::unique_ptr<ObjectStore> open_directory_store(std::string path, unsigned readers) {
    return std::make_unique<DirectoryStore>(std::move(path), readers);
}

}  // namespace aerolith
