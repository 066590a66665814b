#include "features/models/model_options.h"

#include <fmt/ranges.h>

#include <boost/algorithm/string/case_conv.hpp>
#include <charconv>
#include <set>

#include "types/boolean/boolean.h"

namespace aerolith::ml {
namespace {

/// Hands out the written options by name, so that those which the model type does not take remain.
class ModelOptionReader {
  public:
    explicit ModelOptionReader(ast::List<ast::Option> written) : written_(written) {}

    /// Leaves `value` unchanged if the option is absent, as do the other methods. Accepts a list of one name.
    Status text(std::string_view name, std::string& value) {
        using Kind = ast::Option::Type;
        const ast::Option* option = take(name);
        if (!option) return {};
        if (option->type == Kind::kName && option->names.size() != 1)
            return not_supported(fmt::format("more than one value of \"{}\"", name),
                                 option->location);
        value = option->type == Kind::kInteger ? std::to_string(option->integer)
                : option->type == Kind::kName  ? std::string(option->names[0].name)
                                               : std::string(option->text);
        return value.empty() ? Status(invalid(name, "It must not be empty.")) : Status();
    }
    template <class T>
    Status number(std::string_view name, T& value, std::type_identity_t<T> min,
                  std::type_identity_t<T> max) {
        std::string written;
        TRY(text(name, written));
        if (written.empty()) return {};
        const char* end = written.data() + written.size();
        const auto [rest, problem] = std::from_chars(written.c_str(), end, value);
        if (problem == std::errc() && rest == end && value >= min && value <= max) return {};
        return invalid(name,
                       fmt::format("It must be {} from {} to {}.",
                                   std::is_integral_v<T> ? "an integer" : "a number", min, max));
    }
    Status boolean(std::string_view name, bool& value) {
        std::string written = value ? "true" : "false";
        TRY(text(name, written));
        const std::optional<bool> truth = parse_boolean_word(written);
        if (!truth) return invalid(name, "It must be true or false.");
        value = *truth;
        return {};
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
    const ast::Option* take(std::string_view name) {
        taken_.insert(name);
        const auto found = std::ranges::find(written_, name, &ast::Option::name);
        return found == written_.end() ? nullptr : &*found;
    }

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
    using Split = ModelOptions::Split;
    std::string method = "auto_split";
    TRY(reader.text("data_split_method", method));
    boost::to_lower(method);
    if (method == "custom") {
        options.split = Split::kCustom;
        TRY(reader.text("data_split_col", options.split_column));
        if (options.split_column.empty())
            return Error(SqlState::kInvalidParameterValue, "option \"data_split_col\" is required");
    } else if (method == "no_split") {
        options.split = Split::kNone;
    } else if (method == "random") {
        options.split = Split::kRandom;
        TRY(reader.number("data_split_eval_fraction", options.evaluation_fraction, 0, 1));
    } else if (method != "auto_split") {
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
    if (algorithm == Algorithm::kKMeans) {
        TRY(reader.number("num_clusters", options.num_clusters, 2, static_cast<int>(kMaxClasses)));
        return reader.boolean("standardize_features", options.standardize_features);
    }
    // Without a penalty, the weights of separable classes would grow without bound.
    options.l2_reg = algorithm == Algorithm::kBoostedTrees ? 1
                     : task == Task::kRegression           ? 0
                                                           : 0.1;
    TRY(reader.number("l2_reg", options.l2_reg, 0, kMaxPenalty));
    if (algorithm == Algorithm::kLinear) return {};
    TRY(reader.number("l1_reg", options.l1_reg, 0, kMaxPenalty));
    TRY(reader.number("learn_rate", options.learn_rate, kMinRate, 1));
    TRY(reader.number("max_tree_depth", options.max_tree_depth, 1, kMaxDepth));
    TRY(reader.number("min_tree_child_weight", options.min_tree_child_weight, 0, kMaxPenalty));
    TRY(reader.number("min_split_loss", options.min_split_loss, 0, kMaxPenalty));
    TRY(reader.number("subsample", options.subsample, kMinRate, 1));
    return reader.number("colsample_bytree", options.colsample_bytree, kMinRate, 1);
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
