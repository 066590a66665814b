#include "features/models/model_language.h"

#include "catalog/routine.h"
#include "features/models/model_format.h"

namespace aerolith::ml {
namespace {

class ModelBody final : public RoutineBody {
  public:
    ModelBody(Model parsed, std::vector<Value> choices, const FunctionDescriptor& function)
        : trained(std::move(parsed)),
          choices_(std::move(choices)),
          class_argument_{"class", type_oid::kText, trained.classes},
          result_(function.result),
          is_strict_(function.strict) {}

    Status evaluate(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) const override {
        const std::vector<ModelFeature>& features = trained.features;
        const bool is_probability = arguments.size() > features.size();
        if (!fits(arguments, out))
            return Error(SqlState::kDatatypeMismatch, "a model was called with the wrong types");
        std::vector<VectorView> columns;
        for (const Vector& argument : arguments) columns.push_back(argument.view());
        std::vector<double> values(1 + trained.dimensions());
        std::vector<Coordinate> point;
        Scorer scorer(trained);
        for (std::size_t row = 0; row < count; ++row) {
            const auto is_null = [&](const VectorView& column) { return column.is_null(row); };
            if (is_strict_ ? std::ranges::any_of(columns, is_null)
                           : is_probability && is_null(columns.back())) {
                out.set_null(row);
                continue;
            }
            point.clear();
            for (std::uint32_t i = 0, dimension = 0; i < features.size(); ++i) {
                TRY(features[i].read(columns[i], row, values.data()));
                features[i].encode(values.data(), dimension, point);
            }
            if (is_probability) {
                const std::size_t wanted = TRY(class_at(columns.back(), row));
                out.data<double>()[row] = scorer.probabilities(point)[wanted];
            } else if (choices_.empty()) {
                out.data<double>()[row] = scorer.scores(point)[0];
            } else {
                out.set_value(row, choices_[scorer.best(point)]);
            }
        }
        return {};
    }

    const Model trained;

  private:
    bool fits(std::span<const Vector> arguments, const Vector& out) const {
        const std::size_t features = trained.features.size();
        const bool has_class = arguments.size() == features + 1 && !trained.classes.empty();
        if (arguments.size() != features && !has_class) return false;
        for (std::size_t i = 0; i < arguments.size(); ++i)
            if (arguments[i].physical() !=
                physical_of_type(i < features ? trained.features[i].type : type_oid::kText))
                return false;
        return out.physical() == physical_of_type(has_class ? type_oid::kFloat8 : result_);
    }

    Result<std::size_t> class_at(const VectorView& column, std::size_t row) const {
        double position = kMissing;
        TRY(class_argument_.read(column, row, &position));
        if (!std::isnan(position)) return static_cast<std::size_t>(position);
        return error(SqlState::kInvalidParameterValue, "the model has no class \"{}\"",
                     column.get<std::string_view>(row));
    }

    const std::vector<Value> choices_;  // the result for each class or cluster
    const ModelFeature class_argument_;
    const Oid result_;
    const bool is_strict_;
};

bool takes_features(const FunctionDescriptor& function, const Model& trained) {
    const auto is_feature = [](const FunctionParameter& parameter, const ModelFeature& feature) {
        return parameter.mode == 'i' && !parameter.default_value && !parameter.name.empty() &&
               parameter.name == feature.name && parameter.type == feature.type;
    };
    return function.kind == 'f' && !function.returns_set && !trained.features.empty() &&
           std::ranges::equal(function.parameters, trained.features, is_feature);
}

Result<std::vector<Value>> choices_of(const Model& trained, Oid result) {
    const Task task = trained.type->task;
    if (task == Task::kClassification
            ? !is_class_type(result)
            : result != (task == Task::kRegression ? type_oid::kFloat8 : type_oid::kInt4))
        return invalid_model("The result type does not fit the model type.");
    std::vector<Value> choices;
    for (const std::string& name : trained.classes) {
        Result<Value> value = parse_typed(name, {result}, FormatSettings());
        if (!value.ok()) return invalid_model("A class is not a value of the result type.");
        choices.push_back(std::move(*value));
    }
    for (std::int32_t k = 1; task == Task::kClustering && k <= std::ssize(trained.outputs); ++k)
        choices.push_back(Value::int4(k));
    return choices;
}

Result<std::shared_ptr<const RoutineBody>> load_model_body(const FunctionDescriptor& function) {
    Model trained = TRY(parse_model(function.body));
    if (!takes_features(function, trained))
        return invalid_model("The function must take the model's features, and return one value.");
    std::vector<Value> choices = TRY(choices_of(trained, function.result));
    return std::make_shared<const ModelBody>(std::move(trained), std::move(choices), function);
}

/// Ignores check_function_bodies, because a body refers to no other object.
Status validate_model(FunctionDescriptor& function, std::string_view symbol, const Catalog&) {
    if (!symbol.empty()) return invalid_model("AS must have only one item.");
    TRY(load_model_body(function));
    return {};
}

Result<std::shared_ptr<plpgsql::Program>> compile_model(const FunctionDescriptor&, std::vector<Oid>,
                                                        FunctionSql&, bool checks) {
    if (checks) return std::shared_ptr<plpgsql::Program>();
    return not_supported("calling a model in this context");
}

}  // namespace

Language model_language() {
    return {.oid = 16246,
            .name = kModelLanguage,
            .kind = Language::Kind::kSelfContained,
            .validate = validate_model,
            .compile = compile_model,
            .load = load_model_body,
            .has_private_bodies = true};
}

Result<const Model*> model_of(const Routine& routine) {
    ASSERT(routine.descriptor.language == kModelLanguage);
    return &static_cast<const ModelBody*>(TRY(routine.loaded_body()))->trained;
}

bool is_class_type(Oid type) {
    return type == type_oid::kText || type == type_oid::kBool || type == type_oid::kInt2 ||
           type == type_oid::kInt4 || type == type_oid::kInt8;
}

}  // namespace aerolith::ml
