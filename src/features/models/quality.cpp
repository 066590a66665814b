#include <algorithm>

#include "features/models/training.h"

namespace aerolith::ml {
namespace {

using Quality = decltype(Model::quality);

Quality regression_quality(const TrainingSet& set, Scorer& scorer) {
    Moments absolute, squared, labels;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        const double residual = scorer.scores(set.row(row))[0] - set.labels[row];
        absolute.add(std::abs(residual));
        squared.add(residual * residual);
        labels.add(set.labels[row]);
    }
    Quality quality{{"mean_absolute_error", absolute.mean()},
                    {"mean_squared_error", squared.mean()}};
    if (labels.variance() > 0) quality["r2_score"] = 1 - squared.mean() / labels.variance();
    return quality;
}

/// Returns the probability that a positive row has a higher score than a negative one, with ties counting half. Returns
/// kMissing unless both kinds exist.
double area_under_roc(std::vector<std::pair<double, bool>> scored) {
    WorkCounter work;
    std::ranges::sort(scored, work.counting(std::less()));
    double positives = 0, negatives = 0, wins = 0, lower_negatives = 0;
    for (std::size_t i = 0; i < scored.size(); ++i) {
        if (i > 0 && scored[i].first != scored[i - 1].first) lower_negatives = negatives;
        // Among equal scores, the negative rows come first.
        if (scored[i].second) wins += (lower_negatives + negatives) / 2;
        ++(scored[i].second ? positives : negatives);
    }
    return positives > 0 && negatives > 0 ? wins / (positives * negatives) : kMissing;
}

/// With two classes, precision, recall and F1 are those of the second. Otherwise they are averaged over the classes
/// that occur or are predicted. The classes that the training rows lack count as one.
Quality classification_quality(const TrainingSet& set, Scorer& scorer, std::size_t classes) {
    constexpr double kMinProbability = 1e-15;
    struct Counts {
        double actual = 0, predicted = 0, correct = 0;
    };
    std::vector<Counts> counts(classes + 1);
    std::vector<std::pair<double, bool>> scored;
    Moments accuracy, loss, precision, recall, f1;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        const double label = set.labels[row];
        const std::size_t actual = std::isnan(label) ? classes : static_cast<std::size_t>(label);
        const std::size_t predicted = scorer.best(set.row(row));
        const std::span<const double> probabilities = scorer.probabilities(set.row(row));
        ++counts[actual].actual;
        ++counts[predicted].predicted;
        counts[predicted].correct += predicted == actual;
        accuracy.add(predicted == actual);
        loss.add(
            -std::log(std::max(kMinProbability, actual < classes ? probabilities[actual] : 0)));
        if (classes == 2 && !std::isnan(probabilities[1]))
            scored.emplace_back(probabilities[1], actual == 1);
    }
    for (const auto& [actual, predicted, correct] :
         classes == 2 ? std::span(counts).subspan(1, 1) : std::span(counts)) {
        if (actual + predicted == 0) continue;
        precision.add(correct / std::max(predicted, 1.0));
        recall.add(correct / std::max(actual, 1.0));
        f1.add(2 * correct / (actual + predicted));
    }
    return {{"accuracy", accuracy.mean()}, {"precision", precision.mean()},
            {"recall", recall.mean()},     {"f1_score", f1.mean()},
            {"log_loss", loss.mean()},     {"roc_auc", area_under_roc(std::move(scored))}};
}

/// The index of Davies and Bouldin (1979) uses the model's centroids, and omits those without held-out rows.
Quality clustering_quality(const TrainingSet& set, Scorer& scorer,
                           const std::vector<std::vector<double>>& centroids) {
    Moments squared, index;
    std::map<std::size_t, Moments> scatter;
    for (std::size_t row = set.training_rows; row < set.all_rows; ++row) {
        const std::span<const double> scores = scorer.scores(set.row(row));
        const auto nearest = std::ranges::max_element(scores);
        double distance = -2 * *nearest;
        for (const Coordinate& each : scorer.point()) distance += each.value * each.value;
        distance = std::max(distance, 0.0);
        squared.add(distance);
        scatter[static_cast<std::size_t>(nearest - scores.begin())].add(std::sqrt(distance));
    }
    WorkCounter work;
    for (const auto& [one, of_one] : scatter) {
        double worst = 0;
        for (const auto& [other, of_other] : scatter) {
            double gap = 0;
            for (std::size_t i = 0; i < centroids[one].size(); ++i, work.add())
                gap += std::pow(centroids[one][i] - centroids[other][i], 2);
            if (gap > 0)
                worst = std::max(worst, (of_one.mean() + of_other.mean()) / std::sqrt(gap));
        }
        index.add(worst);
    }
    return {{"mean_squared_distance", squared.mean()},
            {"davies_bouldin_index", scatter.size() > 1 ? index.mean() : kMissing}};
}

}  // namespace

void measure_quality(const TrainingSet& set, Model& trained) {
    if (set.all_rows == set.training_rows) return;
    Scorer scorer(trained);
    const Task task = trained.type->task;
    trained.quality = task == Task::kRegression ? regression_quality(set, scorer)
                      : task == Task::kClustering
                          ? clustering_quality(set, scorer, trained.weights)
                          : classification_quality(set, scorer, trained.classes.size());
}

}  // namespace aerolith::ml
