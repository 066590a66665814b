// k-means by Lloyd's algorithm, seeded by greedy k-means++ (Arthur and Vassilvitskii, 2007). Neither XGBoost nor LIBLINEAR
// has it.
#include <algorithm>
#include <numeric>

#include "features/models/training.h"
#include "runtime/random.h"

namespace aerolith::ml {
namespace {

using Centroids = std::vector<std::vector<double>>;

double squared_length(const std::vector<double>& centroid) {
    return std::inner_product(centroid.begin(), centroid.end(), centroid.begin(), 0.0);
}

/// The methods work on the first `count` training rows, which are a random sample.
class SparseKMeans {
  public:
    SparseKMeans(const Training& training, const Model& trained)
        : set_(training.set), dimensions_(trained.dimensions()), random_(training.options.seed) {
        squared_lengths_.resize(set_.training_rows);
        for (std::size_t row = 0; row < set_.training_rows; ++row)
            for (const Coordinate& each : set_.point(row))
                squared_lengths_[row] += each.value * each.value;
    }

    /// Chooses each centroid as the best of a few points, which are drawn by their squared distance from the others.
    Centroids seed(std::size_t clusters, std::size_t count) {
        const auto candidates = 2 + static_cast<std::size_t>(std::log(clusters));
        Centroids chosen{centroid_at(random_.below(count))};
        std::vector<double> nearest(count, HUGE_VAL), sums(count);
        shorten(nearest, chosen[0]);
        while (chosen.size() < clusters) {
            std::partial_sum(nearest.begin(), nearest.end(), sums.begin());
            std::pair best{HUGE_VAL, std::size_t{0}};
            for (std::size_t i = 0; i < candidates; ++i) {
                const double drawn = sums.back() * std::ldexp(random_.next() >> 11, -53);
                const auto after = std::upper_bound(sums.begin(), sums.end() - 1, drawn);
                const auto row = static_cast<std::size_t>(after - sums.begin());
                std::vector<double> tried = nearest;
                best = std::min(best, {shorten(tried, centroid_at(row)), row});
            }
            shorten(nearest, chosen.emplace_back(centroid_at(best.second)));
        }
        return chosen;
    }

    /// Moves each centroid to the mean of its points, until that hardly helps. Returns the sum of the squared distances
    /// before the last move.
    double converge(Centroids& centroids, std::size_t count, std::size_t max_iterations) {
        constexpr double kMinProgress = 1e-5;
        double cost = HUGE_VAL;
        for (std::size_t iteration = 0; iteration < max_iterations; ++iteration) {
            const double before = std::exchange(cost, move_to_means(centroids, count));
            if (before - cost <= kMinProgress * cost) break;
        }
        return cost;
    }

  private:
    std::vector<double> centroid_at(std::size_t row) const {
        std::vector<double> centroid(dimensions_);
        for (const auto& [dimension, value] : set_.point(row)) centroid[dimension] = value;
        return centroid;
    }
    /// `length` is the squared length of `centroid`.
    double squared_distance(std::size_t row, const std::vector<double>& centroid, double length) {
        const SparsePoint point = set_.point(row);
        work_.add(1 + point.size());
        return std::max(0.0, squared_lengths_[row] + length - 2 * dot_product(point, centroid));
    }
    /// Lowers the squared distances `nearest` to those from `centroid`, and returns their sum.
    double shorten(std::vector<double>& nearest, const std::vector<double>& centroid) {
        const double length = squared_length(centroid);
        double sum = 0;
        for (std::size_t row = 0; row < nearest.size(); ++row)
            sum += nearest[row] = std::min(nearest[row], squared_distance(row, centroid, length));
        return sum;
    }
    /// A centroid without points stays where it is.
    double move_to_means(Centroids& centroids, std::size_t count) {
        std::vector<double> lengths, sizes(centroids.size());
        std::ranges::transform(centroids, std::back_inserter(lengths), squared_length);
        Centroids sums(centroids.size(), std::vector<double>(dimensions_));
        double cost = 0;
        for (std::size_t row = 0; row < count; ++row) {
            std::pair nearest{HUGE_VAL, std::size_t{0}};
            for (std::size_t k = 0; k < centroids.size(); ++k)
                nearest = std::min(nearest, {squared_distance(row, centroids[k], lengths[k]), k});
            for (const auto& [dimension, value] : set_.point(row))
                sums[nearest.second][dimension] += value;
            ++sizes[nearest.second];
            cost += nearest.first;
        }
        for (std::size_t k = 0; k < centroids.size(); ++k)
            for (std::size_t i = 0; sizes[k] > 0 && i < dimensions_; ++i)
                centroids[k][i] = sums[k][i] / sizes[k];
        return cost;
    }

    const TrainingSet& set_;
    const std::size_t dimensions_;
    SeededRandom random_;
    std::vector<double> squared_lengths_;
    WorkCounter work_;
};

}  // namespace

Status train_kmeans(const Training& training, Model& trained) {
    constexpr std::size_t kRestarts = 10, kMinSample = 10'000, kSamplePerCluster = 100;
    const std::size_t rows = training.set.training_rows;
    std::size_t clusters = training.options.num_clusters;
    if (clusters == 0)
        clusters = static_cast<std::size_t>(std::max(2L, std::lround(std::log10(rows))));
    if (clusters > rows)
        return error(SqlState::kDataException, "cannot form {} clusters from {} training rows",
                     clusters, rows);
    const std::size_t iterations = training.options.max_iterations;

    // The result depends on the seeding, so the best of several runs on a sample is continued on all rows.
    SparseKMeans means(training, trained);
    const std::size_t sample = std::min(rows, std::max(kMinSample, kSamplePerCluster * clusters));
    std::pair<double, Centroids> best{HUGE_VAL, {}};
    for (std::size_t run = 0; run < kRestarts; ++run) {
        TRY(training.report(run, kRestarts + 1));
        Centroids centroids = means.seed(clusters, sample);
        const double cost = means.converge(centroids, sample, iterations);
        if (run == 0 || cost < best.first) best = {cost, std::move(centroids)};
    }
    if (sample < rows) means.converge(best.second, rows, iterations);
    std::ranges::sort(best.second);
    for (const std::vector<double>& centroid : best.second)
        trained.outputs.push_back({-squared_length(centroid) / 2, centroid});
    return {};
}

}  // namespace aerolith::ml
