#pragma once

#include <functional>
#include "api/core/json.h"
#include "functions/json/documents/filter.h"
#include "functions/json/pipelines/projection.h"

namespace aerolith::api::collections {

/// The maximum number of stages in a pipeline, including those of its $lookup and $facet stages.
inline constexpr std::size_t kMaxPipelineStages = 100;

/// A stage of an aggregation pipeline. Aliases, such as $unset and $sortByCount, are rewritten to these kinds.
struct PipelineStage {
    enum class Kind : std::uint8_t {
        kMatch,
        kProject,
        kAddFields,
        kReplaceWith,
        kGroup,
        kCount,
        kSort,
        kSkip,
        kLimit,
        kUnwind,  ///< its operand is always an object
        kLookup,
        kFacet
    };

    Kind kind;
    Json operand;
    std::string label;  ///< for errors, such as "stage 2"
    /// Returns whether the stage leaves a top-level field unchanged. Empty if no filter may run before the stage.
    std::function<bool(std::string_view)> keeps = {};
};

/// Parses the outline of a pipeline. Moves $match, $skip and $limit before the stages that do not affect them, where
/// they can use indexes. Fails with 0A000 for an unknown stage, and with 22023 for an invalid one.
Result<std::vector<PipelineStage>> parse_stages(const Json& pipeline);
/// Fails with 54001 above kMaxPipelineStages.
Status check_stage_count(std::size_t stages);

/// Returns whether a member of a filter is $expr, or a logical operator that contains it.
bool contains_expr(const JsonMember& condition);
/// Adds the top-level fields that `filter` reads to `used`.
void add_filter_fields(const DocumentFilter& filter, pipelines::Dependencies& used);
/// Returns the object {name: value}.
Json single_member(std::string_view name, Json value);

}  // namespace aerolith::api::collections
