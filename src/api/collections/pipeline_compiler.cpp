#include "api/collections/pipeline_compiler.h"
#include "api/collections/arguments.h"
#include "api/collections/index_conditions.h"
#include "common/number_spelling.h"
#include "functions/json/pipelines/projection.h"

namespace aerolith::api::collections {

namespace {

/// Returns the length of the text, and a share of that of the parameters, which need no planning.
std::size_t weighted_size(const Sql& sql) {
    constexpr std::size_t kParameterBytesPerByte = 64;
    std::size_t bytes = sql.text_size();
    for (const auto& parameter : sql.parameters())
        bytes += parameter ? parameter->size() / kParameterBytesPerByte : 0;
    return bytes;
}

Status check_statement_size(std::size_t weighted_bytes) {
    constexpr std::size_t kMaxBytes = 256 << 10;
    if (weighted_bytes <= kMaxBytes) return {};
    return error(SqlState::kStatementTooComplex, "the SQL of the pipeline is larger than {} kB",
                 kMaxBytes >> 10)
        .hint("Use fewer stages, fields or values.");
}

/// The maximum number of stages in a pipeline, including those of its $lookup and $facet stages.
constexpr std::size_t kMaxPipelineStages = 100;

Json single_member(std::string_view name, Json value) {
    Json object = Json::object();
    object.members.emplace_back(std::string(name), std::move(value));
    return object;
}

bool is_one_of(const Json& stage, std::initializer_list<std::string_view> names) {
    return stage.members.size() == 1 && std::ranges::count(names, stage.members[0].first) > 0;
}

/// Returns the indexes of the stages, with $skip and $limit before the stages that only change each document.
std::vector<std::size_t> order_of_stages(const std::vector<Json>& stages) {
    std::vector<std::size_t> order;
    for (std::size_t at = 0; at < stages.size(); ++at) {
        const auto can_precede = [&](std::size_t other) {
            return is_one_of(stages[at], {"$skip", "$limit"}) &&
                   is_one_of(stages[other], {"$project", "$addFields", "$set", "$lookup"});
        };
        order.insert(std::find_if_not(order.rbegin(), order.rend(), can_precede).base(), at);
    }
    return order;
}

/// Returns the operand of $project that has the effect of $unset.
Result<Json> exclusion_of(const Json& fields) {
    Json projection = Json::object();
    for (const Json& field : fields.items.empty() ? std::vector{fields} : fields.items) {
        if (field.kind != JsonKind::kString)
            return Error(SqlState::kInvalidParameterValue,
                         "$unset needs a field name, or a nonempty array of them");
        projection.members.emplace_back(field.text, Json::boolean(false));
    }
    return projection;
}

/// Merges consecutive $skip and $limit stages, so that a sort before them keeps only the first rows.
struct PendingSlice {
    std::int64_t skip = 0;
    std::optional<std::int64_t> limit;

    Status add(bool is_limit, const Json& operand) {
        constexpr std::int64_t kMax = INT64_MAX / (2 * kMaxPipelineStages);
        const std::string_view text = operand.text, whole = text.substr(0, text.find('.'));
        const std::int64_t number = std::min(exact_number(whole).value_or(-1), kMax);
        if (operand.kind != JsonKind::kNumber || number < (is_limit ? 1 : 0) ||
            text.find_first_not_of(".0", whole.size()) != text.npos)
            return Error(
                SqlState::kInvalidParameterValue,
                is_limit ? "$limit needs a positive integer" : "$skip needs a nonnegative integer");
        if (is_limit) {
            limit = std::min(number, limit.value_or(number));
        } else {
            skip += number;
            if (limit) limit = std::max<std::int64_t>(*limit - number, 0);
        }
        return {};
    }

