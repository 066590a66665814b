#include "storage/rocks_load.h"

#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include <filesystem>

#include "common/assert.h"
#include "common/bytes.h"
#include "common/huge_pages.h"

namespace aerolith {
namespace {

/// Being made, and with those that only wait for the disk: behind a large log entry that takes long.
constexpr std::size_t kFilesAtOnce = 3, kUnfinishedFiles = 12;
constexpr std::size_t kLoadedSizesBytes = 2 * sizeof(std::uint32_t);

/// Small at first, so that a small load has work for several threads too; and never so large that the
/// memory of one could not serve the next.
std::size_t next_file_bytes(std::size_t loaded) {
    return std::clamp<std::size_t>(loaded / 4, 4u << 20, 16u << 20);
}

/// Values so short are of an index, which is scanned, and needs no hash table in its blocks. Where they are
/// also alike it is not unique: nobody asks it for a key that it does not have.
rocksdb::Options options_for(const StoreLoad::Source& source, rocksdb::Options options) {
    constexpr std::size_t kShortValue = 16, kSampled = 64;
    std::string first;
    std::size_t alike = 0;
    source([&](std::string_view, std::string_view value) {
        if (alike == 0) first = value.substr(0, kShortValue + 1);
        return value == first && ++alike < kSampled;
    });
    if (first.size() > kShortValue) return options;
    auto table = *options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
    table.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinarySearch;
    table.block_restart_interval = 16;
    if (alike == kSampled) table.filter_policy.reset();
    options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
    return options;
}

/// `made`: only the disk is waited for from there on. A failure breaks the promise.
// NOLINTBEGIN(performance-unnecessary-value-param): returning must release `made`
rocksdb::Status write_table_file(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family,
                                 const std::string& path, StoreLoad::Source source,
                                 std::shared_ptr<std::promise<void>> made) {
    rocksdb::SstFileWriter writer(rocksdb::EnvOptions(),
                                  options_for(source, db->GetOptions(family)), family,
                                  /*invalidate_page_cache=*/false);
    if (rocksdb::Status opened = writer.Open(path); !opened.ok()) return opened;
    rocksdb::Status status;
    source([&](std::string_view key, std::string_view value) {
        rocksdb::Status put = writer.Put(slice(key), slice(value));
        if (put.ok()) return true;
        status = std::move(put);
        return false;
    });
    source = nullptr;
    made->set_value();
    return status.ok() ? writer.Finish() : status;
}
// NOLINTEND(performance-unnecessary-value-param)

void read_gathered(std::string_view entries, const StoreLoad::Put& put) {
    for (const char* at = entries.begin(); at < entries.end();) {
        const std::string_view key(at + kLoadedSizesBytes, load_little<std::uint32_t>(at));
        const std::string_view value(key.end(), load_little<std::uint32_t>(at + 4));
        if (!put(key, value)) return;
        at = value.end();
    }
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
        const rocksdb::Status written = being_written_.front().written.get();
        being_written_.pop_front();
        TRY(from_rocks(written));
    }
    return {};
}

Status RocksLoad::begin_file(std::size_t family, Source source) {
    TRY(await_files(kUnfinishedFiles - 1));
    if (being_written_.size() >= kFilesAtOnce) {
        const Writing& earlier = being_written_[being_written_.size() - kFilesAtOnce];
        // Where no thread was to be had, who waits for the file writes it.
        if (earlier.written.wait_for(std::chrono::seconds(0)) == std::future_status::deferred)
            earlier.written.wait();
        earlier.made.wait();
    }
    const std::string& path =
        files_[family].paths.emplace_back(fmt::format("{}/{}.sst", directory_, ++count_));
    const auto made = std::make_shared<std::promise<void>>();
    // Nothing is moved in: a failed start would use it up (findings/libstdcxx-async-moves-twice.sh).
    being_written_.push_back(
        {made->get_future(),
         std::async(std::launch::async | std::launch::deferred, write_table_file, &db_,
                    families_[family], path, source, made)});
    return {};
}

Status RocksLoad::write_gathered(std::size_t family) {
    if (files_[family].gathered.empty()) return {};
    const auto entries =
        std::make_shared<const std::string>(std::exchange(files_[family].gathered, {}));
    bytes_ += entries->size();
    return begin_file(family, [entries](const Put& put) { read_gathered(*entries, put); });
}

Status RocksLoad::put_all(Family family, Source source) {
    TRY(write_gathered(number(family)));
    return begin_file(number(family), std::move(source));
}

[[gnu::flatten]] Status RocksLoad::put(Family family, std::string_view key,
                                       std::string_view value) {
    DEBUG_ASSERT(order_.ascends(family, key));
    std::string& gathered = files_[number(family)].gathered;
    if (gathered.empty()) {
        gathered.reserve(next_file_bytes(bytes_) * 17 / 16);
        prefer_huge_pages(gathered.data(), gathered.capacity());
    }
    append_little(gathered, std::uint64_t{value.size()} << 32 | key.size());
    (gathered += key) += value;
    return gathered.size() < next_file_bytes(bytes_) ? Status() : write_gathered(number(family));
}

Status RocksLoad::finish() {
    std::vector<rocksdb::IngestExternalFileArg> all;
    for (std::size_t family = 0; family < kFamilyCount; ++family) {
        TRY(write_gathered(family));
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
