#include "session/monitor/disk_reserve.h"

#include <filesystem>

#include "runtime/disk.h"

namespace aerolith {
namespace {

constexpr std::uint64_t kReserveBytes = 8u << 20;
constexpr const char* kReserveFile = "/reserve";

/// Very many where the system does not say.
std::uint64_t available_bytes(const std::string& directory) {
    std::error_code ignored;
    return std::filesystem::space(directory, ignored).available;
}

}  // namespace

void spend_disk_reserve(const std::string& data_directory) {
    if (available_bytes(data_directory) < kReserveBytes)
        (void)system_disk().remove(data_directory + kReserveFile);
}

void keep_disk_reserve(const std::string& data_directory) {
    const std::string path = data_directory + kReserveFile;
    std::error_code missing;
    if (std::filesystem::file_size(path, missing) == kReserveBytes ||
        available_bytes(data_directory) < 4 * kReserveBytes)
        return;
    if (const auto file = system_disk().open(path, OpenMode::kCreate); file.ok())
        (void)(*file)->reserve(kReserveBytes);
}

}  // namespace aerolith
