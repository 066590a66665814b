#pragma once

#include "planner/physical/explain.h"

namespace aerolith {

enum class ExplainFormat : std::uint8_t { kText, kJson, kYaml, kXml };

struct ExplainOutput {
    ExplainFormat format = ExplainFormat::kText;
    bool costs = true, timing = true;
    std::optional<double> planning_time, execution_time;  // milliseconds
};

/// The rows of EXPLAIN as PostgreSQL lays them out: of text a line each, else one.
std::vector<std::string> format_plan(const ExplainedNode& plan, const ExplainOutput& output);

}  // namespace aerolith
