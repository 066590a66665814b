#pragma once

#include "features/ivfflat/rabitq.h"

namespace aerolith::ivf {

/// A sequence of points of one size, stored contiguously.
class Centroids {
  public:
    explicit Centroids(std::size_t point_size) : point_size_(point_size) {}

    /// Finds the centers of about `count` clusters of similar size with k-means. Returns at most `max_count` centers, and
    /// at least one. REQUIRES: `sample` is not empty, and its points are moderate.
    static Centroids train(const std::vector<Point>& sample, std::size_t count,
                           std::size_t max_count);

    std::size_t size() const { return elements_.size() / point_size_; }
    std::size_t bytes() const { return elements_.size() * sizeof(float); }
    PointView operator[](std::size_t i) const { return {&elements_[i * point_size_], point_size_}; }
    void add(PointView point) { elements_.insert(elements_.end(), point.begin(), point.end()); }

    /// Returns the position of the centroid with the least Euclidean distance, or rarely of one that is almost as near.
    /// REQUIRES: size() > 0.
    std::size_t nearest(PointView point) const;

  private:
    std::size_t point_size_;
    std::vector<float> elements_;
};

}  // namespace aerolith::ivf
