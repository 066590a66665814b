#include "storage/encryption/encrypted_disk.h"

#include <algorithm>
#include <filesystem>

namespace aerolith {
namespace {

/// The folders of a data directory that hold user data. A new kind of file must be stored in one of them.
constexpr std::string_view kEncryptedFolders[] = {
    "cluster/", "ledger/",        "log/",       "segments/", "spill/",
    "store/",   "store.damaged/", "store.new/", "tmp/",      "vectors/"};
/// The other files in the folders of these signing keys are public, and tools read them.
constexpr std::string_view kPrivateKeys[] = {"cluster/node.key", "ledger/node.key"};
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
    : raw_(raw),
      root_(normal_path(data_directory + "/")),
      folder_mutexes_(std::size(kEncryptedFolders) + 1) {}

std::recursive_mutex& EncryptedDisk::folder_mutex(const std::string& path) {
    const std::string name = normal_path(path);
    if (name.starts_with(root_))
        for (std::size_t i = 0; i < std::size(kEncryptedFolders); ++i)
            if (std::string_view(name).substr(root_.size()).starts_with(kEncryptedFolders[i]))
                return folder_mutexes_[i];
    return folder_mutexes_.back();
}

std::pair<EncryptedDisk::NameLock, EncryptedDisk::NameLock> EncryptedDisk::lock_names(
    const std::string& from, const std::string& to) {
    const auto [first, second] = std::minmax({&folder_mutex(from), &folder_mutex(to)});
    NameLock lock(*first);
    return {std::move(lock), NameLock(*second)};
}

bool EncryptedDisk::covers(const std::string& path) const {
    std::string name = normal_path(path);
    if (!name.starts_with(root_) || name.ends_with("/LOCK")) return false;
    name.erase(0, root_.size());
    // By default, the server's text log shares a folder with the write-ahead log.
    if (name.starts_with("log/")) return name.starts_with("log/segment-") || name == "log/spare";
    for (const std::string_view key : kPrivateKeys)
        if (name.starts_with(key.substr(0, key.find('/') + 1)))
            return name == key || name == std::string(key) + ".new";
    return std::ranges::any_of(kEncryptedFolders,
                               [&](std::string_view folder) { return name.starts_with(folder); });
}

Result<std::unique_ptr<File>> EncryptedDisk::open(const std::string& path, OpenMode mode) {
    if (!covers(path)) return raw_.open(path, mode);
    return std::unique_ptr<File>(std::make_unique<SharedFileHandle>(TRY(open_shared(path, mode))));
}

Result<std::shared_ptr<SharedFile>> EncryptedDisk::open_shared(const std::string& path,
                                                               OpenMode mode) {
    const auto lock = lock_names(path);
    std::shared_ptr<SharedFile> file = track(path);
    if (file->image()) {
        if (mode == OpenMode::kRead || !file->is_read_only_) return file;
        return error(SqlState::kInsufficientPrivilege, "file \"{}\" is read-only", path);
    }
    // Later writers share the descriptor, so a reader also asks for write access at first.
    auto opened = raw_.open(path, mode == OpenMode::kRead ? OpenMode::kReadWrite : mode);
    file->is_read_only_ = mode == OpenMode::kRead && !opened.ok() &&
                          opened.error().state() == SqlState::kInsufficientPrivilege;
    if (file->is_read_only_) opened = raw_.open(path, mode);
    const std::shared_ptr<File> raw = TRY(std::move(opened));
    const DataKeys data_keys = keys();
    if (data_keys.empty()) {
        file->set_image(FileImage(raw));
    } else if (mode != OpenMode::kCreate || TRY(raw->size()) > 0) {
        file->set_image(TRY(FileImage::open(raw, data_keys, path)));
    } else {
        Result<FileImage> created = FileImage::create(raw, data_keys);
        if (!created.ok()) (void)raw_.remove(path);
        file->set_image(TRY(std::move(created)));
        file->unused_from_ = 0;
    }
    return file;
}

std::shared_ptr<SharedFile> EncryptedDisk::track(const std::string& path) {
    const std::lock_guard lock(mutex_);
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
    const std::lock_guard lock(mutex_);
    const auto entry = open_.extract(normal_path(path));
    std::shared_ptr<SharedFile> file = entry ? entry.mapped().lock() : nullptr;
    if (file) file->path_.clear();
    return file;
}

void EncryptedDisk::note_link(const std::string& from, const std::string& to) {
    const std::string name = normal_path(from);
    const std::lock_guard lock(mutex_);
    if (is_listing_ || name == converting_ || pending_.contains(name))
        pending_.insert(normal_path(to));
}

Status EncryptedDisk::rename(const std::string& from, const std::string& to) {
    if (!covers(to)) return raw_.rename(from, to);
    const auto replaced = raw_.open(to, OpenMode::kRead);  // see remove()
    const auto locks = lock_names(from, to);
    TRY(raw_.rename(from, to));
    note_link(from, to);
    untrack(to);
    if (const std::shared_ptr<SharedFile> file = untrack(from)) {
        const std::lock_guard lock(mutex_);
        file->path_ = normal_path(to);
        open_[file->path_] = file;
    }
    return {};
}

Status EncryptedDisk::remove(const std::string& path) {
    if (!covers(path)) return raw_.remove(path);
    // Freeing the blocks of a large file is slow. This handle defers it until the lock is released.
    const auto removed = raw_.open(path, OpenMode::kRead);
    const auto lock = lock_names(path);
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
    const std::lock_guard lock(mutex_);
    return keys_;
}

void EncryptedDisk::set_keys(DataKeys keys) {
    const std::lock_guard lock(mutex_);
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

Status EncryptedDisk::encrypt_private_keys() {
    for (const std::string_view name : kPrivateKeys) {
        const std::string path = root_ + std::string(name);
        if (!TRY(raw_.exists(path))) continue;
        const std::string key = TRY(read_file(path));
        if (key == TRY(raw_.read_file(path))) TRY(replace_file(path, key));
    }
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
    const std::lock_guard lock(mutex_);
    const std::string folder = file.path_.empty()
                                   ? root_ + "store"
                                   : file.path_.substr(0, file.path_.find('/', root_.size()));
    return fmt::format("{}/copy-{}{}", folder, ++temporaries_, kCopySuffix);
}

std::string EncryptedDisk::path_of(const SharedFile& file) const {
    const std::lock_guard lock(mutex_);
    return file.path_;
}

Result<std::unique_ptr<File>> EncryptedDisk::replace(const SharedFile& file,
                                                     const std::string& temporary) {
    for (;;) {
        const std::string path = path_of(file);
        const auto lock = lock_names(path);
        if (path != path_of(file)) continue;
        // The folder of a bulk load is removed as a whole, without this class.
        if (path.empty() || !TRY(raw_.exists(path))) return std::unique_ptr<File>();
        // After the rename, a lack of descriptors would leave the file impossible to sync.
        std::unique_ptr<File> directory =
            TRY(raw_.open(std::filesystem::path(path).parent_path(), OpenMode::kRead));
        TRY(raw_.rename(temporary, path));
        return directory;
    }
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

Status EncryptedDisk::find_pending(std::vector<std::string>& folders) {
    {
        const std::lock_guard lock(mutex_);
        pending_.clear();
        is_listing_ = true;
    }
    Status outcome;
    for (const std::string_view name : kEncryptedFolders) {
        const std::string folder = root_ + std::string(name);
        const auto names = lock_names(folder);  // also waits for a creation under an older key
        auto paths = find_files(folder, folders);
        const std::lock_guard lock(mutex_);
        if (paths.ok())
            pending_.merge(*paths);
        else if (outcome.ok())
            outcome = paths.take_error();
    }
    const std::lock_guard lock(mutex_);
    is_listing_ = false;
    return outcome;
}

Status EncryptedDisk::reencrypt_all(const Progress& progress) {
    // One listing suffices: new files have the newest key, and note_link() follows old files to their new names.
    std::vector<std::string> folders;
    Status outcome = find_pending(folders);
    std::uint64_t done = 0, failed = 0;
    std::unique_lock lock(mutex_);
    for (; !pending_.empty(); lock.lock()) {
        const auto checkpoint = std::bind_front(progress, done, done + failed + pending_.size());
        const std::string path = converting_ = pending_.extract(pending_.begin()).value();
        lock.unlock();
        TRY(checkpoint());
        auto file = open_shared(path, OpenMode::kRead);
        Status converted = file.ok() ? (*file)->reencrypt(checkpoint) : Status(file.take_error());
        if (converted.ok() || (is_missing_file(converted) && !TRY(raw_.exists(path)))) {
            ++done;
        } else {
            ++failed;
            if (outcome.ok()) outcome = std::move(converted);
        }
    }
    converting_.clear();
    lock.unlock();
    // A removed file must not reappear after its key has been destroyed.
    for (const std::string& folder : folders)
        if (Status synced = raw_.sync_directory(folder);
            !synced.ok() && !is_missing_file(synced) && outcome.ok())
            outcome = std::move(synced);
    TRY(progress(done, done + failed));
    return outcome;
}

}  // namespace aerolith
