#include "features/ivfflat/centroids.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <random>

#include "common/stop_point.h"

namespace aerolith::ivf {
namespace {

using Cluster = std::vector<PointView>;

float head_distance(PointView a, PointView b) {
    return squared_distance(a.data(), b.data(), kBlock);
}

/// Returns the squared distance, or infinity if it very probably exceeds `limit`. `sum` is the head_distance(). After the
/// random rotation, the first dimensions are a sample of all (ADSampling; Gao and Long, SIGMOD 2023).
float distance_within(PointView a, PointView b, float sum, float limit) {
    const float limit_per_dimension = limit / static_cast<float>(a.size());
    for (std::size_t done = kBlock; done < a.size(); done *= 2) {
        const auto dimensions = static_cast<float>(done);
        if (sum > limit_per_dimension * (dimensions + 4 * std::sqrt(dimensions))) return INFINITY;
        sum += squared_distance(&a[done], &b[done], std::min(done, a.size() - done));
    }
    return sum;
}

/// Adds `count` different points of the cluster to `centers`, or all that it has (k-means++; Arthur and Vassilvitskii,
/// 2007).
void add_seeds(const Cluster& points, std::size_t count, std::mt19937_64& random,
               Centroids& centers) {
    std::vector<float> distances(points.size(), INFINITY);
    WorkCounter work;
    for (std::size_t chosen = random() % points.size();;) {
        centers.add(points[chosen]);
        if (--count == 0) return;
        for (std::size_t i = 0; i < points.size(); ++i) {
            work.add(kBlock);
            const PointView a = points[i], b = points[chosen];
            distances[i] =
                std::min(distances[i], distance_within(a, b, head_distance(a, b), distances[i]));
        }
        if (std::ranges::max(distances) == 0) return;
        chosen =
            std::discrete_distribution<std::size_t>(distances.begin(), distances.end())(random);
    }
}

Point mean_of(const Cluster& points) {
    std::vector<double> sums(points[0].size());
    for (const PointView point : points)
        std::ranges::transform(sums, point, sums.begin(), std::plus());
    for (double& sum : sums) sum /= static_cast<double>(points.size());
    return {sums.begin(), sums.end()};
}

}  // namespace

// In many dimensions, the mean of several clusters is nearer to any other cluster than their own centers are, so it
// attracts more and more of them. Some of Lloyd's iterations therefore divide the largest clusters.
Centroids Centroids::train(const std::vector<Point>& sample, std::size_t count,
                           std::size_t max_count) {
    constexpr int kIterations = 8, kDividingIterations = 5;
    const std::size_t usual_size = (sample.size() + count - 1) / count;
    std::mt19937_64 random(sample.size());
    Centroids centers(sample[0].size());
    add_seeds({sample.begin(), sample.end()}, std::min(count, max_count), random, centers);
    for (int iteration = 0; iteration < kIterations; ++iteration) {
        std::vector<Cluster> clusters(centers.size());
        for (const Point& point : sample) {
            frequent_stop_point();
            clusters[centers.nearest(point)].emplace_back(point);
        }
        std::erase_if(clusters, [](const Cluster& cluster) { return cluster.empty(); });
        std::size_t spare = iteration < kDividingIterations ? max_count - clusters.size() : 0;
        centers.elements_.clear();
        for (const Cluster& cluster : clusters) {
            const std::size_t parts = std::min(cluster.size() / usual_size, spare + 1);
            if (parts < 2) {
                centers.add(mean_of(cluster));
                continue;
            }
            add_seeds(cluster, parts, random, centers);
            spare -= parts - 1;
        }
    }
    return centers;
}

std::size_t Centroids::nearest(PointView point) const {
    std::vector<float> heads(size());
    for (std::size_t i = 0; i < heads.size(); ++i) heads[i] = head_distance(point, (*this)[i]);
    // A good first guess lets distance_within() reject most others early.
    auto best = static_cast<std::size_t>(std::ranges::min_element(heads) - heads.begin());
    float least = squared_distance(point.data(), (*this)[best].data(), point_size_);
    for (std::size_t i = 0; i < heads.size(); ++i)
        if (const float each = distance_within(point, (*this)[i], heads[i], least); each < least)
            best = i, least = each;
    return best;
}

}  // namespace aerolith::ivf
