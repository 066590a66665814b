#include "storage/rocksdb/rocks_encryption.h"

#include <rocksdb/file_system.h>

#include "storage/encryption/encrypted_disk.h"

namespace aerolith {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

IOStatus to_io_status(const auto& result) {
    if (result.ok()) return IOStatus::OK();
    const Error& failure = result.error();
    if (failure.state() == SqlState::kUndefinedFile)
        return IOStatus::PathNotFound(failure.message());
    if (failure.state() == SqlState::kDataCorrupted) return IOStatus::Corruption(failure.message());
    if (failure.state() != SqlState::kDiskFull) return IOStatus::IOError(failure.message());
    IOStatus full = IOStatus::NoSpace(failure.message());
    full.SetRetryable(true);  // as in RocksDB's own file system
    return full;
}

/// Implements RocksDB's file `Interface` on a SharedFile, or on RocksDB's own handle while that is attached.
template <class Interface>
class RocksFileAdapter : public Interface {
  public:
    RocksFileAdapter(std::shared_ptr<SharedFile> file, std::shared_ptr<Interface> plain)
        : file_(std::move(file)), plain_(plain) {
        if (plain) file_->attach(std::move(plain));
    }
    ~RocksFileAdapter() override { file_->detach(plain_.lock()); }

  protected:
    IOStatus read(std::uint64_t offset, std::size_t size, rocksdb::Slice* result,
                  char* scratch) const {
        const Result<std::size_t> got = file_->image()->read(scratch, size, offset);
        *result = {scratch, got.ok() ? *got : 0};
        return to_io_status(got);
    }

    const std::shared_ptr<SharedFile> file_;
    const std::weak_ptr<Interface> plain_;
};

class SequentialAdapter final : public RocksFileAdapter<rocksdb::FSSequentialFile> {
  public:
    using RocksFileAdapter::RocksFileAdapter;

    IOStatus Read(std::size_t size, const IOOptions& options, rocksdb::Slice* result, char* scratch,
                  IODebugContext* debug) override {
        const auto plain = plain_.lock();
        IOStatus status = plain ? plain->Read(size, options, result, scratch, debug)
                                : read(offset_, size, result, scratch);
        offset_ += result->size();
        return status;
    }
    IOStatus Skip(std::uint64_t size) override {
        offset_ += size;
        const auto plain = plain_.lock();
        return plain ? plain->Skip(size) : IOStatus::OK();
    }

  private:
    std::uint64_t offset_ = 0;
};

class RandomAccessAdapter final : public RocksFileAdapter<rocksdb::FSRandomAccessFile> {
  public:
    using RocksFileAdapter::RocksFileAdapter;

    IOStatus Read(std::uint64_t offset, std::size_t size, const IOOptions& options,
                  rocksdb::Slice* result, char* scratch, IODebugContext* debug) const override {
        const auto plain = plain_.lock();
        return plain ? plain->Read(offset, size, options, result, scratch, debug)
                     : read(offset, size, result, scratch);
    }
    IOStatus MultiRead(rocksdb::FSReadRequest* requests, std::size_t count,
                       const IOOptions& options, IODebugContext* debug) override {
        const auto plain = plain_.lock();
        return plain ? plain->MultiRead(requests, count, options, debug)
                     : FSRandomAccessFile::MultiRead(requests, count, options, debug);
    }
    /// The kernel reads ahead in encrypted files. After NotSupported, RocksDB would decrypt blocks that it never uses.
    IOStatus Prefetch(std::uint64_t offset, std::size_t size, const IOOptions& options,
                      IODebugContext* debug) override {
        const auto plain = plain_.lock();
        return plain ? plain->Prefetch(offset, size, options, debug) : IOStatus::OK();
    }
    void Hint(AccessPattern pattern) override {
        if (const auto plain = plain_.lock()) plain->Hint(pattern);
    }
};

class WritableAdapter final : public RocksFileAdapter<rocksdb::FSWritableFile> {
  public:
    using FSWritableFile::Append;
    using RocksFileAdapter::RocksFileAdapter;

    IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                    IODebugContext* debug) override {
        const auto [lock, plain] = acquire();
        IOStatus status =
            plain ? plain->Append(data, options, debug)
                  : to_io_status(file_->write({data.data(), data.size()}, data.size(), size_));
        if (status.ok()) size_ += data.size();
        return status;
    }
    IOStatus Flush(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
    IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
        const auto [lock, plain] = acquire();
        return plain ? plain->Sync(options, debug) : to_io_status(file_->sync());
    }
    IOStatus RangeSync(std::uint64_t offset, std::uint64_t size, const IOOptions& options,
                       IODebugContext* debug) override {
        const auto [lock, plain] = acquire();
        if (plain) return plain->RangeSync(offset, size, options, debug);
        file_->image()->raw()->begin_sync();
        return IOStatus::OK();
    }
    IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
        const auto [lock, plain] = acquire();
        return plain ? plain->Close(options, debug) : IOStatus::OK();
    }
    void SetPreallocationBlockSize(std::size_t size) override {
        if (const auto [lock, plain] = acquire(); plain) plain->SetPreallocationBlockSize(size);
    }
    void SetWriteLifeTimeHint(rocksdb::Env::WriteLifeTimeHint hint) override {
        if (const auto [lock, plain] = acquire(); plain) plain->SetWriteLifeTimeHint(hint);
    }
    void PrepareWrite(std::size_t offset, std::size_t size, const IOOptions& options,
                      IODebugContext* debug) override {
        if (const auto [lock, plain] = acquire(); plain)
            plain->PrepareWrite(offset, size, options, debug);
    }
    bool IsSyncThreadSafe() const override { return true; }
    std::uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return size_; }

  private:
    /// The handle is referenced only under the lock, so it expires at the moment when the file is replaced.
    std::pair<std::unique_lock<std::recursive_mutex>, std::shared_ptr<FSWritableFile>> acquire() {
        auto lock = file_->lock_writes();
        return {std::move(lock), plain_.lock()};
    }

    std::uint64_t size_ = 0;
};

