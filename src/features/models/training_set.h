#pragma once

#include <map>

#include "features/models/model_options.h"

namespace aerolith::ml {

/// The mean and the standard deviation of the numbers other than kMissing (Welford, 1962).
class Moments {
  public:
    void add(double x) {
        if (std::isnan(x)) return;
        const double step = x - mean_;
        mean_ += step / ++count_;
        squares_ += step * (x - mean_);
    }
    double mean() const { return mean_; }
    double variance() const { return count_ > 0 ? squares_ / count_ : 0; }
    /// Returns the standard deviation, or 1 instead of 0.
    double scale() const { return variance() > 0 ? std::sqrt(variance()) : 1; }

  private:
    double count_ = 0, mean_ = 0, squares_ = 0;
};

/// The rows of a model, in random order: first those for training, then the held-out ones.
struct TrainingSet {
    std::size_t training_rows = 0, all_rows = 0;
    std::size_t classes = 0;
    std::vector<Coordinate> coordinates;
    std::vector<std::uint64_t> starts{0};  ///< of each row in `coordinates`, and their end
    /// For each row, the number to predict or the position of its class. A held-out row can have the class kMissing.
    std::vector<double> labels;
    Moments label_moments;  ///< of the training rows of a regression; otherwise empty

    SparsePoint point(std::size_t row) const {
        return std::span(coordinates).subspan(starts[row], starts[row + 1] - starts[row]);
    }
    /// Returns what an output is to learn for each training row: the standardized label, or whether the row has its class.
    std::vector<double> targets(std::size_t output) const;
};

/// Collects the result of a training query in memory. Contains stop points.
class TrainingSetBuilder {
  public:
    /// `columns` has the names and types of the features, of the label if the model has one, and of the column of a
    /// custom split. The label of a classification is text.
    TrainingSetBuilder(std::vector<ModelFeature> columns, const ModelOptions& options);

    /// Fails like ModelFeature::read(), and with 54000 if a column has too many dimensions.
    Status add(const Chunk& rows);
    /// Skips the rows without a label, and splits the rest. Sets the features, classes and row counts of `model`, from
    /// the training rows alone. The result does not depend on the order in which the rows were added.
    /// Fails with 22000 if the rows are too few to train, and with 54000.
    Result<TrainingSet> finish(Model& model) &&;

  private:
    struct Column {
        ModelFeature feature;
        std::vector<double> values = {};
        std::map<std::string, std::size_t, std::less<>> codes = {};  ///< by first appearance
    };

    Status add_value(Column& column, const VectorView& view, std::size_t row, std::size_t earlier);
    std::vector<std::size_t> shuffled_rows();
    /// Moves the held-out rows to the end of `order`, and returns the number of the others.
    std::size_t split(std::vector<std::size_t>& order) const;
    void keep_categories(Column& column, std::span<const std::size_t> training);
    void choose_scales(Column& column, std::span<const std::size_t> training);

    const ModelOptions& options_;
    std::vector<Column> columns_;
    const std::size_t features_;         // the label follows them
    std::vector<std::uint64_t> hashes_;  // of the values of each row
    WorkCounter work_;
};

}  // namespace aerolith::ml
