#include "ddl/indexes/built_in_methods.h"

#include "ddl/indexes/inverted_build.h"
#include "ddl/indexes/vector_index.h"
#include "executor/bitmap/index_search_result.h"
#include "executor/inverted/inverted_writer.h"
#include "executor/inverted/term_distance.h"
#include "executor/operators/operators.h"
#include "executor/rows/ordered_writer.h"
#include "executor/vectors/vector_space.h"
#include "planner/physical/vector_paths.h"

namespace aerolith {
namespace {

/// One entry for each row, sorted by the index columns.
constexpr IndexKind kOrderedKind{.is_ordered = true,
                                 .accept_column = accept_ordered_column,
                                 .encode_entry = encode_ordered_entry,
                                 .path = ordered_index_path,
                                 .search = IndexSearchResult::open_range};

/// Maps each term to the rows that contain it.
constexpr IndexKind kInvertedKind{.has_postings = true,
                                  .max_columns = 32,
                                  .accept_column = accept_inverted_column,
                                  .make_writer = make_inverted_writer,
                                  .build = build_inverted,
                                  .build_step = step_inverted_build,
                                  .path = inverted_path,
                                  .search = IndexSearchResult::open_terms,
                                  .vacuum = compact_inverted,
                                  .check = check_inverted,
                                  .distance_path = term_distance_path,
                                  .distance_search = open_term_distance_search};

/// One entry for each row, with a cached graph for nearest-neighbor searches.
constexpr IndexKind kVectorKind{.accept_column = accept_vector_column,
                                .encode_entry = encode_vector_entry,
                                .after_build = build_vector_graph,
                                .nearest_path = vector_path,
                                .nearest_scan = make_vector_scan};

class ZoneMapWriter final : public IndexWriter {
  public:
    Status change(const IndexedRow*, const IndexedRow*) override { return {}; }
};

/// No entries. A scan that has a condition on a column builds its zone maps; see executor/operators/zone_bounds.h.
constexpr IndexKind kZoneMapKind{
    .accept_column = accept_ordered_column,
    .make_writer = [](const IndexedTable&, const IndexDescriptor&) -> std::unique_ptr<IndexWriter> {
        return std::make_unique<ZoneMapWriter>();
    },
    .build = [](const RelationPtr&, const IndexDescriptor&, StatementContext&,
                Job&) { return Status(); },
    .build_step = [](const RelationPtr&, const IndexDescriptor&, IndexBuildProgress&,
                     StatementContext&, DurableJob&) -> Result<bool> { return true; }};

std::vector<StorageParameter> bloom_parameters() {
    static auto* const columns = new std::array<std::string, 32>;
    std::vector<StorageParameter> all{{"length", StorageParameter::Kind::kInteger, 1, 4096, 80}};
    for (std::string& name : *columns) {
        name = fmt::format("col{}", all.size());
        all.push_back({name, StorageParameter::Kind::kInteger, 1, 4095, 2});
    }
    return all;
}

}  // namespace

std::vector<IndexMethod> built_in_index_methods() {
    using enum StorageParameter::Kind;
    const std::vector<StorageParameter> of_gist{{"fillfactor", kInteger, 10, 100, 90},
                                                {"buffering", kOther}};
    return {
        {.name = "btree",
         .kind = &kOrderedKind,
         .can_order = true,
         .can_unique = true,
         .can_include = true,
         .can_multi_column = true,
         .parameters = {{"fillfactor", kInteger, 10, 100, 90},
                        {"vacuum_cleanup_index_scale_factor", kReal, 0, 10'000'000'000, -1},
                        {"deduplicate_items", kBoolean, 0, 1, 1}}},
        {.name = "hash",
         .kind = &kOrderedKind,
         .parameters = {{"fillfactor", kInteger, 10, 100, 75}}},
        {.name = "brin",
         .kind = &kOrderedKind,
         .kind_for_zone_maps = &kZoneMapKind,
         .can_multi_column = true,
         .parameters = {{"pages_per_range", kInteger, 1, 131072, 128},
                        {"autosummarize", kBoolean, 0, 1, 0}}},
        {.name = "gist",
         .kind = &kOrderedKind,
         .kind_for_terms = &kInvertedKind,
         .can_include = true,
         .can_multi_column = true,
         .parameters = of_gist},
        {.name = "spgist", .kind = &kOrderedKind, .can_include = true, .parameters = of_gist},
        {.name = "bloom",
         .kind = &kOrderedKind,
         .can_multi_column = true,
         .extension = "bloom",
         .oid = 15980,
         .parameters = bloom_parameters()},
        // Terms cannot be extracted from opaque columns, so such a GIN index has one entry per row.
        {.name = "gin",
         .kind = &kInvertedKind,
         .kind_for_opaque = &kOrderedKind,
         .can_multi_column = true,
         .parameters = {{"fastupdate", kBoolean, 0, 1, 1, true},
                        {"gin_pending_list_limit", kInteger, 64, INT32_MAX, 0, true}}},
        {.name = "hnsw",
         .kind = &kVectorKind,
         .extension = "vector",
         .oid = 15990,
         .parameters = {{"m", kInteger, 2, 100, 16, true},
                        {"ef_construction", kInteger, 4, 1000, 64, true}}},
    };
}

}  // namespace aerolith
