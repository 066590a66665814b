#pragma once

#include <rocksdb/table_properties.h>

#include "storage/ordered_store.h"
#include "storage/rocksdb/rocks_stamps.h"

// The properties that AerolithDB adds to each table file. On disk:
//   aerolith.newest_stamp   the greatest stamp of its values (u64 LE). Incremental backups skip older files,
//                           as CockroachDB's time-bound iterators do.
//   aerolith.indexes        for each index, a summary of its entries and of its garbage
//   aerolith.erased         the bounds of its range tombstones
namespace aerolith {

/// Returns a factory for the collectors that add AerolithDB's properties to each table file of `family`. `stamps` must
/// outlive the database.
std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> collect_file_properties(
    Family family, const StagedStamps& stamps);

/// Returns false only if no value in the table file has a timestamp above `stamp`.
bool may_have_newer(const rocksdb::TableProperties& file, std::uint64_t stamp,
                    const StagedStamps& stamps);

/// Returns the summary of a table file. If the file lacks AerolithDB's properties, the summary lists no indexes and no
/// erased ranges.
FileSummary summarize_file(const rocksdb::TableProperties& file, const StagedStamps& stamps);

}  // namespace aerolith
