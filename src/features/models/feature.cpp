#include "session/feature.h"
#include "ddl/access/authorize.h"
#include "features/models/create_model.h"
#include "features/models/model_language.h"
#include "features/models/predict.h"
#include "functions/set/value_rows.h"
#include "session/session_function.h"
#include "types/array/array.h"

namespace aerolith::ml {
namespace {

std::vector<Value> describe_model(const FunctionDescriptor& function, const Model& trained,
                                  const Catalog& catalog) {
    std::vector<std::string> features;
    for (const ModelFeature& feature : trained.features) features.push_back(feature.name);
    const RoleDescriptor* owner = catalog.role(function.owner);
    std::vector<Value> row{oid_value(function.oid),
                           Value::text(catalog.schema(function.schema)->name),
                           Value::text(function.name),
                           owner ? Value::text(owner->name) : no_text(),
                           Value::text(trained.type->name),
                           trained.label.empty() ? no_text() : Value::text(trained.label),
                           text_array(features),
                           Value::int8(trained.training_rows),
                           Value::int8(trained.evaluation_rows)};
    auto next = trained.quality.begin();
    for (const auto& [name, task] : kMetrics) {
        const double value =
            task == trained.type->task && next != trained.quality.end() ? *next++ : kMissing;
        row.push_back(std::isnan(value) ? Value::null({type_oid::kFloat8})
                                        : Value::of({type_oid::kFloat8}, value));
    }
    return row;
}

/// The row counts and the quality describe the training rows, so a role sees only the models that it may read or call.
SetRows read_models(std::span<const Value>, SessionContext& session) {
    const AccessChecker authority = authority_of(session);
    const Oid role = session.current_role();
    PendingRows rows;
    for (const auto& [oid, routine] : session.catalog().routines()) {
        const FunctionDescriptor& function = routine->descriptor;
        if (function.language != kModelLanguage) continue;
        if (authority.owns(role, function.owner) || authority.acts_as(role, kReadAllDataRole) ||
            (authority.require(role, AclKind::kFunction, oid).ok() &&
             authority.require(role, AclKind::kSchema, function.schema).ok()))
            rows.push_back(describe_model(function, *TRY(model_of(*routine)), session.catalog()));
    }
    return listed_rows(std::move(rows));
}

constexpr auto kModelColumns = [] {
    constexpr SetColumn kFixed[] = {{"oid", type_oid::kOid},
                                    {"schema_name", type_oid::kText},
                                    {"model_name", type_oid::kText},
                                    {"owner", type_oid::kText},
                                    {"model_type", type_oid::kText},
                                    {"label", type_oid::kText},
                                    {"features", type_oid::kTextArray},
                                    {"training_rows", type_oid::kInt8},
                                    {"evaluation_rows", type_oid::kInt8}};
    std::array<SetColumn, std::size(kFixed) + std::size(kMetrics)> all;
    auto next = std::ranges::copy(kFixed, all.begin()).out;
    for (const auto& metric : kMetrics) *next++ = {metric.first, type_oid::kFloat8};
    return all;
}();

constexpr SetFunctionSpec kModelSets[] = {
    session_set<read_models>(16248, "aerolith.read_models() -> setof record",
                             "Returns the rows of aerolith.models.", kModelColumns)};

/// The function exists for printing stored definitions. The binder replaces every call that names a model.
Status reject_unbound_prediction(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return not_supported("a prediction without a model name as a string constant");
}

constexpr FunctionSpec kPredictionFunctions[] = {stable(
    function(kPredictProbabilityFunction,
             "aerolith.predict_probability(text, \"any\", variadic \"any\") -> float8",
             reject_unbound_prediction,
             "Returns the probability that a model gives a class, for the given features."))};

}  // namespace
}  // namespace aerolith::ml

namespace aerolith {

Feature models_feature() {
    return {.functions = {ml::kPredictionFunctions},
            .set_functions = {ml::kModelSets},
            .languages = {ml::model_language()},
            .call_macros = {{"predict", ml::bind_prediction},
                            {"predict_probability", ml::bind_prediction}},
            .statements = {{.kind = ast::StatementKind::kCreateModel,
                            .handler = with_components<ml::execute_create_model>,
                            .is_ddl = true}},
            .jobs = {{ml::kCreateModelJob, with_components<ml::resume_create_model>}}};
}

}  // namespace aerolith
