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
    explicit InfoLog(std::string path) : path_(std::move(path)) { rotate(); }

    using rocksdb::Logger::Logv;
    void Logv(const char* format, va_list arguments) override {
        constexpr std::int64_t kMicros = 1'000'000;
        const std::int64_t now = system_clock().wall_micros();
        const std::string time =
            fmt::format("{:%F %T}.{:06} ", fmt::gmtime(now / kMicros), now % kMicros);
        const std::lock_guard lock(mutex_);
        if (!file_ || std::ftell(file_.get()) > kMaxBytes) rotate();
        if (!file_) return;
        std::fputs(time.c_str(), file_.get());
        std::vfprintf(file_.get(), format, arguments);
        std::fputc('\n', file_.get());
    }
    void Flush() override {
        const std::lock_guard lock(mutex_);
        if (file_) std::fflush(file_.get());
    }

  private:
    static constexpr long kMaxBytes = 10 << 20;

    void rotate() {
        file_.reset();
        std::rename(path_.c_str(), (path_ + ".old").c_str());
        file_.reset(std::fopen(path_.c_str(), "we"));
    }

    const std::string path_;
    std::mutex mutex_;
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, &std::fclose};
};

}  // namespace

std::shared_ptr<rocksdb::Logger> open_rocks_info_log(const std::string& directory) {
    std::error_code ignored;  // opening the store reports the same problem
    std::filesystem::create_directory(directory, ignored);
    return std::make_shared<InfoLog>(directory + "/LOG");
}

}  // namespace aerolith
