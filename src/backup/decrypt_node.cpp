#include "backup/decrypt_node.h"

#include <filesystem>

#include "backup/copy_target.h"
#include "storage/encryption/key_manager.h"
#include "txn/node/data_directory.h"

namespace aerolith {
namespace {

Status decrypt_file(Disk& disk, const std::string& from, const std::string& to) {
    const std::unique_ptr<File> source = TRY(disk.open(from, OpenMode::kRead));
    const std::unique_ptr<File> target = TRY(system_disk().open(to, OpenMode::kCreate));
    std::string chunk(1u << 20, '\0');
    for (std::uint64_t offset = 0;; offset += chunk.size()) {
        const std::size_t size = TRY(source->pread(chunk.data(), chunk.size(), offset));
        TRY(target->pwrite({chunk.data(), size}, offset));
        if (size < chunk.size()) return target->sync_data();
    }
}

Status decrypt_folder(Disk& disk, const std::filesystem::path& from,
                      const std::filesystem::path& to) {
    TRY(disk.create_directories(to));
    for (const std::string& name : TRY(disk.list(from))) {
        if (name == "keyring" || name == "keyring.new" || name == "lost+found" ||
            name.starts_with(".s.PGSQL."))
            continue;
        std::error_code ignored;  // opening the file reports the same problem
        TRY(std::filesystem::is_directory(from / name, ignored)
                ? decrypt_folder(disk, from / name, to / name)
                : decrypt_file(disk, from / name, to / name));
    }
    return disk.sync_directory(to);
}

}  // namespace

Status decrypt_node(const std::string& data_directory, const std::string& target,
                    const std::string& master_key) {
    Disk& disk = system_disk();
    TRY(DataDirectory::check_format(disk, data_directory));
    if (TRY(Keyring::read(disk, data_directory)).newest_key == 0)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "\"{}\" is not an encrypted data directory: it has no keyring",
                     data_directory);
    const std::string unfinished = TRY(unfinished_copy_path(data_directory, target));
    const DataDirectory lock = TRY(DataDirectory::claim(disk, data_directory));
    KeyManager encryption(system_runtime(), data_directory);
    TRY(encryption.unlock(master_key));
    if (Status copied = decrypt_folder(encryption.disk(), data_directory, unfinished);
        !copied.ok()) {
        std::error_code ignored;
        std::filesystem::remove_all(unfinished, ignored);
        return copied;
    }
    TRY(disk.rename(unfinished, target));
    return disk.sync_directory(std::filesystem::path(target).parent_path());
}

}  // namespace aerolith
