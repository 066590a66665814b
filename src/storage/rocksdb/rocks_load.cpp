#include "storage/rocksdb/rocks_load.h"

#include <lz4.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>

#include <filesystem>

#include "common/assert.h"
#include "common/bytes.h"
#include "runtime/disk.h"
#include "storage/cache/index_summary.h"

namespace aerolith {
namespace {

constexpr std::size_t kLoadChunkBytes = 2u << 20, kMaxLoadTasks = 8;
constexpr std::size_t kLoadedSizesBytes = 2 * sizeof(std::uint32_t);

/// Calls `visit(key, value)` for as long as it returns true.
void read_chunk(std::string_view chunk, const auto& visit) {
    for (const char* at = chunk.begin(); at < chunk.end();) {
        const std::string_view key(at + kLoadedSizesBytes, load_little<std::uint32_t>(at));
        const std::string_view value(key.end(), load_little<std::uint32_t>(at + 4));
        if (!visit(key, value)) return;
        at = value.end();
    }
}

/// Returns whether LZ4 saves at least a fifth of a few blocks that are spread over the chunk.
bool compresses_well(std::string_view chunk) {
    constexpr std::size_t kSamples = 8;
    constexpr int kBlockBytes = 16 * 1024;
    if (chunk.size() < kSamples * kBlockBytes) return true;
    std::string compressed(LZ4_COMPRESSBOUND(kBlockBytes), 0);
    std::size_t bytes = 0;
    for (std::size_t sample = 0; sample < kSamples; ++sample)
        bytes += LZ4_compress_default(chunk.data() + chunk.size() / kSamples * sample, compressed.data(), kBlockBytes, static_cast<int>(compressed.size()));
    return bytes <= kSamples * kBlockBytes / 5 * 4;
}

/// Short values indicate a secondary index, which is scanned and needs no hash index in its blocks. If they are also
/// equal, the index is not unique and is never probed for a missing key, so it needs no Bloom filter.
rocksdb::Options options_for(std::string_view chunk, rocksdb::Options options) {
    constexpr std::size_t kShortValue = 16, kSampled = 64;
    options.compression_per_level.clear();  // it would override the choice below
    if (!compresses_well(chunk)) options.compression = rocksdb::kNoCompression;
    std::string first;
    std::size_t alike = 0;
    read_chunk(chunk, [&](std::string_view, std::string_view value) {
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

}  // namespace

/// Used by one task at a time.
class RocksLoad::TableFile {
  public:
    TableFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, std::string path)
        : db_(db), family_(family), path_(std::move(path)) {}

    rocksdb::Status append(std::string_view chunk, bool is_last) {
        rocksdb::Status status;
        if (!writer_) {
            rocksdb::EnvOptions file_options;
            file_options.bytes_per_sync = 8u << 20;  // keeps the syncs of the log short
            writer_.emplace(file_options, options_for(chunk, db_.GetOptions(family_)), family_,
                            /*invalidate_page_cache=*/false);
            status = writer_->Open(path_);
            if (!status.ok()) return status;
        }
        read_chunk(chunk, [&](std::string_view key, std::string_view value) {
            rocksdb::Status put = writer_->Put(slice(key), slice(value));
            if (put.ok()) return true;
            status = std::move(put);
            return false;
        });
        if (!is_last || !status.ok()) return status;
        status = writer_->Finish();
        writer_.reset();
        return status;
    }

  private:
    rocksdb::DB& db_;
    rocksdb::ColumnFamilyHandle* const family_;
    const std::string path_;
    std::optional<rocksdb::SstFileWriter> writer_;
};

RocksLoad::RocksLoad(rocksdb::DB& db, const FamilyHandles& families, std::string directory,
                     Ending ending)
    : db_(db), families_(families), directory_(std::move(directory)), ending_(ending) {
    std::error_code ignored;  // opening the first file reports the same problem
    std::filesystem::create_directories(directory_, ignored);
}

RocksLoad::~RocksLoad() {
    for (const Task& task : tasks_) task.wait();
    std::error_code ignored;
    if (!is_kept_) std::filesystem::remove_all(directory_, ignored);
}

Status RocksLoad::await_tasks(std::size_t remaining) {
    for (; tasks_.size() > remaining; tasks_.pop_front()) TRY(from_rocks(tasks_.front().get()));
    return {};
}

Status RocksLoad::write_chunk(Family family, bool ends_file) {
    TRY(await_tasks(kMaxLoadTasks - 1));
    Output& output = outputs_[number(family)];
    if (!output.file)
        output.file = std::make_shared<TableFile>(
            db_, families_[number(family)],
            fmt::format("{}/{}-{}.sst", directory_, number(family), ++files_));
    struct Input {
        std::shared_ptr<TableFile> file;
        Task previous;
        std::string chunk;
    };
    // Shared and not moved in, because a failed start would consume it
    // (findings/libstdcxx-async-moves-twice.sh).
    const auto input = std::make_shared<Input>(
        Input{output.file, std::exchange(output.last_task, {}), std::exchange(output.chunk, {})});
    const auto work = [input, ends_file] {
        const Input taken = std::move(*input);
        if (taken.previous.valid() && !taken.previous.get().ok()) return taken.previous.get();
        return taken.file->append(taken.chunk, ends_file);
    };
    tasks_.push_back(std::async(std::launch::async | std::launch::deferred, work).share());
    if (ends_file) {
        output.file.reset();
        output.file_bytes = output.file_entries = 0;
    } else {
        output.last_task = tasks_.back();
    }
    return {};
}

/// Files start small, so that a small load has work for several threads. They grow with the load,
/// because files that overlap existing rows go to level 0, where every scan has to look at each one.
bool RocksLoad::ends_file(const Output& output, std::uint32_t next_index) {
    // The writer of a Bloom filter keeps eight bytes for each entry.
    constexpr std::size_t kMaxEntries = 8'000'000;
    // A file within one index overlaps no other index, and can often go to the last level.
    constexpr std::size_t kMinBytesOfIndex = 256u << 10;
    if (next_index != output.index && output.file_bytes >= kMinBytesOfIndex) return true;
    return output.file_entries >= kMaxEntries ||
           output.file_bytes >=
               std::clamp<std::size_t>(output.total_bytes / 4, 4u << 20, 512u << 20);
}

[[gnu::flatten]] Status RocksLoad::put(Family family, std::string_view key, std::string_view value,
                                       std::string_view more) {
    DEBUG_ASSERT(order_.ascends(family, key));
    Output& output = outputs_[number(family)];
    const std::uint32_t index = index_of_key(key);
    if (const bool ends = ends_file(output, index); ends || output.chunk.size() >= kLoadChunkBytes)
        TRY(write_chunk(family, ends));
    if (output.chunk.empty()) output.chunk.reserve(kLoadChunkBytes * 17 / 16);
    const std::size_t value_bytes = value.size() + more.size();
    append_little(output.chunk, std::uint64_t{value_bytes} << 32 | key.size());
    ((output.chunk += key) += value) += more;
    output.index = index;
    output.file_bytes += key.size() + value_bytes;
    output.total_bytes += key.size() + value_bytes;
    ++output.file_entries;
    return {};
}

Status RocksLoad::finish() {
    for (std::size_t family = 0; family < kFamilyCount; ++family)
        if (!outputs_[family].chunk.empty()) TRY(write_chunk(static_cast<Family>(family), true));
    TRY(await_tasks(0));
    if (ending_ == Ending::kIngest) return ingest_table_files(db_, families_, directory_);
    const std::filesystem::path parent = std::filesystem::path(directory_).parent_path();
    for (const std::string& directory : {directory_, parent.string(), db_.GetName()})
        TRY(system_disk().sync_directory(directory));
    is_kept_ = true;
    return {};
}

Status ingest_table_files(rocksdb::DB& db, const FamilyHandles& families,
                          const std::string& directory) {
    if (!TRY(system_disk().exists(directory))) return {};
    const std::vector<std::string> names = TRY(system_disk().list(directory));
    std::vector<rocksdb::IngestExternalFileArg> all;
    // RocksDB installs the families one by one. A reader that finds a new row must find the version
    // that it replaces, so the history goes first.
    for (const Family family :
         {Family::kHistory, Family::kRows, Family::kIntents, Family::kState}) {
        rocksdb::IngestExternalFileArg files;
        files.column_family = families[number(family)];
        files.options.move_files = true;
        files.options.write_global_seqno = false;
        for (const std::string& name : names)
            if (name.starts_with(fmt::format("{}-", number(family))))
                files.external_files.push_back(directory + "/" + name);
        if (!files.external_files.empty()) all.push_back(std::move(files));
    }
    return all.empty() ? Status() : from_rocks(db.IngestExternalFiles(all));
}

}  // namespace aerolith
