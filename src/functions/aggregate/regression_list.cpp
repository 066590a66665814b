#include <cmath>

#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/transition_state.h"
#include "functions/arithmetic/float_arithmetic.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

/// Aggregates over pairs (y, x): covariance, correlation and least-squares regression.
namespace aerolith {
namespace {

/// Count, sums, and sums of squared and multiplied deviations, updated by the Youngs-Cramer algorithm.
struct PairMoments {
    double count = 0, sum_x = 0, sum_y = 0, squares_x = 0, squares_y = 0, products = 0;
    void fields(auto& archive) { archive(count, sum_x, sum_y, squares_x, squares_y, products); }

    Status add(const VectorView* arguments, std::size_t row, Arena&) {
        return add_pair(arguments[1].get<double>(row), arguments[0].get<double>(row));
    }
    Status merge(const PairMoments& other, Arena&) { return add_moments(other); }
    Status add_moments(const PairMoments& other) {
        if (other.count == 0) return {};
        if (count == 0) {
            *this = other;
            return {};
        }
        double x = sum_x / count - other.sum_x / other.count;
        double y = sum_y / count - other.sum_y / other.count;
        double weight = count * other.count / (count + other.count);
        squares_x += other.squares_x + weight * x * x;
        squares_y += other.squares_y + weight * y * y;
        products += other.products + weight * x * y;
        count += other.count;
        sum_x += other.sum_x;
        sum_y += other.sum_y;
        return {};
    }

