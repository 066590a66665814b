#include "features/models/model_options.h"

#include <fmt/ranges.h>

#include <boost/algorithm/string/case_conv.hpp>
#include <set>

#include "common/number_spelling.h"
#include "ddl/objects/definitions.h"

namespace aerolith::ml {
namespace {

/// Hands out the written options by name, so that those which the model type does not take remain.
class ModelOptionReader {
  public:
    explicit ModelOptionReader(ast::List<ast::Option> written) : written_(written) {}

    /// Leaves `value` unchanged if the option is absent, as does number(). Accepts a list of one name.
    Status text(std::string_view name, std::string& value) {
        taken_.insert(name);
        const auto option = std::ranges::find(written_, name, &ast::Option::name);
        if (option == written_.end()) return {};
        if (option->names.size() > 1)
            return not_supported(fmt::format("more than one value of \"{}\"", name),
                                 option->location);
        value = TRY(option_value(*option));
        return value.empty() ? Status(invalid(name, "It must not be empty.")) : Status();
    }
    template <class T>
    Status number(std::string_view name, T& value, std::type_identity_t<T> min,
                  std::type_identity_t<T> max) {
        std::string written;
        TRY(text(name, written));
        if (written.empty()) return {};
        const std::optional<T> parsed = exact_number<T>(written);
        value = parsed.value_or(value);
        if (parsed && value >= min && value <= max) return {};
        return invalid(name,
                       fmt::format("It must be {} from {} to {}.",
                                   std::is_integral_v<T> ? "an integer" : "a number", min, max));
    }
    /// Fails if an option is repeated or has not been read.
    Status finish(const ModelType& type) const {
        std::set<std::string_view> seen;
        for (const ast::Option& option : written_) {
            if (!seen.insert(option.name).second)
                return error(SqlState::kInvalidParameterValue,
                             "option \"{}\" specified more than once", option.name)
                    .at(option.location);
            if (!taken_.contains(option.name))
                return not_supported(fmt::format("option \"{}\"", option.name), option.location)
                    .hint(fmt::format("With this data_split_method, the model type {} takes: {}.",
                                      type.name, fmt::join(taken_, ", ")));
        }
        return {};
    }
    static Error invalid(std::string_view name, std::string detail) {
        return error(SqlState::kInvalidParameterValue, "invalid value for option \"{}\"", name)
            .detail(std::move(detail));
    }

  private:
    const ast::List<ast::Option> written_;
    std::set<std::string_view> taken_;
};

Result<const ModelType*> read_model_type(ModelOptionReader& reader) {
    std::string name;
    TRY(reader.text("model_type", name));
    if (const ModelType* type = find_model_type(boost::to_lower_copy(name))) return type;
    Error failure =
        name.empty() ? Error(SqlState::kInvalidParameterValue, "option \"model_type\" is required")
                     : not_supported(fmt::format("model type \"{}\"", name));
    return std::move(failure).hint(
        "Use linear_reg, logistic_reg, boosted_tree_regressor, boosted_tree_classifier or kmeans.");
}

Status read_split(ModelOptionReader& reader, ModelOptions& options) {
    std::string method = "auto_split";
    TRY(reader.text("data_split_method", method));
    boost::to_lower(method);
    if (method == "custom") {
        TRY(reader.text("data_split_col", options.split_column));
        if (options.split_column.empty())
            return Error(SqlState::kInvalidParameterValue, "option \"data_split_col\" is required");
    } else if (method == "no_split") {
        options.evaluation_fraction = 0;
    } else if (method == "random" || method == "auto_split") {
        TRY(reader.number("data_split_eval_fraction", options.evaluation_fraction, 0, 1));
    } else {
        return not_supported(fmt::format("data_split_method \"{}\"", method))
            .hint("Use auto_split, random, custom or no_split.");
    }
    return {};
}

Status read_hyperparameters(ModelOptionReader& reader, ModelOptions& options) {
    constexpr double kMinRate = 1e-6, kMaxPenalty = 1e12;
    constexpr int kMaxIterations = 10'000, kMaxDepth = 16;
    const auto [name, algorithm, task] = *options.type;
    if (algorithm != Algorithm::kLinear)
        TRY(reader.number("max_iterations", options.max_iterations, 1, kMaxIterations));
    if (algorithm == Algorithm::kKMeans)
        return reader.number("num_clusters", options.num_clusters, 2, kMaxClasses);
    TRY(reader.number("l2_reg", options.l2_reg, 0, kMaxPenalty));
    if (algorithm == Algorithm::kLinear) return {};
    TRY(reader.number("learn_rate", options.learn_rate, kMinRate, 1));
    TRY(reader.number("max_tree_depth", options.max_tree_depth, 1, kMaxDepth));
    return reader.number("min_tree_child_weight", options.min_tree_child_weight, 0, kMaxPenalty);
}

}  // namespace

Result<ModelOptions> ModelOptions::parse(ast::List<ast::Option> written) {
    ModelOptionReader reader(written);
    ModelOptions options;
    options.type = TRY(read_model_type(reader));
    if (options.type->task == Task::kClustering)
        options.label.clear();
    else
        TRY(reader.text("input_label_cols", options.label));
    TRY(reader.number("seed", options.seed, 0, INT32_MAX));
    TRY(read_split(reader, options));
    TRY(read_hyperparameters(reader, options));
    TRY(reader.finish(*options.type));
    return options;
}

}  // namespace aerolith::ml
