#pragma once

#include "planner/physical/explain.h"

namespace aerolith {

enum class ExplainFormat : std::uint8_t { kText, kJson, kYaml, kXml };

/// The I/O of the whole plan in PostgreSQL's 8 kB blocks: cache misses, and reads and writes of temporary files.
struct ExplainedBuffers {
    std::uint64_t read = 0, temporary_read = 0, temporary_written = 0;
};

struct ExplainOutput {
    ExplainFormat format = ExplainFormat::kText;
    bool costs = true, timing = true;
    std::optional<double> planning_time, execution_time;  // milliseconds
    std::optional<ExplainedBuffers> buffers;
};

/// Returns the result rows of EXPLAIN in PostgreSQL's layout: one row per line for the text format, otherwise a single
/// row.
std::vector<std::string> format_plan(const ExplainedNode& plan, const ExplainOutput& output);

}  // namespace aerolith
