#include "ddl/maintenance/path_sample.h"

#include <unordered_map>

#include "common/stop_point.h"
#include "ddl/maintenance/column_sample.h"
#include "types/json/jsonb_leaves.h"

namespace aerolith {
namespace {

/// Documents whose keys are data have as many paths as values.
constexpr std::size_t kMaxCountedPaths = 4096, kMaxPathValueBytes = 256, kMaxPathTarget = 200;

struct SampledPath {
    std::vector<std::string> keys;
    std::size_t rows = 0;
    const Value* last_row = nullptr;
    bool is_chosen = false;
    ColumnSample values = {};
};

}  // namespace

std::vector<PathStatistics> summarise_paths(std::span<const Value* const> documents,
                                            double table_rows, std::size_t target) {
    std::unordered_map<std::string, SampledPath> paths;
    const auto each_value = [&](const auto& visit) {
        std::string name;
        for (const Value* document : documents) {
            stop_point();
            if (document->is_null()) continue;
            each_jsonb_leaf(JsonbView(document->as<std::string_view>()),
                            [&](const JsonbLeaf& leaf) {
                                name.clear();
                                for (const auto& step : leaf.steps)
                                    if (step) (name += *step) += '\0';
                                auto path = paths.find(name);
                                if (path == paths.end() && paths.size() < kMaxCountedPaths &&
                                    name.size() <= kMaxPathValueBytes)
                                    path = paths.emplace(name, SampledPath{leaf.keys()}).first;
                                if (path != paths.end()) visit(path->second, document, leaf);
                            });
        }
    };
    each_value([](SampledPath& path, const Value* row, const JsonbLeaf&) {
        path.rows += std::exchange(path.last_row, row) != row;
    });
    std::vector<SampledPath*> common;
    for (auto& [name, path] : paths) common.push_back(&path);
    std::ranges::sort(common, [](const SampledPath* a, const SampledPath* b) {
        return std::tie(b->rows, a->keys) < std::tie(a->rows, b->keys);
    });
    common.resize(std::min(common.size(), PathStatistics::kMaxPaths));
    for (SampledPath* path : common) path->is_chosen = true;
    each_value([](SampledPath& path, const Value*, const JsonbLeaf& leaf) {
        if (!path.is_chosen) return;
        if (leaf.value.is_scalar() && leaf.value.bytes().size() > kMaxPathValueBytes)
            ++path.values.too_wide;
        else
            path.values.values.push_back(
                Value::of<std::string_view>({type_oid::kJsonb}, leaf.document()));
    });
    std::vector<PathStatistics> statistics;
    for (SampledPath* path : common) {
        const double values = path->values.count(), sampled = static_cast<double>(documents.size()),
                     rows = static_cast<double>(path->rows);
        statistics.push_back(
            {std::move(path->keys), rows / sampled, values / rows,
             summarise(std::move(path->values), static_cast<std::size_t>(values),
                       table_rows * values / sampled, std::min(target, kMaxPathTarget),
                       type_info(type_oid::kJsonb))});
    }
    return statistics;
}

}  // namespace aerolith
