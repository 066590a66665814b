// Gradient boosted trees with XGBoost (Chen and Guestrin, 2016). The library only trains: its trees are copied into the
// Model.
#include <xgboost/c_api.h>

#include <algorithm>

#include "common/number_spelling.h"
#include "features/models/shared_library.h"
#include "features/models/training.h"
#include "types/json/jsonb.h"

namespace aerolith::ml {
namespace {

struct Xgboost {
    SharedLibrary library{"libxgboost.so.0", "libxgboost0"};
    AEROLITH_LIBRARY_FUNCTION(XGBGetLastError);
    AEROLITH_LIBRARY_FUNCTION(XGDMatrixCreateFromCSR);
    AEROLITH_LIBRARY_FUNCTION(XGDMatrixSetFloatInfo);
    AEROLITH_LIBRARY_FUNCTION(XGDMatrixFree);
    AEROLITH_LIBRARY_FUNCTION(XGBoosterCreate);
    AEROLITH_LIBRARY_FUNCTION(XGBoosterSetParam);
    AEROLITH_LIBRARY_FUNCTION(XGBoosterUpdateOneIter);
    AEROLITH_LIBRARY_FUNCTION(XGBoosterSaveModelToBuffer);
    AEROLITH_LIBRARY_FUNCTION(XGBoosterFree);

    /// Calls one of the functions with call_library().
    Status call(double bytes, auto* function, auto... arguments) const {
        if (TRY(call_library(bytes, [&] { return function(arguments...); })) == 0) return {};
        const std::string_view message = XGBGetLastError();  // followed by a stack trace
        return error(SqlState::kExternalRoutineException, "XGBoost could not train the model: {}",
                     message.substr(0, message.find('\n')));
    }
};

using XgboostHandle = std::unique_ptr<void, int (*)(void*)>;

/// Describes an array by NumPy's array interface. `type` is its code of the element type.
std::string array_interface(const auto& array, std::string_view type) {
    return fmt::format(R"({{"data":[{},true],"shape":[{}],"typestr":"<{}","version":3}})",
                       reinterpret_cast<std::uintptr_t>(array.data()), array.size(), type);
}

/// Reads the trees of XGBoost's JSON format, whose nodes are arranged like ours, and multiplies the leaves by `scale`.
Result<std::vector<DecisionTree>> read_trees(std::string_view json, double scale) {
    std::string bytes;
    TRY(parse_jsonb(json, bytes));
    JsonbView stored(bytes);
    for (const std::string_view key : {"learner", "gradient_booster", "model", "trees"})
        stored = stored.find(key).value();
    std::vector<DecisionTree> trees(stored.size());
    for (std::size_t i = 0; i < trees.size(); ++i) {
        const auto column = [&](std::string_view key) { return stored.item(i).find(key).value(); };
        const JsonbView left = column("left_children"), value = column("split_conditions"),
                        dimension = column("split_indices"), default_left = column("default_left");
        for (std::size_t at = 0; at < left.size(); ++at) {
            const auto child = number_or_zero<std::uint32_t>(left.item(at).text());  // -1 in a leaf
            const auto number = number_or_zero<float>(value.item(at).text());
            trees[i].push_back({child == 0 ? static_cast<float>(number * scale) : number,
                                number_or_zero<std::uint32_t>(dimension.item(at).text()), child,
                                default_left.item(at).text() == "0"});
        }
    }
    return trees;
}

class BoostingRun {
  public:
    BoostingRun(const Training& training, Model& trained)
        : training_(training), set_(training.set), trained_(trained) {}

    Status run() {
        TRY(api_.library.status());
        const XgboostHandle matrix = TRY(make_matrix());
        while (trained_.outputs.size() < trained_.supervised_outputs())
            TRY(add_output(matrix.get()));
        return {};
    }

