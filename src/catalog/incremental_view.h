#pragma once

#include "catalog/descriptors.h"

// Materialized views WITH (incremental); see docs/guides/incremental-views.md.
namespace aerolith {

/// The kind of the job that maintains a view.
inline constexpr std::string_view kIncrementalViewJob = "INCREMENTAL VIEW";
/// The option with the time zone in which the view's query is evaluated.
inline constexpr std::string_view kViewTimeZoneOption = "timezone";
/// The hidden option that holds view_state_storage(). SQL can neither show nor change it.
inline constexpr std::string_view kViewStateOption = "incremental.state";

/// Returns the key prefix of an incremental view's maintenance state, or 0 for any other relation.
IndexId view_state_storage(const RelationDescriptor& relation);
/// Sets the result of view_state_storage().
void set_view_state_storage(RelationDescriptor& view, IndexId storage);
/// Returns the key of the state's header. Deleting it makes the job rebuild the view.
std::string view_header_key(const RelationDescriptor& view);

/// The rows of a view that summarize dropped partitions. The job neither changes nor replaces them.
struct KeptRows {
    std::int16_t column = 0;  ///< the attnum of a time bucket
    std::int64_t before = 0;  ///< a row is kept if the integer representation of its bucket is less
};
std::optional<KeptRows> kept_rows(const RelationDescriptor& view);
void set_kept_rows(RelationDescriptor& view, std::optional<KeptRows> kept);

/// Returns whether the relation is an incremental view that needs a job.
inline bool is_maintained_view(const RelationDescriptor& relation) {
    return relation.populated && view_state_storage(relation) != 0;
}

}  // namespace aerolith
