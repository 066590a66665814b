#pragma once

#include "planner/physical/explain.h"

namespace aerolith {

enum class ExplainFormat : std::uint8_t { kText, kJson, kYaml, kXml };

/// The I/O of the whole plan in PostgreSQL's 8 kB blocks: cache misses, and reads and writes of temporary files.
struct ExplainedBuffers {
    std::uint64_t read = 0, temporary_read = 0, temporary_written = 0;
};

/// The cost of converting the result rows to the text or binary format.
struct ExplainedSerialization {
    bool is_binary = false;
    double time = 0;  // milliseconds
    std::uint64_t bytes = 0;
};

struct ExplainOutput {
    ExplainFormat format = ExplainFormat::kText;
    bool costs = true, timing = true;
    std::optional<double> planning_time, execution_time;  // milliseconds
    std::uint64_t round_trips =
        0;  // waits for other nodes; shown with execution_time unless it is 0
    std::optional<ExplainedBuffers> buffers;
    bool wal =
        false;  // the counts are 0, because a transaction writes to the log only at its commit
    std::optional<std::vector<std::pair<std::string, std::string>>> settings;  // names and values
    std::optional<std::uint64_t> planning_bytes;
    std::optional<ExplainedSerialization> serialization;
};

/// Returns the result rows of EXPLAIN in PostgreSQL's layout: one row per line for the text format, otherwise a single
/// row.
std::vector<std::string> format_plan(const ExplainedNode& plan, const ExplainOutput& output);

}  // namespace aerolith
