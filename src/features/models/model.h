#pragma once

#include <cmath>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"
#include "common/stop_point.h"
#include "types/vector.h"

// A trained model, and the computation of its predictions, which needs no library. docs/internals/models.md has the design.
namespace aerolith::ml {

enum class Algorithm : std::uint8_t { kLinear, kBoostedTrees, kKMeans };
enum class Task : std::uint8_t { kRegression, kClassification, kClustering };

/// A value of the option model_type.
struct ModelType {
    std::string_view name;
    Algorithm algorithm;
    Task task;
};
/// Returns the type with this lower-case name, or null.
const ModelType* find_model_type(std::string_view name);

/// The columns of aerolith.models that show the quality of a model, with the task that they apply to.
inline constexpr std::pair<std::string_view, Task> kMetrics[] = {
    {"mean_absolute_error", Task::kRegression},
    {"mean_squared_error", Task::kRegression},
    {"r2_score", Task::kRegression},
    {"accuracy", Task::kClassification},
    {"precision", Task::kClassification},
    {"recall", Task::kClassification},
    {"f1_score", Task::kClassification},
    {"log_loss", Task::kClassification},
    {"mean_squared_distance", Task::kClustering}};

/// The maximum number of dimensions of all features together.
inline constexpr std::size_t kMaxDimensions = 10'000;
/// The maximum number of classes or clusters.
inline constexpr std::size_t kMaxClasses = 1000;
/// Stands for NULL, and for a category that the training rows lack.
inline constexpr double kMissing = std::numeric_limits<double>::quiet_NaN();

/// An entry of a sparse point. An absent dimension is missing for trees, and otherwise 0, which is the mean.
struct Coordinate {
    std::uint32_t dimension;
    double value;
};
/// The features of a row, by ascending dimension.
using SparsePoint = std::span<const Coordinate>;

/// An input of a model. It has values() numbers in a row: the position of a category, a number, a boolean as 0 or 1, or
/// the elements of an array.
struct ModelFeature {
    std::string name;
    Oid type = kInvalidOid;                    ///< text, float8, bool or float8[]
    std::vector<std::string> categories = {};  ///< of text, in byte order; each is a dimension
    /// For the other types: each number x has a dimension, with the coordinate (x - mean) / scale.
    std::vector<double> mean = {}, scale = {};

    void fields(auto& archive) { archive(name, type, categories, mean, scale); }
    bool is_categorical() const { return type == type_oid::kText; }
    std::size_t values() const { return is_categorical() ? 1 : mean.size(); }
    std::size_t dimensions() const { return is_categorical() ? categories.size() : mean.size(); }
    /// Stores the values() numbers of one row of `column` in `out`. Fails with 22003 for a magnitude above 1e30, which
    /// leaves room for single precision, and with 2202E for an array of another size.
    Status read(const VectorView& column, std::size_t row, double* out) const;
    /// Appends the coordinates of the numbers `read` to `point`, from the dimension `next` on, and advances `next`.
    void encode(const double* read, std::uint32_t& next, std::vector<Coordinate>& point) const;
};

/// A node of a tree whose root has the position 0. The children of a split are adjacent and follow it.
struct TreeNode {
    /// The result of a leaf, or the least coordinate that goes to the right child.
    float value = 0;
    std::uint32_t dimension = 0;
    std::uint32_t left = 0;  ///< the position of the left child; 0 in a leaf
    bool missing_goes_right = false;

    void fields(auto& archive) { archive(value, dimension, left, missing_goes_right); }
};
using DecisionTree = std::vector<TreeNode>;

/// A function of a point: the sum of the intercept, a dot product, and the leaves that the point reaches. The weights of
/// a cluster are its centroid c, and its intercept is -|c|^2 / 2, so that the nearest centroid has the greatest output.
struct ModelOutput {
    double intercept = 0;
    std::vector<double> weights = {};  ///< for each dimension, or none
    std::vector<DecisionTree> trees = {};

    void fields(auto& archive) { archive(intercept, weights, trees); }
};

struct Model {
    const ModelType* type = nullptr;
    std::string label = {};
    std::vector<ModelFeature> features = {};
    std::vector<std::string> classes = {};  ///< as text, in byte order
    /// One for a regression, and for the second of two classes. Otherwise one for each class or cluster.
    std::vector<ModelOutput> outputs = {};
    std::int64_t training_rows = 0, evaluation_rows = 0;
    /// The kMetrics of the model's task. Unknown values are kMissing, or absent at the end.
    std::vector<double> quality = {};

    void fields(auto& archive) {
        archive(label, training_rows, evaluation_rows, quality, features, classes, outputs);
    }
    std::size_t dimensions() const;
    /// Returns the number of outputs. REQUIRES: the model is not for clustering.
    std::size_t supervised_outputs() const { return classes.size() > 2 ? classes.size() : 1; }
};

inline double dot_product(SparsePoint point, const std::vector<double>& weights) {
    double sum = 0;
    for (const auto& [dimension, value] : point) sum += weights[dimension] * value;
    return sum;
}

/// Evaluates a model, which must outlive it, for points. A result is valid until the next call. Contains stop
/// points. Not thread-safe.
class Scorer {
  public:
    explicit Scorer(const Model& model);

    /// Returns the predicted number, or a score for each class or cluster.
    std::span<const double> scores(SparsePoint point);
    /// Returns the position of the class or cluster with the greatest score.
    std::size_t best(SparsePoint point);
    /// Returns the probability of each class.
    std::span<const double> probabilities(SparsePoint point);

  private:
    float leaf_of(const DecisionTree& tree);

    const Model& model_;
    std::vector<float> dense_;    // all NaN between calls
    std::vector<double> scores_;  // with two classes, 0 and the output
    WorkCounter work_;
};

}  // namespace aerolith::ml
