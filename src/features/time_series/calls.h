#pragma once

#include "extensions/extensions.h"

namespace aerolith {

/// The functions in the schema aerolith on time partitions and the cold tier.
std::span<const FunctionSpec> time_series_calls();
std::span<const SetFunctionSpec> time_series_sets();

/// Adds time_bucket(), time_bucket_gapfill(), locf(), interpolate(), first() and last().
void add_time_functions(std::vector<NativeFunction>& functions);
/// Adds show_chunks() and drop_chunks().
void add_chunk_functions(std::vector<NativeFunction>& functions);
BuiltInExtension timescaledb_extension();

}  // namespace aerolith
