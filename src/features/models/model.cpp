#include "features/models/model.h"

#include <algorithm>

#include "types/array/array.h"

namespace aerolith::ml {
namespace {

constexpr ModelType kModelTypes[] = {
    {"linear_reg", Algorithm::kLinear, Task::kRegression},
    {"logistic_reg", Algorithm::kLinear, Task::kClassification},
    {"boosted_tree_regressor", Algorithm::kBoostedTrees, Task::kRegression},
    {"boosted_tree_classifier", Algorithm::kBoostedTrees, Task::kClassification},
    {"kmeans", Algorithm::kKMeans, Task::kClustering}};

constexpr float kMissingCoordinate = std::numeric_limits<float>::quiet_NaN();

Status read_array(const ModelFeature& feature, const ArrayView& array, double* out) {
    if (array.size() != feature.values() || array.element_info().physical != physical_of<double>())
        return error(SqlState::kArraySubscriptError,
                     "arrays in column \"{}\" of a model must have {} elements", feature.name,
                     feature.values());
    for (ArrayView::Cursor element = array.elements(); element.next();)
        *out++ = element.is_null() ? kMissing : element.datum().as<double>();
    return {};
}

}  // namespace

const ModelType* find_model_type(std::string_view name) {
    const ModelType* found = std::ranges::find(kModelTypes, name, &ModelType::name);
    return found == std::end(kModelTypes) ? nullptr : found;
}

Status ModelFeature::read(const VectorView& column, std::size_t row, double* out) const {
    constexpr double kMaxMagnitude = 1e30;
    if (column.is_null(row)) {
        std::fill_n(out, values(), kMissing);
    } else if (is_categorical()) {
        const auto text = column.get<std::string_view>(row);
        const auto found = std::lower_bound(categories.begin(), categories.end(), text);
        *out = found != categories.end() && *found == text
                   ? static_cast<double>(found - categories.begin())
                   : kMissing;
    } else if (type == type_oid::kFloat8Array) {
        TRY(read_array(*this, ArrayView(column.get<std::string_view>(row)), out));
    } else {
        *out = type == type_oid::kBool ? column.get<bool>(row) : column.get<double>(row);
    }
    if (std::none_of(out, out + values(), [](double x) { return std::abs(x) > kMaxMagnitude; }))
        return {};
    return error(SqlState::kNumericValueOutOfRange,
                 "value in column \"{}\" is out of range for a model", name)
        .hint("Replace infinite values, and those beyond 1e30, by NULL or by smaller ones.");
}

void ModelFeature::encode(const double* read, std::uint32_t& next,
                          std::vector<Coordinate>& point) const {
    for (std::uint32_t i = 0; i < values(); ++i) {
        if (std::isnan(read[i])) continue;
        if (is_categorical())
            point.push_back({next + static_cast<std::uint32_t>(read[i]), 1});
        else
            point.push_back({next + i, (read[i] - mean[i]) / scale[i]});
    }
    next += static_cast<std::uint32_t>(dimensions());
}

std::size_t Model::dimensions() const {
    std::size_t sum = 0;
    for (const ModelFeature& feature : features) sum += feature.dimensions();
    return sum;
}

Scorer::Scorer(const Model& model)
    : model_(model),
      dense_(model.dimensions(), kMissingCoordinate),
      scores_(std::max(model.outputs.size(), model.classes.size())) {}

std::span<const double> Scorer::scores(SparsePoint point) {
    for (const auto& [dimension, value] : point) dense_[dimension] = static_cast<float>(value);
    scores_[0] = 0;
    auto score = scores_.end() - std::ssize(model_.outputs);
    for (const auto& [intercept, weights, trees] : model_.outputs) {
        double sum = intercept + (weights.empty() ? 0 : dot_product(point, weights));
        for (const DecisionTree& tree : trees) sum += leaf_of(tree);
        *score++ = sum;
        work_.add(1 + point.size());
    }
    for (const Coordinate& each : point) dense_[each.dimension] = kMissingCoordinate;
    return scores_;
}

float Scorer::leaf_of(const DecisionTree& tree) {
    const TreeNode* node = tree.data();
    std::size_t steps = 1;
    for (; node->left != 0; ++steps) {
        // The comparison is unpredictable, so this avoids branches.
        const float x = dense_[node->dimension];
        const unsigned right = unsigned{x >= node->value} |
                               (unsigned{std::isnan(x)} & unsigned{node->missing_goes_right});
        node = &tree[node->left + right];
    }
    work_.add(steps);
    return node->value;
}

std::size_t Scorer::best(SparsePoint point) {
    const std::span<const double> all = scores(point);
    return static_cast<std::size_t>(std::ranges::max_element(all) - all.begin());
}

std::span<const double> Scorer::probabilities(SparsePoint point) {
    scores(point);
    // One class against the rest: the logistic functions are normalized, so the softmax needs their logarithms.
    if (scores_.size() > 2)
        for (double& score : scores_)
            score = std::min(score, 0.0) - std::log1p(std::exp(-std::abs(score)));
    const double greatest = std::ranges::max(scores_);
    double sum = 0;
    for (double& score : scores_) sum += score = std::exp(score - greatest);
    for (double& score : scores_) score /= sum;
    return scores_;
}

}  // namespace aerolith::ml