    void flush(PipelineRows& rows) {
        if (skip > 0 || limit) rows.slice(skip, limit);
        *this = {};
    }
};

/// Returns whether a member of a filter is $expr, or a logical operator that contains it.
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

Sql pipeline_sort_key(const SortField& field, const PipelineRows& rows) {
    if (rows.indexes() && (field.path == "_id" || rows.indexes()->ordered.contains(field.path)))
        return ordered_key_sql(field.path);
    const std::string top = field.path.substr(0, field.path.find('.'));
    Sql key = compose("aerolith.document_sort_key({},{}, {})", rows.document({{top}}),
                      Sql().literal(field.path), field.descending ? Sql("true") : Sql("false"));
    if (rows.id_members.empty() || top != field.path) return key;
    // jsonb has not kept the order of the members, which decides the order of a compound key.
    return compose(
        "CASE jsonb_typeof({}) WHEN 'object' THEN aerolith.document_value_key({},{}) ELSE {} END",
        rows.field(top), rows.field(top), Sql().literal(rows.id_members), key);
}

Status sort_rows(const Json& operand, PipelineRows& rows) {
    std::vector<PipelineRows::OrderKey> keys;
    for (const SortField& field : TRY(parse_sort_fields(operand)))
        keys.push_back({pipeline_sort_key(field, rows), field.descending});
    if (keys.empty()) return Error(SqlState::kInvalidParameterValue, "$sort needs a field");
    rows.sort(keys);
    return {};
}

Status count_rows(const Json& name, PipelineRows& rows) {
    if (name.kind != JsonKind::kString || name.text == "_id")
        return Error(SqlState::kInvalidParameterValue,
                     "$count needs a field name other than \"_id\"");
    TRY(pipelines::check_field_name(name.text));
    rows = PipelineRows::of_query(rows.select(Sql("count(*) AS total")).add(" HAVING count(*) > 0"),
                                  {{name.text, Sql("to_jsonb(total)")}});
    return {};
}

}  // namespace

Result<Sql> PipelineCompiler::compile(const CollectionName& name, std::string_view pipeline) {
    PipelineRows rows = TRY(open(name));
    TRY(run(TRY(parse_request_json(pipeline)), rows));
    Sql statement = rows.result();
    TRY(check_statement_size(weighted_size(statement)));
    return statement;
}

Result<PipelineRows> PipelineCompiler::open(const CollectionName& name) {
    tables_.push_back(TRY(find_collection(session_, name)));
    return PipelineRows::of_collection(name, *tables_.back());
}

Status PipelineCompiler::run(const Json& pipeline, PipelineRows& rows) {
    const auto is_stage = [](const Json& stage) { return stage.members.size() == 1; };
    if (pipeline.kind != JsonKind::kArray || !std::ranges::all_of(pipeline.items, is_stage))
        return Error(SqlState::kInvalidParameterValue,
                     "a pipeline must be an array of objects that have one member each");
    stages_ += std::max<std::size_t>(pipeline.items.size(), 1);
    if (stages_ > kMaxPipelineStages)
        return error(SqlState::kStatementTooComplex, "pipeline has more than {} stages",
                     kMaxPipelineStages);
    PendingSlice slice;
    for (const std::size_t at : order_of_stages(pipeline.items)) {
        const auto& [name, operand] = pipeline.items[at].members[0];
        const bool slices = name == "$skip" || name == "$limit";
        if (!slices) slice.flush(rows);
        Status applied = slices ? slice.add(name == "$limit", operand) : apply(name, operand, rows);
        if (!applied.ok()) return located(applied.take_error(), fmt::format("stage {}", at + 1));
        rows.drop_columns();
        TRY(check_statement_size(weighted_size(rows.array())));
    }
    slice.flush(rows);
    return {};
}

Status PipelineCompiler::apply(std::string_view stage, const Json& operand, PipelineRows& rows) {
    if (stage == "$match") return match(operand, rows);
    if (stage == "$project") return project(operand, false, rows);
    if (stage == "$unset") return project(TRY(exclusion_of(operand)), false, rows);
    if (stage == "$addFields" || stage == "$set") return project(operand, true, rows);
    if (stage == "$group") return group(operand, rows);
    if (stage == "$count") return count_rows(operand, rows);
    if (stage == "$sort") return sort_rows(operand, rows);
    if (stage == "$unwind")
        return unwind(operand.is_scalar() ? single_member("path", operand) : operand, rows);
    if (stage == "$lookup") return lookup(operand, rows);
    if (stage == "$facet") return facet(operand, rows);
    if (stage == "$replaceWith") return replace_root(operand, rows);
    if (stage != "$replaceRoot")
        return error(SqlState::kFeatureNotSupported, "pipeline stage \"{}\" is not supported",
                     stage);
    const Arguments options = TRY(Arguments::of(operand, "$replaceRoot", {"newRoot"}));
    const Json* root = options.find("newRoot");
    return root ? replace_root(*root, rows) : options.invalid("newRoot", "an expression");
}

Status PipelineCompiler::match(const Json& filter, PipelineRows& rows) {
    if (filter.kind != JsonKind::kObject)
        return Error(SqlState::kInvalidParameterValue, "$match needs an object");
    Json plain = Json::object(), computed = Json::object();
    for (const JsonMember& member : filter.members)
        (contains_expr(member) ? computed : plain).members.push_back(member);
    if (!plain.members.empty()) rows.filter(TRY(plain_condition(plain, rows)));
    if (computed.members.empty()) return {};
    // An expression can fail, so it must see only the documents that have passed the earlier filters.
    rows.nest();
    rows.filter(TRY(condition(computed, rows)));
    return {};
}

Result<Sql> PipelineCompiler::condition(const Json& filter, const PipelineRows& rows) {
    if (std::ranges::none_of(filter.members, contains_expr)) return plain_condition(filter, rows);
    Sql all;
    for (const JsonMember& member : filter.members) {
        const auto& [name, operand] = member;
        all.separate(" AND ");
        if (!contains_expr(member)) {
            all.add(TRY(plain_condition(single_member(name, operand), rows)));
        } else if (name == "$expr") {
            Json operands = Json::array();
            operands.items.push_back(operand);
            all.add(TRY(expression(single_member("$and", std::move(operands)), rows)));
            all.add(" = 'true'");
        } else {
            Sql parts;
            for (const Json& part : operand.items) {
                const Sql holds = TRY(condition(part, rows));
                parts.separate(name == "$and" ? SqlText(" AND ") : SqlText(" OR ")).add(holds);
            }
            all.add(compose(name == "$nor" ? SqlText("NOT ({})") : SqlText("({})"), parts));
        }
    }
    return compose("({})", all);
}

Result<Sql> PipelineCompiler::plain_condition(const Json& filter, const PipelineRows& rows) {
    const std::string text = json_text(filter), bytes = TRY(request_jsonb(text));
    const DocumentFilter parsed = TRY(parse_document_filter(JsonbView(bytes)));
    pipelines::Dependencies used;
    add_filter_fields(parsed, used);
    Sql sql = rows.indexes() ? index_conditions(parsed, *rows.indexes(), {}) : Sql();
    sql.separate(" AND ").add(compose("aerolith.document_matches({}, {}::jsonb)",
                                      rows.document(used), Sql().parameter(text)));
    return counted(std::move(sql));
}

Status PipelineCompiler::project(const Json& operand, bool adds, PipelineRows& rows) {
    using pipelines::Projection;
    const std::string text = json_text(operand), bytes = TRY(request_jsonb(text));
    pipelines::Dependencies used;
    const auto syntax = adds ? Projection::Syntax::kAddFields : Projection::Syntax::kProject;
    TRY(Projection::parse(JsonbView(bytes), syntax, used));
    const SqlText function =
        adds ? SqlText("aerolith.document_add_fields") : SqlText("aerolith.document_project");
    rows.replace_document(TRY(call(function, text, used, rows)));
    return {};
}

Status PipelineCompiler::replace_root(const Json& root, PipelineRows& rows) {
    rows.replace_document(
        compose("aerolith.document_root(coalesce({}, 'null'))", TRY(expression(root, rows))));
    return {};
}

Status PipelineCompiler::unwind(const Json& operand, PipelineRows& rows) {
    const Arguments options = TRY(Arguments::of(
        operand, "$unwind", {"path", "includeArrayIndex", "preserveNullAndEmptyArrays"}));
    const std::string field = TRY(options.string("path"));
    const std::string index_field = TRY(options.string("includeArrayIndex"));
    const bool preserves = TRY(options.flag("preserveNullAndEmptyArrays"));
    if (!field.starts_with('$')) return options.invalid("path", "a field path after a \"$\"");
    const std::vector<FieldPathStep> path = TRY(parse_target(std::string_view(field).substr(1)));
    const Sql array = column(rows.value_at(path), rows), element = new_name(), number = new_name();
    rows.nest();
    rows.join(compose(
        " CROSS JOIN jsonb_array_elements(CASE WHEN {} IN ('[]', 'null') IS NOT FALSE THEN {}"
        " WHEN jsonb_typeof({}) = 'array' THEN {} ELSE jsonb_build_array({}) END)"
        " WITH ORDINALITY AS u({}, {})",
        array, preserves ? Sql("'[null]'") : Sql("NULL"), array, array, array, element, number));
    rows.break_ties(number, true);
    const Sql before = rows.field(path[0].name);
    rows.set(path,
             preserves ? compose("CASE WHEN {} <> '[]' THEN {} END", array, element) : element);
    if (preserves && path.size() > 1)
        rows.set(FieldSteps(path).first(1), compose("CASE WHEN {} IS NULL THEN {} ELSE {} END",
                                                    array, before, rows.field(path[0].name)));
    if (!index_field.empty()) {
        const Sql index = column(compose("CASE WHEN jsonb_typeof({}) = 'array' AND {} <> '[]' "
                                         "THEN to_jsonb({} - 1) ELSE 'null' END",
                                         array, array, number),
                                 rows);
        rows.nest();
        rows.set(TRY(parse_target(index_field)), index);
    }
    rows.nest();
    return {};
}

Status PipelineCompiler::facet(const Json& operand, PipelineRows& rows) {
    if (operand.members.empty())
        return Error(SqlState::kInvalidParameterValue, "$facet needs an object of pipelines");
    // Scanning a table again costs less than storing its rows, and each facet can use indexes.
    const Sql with = rows.indexes() ? Sql() : rows.share(new_name());
    Sql list;
    MemberSql fields;
    for (const auto& [name, pipeline] : operand.members) {
        TRY(pipelines::check_field_name(name));
        PipelineRows branch = rows;
        TRY(run(pipeline, branch));
        list.separate(", ").add(branch.array()).add(" AS ").add(fields[name] = new_name());
        TRY(check_statement_size(weighted_size(list)));
    }
    rows = PipelineRows::of_query(compose("{}SELECT {}", with, list), std::move(fields));
    return {};
}

Result<Sql> PipelineCompiler::expression(const Json& source, const PipelineRows& rows) {
    using pipelines::Expression;
    const std::string text = json_text(source), bytes = TRY(request_jsonb(text));
    pipelines::Dependencies used;
    const Expression parsed = TRY(pipelines::parse_expression(JsonbView(bytes), used));
    if (parsed.kind != Expression::Kind::kPath || parsed.slot != Expression::kDocumentSlot ||
        parsed.path.empty())
        return call("aerolith.document_evaluate", text, used, rows);
    // The operator -> copies nothing, and reads only that part of a large document.
    const Sql top = rows.field(parsed.path[0].name);
    if (parsed.path.size() == 1) return counted(top);
    std::string rest = "$$ROOT";
    for (const FieldPathStep& step : FieldSteps(parsed.path).subspan(1)) (rest += '.') += step.name;
    return counted(compose("aerolith.document_evaluate({}, {}::jsonb, 'null')", top,
                           Sql().parameter(json_text(Json::string(rest)))));
}

Result<Sql> PipelineCompiler::call(SqlText function, const std::string& source,
                                   const pipelines::Dependencies& used, const PipelineRows& rows) {
    for (const std::string& name : used.variables)
        if (!variables_.names.contains(name))
            return error(SqlState::kInvalidParameterValue, "variable $${} is not defined", name);
    return counted(compose("{}({}, {}::jsonb, {})", Sql(function), rows.document(used),
                           Sql().parameter(source),
                           used.variables.empty() ? Sql("'null'") : variables_.values));
}

Sql PipelineCompiler::column(Sql value, PipelineRows& rows) {
    Sql name = new_name();
    rows.add_column(name, std::move(value));
    return name;
}

Result<Sql> PipelineCompiler::counted(Sql sql) {
    TRY(check_statement_size(expression_bytes_ += weighted_size(sql)));
    return sql;
}

Result<std::vector<FieldPathStep>> PipelineCompiler::parse_target(std::string_view text) {
    constexpr std::size_t kMaxBytes = 1024;
    if (text.size() <= kMaxBytes) return parse_plain_field_path(text);
    return error(SqlState::kStatementTooComplex, "a field path is longer than {} bytes", kMaxBytes);
}

}  // namespace aerolith::api::collections
