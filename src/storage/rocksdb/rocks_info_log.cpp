#include "storage/rocksdb/rocks_info_log.h"

#include <fmt/chrono.h>

#include <cstdio>
#include <filesystem>
#include <mutex>

#include "runtime/clock.h"

namespace aerolith {
namespace {

class InfoLog final : public rocksdb::Logger {
  public:
    InfoLog(Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) { rotate(); }
    ~InfoLog() override { write_buffer(); }

    using rocksdb::Logger::Logv;
    void Logv(const char* format, va_list arguments) override {
        constexpr std::int64_t kMicros = 1'000'000;
        const std::int64_t now = system_clock().wall_micros();
        const std::string time =
            fmt::format("{:%F %T}.{:06} ", fmt::gmtime(now / kMicros), now % kMicros);
        char* text = nullptr;
        if (vasprintf(&text, format, arguments) < 0) return;
        const std::unique_ptr<char, void (*)(void*)> owner(text, &std::free);
        const std::lock_guard lock(mutex_);
        buffer_.append(time).append(text).push_back('\n');
        if (buffer_.size() >= kBufferBytes) write_buffer();
    }
    void Flush() override {
        const std::lock_guard lock(mutex_);
        write_buffer();
    }

  private:
    static constexpr std::size_t kMaxBytes = 10 << 20, kBufferBytes = 4096;

    void rotate() {
        (void)disk_.rename(path_, path_ + ".old");
        auto file = disk_.open(path_, OpenMode::kCreate);
        file_ = file.ok() ? std::move(*file) : nullptr;
        size_ = 0;
    }
    void write_buffer() {
        if (!file_ || size_ > kMaxBytes) rotate();
        if (file_) (void)file_->pwrite(buffer_, size_);
        size_ += buffer_.size();  // also after a failure: overwriting an encrypted file copies it
        buffer_.clear();
    }

    Disk& disk_;
    const std::string path_;
    std::mutex mutex_;
    std::unique_ptr<File> file_;
    std::uint64_t size_ = 0;
    std::string buffer_;
};

}  // namespace

std::shared_ptr<rocksdb::Logger> open_rocks_info_log(Disk& disk, const std::string& directory) {
    std::error_code ignored;  // opening the store reports the same problem
    std::filesystem::create_directory(directory, ignored);
    return std::make_shared<InfoLog>(disk, directory + "/LOG");
}

}  // namespace aerolith
