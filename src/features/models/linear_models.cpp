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

/// The training rows in LIBLINEAR's format: dimensions from 1 to `constant`, and -1 after the last.
struct LinearRows {
    LinearRows(const TrainingSet& set, int constant) {
        // The pointers to the rows must stay valid.
        nodes.reserve(set.coordinates.size() + 2 * set.training_rows);
        WorkCounter work;
        for (std::size_t row = 0; row < set.training_rows; ++row) {
            work.add(1 + set.point(row).size());
            starts.push_back(nodes.data() + nodes.size());
            for (const auto& [dimension, value] : set.point(row))
                nodes.push_back({static_cast<int>(dimension) + 1, value});
            nodes.insert(nodes.end(), {{constant, kConstantCoordinate}, {-1, 0}});
        }
    }

    std::vector<::feature_node> nodes;
    std::vector<::feature_node*> starts;
};

}  // namespace

Status train_linear_model(const Training& training, Model& trained) {
    const Liblinear api;
    TRY(api.library.status());
    [[maybe_unused]] static const bool kIsSilent =
        (api.set_print_string_function([](const char*) {}), true);

    const TrainingSet& set = training.set;
    const bool is_regression = trained.type->task == Task::kRegression;
    // LIBLINEAR minimizes |w|^2 / 2 + C loss. Least squares is its support vector regression with p = 0.
    constexpr double kMinPenalty = 1e-8, kSolverBytesPerRow = 64;
    // Separable classes need a penalty. One class against the rest needs larger weights than one against another.
    const double usual = is_regression ? 0 : set.classes == 2 ? 1 : 0.05;
    const double given = training.options.l2_reg;
    const double penalty = std::max(std::isnan(given) ? usual : given, kMinPenalty);
    ::parameter settings{.solver_type = is_regression ? L2R_L2LOSS_SVR : L2R_LR,
                         .C = is_regression ? 0.5 / penalty : 1 / penalty};
    // A call cannot be interrupted, so each only shrinks the gradient by a further factor of 4, in few iterations.
    const std::size_t steps = is_regression ? 16 : 10, outputs = trained.supervised_outputs();

    const int dimensions = static_cast<int>(trained.dimensions()) + 1;
    LinearRows rows(set, dimensions);
    for (std::size_t output = 0; output < outputs; ++output) {
        std::vector<double> targets = set.targets(output);
        // With classes other than -1 and 1, the sign of the weights would depend on the first row.
        if (!is_regression) std::ranges::replace(targets, 0.0, -1.0);
        std::vector<double> weights(trained.dimensions() + 1);
        const ::problem task{static_cast<int>(targets.size()), dimensions, targets.data(),
                             rows.starts.data(), kConstantCoordinate};
        settings.init_sol = weights.data();
        settings.eps = 1;
        for (std::size_t step = 0; step < steps; ++step) {
            TRY(training.report(output * steps + step, outputs * steps));
            settings.eps /= 4;
            ::model* solved = TRY(call_library(kSolverBytesPerRow * task.l,
                                               [&] { return api.train(&task, &settings); }));
            std::copy_n(solved->w, weights.size(), weights.begin());
            api.free_and_destroy_model(&solved);
        }
        for (double& weight : weights) weight *= set.label_moments.scale();
        const double intercept = set.label_moments.mean() + weights.back() * kConstantCoordinate;
        weights.pop_back();
        trained.outputs.push_back({intercept, std::move(weights)});
    }
    return {};
}

}  // namespace aerolith::ml
