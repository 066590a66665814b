#include "storage/rocksdb/rocks_write_load.h"

#include <rocksdb/write_buffer_manager.h>

#include <algorithm>
#include <cstdlib>

namespace aerolith {
namespace {

/// Returns 0 up to `begin` times the limit at which RocksDB stalls, and then rises linearly to 1 just below the limit.
double pressure_towards(double limit, double begin, std::uint64_t value) {
    constexpr double kEnd = 0.95;
    return std::clamp((static_cast<double>(value) / limit - begin) / (kEnd - begin), 0.0, 1.0);
}

}  // namespace

StoreWriteLoad rocks_write_load(rocksdb::DB& db,
                                std::span<rocksdb::ColumnFamilyHandle* const> families) {
    using Properties = rocksdb::DB::Properties;
    static const std::string level0_files = Properties::kNumFilesAtLevelPrefix + "0";
    const auto number_of = [&](rocksdb::ColumnFamilyHandle* family, const std::string& name) {
        std::uint64_t value = 0;
        return db.GetIntProperty(family, name, &value) ? value : 0;
    };
    StoreWriteLoad load;
    const auto raise = [&](auto limit, double begin, std::uint64_t value) {
        load.pressure =
            std::max(load.pressure, pressure_towards(static_cast<double>(limit), begin, value));
    };
    // Flushes are atomic: one full memtable switches those of all families, and stops writes if any is still flushing.
    load.is_flushing = std::ranges::any_of(families, [&](rocksdb::ColumnFamilyHandle* family) {
        return number_of(family, Properties::kNumImmutableMemTable) > 0;
    });
    std::uint64_t active_bytes = 0;
    for (rocksdb::ColumnFamilyHandle* family : families) {
        std::string text;
        const std::uint64_t files = db.GetProperty(family, level0_files, &text)
                                        ? std::strtoull(text.c_str(), nullptr, 10)
                                        : 0;
        const std::uint64_t pending =
            number_of(family, Properties::kEstimatePendingCompactionBytes);
        // Copying the options costs more than all the rest.
        constexpr std::uint64_t kFewFiles = 16, kFewBytes = 1u << 30;
        if (!load.is_flushing && files < kFewFiles && pending < kFewBytes) continue;
        const rocksdb::Options options = db.GetOptions(family);
        if (load.is_flushing) {
            const std::uint64_t active = number_of(family, Properties::kCurSizeActiveMemTable);
            raise(options.write_buffer_size, 0.4, active);
            // During a flush, the write buffer manager can switch the memtables when they have half of its budget.
            raise(options.write_buffer_manager->buffer_size() / 2, 0.4, active_bytes += active);
        }
        // RocksDB does not stall for compactions that are paused.
        if (options.disable_auto_compactions) continue;
        raise(options.level0_slowdown_writes_trigger, 0.5, files);
        raise(options.soft_pending_compaction_bytes_limit, 0.25, pending);
    }
    return load;
}

}  // namespace aerolith
