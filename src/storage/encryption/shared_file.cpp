#include "storage/encryption/shared_file.h"

#include <filesystem>

#include "storage/encryption/encrypted_disk.h"

namespace aerolith {

/// A temporary file under the newest data key. The destructor removes it unless it has been renamed.
class SharedFile::Copy {
  public:
    explicit Copy(SharedFile& file) : path(file.disk_.temporary_path(file)), disk_(file.disk_) {}
    ~Copy() { (void)disk_.raw_.remove(path); }

    /// Continues the copy up to the offset `end` or the end of `from`, fills it with zeros to the size of `from`, and syncs it.
    Status extend(const FileImage& from, std::uint64_t end, const Checkpoint& checkpoint = {}) {
        if (!image) {
            std::unique_ptr<File> raw = TRY(disk_.raw_.open(path, OpenMode::kCreate));
            image = TRY(FileImage::create(std::move(raw), disk_.keys()));
        }
        std::string chunk(256u << 10, '\0');
        while (copied < end) {
            const std::size_t size = TRY(from.read(
                chunk.data(), std::min<std::uint64_t>(chunk.size(), end - copied), copied));
            if (size == 0) break;
            TRY(image->write({chunk.data(), size}, size, copied));
            copied += size;
            image->raw()->begin_sync();  // one large sync would delay those of the log
            if (checkpoint) TRY(checkpoint());
        }
        const std::uint64_t size = TRY(from.size());
        return image->raw()->fill_zero(image->raw_offset(size));
    }

    /// Fails with 53100 if a copy of `size` bytes would take the space that commits need.
    Status check_room(std::uint64_t size) const {
        constexpr std::uint64_t kHeadroom = 32u << 20;
        const std::string folder = std::filesystem::path(path).parent_path();
        std::error_code unknown;
        if (std::filesystem::space(folder, unknown).available >= size + kHeadroom) return {};
        return error(SqlState::kDiskFull,
                     "re-encrypting a file needs {} MB of free space in \"{}\"",
                     (size + kHeadroom) >> 20, folder);
    }

    const std::string path;
    std::optional<FileImage> image;
    std::uint64_t copied = 0;

  private:
    EncryptedDisk& disk_;
};

std::shared_ptr<const FileImage> SharedFile::image() const {
    const std::lock_guard lock(mutex_);
    return image_;
}

void SharedFile::set_image(FileImage image) {
    // The old handles are closed after unlocking: closing a removed file frees its blocks, which is slow.
    auto other = std::make_shared<const FileImage>(std::move(image));
    std::vector<std::shared_ptr<void>> handles;
    const std::lock_guard lock(mutex_);
    image_.swap(other);
    if (image_->key_id() != 0) attached_.swap(handles);
}

void SharedFile::attach(std::shared_ptr<void> handle) {
    const std::lock_guard lock(mutex_);
    attached_.push_back(std::move(handle));
}

void SharedFile::detach(const std::shared_ptr<void>& handle) {
    const std::lock_guard lock(mutex_);
    std::erase(attached_, handle);
}

Status SharedFile::write(std::string_view bytes, std::size_t used, std::uint64_t offset) {
    const auto lock = lock_writes();
    if (offset < unused_from_ && disk_.newest_key() != 0) TRY(rewrite(offset));
    unused_from_ = offset + used;  // a failed write may also have reached the disk
    return image()->write(bytes, used, offset);
}

Status SharedFile::resize(Status (File::*operation)(std::uint64_t), std::uint64_t size) {
    const auto lock = lock_writes();
    ++resizes_;
    const auto current = image();
    return std::invoke(operation, *current->raw(), current->raw_offset(size));
}

Status SharedFile::recycle() {
    const auto lock = lock_writes();
    const DataKeys keys = disk_.keys();
    if (keys.empty()) return {};
    // A header with the newest key would hide the earlier content from the rotation. So plaintext is replaced, and an
    // encrypted file keeps its key until the rotation reaches it.
    const auto key = keys.find(image()->key_id());
    if (key == keys.end()) return rewrite(0);
    set_image(TRY(FileImage::create(image()->raw(), DataKeys{*key})));
    unused_from_ = 0;
    return {};
}

Status SharedFile::sync() {
    const auto current = image();  // before the flag, because install() sets the flag first
    if (!is_name_durable_)
        return Error(SqlState::kIoError,
                     "could not synchronize the directory of a re-encrypted file");
    return current->raw()->sync_data();
}

Status SharedFile::rewrite(std::uint64_t keep) {
    Copy copy(*this);
    TRY(copy.extend(*image(), keep));
    return install(copy);
}

Status SharedFile::install(Copy& copy) {
    const std::unique_ptr<File> directory = TRY(disk_.replace(*this, copy.path));
    // Until the new name is durable, sync() must apply to the old file, which a power failure would bring back.
    Status synced = directory ? directory->sync_data() : Status();
    is_name_durable_ = synced.ok();
    set_image(*copy.image);
    is_read_only_ = false;
    unused_from_ = copy.copied;
    return synced;
}

Status SharedFile::reencrypt(const Checkpoint& checkpoint) {
    for (;;) {
        const auto from = image();
        auto lock = lock_writes();
        if (image()->key_id() == disk_.newest_key()) return {};
        const std::uint64_t size = TRY(from->size());
        const std::uint64_t end = std::min(size, unused_from_), resizes = resizes_;
        lock.unlock();
        Copy copy(*this);
        TRY(copy.check_room(size));
        TRY(copy.extend(*from, end, checkpoint));
        lock.lock();
        if (image() != from || resizes_ != resizes) continue;
        TRY(copy.extend(*from, unused_from_));
        return install(copy);
    }
}

}  // namespace aerolith
