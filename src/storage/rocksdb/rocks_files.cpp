#include "storage/rocksdb/rocks_files.h"

#include <rocksdb/metadata.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/table.h>

#include <filesystem>

namespace aerolith {

std::vector<StoreFile> rocks_files(rocksdb::DB& db) {
    std::vector<rocksdb::LiveFileMetaData> live;
    db.GetLiveFilesMetaData(&live);
    std::vector<StoreFile> files;
    files.reserve(live.size());
    for (const rocksdb::LiveFileMetaData& file : live)
        files.push_back({file.db_path + "/" + file.name, file.size});
    return files;
}

Status verify_rocks_file(rocksdb::DB& db, const StoreFile& file) {
    rocksdb::BlockBasedTableOptions table;
    table.no_block_cache = true;
    rocksdb::Options options;
    options.env = db.GetEnv();
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    rocksdb::SstFileReader reader(options);
    rocksdb::Status status = reader.Open(file.path);
    if (status.ok()) status = reader.VerifyChecksum();
    std::error_code failed;
    if (!status.ok() && !std::filesystem::exists(file.path, failed)) return {};
    return from_rocks(status);
}

}  // namespace aerolith