    Status add_pair(double x, double y) {
        double old_count = count, old_x = sum_x, old_y = sum_y;
        count += 1;
        sum_x += x;
        sum_y += y;
        if (old_count == 0) {
            if (!std::isfinite(x)) squares_x = products = std::nan("");
            if (!std::isfinite(y)) squares_y = products = std::nan("");
            return {};
        }
        double to_x = x * count - sum_x, to_y = y * count - sum_y;
        double scale = 1 / (count * old_count);
        squares_x += to_x * to_x * scale;
        squares_y += to_y * to_y * scale;
        products += to_x * to_y * scale;
        bool finite_x = !std::isinf(old_x) && !std::isinf(x);
        bool finite_y = !std::isinf(old_y) && !std::isinf(y);
        if (((std::isinf(sum_x) || std::isinf(squares_x)) && finite_x) ||
            ((std::isinf(sum_y) || std::isinf(squares_y)) && finite_y) ||
            (std::isinf(products) && finite_x && finite_y))
            return float_overflow();
        for (double* moment : {&squares_x, &squares_y, &products}) {
            if (std::isinf(*moment)) *moment = std::nan("");
        }
        return {};
    }
};

struct PairCount : PairMoments {
    void finish(Vector& out, std::size_t row) const {
        out.data<std::int64_t>()[row] = static_cast<std::int64_t>(count);
    }
};

/// Computes the result with `fn`. The result is NULL if there are fewer than `least` pairs or `fn` returns nullopt.
template <auto fn, int least = 1>
struct PairResult : PairMoments {
    void finish(Vector& out, std::size_t row) const {
        std::optional<double> result;
        if (count >= least) result = fn(*this);
        if (result)
            out.data<double>()[row] = *result;
        else
            out.set_null(row);
    }
};

using Maybe = std::optional<double>;

Maybe squares_of_x(const PairMoments& pairs) {
    return pairs.squares_x;
}
Maybe squares_of_y(const PairMoments& pairs) {
    return pairs.squares_y;
}
Maybe sum_of_products(const PairMoments& pairs) {
    return pairs.products;
}
Maybe average_x(const PairMoments& pairs) {
    return pairs.sum_x / pairs.count;
}
Maybe average_y(const PairMoments& pairs) {
    return pairs.sum_y / pairs.count;
}
Maybe covariance_population(const PairMoments& pairs) {
    return pairs.products / pairs.count;
}
Maybe covariance_sample(const PairMoments& pairs) {
    return pairs.products / (pairs.count - 1);
}
Maybe correlation(const PairMoments& pairs) {
    if (pairs.squares_x == 0 || pairs.squares_y == 0) return std::nullopt;
    return pairs.products / std::sqrt(pairs.squares_x * pairs.squares_y);
}
Maybe determination(const PairMoments& pairs) {
    if (pairs.squares_x == 0) return std::nullopt;
    if (pairs.squares_y == 0) return 1.0;
    return pairs.products * pairs.products / (pairs.squares_x * pairs.squares_y);
}
Maybe slope(const PairMoments& pairs) {
    if (pairs.squares_x == 0) return std::nullopt;
    return pairs.products / pairs.squares_x;
}
Maybe intercept(const PairMoments& pairs) {
    if (pairs.squares_x == 0) return std::nullopt;
    return (pairs.sum_y - pairs.sum_x * pairs.products / pairs.squares_x) / pairs.count;
}

/// The state of PostgreSQL's support functions, which user-defined aggregates call.
using PairArray = std::array<double, 6>;

Result<PairMoments> load_pair_moments(std::string_view bytes) {
    const auto [count, sum_x, squares_x, sum_y, squares_y, products] =
        TRY(load_transition_state<PairArray>(bytes));
    return PairMoments{count, sum_x, sum_y, squares_x, squares_y, products};
}

PairArray pair_array(const PairMoments& pairs) {
    return {pairs.count, pairs.sum_x,     pairs.squares_x,
            pairs.sum_y, pairs.squares_y, pairs.products};
}

Status accumulate_pair(std::string_view bytes, double y, double x, std::string& out) {
    PairMoments pairs = TRY(load_pair_moments(bytes));
    TRY(pairs.add_pair(x, y));
    return store_transition_state(pair_array(pairs), out);
}

Status combine_pairs(std::string_view left, std::string_view right, std::string& out) {
    const PairMoments a = TRY(load_pair_moments(left)), b = TRY(load_pair_moments(right));
    PairMoments pairs = a;
    TRY(pairs.add_moments(b));
    const PairArray both = pair_array(pairs);
    for (std::size_t at = 1; at < both.size(); ++at)
        if (std::isinf(both[at]) && !std::isinf(pair_array(a)[at]) &&
            !std::isinf(pair_array(b)[at]))
            return float_overflow();
    return store_transition_state(both, out);
}

template <auto fn, int min_count = 1>
Result<Maybe> finish_pairs(std::string_view bytes) {
    const PairMoments pairs = TRY(load_pair_moments(bytes));
    return pairs.count < min_count ? Maybe() : fn(pairs);
}

constexpr FunctionSpec kRegressionSupport[] = {
    internal(2806, "float8_regr_accum(double precision[], float8, float8) -> double precision[]",
             vectorise<accumulate_pair>),
    internal(3342,
             "float8_regr_combine(double precision[], double precision[]) -> double precision[]",
             vectorise<combine_pairs>),
    internal(2807, "float8_regr_sxx(double precision[]) -> float8",
             vectorise<finish_pairs<squares_of_x>>),
    internal(2808, "float8_regr_syy(double precision[]) -> float8",
             vectorise<finish_pairs<squares_of_y>>),
    internal(2809, "float8_regr_sxy(double precision[]) -> float8",
             vectorise<finish_pairs<sum_of_products>>),
    internal(2810, "float8_regr_avgx(double precision[]) -> float8",
             vectorise<finish_pairs<average_x>>),
    internal(2811, "float8_regr_avgy(double precision[]) -> float8",
             vectorise<finish_pairs<average_y>>),
    internal(2812, "float8_regr_r2(double precision[]) -> float8",
             vectorise<finish_pairs<determination>>),
    internal(2813, "float8_regr_slope(double precision[]) -> float8",
             vectorise<finish_pairs<slope>>),
    internal(2814, "float8_regr_intercept(double precision[]) -> float8",
             vectorise<finish_pairs<intercept>>),
    internal(2815, "float8_covar_pop(double precision[]) -> float8",
             vectorise<finish_pairs<covariance_population>>),
    internal(2816, "float8_covar_samp(double precision[]) -> float8",
             vectorise<finish_pairs<covariance_sample, 2>>),
    internal(2817, "float8_corr(double precision[]) -> float8",
             vectorise<finish_pairs<correlation>>),
};

constexpr AggregateSpec kRegression[] = {
    aggregate(2818, "regr_count(double precision, double precision) -> bigint",
              kAggregateCode<PairCount>, "Number of rows in which both inputs are non-null."),
    aggregate(2819, "regr_sxx(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<squares_of_x>>,
              "Sum of squared deviations of the independent variable (the second argument)."),
    aggregate(2820, "regr_syy(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<squares_of_y>>,
              "Sum of squared deviations of the dependent variable (the first argument)."),
    aggregate(2821, "regr_sxy(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<sum_of_products>>,
              "Sum of the products of the deviations of both variables from their averages."),
    aggregate(2822, "regr_avgx(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<average_x>>,
              "Average of the independent variable (the second argument)."),
    aggregate(2823, "regr_avgy(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<average_y>>,
              "Average of the dependent variable (the first argument)."),
    aggregate(2824, "regr_r2(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<determination>>, "Square of the correlation coefficient."),
    aggregate(2825, "regr_slope(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<slope>>,
              "Slope of the least-squares line through the (y, x) pairs."),
    aggregate(2826, "regr_intercept(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<intercept>>,
              "Y-intercept of the least-squares line through the (y, x) pairs."),
    aggregate(2827, "covar_pop(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<covariance_population>>, "Population covariance."),
    aggregate(2828, "covar_samp(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<covariance_sample, 2>>, "Sample covariance."),
    aggregate(2829, "corr(double precision, double precision) -> double precision",
              kAggregateCode<PairResult<correlation>>, "Correlation coefficient.",
              {"SELECT corr(x, x * 2) FROM generate_series(1, 3) x", "1"}),
};

}  // namespace

std::span<const AggregateSpec> regression_aggregates() {
    return kRegression;
}

std::span<const FunctionSpec> regression_support_functions() {
    return kRegressionSupport;
}

}  // namespace aerolith