  private:
    /// Each class has its own booster. With one for all, a round, which cannot be interrupted, would grow a tree for each.
    Status add_output(void* matrix) {
        const std::size_t position = trained_.outputs.size(),
                          rounds = training_.options.max_iterations;
        const std::vector<double> targets = set_.targets(position);
        const std::vector<float> labels(targets.begin(), targets.end());
        TRY(api_.call(0, api_.XGDMatrixSetFloatInfo, matrix, "label", labels.data(),
                      labels.size()));
        // Boosting starts from the best constant: the mean, or the frequency of the class.
        double start = 0, intercept = set_.label_moments.mean();
        if (!trained_.classes.empty()) {
            const auto members = static_cast<double>(std::ranges::count(targets, 1.0));
            start = std::clamp(members / static_cast<double>(targets.size()), 1e-6, 1 - 1e-6);
            intercept = std::log(start / (1 - start));
        }

        void* made = nullptr;
        TRY(api_.call(0, api_.XGBoosterCreate, &matrix, 1, &made));
        const XgboostHandle booster(made, api_.XGBoosterFree);
        for (const auto& [name, value] : settings(start))
            TRY(api_.call(0, api_.XGBoosterSetParam, made, name, value.c_str()));
        for (std::size_t round = 0; round < rounds; ++round) {
            TRY(training_.report(position * rounds + round,
                                 trained_.supervised_outputs() * rounds));
            TRY(api_.call(round == 0 ? working_bytes() : tree_bytes(), api_.XGBoosterUpdateOneIter,
                          made, static_cast<int>(round), matrix));
        }
        bst_ulong size = 0;
        const char* json = nullptr;
        TRY(api_.call(tree_bytes() * static_cast<double>(rounds), api_.XGBoosterSaveModelToBuffer,
                      made, R"({"format":"json"})", &size, &json));
        trained_.outputs.push_back(
            {.intercept = intercept,
             .trees = TRY(read_trees({json, size}, set_.label_moments.scale()))});
        return {};
    }

    // Estimates of XGBoost's memory, on the high side.
    double entries() const {
        return static_cast<double>(set_.coordinates.size() + set_.training_rows);
    }
    double leaves() const {
        return std::min(std::ldexp(1, training_.options.max_tree_depth),
                        static_cast<double>(set_.training_rows));
    }
    double tree_bytes() const { return 400 * leaves(); }
    /// Counts the binned rows, the gradients, and a histogram for each split of a tree.
    double working_bytes() const {
        constexpr std::size_t kMaxBins = 256;
        std::size_t bins = 0;
        for (const ModelFeature& feature : trained_.features)
            bins += feature.dimensions() *
                    (feature.is_categorical() ? 2 : std::min(kMaxBins, set_.training_rows));
        return 24 * entries() + 32 * static_cast<double>(set_.training_rows) +
               24 * static_cast<double>(bins) * leaves() + tree_bytes();
    }

    Result<XgboostHandle> make_matrix() const {
        const auto starts = std::span(set_.starts).first(set_.training_rows + 1);
        std::vector<std::uint32_t> dimensions(starts.back());
        std::vector<float> values(starts.back());
        for (std::size_t i = 0; i < values.size(); ++i) {
            dimensions[i] = set_.coordinates[i].dimension;
            values[i] = static_cast<float>(set_.coordinates[i].value);
        }
        void* made = nullptr;
        TRY(api_.call(
            12 * entries(), api_.XGDMatrixCreateFromCSR, array_interface(starts, "u8").c_str(),
            array_interface(dimensions, "u4").c_str(), array_interface(values, "f4").c_str(),
            trained_.dimensions(), R"({"missing":NaN,"nthread":1})", &made));
        return XgboostHandle(made, api_.XGDMatrixFree);
    }

    std::vector<std::pair<const char*, std::string>> settings(double start) const {
        const ModelOptions& options = training_.options;
        // XGBoost rejects numbers that single precision cannot hold.
        const auto number = [](double x) { return fmt::format("{:e}", x < 1e-30 ? 0 : x); };
        // The exact method is slower, but splits midway between two values, which matters for few rows.
        constexpr double kMaxExactEntries = 200'000;
        return {{"verbosity", "0"},
                {"nthread", "1"},
                {"tree_method", entries() <= kMaxExactEntries ? "exact" : "hist"},
                {"objective", trained_.classes.empty() ? "reg:squarederror" : "binary:logistic"},
                {"base_score", number(start)},
                {"eta", number(options.learn_rate)},
                {"max_depth", std::to_string(options.max_tree_depth)},
                {"min_child_weight", number(options.min_tree_child_weight)},
                {"lambda", number(std::isnan(options.l2_reg) ? 1 : options.l2_reg)}};
    }

    const Xgboost api_;
    const Training& training_;
    const TrainingSet& set_;
    Model& trained_;
};

}  // namespace

Status train_boosted_trees(const Training& training, Model& trained) {
    return BoostingRun(training, trained).run();
}

}  // namespace aerolith::ml
