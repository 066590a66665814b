#include "features/models/training_set.h"

#include <algorithm>
#include <bit>

#include "runtime/random.h"
#include "types/array/array.h"

namespace aerolith::ml {
namespace {

Error too_many_dimensions(std::string_view column) {
    return error(SqlState::kProgramLimitExceeded,
                 "column \"{}\" gives the model more than {} dimensions", column, kMaxDimensions)
        .hint(
            "Each distinct text and each element of an array is a dimension. Omit identifiers, and "
            "combine rare values.");
}

void add_to_row_hash(std::uint64_t& hash, std::uint64_t bits) {
    hash = SeededRandom(hash + bits).next();
}

Status check_classes(const Model& model) {
    if (model.classes.size() < 2)
        return error(SqlState::kDataException,
                     "label \"{}\" must have at least two classes in the training rows",
                     model.label);
    if (model.classes.size() <= kMaxClasses) return {};
    return error(SqlState::kProgramLimitExceeded, "label \"{}\" has more than {} classes",
                 model.label, kMaxClasses)
        .hint("To predict a number, use linear_reg or boosted_tree_regressor.");
}

}  // namespace

std::vector<double> TrainingSet::targets(std::size_t output) const {
    const auto positive = static_cast<double>(classes == 2 ? 1 : output);
    std::vector<double> all(labels.data(), labels.data() + training_rows);
    for (double& label : all)
        label = classes > 0 ? label == positive
                            : (label - label_moments.mean()) / label_moments.scale();
    return all;
}

TrainingSetBuilder::TrainingSetBuilder(std::vector<ModelFeature> columns,
                                       const ModelOptions& options)
    : options_(options),
      features_(columns.size() - !options.label.empty() - !options.split_column.empty()) {
    for (ModelFeature& feature : columns) {
        if (feature.type == type_oid::kFloat8 || feature.type == type_oid::kBool)
            feature.mean = {0};
        columns_.push_back({std::move(feature)});
    }
}

Status TrainingSetBuilder::add(const Chunk& rows) {
    const std::size_t earlier = hashes_.size();
    hashes_.resize(earlier + rows.size);
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        const VectorView view = rows.columns[i].view();
        for (std::size_t row = 0; row < rows.size; ++row)
            TRY(add_value(columns_[i], view, row, earlier + row));
    }
    return {};
}

Status TrainingSetBuilder::add_value(Column& column, const VectorView& view, std::size_t row,
                                     std::size_t earlier) {
    ModelFeature& feature = column.feature;
    if (feature.is_categorical() && !view.is_null(row)) {
        const auto text = view.get<std::string_view>(row);
        auto found = column.codes.find(text);
        if (found == column.codes.end())
            found = column.codes.emplace(text, column.codes.size()).first;
        if (column.codes.size() > kMaxDimensions) return too_many_dimensions(feature.name);
        column.values.push_back(static_cast<double>(found->second));
        add_to_row_hash(hashes_[earlier], std::hash<std::string_view>()(text));
        work_.add(1 + text.size());
        return {};
    }
    // The first array determines the size of all.
    if (feature.values() == 0 && !view.is_null(row)) {
        const std::size_t size = ArrayView(view.get<std::string_view>(row)).size();
        if (size > kMaxDimensions) return too_many_dimensions(feature.name);
        if (size == 0)
            return error(SqlState::kArraySubscriptError,
                         "arrays in column \"{}\" of a model must not be empty", feature.name);
        feature.mean.resize(size);
    }
    const std::size_t size = feature.values();
    column.values.resize((earlier + 1) * size, kMissing);
    work_.add(1 + size);
    const std::span<double> values = std::span(column.values).last(size);
    TRY(feature.read(view, row, values.data()));
    // The size of a NULL array is not yet known, so any NULL counts as one value.
    if (view.is_null(row))
        add_to_row_hash(hashes_[earlier], 1);
    else
        for (const double x : values)
            add_to_row_hash(hashes_[earlier], std::bit_cast<std::uint64_t>(x));
    return {};
}

/// The order of a scan depends on the shards, so the rows are first sorted by a hash of their values. Equal rows are then
/// adjacent, and the shuffle spreads them over both sides of the split.
std::vector<std::size_t> TrainingSetBuilder::shuffled_rows() {
    std::vector<std::size_t> order;
    for (std::size_t row = 0; row < hashes_.size(); ++row, work_.add())
        if (options_.label.empty() || !std::isnan(columns_[features_].values[row]))
            order.push_back(row);
    std::ranges::sort(order, work_.counting(std::less()),
                      [&](std::size_t row) { return hashes_[row]; });
    SeededRandom random(options_.seed);
    for (std::size_t i = 0; i < order.size(); ++i, work_.add())
        std::swap(order[i], order[random.below(i + 1)]);
    return order;
}

