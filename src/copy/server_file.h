#pragma once

#include "runtime/disk.h"

namespace aerolith {

/// Opens a file that a client has named on the server's host. A file opened for writing is created or truncated. Does
/// not check privileges.
Result<std::unique_ptr<File>> open_server_file(std::string_view path, bool for_reading);
/// Returns the operating system's part of a file error, such as "No such file or directory".
std::string_view system_reason(const Error& error);

}  // namespace aerolith
