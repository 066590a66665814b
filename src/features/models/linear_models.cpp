// Linear and logistic regression with LIBLINEAR's trust region Newton method (Lin, Weng and Keerthi, 2008), which uses no
// random numbers, unlike its other solvers.
#include <linear.h>

#include "features/models/shared_library.h"
#include "features/models/training.h"

namespace aerolith::ml {
namespace {

struct Liblinear {
    SharedLibrary library{"liblinear.so.4", "liblinear4"};
    AEROLITH_LIBRARY_FUNCTION(train);
    AEROLITH_LIBRARY_FUNCTION(free_and_destroy_model);
    AEROLITH_LIBRARY_FUNCTION(set_print_string_function);
};

/// The intercept is the weight of a constant dimension, which LIBLINEAR penalizes like the others. A large constant
/// needs only a small weight.
constexpr double kConstantCoordinate = 100;

/// The training rows in LIBLINEAR's format: dimensions from 1 on, and -1 after the last.
class LinearProblem {
  public:
    LinearProblem(const TrainingSet& set, const Model& trained)
        : targets(set.training_rows), dimensions_(static_cast<int>(trained.dimensions()) + 1) {
        nodes_.reserve(set.training_rows * (set.stride + 2));  // so that the pointers stay valid
        rows_.reserve(set.training_rows);
        std::vector<Coordinate> point;
        WorkCounter work;
        for (std::size_t row = 0; row < set.training_rows; ++row, work.add(set.stride)) {
            rows_.push_back(nodes_.data() + nodes_.size());
            point.clear();
            trained.encode(set.row(row), point);
            for (const auto& [dimension, value] : point)
                nodes_.push_back({static_cast<int>(dimension) + 1, value});
            nodes_.push_back({dimensions_, kConstantCoordinate});
            nodes_.push_back({-1, 0});
        }
    }

    /// Improves `weights`, whose last element belongs to the constant, until `settings.eps` is met.
    Status solve(const Liblinear& api, ::parameter settings, std::vector<double>& weights) {
        constexpr double kSolverBytesPerRow = 64;
        const ::problem rows{static_cast<int>(rows_.size()), dimensions_, targets.data(),
                             rows_.data(), kConstantCoordinate};
        settings.init_sol = weights.data();
        ::model* solved = TRY(
            call_library(kSolverBytesPerRow * rows.l, [&] { return api.train(&rows, &settings); }));
        std::copy_n(solved->w, weights.size(), weights.begin());
        api.free_and_destroy_model(&solved);
        return {};
    }

    std::vector<double> targets;

  private:
    const int dimensions_;
    std::vector<::feature_node> nodes_;
    std::vector<::feature_node*> rows_;
};

}  // namespace

Status train_linear_model(const Training& training, Model& trained) {
    const Liblinear api;
    TRY(api.library.status());
    [[maybe_unused]] static const bool kIsSilent =
        (api.set_print_string_function([](const char*) {}), true);

    const TrainingSet& set = training.set;
    const bool is_regression = trained.type->task == Task::kRegression;
    const double mean = is_regression ? set.label_moments.mean() : 0;
    const double scale = is_regression ? set.label_moments.scale() : 1;
    // LIBLINEAR minimizes |w|^2 / 2 + C loss. Least squares is its support vector regression with p = 0.
    constexpr double kMinPenalty = 1e-8;
    const double penalty = std::max(training.options.l2_reg, kMinPenalty);
    ::parameter settings{.solver_type = is_regression ? L2R_L2LOSS_SVR : L2R_LR,
                         .C = is_regression ? 0.5 / penalty : 1 / penalty};
    // A call cannot be interrupted, so each only shrinks the gradient by a further factor of 4, in few iterations.
    const std::size_t steps = is_regression ? 16 : 10, outputs = trained.supervised_outputs();

    LinearProblem rows(set, trained);
    for (std::size_t output = 0; output < outputs; ++output) {
        const auto positive = static_cast<double>(outputs == 1 ? 1 : output);
        for (std::size_t row = 0; row < set.training_rows; ++row)
            rows.targets[row] = is_regression                 ? (set.labels[row] - mean) / scale
                                : set.labels[row] == positive ? 1
                                                              : -1;
        std::vector<double> weights(trained.dimensions() + 1);
        settings.eps = 1;
        for (std::size_t step = 0; step < steps; ++step) {
            TRY(training.report(output * steps + step, outputs * steps));
            settings.eps /= 4;
            TRY(rows.solve(api, settings, weights));
        }
        for (double& weight : weights) weight *= scale;
        trained.intercepts.push_back(mean + weights.back() * kConstantCoordinate);
        weights.pop_back();
        trained.weights.push_back(std::move(weights));
    }
    return {};
}

}  // namespace aerolith::ml
