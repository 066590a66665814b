#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"
#include "runtime/disk.h"

namespace aerolith {

/// The directory for a node's temporary files. Thread-safe.
class TempDirectory {
  public:
    TempDirectory(Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}
    /// Creates the directory and removes any files left by a crash.
    Status prepare();

  private:
    friend class TempFile;
    friend class TempSpace;
    Disk& disk_;
    std::string path_;
    std::atomic<std::uint64_t> next_file_{1};
};

struct ResourceShare;
class TempFile;

/// Creates the temporary files of one session and enforces its temp_file_limit. Must outlive its files. Thread-safe.
/// The files also count towards the temp_space of the resource group that creates them.
class TempSpace {
  public:
    explicit TempSpace(TempDirectory& directory) : directory_(directory) {}

    Result<std::shared_ptr<TempFile>> create();
    /// Sets the limit on the total size of the files, in kB. A negative value means no limit.
    void set_limit(std::int64_t kilobytes) {
        limit_kilobytes_.store(kilobytes, std::memory_order_relaxed);
    }
    std::int64_t limit() const { return limit_kilobytes_.load(std::memory_order_relaxed); }
    /// Returns the total size of the existing files, in bytes.
    std::uint64_t used() const { return used_.load(std::memory_order_relaxed); }

    struct Written {
        std::int64_t files = 0, bytes = 0;
    };
    /// Returns the number and size of the files deleted since the previous call, and resets both counters.
    Written take_written();

  private:
    friend class TempFile;
    Status take(std::uint64_t bytes, ResourceShare* share);
    void give_back(std::uint64_t bytes, ResourceShare* share);

    TempDirectory& directory_;
    std::atomic<std::int64_t> limit_kilobytes_{-1};
    std::atomic<std::uint64_t> used_{0};
    std::atomic<std::int64_t> written_files_{0}, written_bytes_{0};
};

/// An append-only temporary file with random-access reads. The destructor deletes the file. Only one thread may append.
class TempFile {
  public:
    TempFile(TempSpace& space, std::unique_ptr<File> file, std::string path, ResourceShare* share)
        : space_(space), share_(share), file_(std::move(file)), path_(std::move(path)) {}
    ~TempFile();
    TempFile(const TempFile&) = delete;
    TempFile& operator=(const TempFile&) = delete;

    /// Appends `bytes` and returns their offset. Fails with 53400 if temp_file_limit or temp_space would be exceeded.
    Result<std::uint64_t> append(std::string_view bytes);
    /// Reads exactly `size` bytes at `offset` into `out`. Fails with kIoError on a short read.
    Status read(std::uint64_t offset, std::size_t size, std::string& out);
    std::uint64_t bytes() const { return size_; }

  private:
    TempSpace& space_;
    ResourceShare* const share_;  // may be nullptr
    std::unique_ptr<File> file_;
    std::string path_;
    std::uint64_t size_ = 0;
};

}  // namespace aerolith
