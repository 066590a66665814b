#include "storage/rocks_load.h"

#include <filesystem>

namespace aerolith {

RocksLoad::RocksLoad(rocksdb::DB& db, const Handles& families, std::string directory)
    : db_(db), families_(families), directory_(std::move(directory)) {
    std::error_code ignored;  // whatever is wrong with the directory the first file says, too
    std::filesystem::remove_all(directory_, ignored);
    std::filesystem::create_directory(directory_, ignored);
}

RocksLoad::~RocksLoad() {
    for (Files& files : files_) files.writer.reset();
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
}

Status RocksLoad::open(Family family) {
    Files& files = files_[number(family)];
    rocksdb::ColumnFamilyHandle* handle = families_[number(family)];
    files.writer = std::make_unique<rocksdb::SstFileWriter>(
        rocksdb::EnvOptions(), db_.GetOptions(handle), handle, /*invalidate_page_cache=*/false);
    files.finished.push_back(fmt::format("{}/{}.sst", directory_, ++count_));
    return from_rocks(files.writer->Open(files.finished.back()));
}

Status RocksLoad::close(Files& files) {
    if (!files.writer) return {};
    Status finished = from_rocks(files.writer->Finish());
    files.writer.reset();
    return finished;
}

Status RocksLoad::put(Family family, std::string_view key, std::string_view value) {
    Files& files = files_[number(family)];
    if (!files.writer) TRY(open(family));
    TRY(from_rocks(files.writer->Put(slice(key), slice(value))));
    return files.writer->FileSize() < kFileBytes ? Status() : close(files);
}

Status RocksLoad::finish() {
    std::vector<rocksdb::IngestExternalFileArg> all;
    for (std::size_t family = 0; family < kFamilyCount; ++family) {
        TRY(close(files_[family]));
        if (files_[family].finished.empty()) continue;
        rocksdb::IngestExternalFileArg& files = all.emplace_back();
        files.column_family = families_[family];
        files.external_files = std::exchange(files_[family].finished, {});
        files.options.move_files = true;
        files.options.write_global_seqno = false;
    }
    return all.empty() ? Status() : from_rocks(db_.IngestExternalFiles(all));
}

}  // namespace aerolith
