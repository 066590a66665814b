#include <algorithm>

#include "features/models/training.h"

namespace aerolith::ml {
namespace {

using Quality = std::vector<double>;  // in the order of kMetrics

Quality regression_quality(const TrainingSet& set, Scorer& scorer) {
    Moments absolute, squared, labels;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        const double residual = scorer.scores(set.point(row))[0] - set.labels[row];
        absolute.add(std::abs(residual));
        squared.add(residual * residual);
        labels.add(set.labels[row]);
    }
    return {absolute.mean(), squared.mean(),
            labels.variance() > 0 ? 1 - squared.mean() / labels.variance() : kMissing};
}

/// With two classes, precision, recall and F1 are those of the second. Otherwise they are averaged over the classes
/// that occur or are predicted. The classes that the training rows lack count as one.
Quality classification_quality(const TrainingSet& set, Scorer& scorer) {
    const std::size_t classes = set.classes;
    constexpr double kMinProbability = 1e-15;
    struct Counts {
        double actual = 0, predicted = 0, correct = 0;
    };
    std::vector<Counts> counts(classes + 1);
    Moments accuracy, loss, precision, recall, f1;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        const double label = set.labels[row];
        const std::size_t actual = std::isnan(label) ? classes : static_cast<std::size_t>(label);
        const std::size_t predicted = scorer.best(set.point(row));
        const std::span<const double> probabilities = scorer.probabilities(set.point(row));
        ++counts[actual].actual;
        ++counts[predicted].predicted;
        counts[predicted].correct += predicted == actual;
        accuracy.add(predicted == actual);
        loss.add(
            -std::log(std::max(kMinProbability, actual < classes ? probabilities[actual] : 0)));
    }
    for (const auto& [actual, predicted, correct] :
         classes == 2 ? std::span(counts).subspan(1, 1) : std::span(counts)) {
        if (actual + predicted == 0) continue;
        precision.add(correct / std::max(predicted, 1.0));
        recall.add(correct / std::max(actual, 1.0));
        f1.add(2 * correct / (actual + predicted));
    }
    return {accuracy.mean(), precision.mean(), recall.mean(), f1.mean(), loss.mean()};
}

Quality clustering_quality(const TrainingSet& set, Scorer& scorer) {
    Moments squared;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        double distance = -2 * std::ranges::max(scorer.scores(set.point(row)));
        for (const Coordinate& each : set.point(row)) distance += each.value * each.value;
        squared.add(std::max(distance, 0.0));
    }
    return {squared.mean()};
}

}  // namespace

void measure_quality(const TrainingSet& set, Model& trained) {
    if (set.all_rows == set.training_rows) return;
    Scorer scorer(trained);
    const Task task = trained.type->task;
    trained.quality = task == Task::kRegression   ? regression_quality(set, scorer)
                      : task == Task::kClustering ? clustering_quality(set, scorer)
                                                  : classification_quality(set, scorer);
}

}  // namespace aerolith::ml
