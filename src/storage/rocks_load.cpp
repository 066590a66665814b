#include "storage/rocks_load.h"

#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include <filesystem>

#include "common/bytes.h"
#include "common/huge_pages.h"

namespace aerolith {
namespace {

constexpr std::size_t kFilesAtOnce = 3;
constexpr std::size_t kLoadedSizesBytes = 2 * sizeof(std::uint32_t);

/// Small at first, so that a small load has work for several threads too; and never so large that the
/// memory of one could not serve the next.
std::size_t next_file_bytes(std::size_t loaded) {
    return std::clamp<std::size_t>(loaded / 4, 4u << 20, 16u << 20);
}

/// Values so short are of an index that is not unique: it is scanned, and needs no hash table in its blocks.
rocksdb::Options options_for(const std::string& entries, rocksdb::Options options) {
    constexpr std::size_t kShortValue = 16;
    if (load_little<std::uint32_t>(entries.data() + 4) > kShortValue) return options;
    auto table = *options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
    table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinarySearch;
    table.block_restart_interval = 16;
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    return options;
}

rocksdb::Status write_table_file(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family,
                                 const std::string& path, const std::string& entries) {
    rocksdb::SstFileWriter writer(rocksdb::EnvOptions(),
                                  options_for(entries, db->GetOptions(family)), family,
                                  /*invalidate_page_cache=*/false);
    rocksdb::Status status = writer.Open(path);
    for (const char *at = entries.data(), *end = at + entries.size(); at < end && status.ok();) {
        const rocksdb::Slice key(at + kLoadedSizesBytes, load_little<std::uint32_t>(at));
        const rocksdb::Slice value(key.data() + key.size(), load_little<std::uint32_t>(at + 4));
        status = writer.Put(key, value);
        at = value.data() + value.size();
    }
    return status.ok() ? writer.Finish() : status;
}

}  // namespace

RocksLoad::RocksLoad(rocksdb::DB& db, const Handles& families, std::string directory)
    : db_(db), families_(families), directory_(std::move(directory)) {
    std::error_code ignored;  // whatever is wrong with the directory the first file says, too
    std::filesystem::create_directories(directory_, ignored);
}

RocksLoad::~RocksLoad() {
    being_written_.clear();
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
}

Status RocksLoad::await_files(std::size_t left) {
    while (being_written_.size() > left) {
        const rocksdb::Status written = being_written_.front().get();
        being_written_.pop_front();
        TRY(from_rocks(written));
    }
    return {};
}

Status RocksLoad::begin_file(std::size_t family) {
    Files& files = files_[family];
    if (files.gathered.empty()) return {};
    TRY(await_files(kFilesAtOnce - 1));
    bytes_ += files.gathered.size();
    files.paths.push_back(fmt::format("{}/{}.sst", directory_, ++count_));
    // Where no thread is to be had, who waits for the file writes it.
    being_written_.push_back(std::async(
        std::launch::async | std::launch::deferred,
        [db = &db_, handle = families_[family], path = files.paths.back(),
         entries = std::make_shared<const std::string>(std::exchange(files.gathered, {}))] {
            return write_table_file(db, handle, path, *entries);
        }));
    return {};
}

[[gnu::flatten]] Status RocksLoad::put(Family family, std::string_view key,
                                       std::string_view value) {
    std::string& gathered = files_[number(family)].gathered;
    if (gathered.empty()) {
        gathered.reserve(next_file_bytes(bytes_) * 17 / 16);
        prefer_huge_pages(gathered.data(), gathered.capacity());
    }
    append_little(gathered, std::uint64_t{value.size()} << 32 | key.size());
    (gathered += key) += value;
    return gathered.size() < next_file_bytes(bytes_) ? Status() : begin_file(number(family));
}

Status RocksLoad::finish() {
    std::vector<rocksdb::IngestExternalFileArg> all;
    for (std::size_t family = 0; family < kFamilyCount; ++family) {
        TRY(begin_file(family));
        if (files_[family].paths.empty()) continue;
        rocksdb::IngestExternalFileArg& files = all.emplace_back();
        files.column_family = families_[family];
        files.external_files = std::exchange(files_[family].paths, {});
        files.options.move_files = true;
        files.options.write_global_seqno = false;
    }
    TRY(await_files(0));
    return all.empty() ? Status() : from_rocks(db_.IngestExternalFiles(all));
}

}  // namespace aerolith
