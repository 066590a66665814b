// Gradient boosted trees with XGBoost (Chen and Guestrin, 2016). The library only trains: its trees are copied into the
// Model.
#include <xgboost/c_api.h>

#include "features/models/json_reader.h"
#include "features/models/shared_library.h"
#include "features/models/training.h"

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

class BoostingRun {
  public:
    BoostingRun(const Training& training, Model& trained)
        : training_(training), set_(training.set), trained_(trained) {
        // XGBoost computes in single precision, and ignores gains below 1e-6.
        if (trained.type->task != Task::kRegression) return;
        mean_ = set_.label_moments.mean();
        scale_ = set_.label_moments.scale();
    }

    Status run() {
        TRY(api_.library.status());
        const XgboostHandle matrix = TRY(make_matrix());
        void* const rows = matrix.get();
        void* made = nullptr;
        TRY(api_.call(0, api_.XGBoosterCreate, &rows, 1, &made));
        const XgboostHandle booster(made, api_.XGBoosterFree);
        for (const auto& [name, value] : settings())
            TRY(api_.call(0, api_.XGBoosterSetParam, made, name, value.c_str()));
        const int rounds = training_.options.max_iterations;
        for (int round = 0; round < rounds; ++round) {
            TRY(training_.report(static_cast<std::size_t>(round),
                                 static_cast<std::size_t>(rounds)));
            TRY(api_.call(round == 0 ? working_bytes() : 0, api_.XGBoosterUpdateOneIter, made,
                          round, rows));
        }
        bst_ulong size = 0;
        const char* json = nullptr;
        TRY(api_.call(tree_bytes(), api_.XGBoosterSaveModelToBuffer, made, R"({"format":"json"})",
                      &size, &json));
        return copy_trees({json, size});
    }

  private:
    // Estimates of XGBoost's memory, on the high side.
    double entries() const { return static_cast<double>(set_.training_rows * (set_.stride + 1)); }
    double leaves() const {
        return std::min(std::ldexp(1, training_.options.max_tree_depth),
                        static_cast<double>(set_.training_rows));
    }
    double tree_bytes() const {
        constexpr double kBytesPerLeaf = 400;
        return kBytesPerLeaf * leaves() * training_.options.max_iterations *
               static_cast<double>(trained_.supervised_outputs());
    }
    /// Counts the binned rows, the gradients of each output, and a histogram for each split of a tree.
    double working_bytes() const {
        constexpr std::size_t kMaxBins = 256;
        std::size_t bins = 0;
        for (const ModelFeature& feature : trained_.features)
            bins += feature.dimensions() *
                    (feature.is_categorical() ? 2 : std::min(kMaxBins, set_.training_rows));
        return 24 * entries() +
               32 * static_cast<double>(set_.training_rows * trained_.supervised_outputs()) +
               24 * static_cast<double>(bins) * leaves() + tree_bytes();
    }

    Result<XgboostHandle> make_matrix() const {
        std::vector<std::uint64_t> starts{0};
        std::vector<std::uint32_t> dimensions;
        std::vector<float> values, labels;
        dimensions.reserve(set_.training_rows * set_.stride);
        values.reserve(set_.training_rows * set_.stride);
        std::vector<Coordinate> point;
        WorkCounter work;
        for (std::size_t row = 0; row < set_.training_rows; ++row, work.add(set_.stride)) {
            point.clear();
            trained_.encode(set_.row(row), point);
            for (const auto& [dimension, value] : point) {
                dimensions.push_back(dimension);
                values.push_back(static_cast<float>(value));
            }
            starts.push_back(values.size());
            labels.push_back(static_cast<float>((set_.labels[row] - mean_) / scale_));
        }
        if (values.empty())
            return Error(SqlState::kDataException, "all features are NULL in all training rows");
        void* made = nullptr;
        TRY(api_.call(
            12 * entries(), api_.XGDMatrixCreateFromCSR, array_interface(starts, "u8").c_str(),
            array_interface(dimensions, "u4").c_str(), array_interface(values, "f4").c_str(),
            trained_.dimensions(), R"({"missing":NaN,"nthread":1})", &made));
        XgboostHandle matrix(made, api_.XGDMatrixFree);
        TRY(api_.call(0, api_.XGDMatrixSetFloatInfo, made, "label", labels.data(), labels.size()));
        return matrix;
    }

    std::vector<std::pair<const char*, std::string>> settings() const {
        const ModelOptions& options = training_.options;
        const std::size_t classes = trained_.classes.size();
        // XGBoost rejects numbers that single precision cannot hold.
        const auto number = [](double value) {
            return fmt::format("{:e}", value < 1e-30 ? 0 : std::min(value, 1e30));
        };
        return {{"verbosity", "0"},
                {"nthread", "1"},
                {"tree_method", "hist"},
                {"objective", classes == 0   ? "reg:squarederror"
                              : classes == 2 ? "binary:logistic"
                                             : "multi:softprob"},
                {"num_class", std::to_string(classes > 2 ? classes : 0)},
                {"base_score", classes == 2 ? "0.5" : "0"},  // both mean an output of 0
                {"seed", std::to_string(options.seed)},
                {"eta", number(options.learn_rate)},
                {"max_depth", std::to_string(options.max_tree_depth)},
                {"min_child_weight", number(options.min_tree_child_weight)},
                {"gamma", number(options.min_split_loss / scale_ / scale_)},
                {"alpha", number(options.l1_reg / scale_)},
                {"lambda", number(options.l2_reg)},
                {"subsample", number(options.subsample)},
                {"colsample_bytree", number(options.colsample_bytree)}};
    }

    Status copy_trees(std::string_view json) {
        JsonTape tape;
        TRY(read_json_tape(json, JsonNumbers::kAsWritten, tape));
        bool failed = false;
        trained_.intercepts.assign(trained_.supervised_outputs(), mean_);
        trained_.trees =
            JsonReader(tape, failed)["learner"]["gradient_booster"]["model"]["trees"].map(
                [&](JsonReader tree) { return copy_tree(tree); });
        if (!failed) return {};
        return Error(SqlState::kExternalRoutineException,
                     "XGBoost returned its trees in an unknown format");
    }

    /// Numbers the nodes level by level, which also omits the pruned ones.
    std::vector<TreeNode> copy_tree(JsonReader stored) const {
        const std::vector<int> left = stored["left_children"].numbers<int>(),
                               right = stored["right_children"].numbers<int>(),
                               dimension = stored["split_indices"].numbers<int>(),
                               default_left = stored["default_left"].numbers<int>();
        const std::vector<float> value = stored["split_conditions"].numbers<float>();
        const std::size_t size = std::min(
            {left.size(), right.size(), dimension.size(), default_left.size(), value.size()});
        std::vector<TreeNode> tree;
        for (std::vector<int> order{0}; tree.size() < order.size();) {
            const auto at = static_cast<std::size_t>(order[tree.size()]);
            if (!stored.require(at < size && order.size() <= size)) break;
            if (left[at] < 0) {
                tree.push_back({static_cast<float>(value[at] * scale_)});
                continue;
            }
            tree.push_back({value[at], static_cast<std::uint32_t>(dimension[at]),
                            static_cast<std::uint32_t>(order.size()), default_left[at] == 0});
            order.insert(order.end(), {left[at], right[at]});
        }
        return tree;
    }

    const Xgboost api_;
    const Training& training_;
    const TrainingSet& set_;
    Model& trained_;
    double mean_ = 0, scale_ = 1;  // of the label
};

}  // namespace

Status train_boosted_trees(const Training& training, Model& trained) {
    return BoostingRun(training, trained).run();
}

}  // namespace aerolith::ml
