#pragma once

#include "catalog/descriptors.h"
#include "executor/parallel/worker_group.h"
#include "functions/function.h"

// Tables of file_fdw with the format parquet. Their path names a file, or a folder with files that end in ".parquet". A
// subfolder named KEY=VALUE supplies the column KEY of the files in it, as in Hive.
namespace aerolith {

/// Returns the rows of the table. `request` is the part of a ForeignCall that describes the wanted columns and rows. The
/// caller has checked that the path may be read.
Result<std::unique_ptr<SetSource>> scan_parquet_table(const std::string& path,
                                                      std::span<const Value> request,
                                                      WorkerGroup workers);

/// Returns a row for each Parquet file in `folder`, and for each subfolder that has any: a name for its table, the
/// definitions of its columns in SQL, and its path. `names` is an array of the tables to list, or else to leave out.
Result<std::unique_ptr<SetSource>> list_parquet_tables(const std::string& folder,
                                                       const Value& names, bool excludes);

}  // namespace aerolith
