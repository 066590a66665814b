#include "copy/server_file.h"

namespace aerolith {

Result<std::unique_ptr<File>> open_server_file(std::string_view path, bool for_reading) {
    Disk& disk = system_disk();
    const std::string name(path);
    if (for_reading) return disk.open(name, OpenMode::kRead);
    if (!TRY(disk.exists(name))) return disk.open(name, OpenMode::kCreate);
    std::unique_ptr<File> file = TRY(disk.open(name, OpenMode::kReadWrite));
    // A device has size 0 and cannot be truncated.
    if (TRY(file->size()) > 0) TRY(file->truncate(0));
    return file;
}

std::string_view system_reason(const Error& error) {
    const std::string_view message = error.message();
    const std::size_t colon = message.rfind(": ");
    return colon == message.npos ? message : message.substr(colon + 2);
}

}  // namespace aerolith
