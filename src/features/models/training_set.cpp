#include "features/models/training_set.h"

#include <algorithm>
#include <bit>
#include <random>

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

/// The finalizer of SplitMix64 (Steele, Lea and Flood, 2014).
std::uint64_t scramble_bits(std::uint64_t bits) {
    bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
    return bits ^ (bits >> 31);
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
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        const VectorView view = rows.columns[i].view();
        for (std::size_t row = 0; row < rows.size; ++row)
            TRY(add_value(columns_[i], view, row, rows_ + row));
    }
    rows_ += rows.size;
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
    return feature.read(view, row, column.values.data() + earlier * size);
}

void TrainingSetBuilder::sort_categories(Column& column) {
    std::vector<double> ranks(column.codes.size());
    for (const auto& [text, code] : column.codes) {
        ranks[code] = static_cast<double>(column.feature.categories.size());
        column.feature.categories.push_back(text);
    }
    column.codes.clear();
    for (double& value : column.values) {
        if (!std::isnan(value)) value = ranks[static_cast<std::size_t>(value)];
        work_.add();
    }
}

/// The order of a scan depends on the shards, so the rows are first sorted by a hash of their values. Equal rows are then
/// adjacent, and the shuffle spreads them over both sides of the split.
std::vector<std::size_t> TrainingSetBuilder::shuffled_rows() {
    std::vector<std::pair<std::uint64_t, std::size_t>> keyed;
    keyed.reserve(rows_);
    for (std::size_t row = 0; row < rows_; ++row) {
        if (!options_.label.empty() && std::isnan(columns_[features_].values[row])) continue;
        std::uint64_t hash = 1;
        for (const Column& column : columns_) {
            const std::size_t size = column.feature.values();
            for (const double value : std::span(column.values).subspan(row * size, size))
                hash = scramble_bits(hash + std::bit_cast<std::uint64_t>(value) + 1);
            work_.add(1 + size);
        }
        keyed.emplace_back(hash, row);
    }
    std::ranges::sort(keyed, work_.counting(std::less()));
    std::mt19937_64 random(static_cast<std::uint64_t>(options_.seed));
    std::vector<std::size_t> order(keyed.size());
    for (std::size_t i = 0; i < order.size(); ++i, work_.add()) {
        order[i] = keyed[i].second;
        std::swap(order[i], order[random() % (i + 1)]);
    }
    return order;
}

std::size_t TrainingSetBuilder::split(std::vector<std::size_t>& order) const {
    using Split = ModelOptions::Split;
    constexpr std::size_t kMaxAutomaticRows = 10'000;
    if (options_.split == Split::kNone) return order.size();
    if (options_.split == Split::kCustom) {
        const auto trains = [&](std::size_t row) { return columns_.back().values[row] == 0; };
        return order.size() - std::ranges::partition(order, trains).size();
    }
    const auto held_out = static_cast<std::size_t>(
        std::round(options_.evaluation_fraction * static_cast<double>(order.size())));
    return order.size() -
           (options_.split == Split::kAuto ? std::min(held_out, kMaxAutomaticRows) : held_out);
}

void TrainingSetBuilder::keep_categories(Column& column, std::span<const std::size_t> training) {
    std::vector<std::string> all = std::exchange(column.feature.categories, {});
    std::vector<double> kept(all.size(), kMissing);
    for (const std::size_t row : training) {
        if (const double rank = column.values[row]; !std::isnan(rank))
            kept[static_cast<std::size_t>(rank)] = 0;
        work_.add();
    }
    for (std::size_t rank = 0; rank < all.size(); ++rank) {
        if (std::isnan(kept[rank])) continue;
        kept[rank] = static_cast<double>(column.feature.categories.size());
        column.feature.categories.push_back(std::move(all[rank]));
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
        if (options_.standardize_features) feature.scale[i] = moments[i].scale();
    }
}

Result<TrainingSet> TrainingSetBuilder::finish(Model& model) && {
    for (Column& column : columns_)
        if (column.feature.is_categorical()) sort_categories(column);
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
    if (model.dimensions() == 0)
        return Error(SqlState::kDataException, "all features are NULL in all training rows");
    if (!options_.label.empty()) {
        Column& label = columns_[features_];
        if (label.feature.is_categorical()) {
            keep_categories(label, training);
            model.classes = std::move(label.feature.categories);
            TRY(check_classes(model));
        }
        set.labels.reserve(order.size());
        for (const std::size_t row : order) {
            if (set.labels.size() < set.training_rows) set.label_moments.add(label.values[row]);
            set.labels.push_back(label.values[row]);
            work_.add();
        }
    }

    set.stride = model.values();
    set.inputs.reserve(set.stride * order.size());
    for (const std::size_t row : order) {
        for (const Column& column : std::span(columns_).first(features_)) {
            const std::size_t size = column.feature.values();
            const double* first = column.values.data() + row * size;
            set.inputs.insert(set.inputs.end(), first, first + size);
        }
        work_.add(set.stride);
    }
    columns_.clear();
    return set;
}

}  // namespace aerolith::ml
