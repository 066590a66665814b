#include "features/models/model_format.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "features/models/json_reader.h"

namespace aerolith::ml {
namespace {

constexpr int kModelFormat = 1;

std::string json_string(std::string_view text) {
    std::string out;
    append_json_string(text, out);
    return out;
}

std::string json_numbers(const std::vector<double>& numbers) {
    return fmt::format("[{}]", fmt::join(numbers, ","));
}

std::string json_array(const auto& items, const auto& print, std::string_view separator = ",") {
    std::string out = "[";
    for (const auto& item : items) out.append(out.size() > 1 ? separator : "").append(print(item));
    return out + ']';
}

std::string print_feature(const ModelFeature& feature) {
    if (feature.is_categorical())
        return fmt::format(R"({{"name":{},"categories":{}}})", json_string(feature.name),
                           json_array(feature.categories, json_string));
    return fmt::format(R"({{"name":{},"mean":{},"scale":{}}})", json_string(feature.name),
                       json_numbers(feature.mean), json_numbers(feature.scale));
}

std::string print_tree(const std::vector<TreeNode>& tree) {
    return json_array(tree, [](const TreeNode& node) {
        return node.left == 0 ? fmt::format("{}", node.value)
                              : fmt::format("[{},{},{},{}]", node.dimension, node.value, node.left,
                                            int{node.missing_goes_right});
    });
}

std::vector<std::string> read_sorted_strings(JsonReader array) {
    std::vector<std::string> all = array.map([](JsonReader item) { return item.text(); });
    array.require(std::ranges::adjacent_find(all, std::greater_equal()) == all.end());
    return all;
}

void read_feature(JsonReader stored, ModelFeature& feature) {
    stored.require(stored["name"].text() == feature.name);
    if (feature.is_categorical()) {
        feature.categories = read_sorted_strings(stored["categories"]);
        return;
    }
    feature.mean = stored["mean"].numbers<double>();
    feature.scale = stored["scale"].numbers<double>();
    const std::size_t count = feature.mean.size();
    stored.require((feature.type == type_oid::kFloat8Array ? count > 0 : count == 1) &&
                   feature.scale.size() == count &&
                   std::ranges::all_of(feature.scale, [](double scale) { return scale > 0; }));
}

/// Children follow their parent, so every path ends.
std::vector<TreeNode> read_tree(JsonReader stored, std::size_t dimensions) {
    std::vector<TreeNode> tree = stored.map([](JsonReader node) -> TreeNode {
        if (node.is(JsonKind::kNumber)) return {node.number<float>()};
        const std::vector<JsonReader> split = node.items();
        if (!node.require(split.size() == 4)) return {};
        const auto left = split[2].number<std::uint32_t>();
        node.require(left != 0);
        return {split[1].number<float>(), split[0].number<std::uint32_t>(), left,
                split[3].number<int>() != 0};
    });
    stored.require(!tree.empty());
    for (std::size_t at = 0; at < tree.size(); ++at)
        if (const TreeNode& node = tree[at]; node.left != 0)
            stored.require(node.left > at && node.left < tree.size() - 1 &&
                           node.dimension < dimensions);
    return tree;
}

void read_outputs(JsonReader root, Model& model) {
    if (model.type->task == Task::kClassification) {
        model.classes = read_sorted_strings(root["classes"]);
        root.require(model.classes.size() >= 2);
    }
    model.intercepts = root["intercepts"].numbers<double>();
    const std::size_t outputs = model.intercepts.size(), dimensions = model.dimensions();
    root.require(outputs > 0 && outputs <= kMaxClasses &&
                 (model.type->task == Task::kClustering || outputs == model.supervised_outputs()));
    if (model.type->algorithm == Algorithm::kBoostedTrees) {
        model.trees =
            root["trees"].map([&](JsonReader tree) { return read_tree(tree, dimensions); });
        return;
    }
    model.weights = root["weights"].map([](JsonReader row) { return row.numbers<double>(); });
    root.require(model.weights.size() == outputs);
    for (const std::vector<double>& row : model.weights) root.require(row.size() == dimensions);
}

}  // namespace

Error invalid_model(std::string detail) {
    return Error(SqlState::kInvalidFunctionDefinition, "invalid definition of a model")
        .detail(std::move(detail))
        .hint("Use CREATE MODEL, or restore a dump that the model's owner has taken.");
}

std::string print_model(const Model& model) {
    std::vector<std::string> quality;
    for (const auto& [metric, value] : model.quality)
        if (std::isfinite(value)) quality.push_back(fmt::format(R"("{}":{})", metric, value));
    const bool has_trees = model.type->algorithm == Algorithm::kBoostedTrees;
    return fmt::format(
        R"({{"format":{},"model_type":"{}","label":{},"training_rows":{},"evaluation_rows":{},
"quality":{{{}}},
"features":{},
"classes":{},
"intercepts":{},
"{}":{}}})",
        kModelFormat, model.type->name, json_string(model.label), model.training_rows,
        model.evaluation_rows, fmt::join(quality, ","),
        json_array(model.features, print_feature, ",\n"), json_array(model.classes, json_string),
        json_numbers(model.intercepts), has_trees ? "trees" : "weights",
        has_trees ? json_array(model.trees, print_tree, ",\n")
                  : json_array(model.weights, json_numbers, ",\n"));
}

Result<Model> parse_model(std::string_view body, std::vector<ModelFeature> features) {
    JsonTape tape;
    if (!read_json_tape(body, JsonNumbers::kAsWritten, tape).ok())
        return invalid_model("The body is not a JSON document.");
    bool failed = false;
    const JsonReader root(tape, failed);
    if (root["format"].number<int>() != kModelFormat)
        return invalid_model("The body has a format that this server version does not know.");
    Model model{.type = find_model_type(root["model_type"].text()),
                .label = root["label"].text(),
                .features = std::move(features),
                .training_rows = root["training_rows"].number<std::int64_t>(),
                .evaluation_rows = root["evaluation_rows"].number<std::int64_t>()};
    for (const std::string_view metric : kMetrics)
        if (const JsonReader value = root["quality"][metric]; value.is(JsonKind::kNumber))
            model.quality.emplace(metric, value.number<double>());
    if (failed || !model.type) return invalid_model("The description of the model is malformed.");

    const std::vector<JsonReader> stored = root["features"].items();
    if (root.require(stored.size() == model.features.size()))
        for (std::size_t i = 0; i < stored.size(); ++i) read_feature(stored[i], model.features[i]);
    if (failed || model.dimensions() > kMaxDimensions)
        return invalid_model("The features are malformed, or differ from the parameters.");

    read_outputs(root, model);
    if (failed) return invalid_model("The classes, weights or trees are malformed.");
    return model;
}

}  // namespace aerolith::ml
