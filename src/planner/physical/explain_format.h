#pragma once

#include "planner/physical/explain.h"

namespace aerolith {

enum class ExplainFormat : std::uint8_t { kText, kJson, kYaml, kXml };

/// Of the whole plan, in PostgreSQL's blocks of 8 kB: what was not in the cache, and temporary files.
struct ExplainedBuffers {
    std::uint64_t read = 0, temporary_read = 0, temporary_written = 0;
};

struct ExplainOutput {
    ExplainFormat format = ExplainFormat::kText;
    bool costs = true, timing = true;
    std::optional<double> planning_time, execution_time;  // milliseconds
    std::optional<ExplainedBuffers> buffers;
};

/// The rows of EXPLAIN as PostgreSQL lays them out: of text a line each, else one.
std::vector<std::string> format_plan(const ExplainedNode& plan, const ExplainOutput& output);

}  // namespace aerolith
