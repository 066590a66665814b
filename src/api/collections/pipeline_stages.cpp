#include "api/collections/pipeline_stages.h"
#include <algorithm>
#include "api/collections/arguments.h"

namespace aerolith::api::collections {

namespace {

using StageKind = PipelineStage::Kind;

constexpr std::pair<std::string_view, StageKind> kStageNames[] = {
    {"$match", StageKind::kMatch},
    {"$project", StageKind::kProject},
    {"$unset", StageKind::kProject},
    {"$addFields", StageKind::kAddFields},
    {"$set", StageKind::kAddFields},
    {"$replaceRoot", StageKind::kReplaceWith},
    {"$replaceWith", StageKind::kReplaceWith},
    {"$group", StageKind::kGroup},
    {"$sortByCount", StageKind::kGroup},
    {"$count", StageKind::kCount},
    {"$sort", StageKind::kSort},
    {"$skip", StageKind::kSkip},
    {"$limit", StageKind::kLimit},
    {"$unwind", StageKind::kUnwind},
    {"$lookup", StageKind::kLookup},
    {"$facet", StageKind::kFacet}};

/// Returns the operand in the form that the kind of the stage `name` has.
Result<Json> canonical_operand(std::string_view name, const Json& operand) {
    if (name == "$unwind" && operand.kind == JsonKind::kString)
        return single_member("path", operand);
    if (name == "$replaceRoot") {
        const Arguments options = TRY(Arguments::of(operand, "$replaceRoot", {"newRoot"}));
        if (!options.find("newRoot")) return options.invalid("newRoot", "an expression");
        return *options.find("newRoot");
    }
    if (name == "$sortByCount") {
        Json group = single_member("_id", operand);
        group.members.emplace_back("count", single_member("$count", Json::object()));
        return group;
    }
    if (name != "$unset") return operand;
    Json projection = Json::object();
    for (const Json& field : operand.items.empty() ? std::vector{operand} : operand.items) {
        if (field.kind != JsonKind::kString)
            return Error(SqlState::kInvalidParameterValue,
                         "$unset needs a field name, or a nonempty array of them");
        projection.members.emplace_back(field.text, Json::boolean(false));
    }
    return projection;
}

Status find_kept_fields(PipelineStage& stage) {
    using pipelines::Projection;
    if (stage.kind == StageKind::kProject || stage.kind == StageKind::kAddFields) {
        const auto bytes =
            std::make_shared<const std::string>(TRY(request_jsonb(json_text(stage.operand))));
        const auto syntax = stage.kind == StageKind::kProject ? Projection::Syntax::kProject
                                                              : Projection::Syntax::kAddFields;
        pipelines::Dependencies unused;
        Projection projection = TRY(Projection::parse(JsonbView(*bytes), syntax, unused));
        // The projection points into `bytes`.
        stage.keeps = [bytes, parsed = std::move(projection)](std::string_view name) {
            return parsed.keeps(name);
        };
        return {};
    }
    std::vector<std::string> paths;
    if (stage.kind == StageKind::kLookup)
        paths = {string_member(stage.operand, "as")};
    else if (stage.kind == StageKind::kUnwind)
        paths = {string_member(stage.operand, "path").erase(0, 1),
                 string_member(stage.operand, "includeArrayIndex")};
    else if (stage.kind != StageKind::kSort && stage.kind != StageKind::kMatch)
        return {};
    stage.keeps = [paths](std::string_view name) {
        return std::ranges::none_of(
            paths, [&](std::string_view path) { return path.substr(0, path.find('.')) == name; });
    };
    return {};
}

/// Inserts `stage` at the earliest position at which it has the same effect as at the end.
Status insert_stage(PipelineStage stage, std::vector<PipelineStage>& stages) {
    TRY(find_kept_fields(stage));
    const bool is_plain_filter = stage.kind == StageKind::kMatch &&
                                 std::ranges::none_of(stage.operand.members, contains_expr);
    pipelines::Dependencies used;
    if (is_plain_filter) {
        const std::string bytes = TRY(request_jsonb(json_text(stage.operand)));
        add_filter_fields(TRY(parse_document_filter(JsonbView(bytes))), used);
    }
    const auto can_precede = [&](const PipelineStage& other) {
        if (is_plain_filter)
            return other.keeps && std::ranges::all_of(used.fields, std::cref(other.keeps));
        return (stage.kind == StageKind::kSkip || stage.kind == StageKind::kLimit) &&
               (other.kind == StageKind::kProject || other.kind == StageKind::kAddFields ||
                other.kind == StageKind::kReplaceWith || other.kind == StageKind::kLookup);
    };
    const auto position = std::find_if_not(stages.rbegin(), stages.rend(), can_precede).base();
    stages.insert(position, std::move(stage));
    return {};
}

Status add_stage(const Json& source, const std::string& label, std::vector<PipelineStage>& stages) {
    if (source.members.size() != 1)
        return Error(SqlState::kInvalidParameterValue,
                     "a stage must be an object with exactly one member");
    const std::string_view name = source.members[0].first;
    const auto* known =
        std::ranges::find(kStageNames, name, &std::pair<std::string_view, StageKind>::first);
    if (known == std::end(kStageNames))
        return error(SqlState::kFeatureNotSupported, "pipeline stage \"{}\" is not supported",
                     name);
    Json operand = TRY(canonical_operand(name, source.members[0].second));
    TRY(insert_stage({known->second, std::move(operand), label}, stages));
    if (name != "$sortByCount") return {};
    return insert_stage({StageKind::kSort, single_member("count", Json::number("-1")), label},
                        stages);
}

}  // namespace

Result<std::vector<PipelineStage>> parse_stages(const Json& pipeline) {
    if (pipeline.kind != JsonKind::kArray)
        return Error(SqlState::kInvalidParameterValue, "a pipeline must be an array of stages");
    TRY(check_stage_count(pipeline.items.size()));
    std::vector<PipelineStage> stages;
    for (std::size_t at = 0; at < pipeline.items.size(); ++at) {
        const std::string label = fmt::format("stage {}", at + 1);
        Status added = add_stage(pipeline.items[at], label, stages);
        if (!added.ok()) return located(added.take_error(), label);
    }
    return stages;
}

Status check_stage_count(std::size_t stages) {
    if (stages <= kMaxPipelineStages) return {};
    return error(SqlState::kStatementTooComplex, "pipeline has more than {} stages",
                 kMaxPipelineStages);
}

bool contains_expr(const JsonMember& condition) {
    const std::string_view name = condition.first;
    if (name != "$and" && name != "$or" && name != "$nor") return name == "$expr";
    return std::ranges::any_of(condition.second.items, [](const Json& filter) {
        return std::ranges::any_of(filter.members, contains_expr);
    });
}

void add_filter_fields(const DocumentFilter& filter, pipelines::Dependencies& used) {
    if (!filter.is_logical())
        used.fields.emplace(filter.path[0].name);
    else
        for (const DocumentFilter& child : filter.children) add_filter_fields(child, used);
}

Json single_member(std::string_view name, Json value) {
    Json object = Json::object();
    object.members.emplace_back(std::string(name), std::move(value));
    return object;
}

}  // namespace aerolith::api::collections
