#include "storage/encryption/encrypted_disk.h"

#include <algorithm>
#include <filesystem>

namespace aerolith {
namespace {

/// The folders of a data directory that hold user data. A new kind of file must be stored in one of them.
constexpr std::string_view kEncryptedFolders[] = {
    "log/", "segments/", "spill/", "store/", "store.damaged/", "store.new/", "tmp/", "vectors/"};
constexpr std::string_view kCopySuffix = ".encrypting";

std::string normal_path(const std::string& path) {
    return std::filesystem::path(path).lexically_normal();
}

bool is_missing_file(const auto& result) {
    return !result.ok() && result.error().state() == SqlState::kUndefinedFile;
}

class SharedFileHandle final : public File {
  public:
    explicit SharedFileHandle(std::shared_ptr<SharedFile> file) : file_(std::move(file)) {}

    Result<std::size_t> pread(char* to, std::size_t size, std::uint64_t offset) override {
        return file_->image()->read(to, size, offset);
    }
    Status pwrite(std::string_view bytes, std::uint64_t offset) override {
        return file_->write(bytes, bytes.size(), offset);
    }
    Status pwrite_padded(std::string_view bytes, std::size_t used, std::uint64_t offset) override {
        return file_->write(bytes, used, offset);
    }
    Status sync_data() override { return file_->sync(); }
    void begin_sync() override { file_->image()->raw()->begin_sync(); }
    Result<std::uint64_t> size() override { return file_->image()->size(); }
    Status truncate(std::uint64_t size) override { return file_->resize(&File::truncate, size); }
    Status fill_zero(std::uint64_t size) override { return file_->resize(&File::fill_zero, size); }
    Status reserve(std::uint64_t size) override { return file_->resize(&File::reserve, size); }
    Status recycle() override { return file_->recycle(); }

