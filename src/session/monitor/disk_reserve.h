#pragma once

#include <string>

// The file `reserve` of a data directory takes the room that the store needs to open: a node starts on
// a full disk, too. Failures are not told; there is no reserve then.
namespace aerolith {

/// Before the store is opened: frees it if the disk is full.
void spend_disk_reserve(const std::string& data_directory);
/// Makes it, where it is missing and there is room to spare.
void keep_disk_reserve(const std::string& data_directory);

}  // namespace aerolith