class EncryptingFileSystem final : public rocksdb::FileSystemWrapper {
  public:
    explicit EncryptingFileSystem(EncryptedDisk& disk)
        : FileSystemWrapper(FileSystem::Default()), disk_(disk) {}
    const char* Name() const override { return "aerolith.encryption"; }

    IOStatus NewSequentialFile(const std::string& path, const FileOptions& options,
                               std::unique_ptr<rocksdb::FSSequentialFile>* result,
                               IODebugContext* debug) override {
        return open<SequentialAdapter>(path, OpenMode::kRead, *result, [&] {
            return target()->NewSequentialFile(path, options, result, debug);
        });
    }
    IOStatus NewRandomAccessFile(const std::string& path, const FileOptions& options,
                                 std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                                 IODebugContext* debug) override {
        return open<RandomAccessAdapter>(path, OpenMode::kRead, *result, [&] {
            return target()->NewRandomAccessFile(path, options, result, debug);
        });
    }
    IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* result,
                             IODebugContext* debug) override {
        return open<WritableAdapter>(path, OpenMode::kCreate, *result, [&] {
            return target()->NewWritableFile(path, options, result, debug);
        });
    }
    /// Ingestion reopens a file only to sync it, which SstFileWriter has already done, and accepts NotSupported.
    IOStatus ReopenWritableFile(const std::string& path, const FileOptions& options,
                                std::unique_ptr<rocksdb::FSWritableFile>* result,
                                IODebugContext* debug) override {
        return is_off() ? target()->ReopenWritableFile(path, options, result, debug)
                        : IOStatus::NotSupported();
    }
    // The store's options never need these two, which would bypass the encryption.
    IOStatus ReuseWritableFile(const std::string&, const std::string&, const FileOptions&,
                               std::unique_ptr<rocksdb::FSWritableFile>*,
                               IODebugContext*) override {
        return IOStatus::NotSupported();
    }
    IOStatus NewRandomRWFile(const std::string&, const FileOptions&,
                             std::unique_ptr<rocksdb::FSRandomRWFile>*, IODebugContext*) override {
        return IOStatus::NotSupported();
    }

    IOStatus GetFileSize(const std::string& path, const IOOptions& options, std::uint64_t* size,
                         IODebugContext* debug) override {
        IOStatus status = target()->GetFileSize(path, options, size, debug);
        if (!status.ok() || is_off() || !disk_.covers(path)) return status;
        const auto file = disk_.open(path, OpenMode::kRead);
        if (!file.ok())
            return file.error().state() == SqlState::kWrongObjectType ? status : to_io_status(file);
        const Result<std::uint64_t> content = (*file)->size();
        if (content.ok()) *size = *content;
        return to_io_status(content);
    }
    IOStatus GetChildrenFileAttributes(const std::string& path, const IOOptions& options,
                                       std::vector<rocksdb::FileAttributes>* result,
                                       IODebugContext* debug) override {
        // NOLINTNEXTLINE(bugprone-parent-virtual-call): this version calls GetFileSize() above
        return FileSystem::GetChildrenFileAttributes(path, options, result, debug);
    }
    IOStatus DeleteFile(const std::string& path, const IOOptions&, IODebugContext*) override {
        return to_io_status(disk_.remove(path));
    }
    IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions&,
                        IODebugContext*) override {
        return to_io_status(disk_.rename(from, to));
    }
    IOStatus LinkFile(const std::string& from, const std::string& to, const IOOptions& options,
                      IODebugContext* debug) override {
        const auto locks = disk_.lock_names(from, to);
        disk_.note_link(from, to);
        return target()->LinkFile(from, to, options, debug);
    }

  private:
    bool is_off() const { return disk_.newest_key() == 0; }

    /// `open_plain` opens the file into `result` with RocksDB's own file system.
    template <class Adapter>
    IOStatus open(const std::string& path, OpenMode mode, auto& result, const auto& open_plain) {
        const auto lock = disk_.lock_names(path);
        if (is_off()) {
            IOStatus status = open_plain();
            if (status.ok())
                result = std::make_unique<Adapter>(disk_.track(path), std::move(result));
            return status;
        }
        if (mode == OpenMode::kCreate)
            if (IOStatus removed = to_io_status(disk_.remove(path));
                !removed.ok() && !removed.IsPathNotFound())
                return removed;
        const auto file = disk_.open_shared(path, mode);
        if (file.ok()) result = std::make_unique<Adapter>(*file, nullptr);
        return to_io_status(file);
    }

    EncryptedDisk& disk_;
};

}  // namespace

std::unique_ptr<rocksdb::Env> new_encrypting_env(EncryptedDisk& disk) {
    return rocksdb::NewCompositeEnv(std::make_shared<EncryptingFileSystem>(disk));
}

}  // namespace aerolith