  private:
    const std::shared_ptr<SharedFile> file_;
};

}  // namespace

EncryptedDisk::EncryptedDisk(Disk& raw, const std::string& data_directory)
    : raw_(raw), root_(normal_path(data_directory + "/")) {}

bool EncryptedDisk::covers(const std::string& path) const {
    std::string name = normal_path(path);
    if (!name.starts_with(root_) || name.ends_with("/LOCK")) return false;
    name.erase(0, root_.size());
    // By default, the server's text log shares a folder with the write-ahead log.
    if (name.starts_with("log/")) return name.starts_with("log/segment-") || name == "log/spare";
    return std::ranges::any_of(kEncryptedFolders,
                               [&](std::string_view folder) { return name.starts_with(folder); });
}

Result<std::unique_ptr<File>> EncryptedDisk::open(const std::string& path, OpenMode mode) {
    if (!covers(path)) return raw_.open(path, mode);
    return std::unique_ptr<File>(std::make_unique<SharedFileHandle>(TRY(open_shared(path, mode))));
}

Result<std::shared_ptr<SharedFile>> EncryptedDisk::open_shared(const std::string& path,
                                                               OpenMode mode) {
    const auto lock = lock_names();
    std::shared_ptr<SharedFile> file = track(path);
    if (file->image()) return file;
    const std::shared_ptr<File> raw =
        TRY(raw_.open(path, mode == OpenMode::kRead ? OpenMode::kReadWrite : mode));
    if (keys_.empty()) {
        file->set_image(FileImage(raw));
    } else if (mode != OpenMode::kCreate || TRY(raw->size()) > 0) {
        file->set_image(TRY(FileImage::open(raw, keys_, path)));
    } else {
        Result<FileImage> created = FileImage::create(raw, keys_);
        if (!created.ok()) (void)raw_.remove(path);
        file->set_image(TRY(std::move(created)));
        file->unused_from_ = 0;
    }
    return file;
}

std::shared_ptr<SharedFile> EncryptedDisk::track(const std::string& path) {
    if (open_.size() > sweep_at_) {
        std::erase_if(open_, [](const auto& entry) { return entry.second.expired(); });
        sweep_at_ = 2 * open_.size();
    }
    auto& [name, entry] = *open_.try_emplace(normal_path(path)).first;
    std::shared_ptr<SharedFile> file = entry.lock();
    if (!file) entry = file = std::make_shared<SharedFile>(*this, name);
    return file;
}

std::shared_ptr<SharedFile> EncryptedDisk::untrack(const std::string& path) {
    const auto entry = open_.extract(normal_path(path));
    std::shared_ptr<SharedFile> file = entry ? entry.mapped().lock() : nullptr;
    if (file) file->path_.clear();
    return file;
}

void EncryptedDisk::note_link(const std::string& from, const std::string& to) {
    const std::string name = normal_path(from);
    if (name == converting_ || pending_.contains(name)) pending_.insert(normal_path(to));
}

Status EncryptedDisk::rename(const std::string& from, const std::string& to) {
    if (!covers(to)) return raw_.rename(from, to);
    const auto replaced = raw_.open(to, OpenMode::kRead);  // see remove()
    const auto lock = lock_names();
    TRY(raw_.rename(from, to));
    note_link(from, to);
    untrack(to);
    if (const std::shared_ptr<SharedFile> file = untrack(from)) {
        file->path_ = normal_path(to);
        open_[file->path_] = file;
    }
    return {};
}

Status EncryptedDisk::remove(const std::string& path) {
    if (!covers(path)) return raw_.remove(path);
    // Freeing the blocks of a large file is slow. This handle defers it until the lock is released.
    const auto removed = raw_.open(path, OpenMode::kRead);
    const auto lock = lock_names();
    TRY(raw_.remove(path));
    untrack(path);
    return {};
}

Result<std::vector<std::string>> EncryptedDisk::list(const std::string& directory) {
    std::vector<std::string> names = TRY(raw_.list(directory));
    std::erase_if(names, [](const std::string& name) { return name.ends_with(kCopySuffix); });
    return names;
}

DataKeys EncryptedDisk::keys() const {
    const auto lock = lock_names();
    return keys_;
}

void EncryptedDisk::set_keys(DataKeys keys) {
    const auto lock = lock_names();
    keys_ = std::move(keys);
    newest_key_ = keys_.rbegin()->first;
}

Status EncryptedDisk::check_keys() {
    std::vector<std::string> folders;
    std::set<std::string> paths = TRY(find_files(root_ + "log/", folders));
    paths.insert(root_ + "store/CURRENT");
    for (const std::string& path : paths)
        if (auto raw = raw_.open(path, OpenMode::kRead); raw.ok())
            TRY(FileImage::open(std::move(*raw), keys(), path));
    return {};
}

Status EncryptedDisk::remove_leftovers() {
    for (const std::string_view name : kEncryptedFolders) {
        const std::string folder = root_ + std::string(name);
        if (!TRY(raw_.exists(folder))) continue;
        for (const std::string& file : TRY(raw_.list(folder)))
            if (file.ends_with(kCopySuffix)) TRY(raw_.remove(folder + file));
    }
    return {};
}

std::string EncryptedDisk::temporary_path(const SharedFile& file) {
    const auto lock = lock_names();
    const std::string folder = file.path_.empty()
                                   ? root_ + "store"
                                   : file.path_.substr(0, file.path_.find('/', root_.size()));
    return fmt::format("{}/copy-{}{}", folder, ++temporaries_, kCopySuffix);
}

Result<std::string> EncryptedDisk::replace(const SharedFile& file, const std::string& temporary) {
    const auto lock = lock_names();
    // The folder of a bulk load is removed as a whole, without this class.
    if (file.path_.empty() || !TRY(raw_.exists(file.path_))) return std::string();
    TRY(raw_.rename(temporary, file.path_));
    return file.path_;
}

Result<std::set<std::string>> EncryptedDisk::find_files(const std::string& directory,
                                                        std::vector<std::string>& folders) {
    std::set<std::string> paths;
    auto names = list(directory);
    if (is_missing_file(names)) return paths;
    if (!names.ok()) return names.take_error();
    folders.push_back(directory);
    for (const std::string& name : *names) {
        const std::string path = directory + name;
        if (!covers(path) || name == "lost+found") continue;
        std::error_code ignored;  // opening the file reports the same problem
        if (std::filesystem::is_directory(path, ignored))
            paths.merge(TRY(find_files(path + "/", folders)));
        else
            paths.insert(path);
    }
    return paths;
}

Status EncryptedDisk::reencrypt_all(const Progress& progress) {
    // One listing suffices: new files have the newest key, and note_link() follows old files to their new names.
    std::vector<std::string> folders;
    auto lock = lock_names();
    pending_.clear();
    for (const std::string_view folder : kEncryptedFolders)
        pending_.merge(TRY(find_files(root_ + std::string(folder), folders)));
    std::uint64_t done = 0;
    for (; !pending_.empty(); ++done, lock.lock()) {
        const auto checkpoint = std::bind_front(progress, done, done + pending_.size());
        const std::string path = converting_ = pending_.extract(pending_.begin()).value();
        auto file = open_shared(path, OpenMode::kReadWrite);
        lock.unlock();
        TRY(checkpoint());
        Status converted = file.ok() ? (*file)->reencrypt(checkpoint) : Status(file.take_error());
        if (!converted.ok() && (!is_missing_file(converted) || TRY(raw_.exists(path))))
            return converted;
    }
    converting_.clear();
    lock.unlock();
    // A removed file must not reappear after its key has been destroyed.
    for (const std::string& folder : folders)
        if (Status synced = raw_.sync_directory(folder); !synced.ok() && !is_missing_file(synced))
            return synced;
    return progress(done, done);
}

}  // namespace aerolith