std::size_t TrainingSetBuilder::split(std::vector<std::size_t>& order) const {
    if (!options_.split_column.empty()) {
        const auto trains = [&](std::size_t row) { return columns_.back().values[row] == 0; };
        return order.size() - std::ranges::partition(order, trains).size();
    }
    const double held_out = options_.evaluation_fraction * static_cast<double>(order.size());
    return order.size() - static_cast<std::size_t>(std::round(held_out));
}

void TrainingSetBuilder::keep_categories(Column& column, std::span<const std::size_t> training) {
    std::vector<double> kept(column.codes.size(), kMissing);
    for (const std::size_t row : training) {
        if (const double code = column.values[row]; !std::isnan(code))
            kept[static_cast<std::size_t>(code)] = 0;
        work_.add();
    }
    for (const auto& [text, code] : column.codes) {
        if (std::isnan(kept[code])) continue;
        kept[code] = static_cast<double>(column.feature.categories.size());
        column.feature.categories.push_back(text);
    }
    for (double& value : column.values) {
        if (!std::isnan(value)) value = kept[static_cast<std::size_t>(value)];
        work_.add();
    }
}

void TrainingSetBuilder::choose_scales(Column& column, std::span<const std::size_t> training) {
    ModelFeature& feature = column.feature;
    const std::size_t size = feature.values();
    feature.scale.assign(size, 1);
    // Trees depend only on the order, which an outlier's mean could erase in single precision.
    if (options_.type->algorithm == Algorithm::kBoostedTrees) return;
    std::vector<Moments> moments(size);
    for (const std::size_t row : training) {
        for (std::size_t i = 0; i < size; ++i) moments[i].add(column.values[row * size + i]);
        work_.add(size);
    }
    for (std::size_t i = 0; i < size; ++i) {
        feature.mean[i] = moments[i].mean();
        feature.scale[i] = moments[i].scale();
    }
}

Result<TrainingSet> TrainingSetBuilder::finish(Model& model) && {
    std::vector<std::size_t> order = shuffled_rows();
    TrainingSet set{.training_rows = split(order), .all_rows = order.size()};
    if (set.training_rows == 0)
        return Error(SqlState::kDataException, "the query of the model returns no training rows")
            .detail("Rows whose label is NULL, and held-out rows, do not count.");
    // LIBLINEAR counts the rows in an int.
    if (set.training_rows > INT32_MAX)
        return error(SqlState::kProgramLimitExceeded, "a model can have at most {} training rows",
                     INT32_MAX);
    model.training_rows = static_cast<std::int64_t>(set.training_rows);
    model.evaluation_rows = static_cast<std::int64_t>(set.all_rows - set.training_rows);
    const std::span<const std::size_t> training(order.data(), set.training_rows);

    for (Column& column : std::span(columns_).first(features_)) {
        column.feature.is_categorical() ? keep_categories(column, training)
                                        : choose_scales(column, training);
        if (column.feature.values() == 0)
            return error(SqlState::kDataException, "column \"{}\" of the model is NULL in all rows",
                         column.feature.name);
        model.features.push_back(column.feature);
        if (model.dimensions() > kMaxDimensions) return too_many_dimensions(column.feature.name);
    }
    if (!options_.label.empty()) {
        Column& label = columns_[features_];
        if (label.feature.is_categorical()) {
            keep_categories(label, training);
            model.classes = std::move(label.feature.categories);
            set.classes = model.classes.size();
            TRY(check_classes(model));
        }
        set.labels.reserve(order.size());
        for (const std::size_t row : order) {
            if (set.classes == 0 && set.labels.size() < set.training_rows)
                set.label_moments.add(label.values[row]);
            set.labels.push_back(label.values[row]);
            work_.add();
        }
    }

    std::size_t values = 0;
    for (const Column& column : columns_) values += column.values.size();
    set.coordinates.reserve(values);
    for (const std::size_t row : order) {
        std::uint32_t dimension = 0;
        for (const auto& [feature, read, codes] : std::span(columns_).first(features_)) {
            feature.encode(read.data() + row * feature.values(), dimension, set.coordinates);
            work_.add(feature.values());
        }
        set.starts.push_back(set.coordinates.size());
    }
    if (set.starts[set.training_rows] == 0)
        return Error(SqlState::kDataException, "all features are NULL in all training rows");
    columns_.clear();
    return set;
}

}  // namespace aerolith::ml
