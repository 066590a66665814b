#include "features/models/model_format.h"

#include <algorithm>

#include "security/base64.h"
#include "storage/encoding/fields.h"
#include "types/text/utf8.h"

namespace aerolith::ml {
namespace {

constexpr std::uint8_t kModelFormat = 1;

bool are_finite(const std::vector<double>& numbers) {
    return std::ranges::all_of(numbers, [](double x) { return std::isfinite(x); });
}

bool are_sorted_texts(const std::vector<std::string>& texts) {
    return std::ranges::adjacent_find(texts, std::greater_equal()) == texts.end() &&
           std::ranges::all_of(texts, [](const auto& text) { return check_utf8(text).ok(); });
}

bool is_sound_feature(const ModelFeature& feature) {
    if (feature.is_categorical()) return are_sorted_texts(feature.categories);
    const std::size_t numbers = feature.mean.size();
    const bool is_scalar = feature.type == type_oid::kFloat8 || feature.type == type_oid::kBool;
    return (is_scalar ? numbers == 1 : feature.type == type_oid::kFloat8Array && numbers > 0) &&
           feature.categories.empty() && feature.scale.size() == numbers &&
           are_finite(feature.mean) &&
           std::ranges::all_of(feature.scale, [](double scale) { return scale > 0; });
}

/// Children follow their parent, so every path ends.
bool is_sound_tree(const DecisionTree& tree, std::size_t dimensions) {
    frequent_stop_point();
    for (std::size_t at = 0; at < tree.size(); ++at) {
        const auto [value, dimension, left, missing_goes_right] = tree[at];
        if (!std::isfinite(value) ||
            (left != 0 && (left <= at || left >= tree.size() - 1 || dimension >= dimensions)))
            return false;
    }
    return !tree.empty();
}

}  // namespace

bool is_sound(const Model& model) {
    const std::size_t outputs = model.outputs.size(), dimensions = model.dimensions();
    const Task task = model.type->task;
    const auto is_sound_output = [&](const ModelOutput& output) {
        return std::isfinite(output.intercept) && are_finite(output.weights) &&
               (output.weights.empty() || output.weights.size() == dimensions) &&
               std::ranges::all_of(output.trees, [&](const DecisionTree& tree) {
                   return is_sound_tree(tree, dimensions);
               });
    };
    return outputs > 0 && outputs <= kMaxClasses && dimensions <= kMaxDimensions &&
           (task == Task::kClustering || outputs == model.supervised_outputs()) &&
           (task == Task::kClassification ? model.classes.size() >= 2 : model.classes.empty()) &&
           check_utf8(model.label).ok() && are_sorted_texts(model.classes) &&
           std::ranges::all_of(model.features, is_sound_feature) &&
           std::ranges::all_of(model.outputs, is_sound_output);
}

Error invalid_model(std::string detail) {
    return Error(SqlState::kInvalidFunctionDefinition, "invalid definition of a model")
        .detail(std::move(detail))
        .hint("Use CREATE MODEL, or restore a dump that the model's owner has taken.");
}

std::string print_model(const Model& model) {
    return base64_encode(encode_fields(kModelFormat, model.type->name, model));
}

Result<Model> parse_model(std::string_view body) {
    const std::string bytes = base64_decode(body).value_or("");
    FieldReader reader(bytes);
    std::uint8_t format = 0;
    std::string_view type;
    reader(format, type);
    Model model{.type = find_model_type(type)};
    if (format != kModelFormat || !model.type)
        return invalid_model("The body has a format that this server version does not know.");
    reader(model);
    if (!reader.is_complete() || !is_sound(model)) return invalid_model("The body is corrupt.");
    return model;
}

}  // namespace aerolith::ml
