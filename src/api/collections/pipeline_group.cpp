#include "api/collections/pipeline_compiler.h"

namespace aerolith::api::collections {

namespace {

/// The SQL of an accumulator, in which {} is the value, and a second {} the order key.
struct AccumulatorSql {
    std::string_view name;
    SqlText pattern;
    bool needs_order = false;
};

constexpr AccumulatorSql kAccumulators[] = {
    {"$sum", "coalesce(aerolith.document_sum({}), '0')"},
    {"$avg", "coalesce(aerolith.document_avg({}), 'null')"},
    {"$min", "coalesce(aerolith.document_min({}), 'null')"},
    {"$max", "coalesce(aerolith.document_max({}), 'null')"},
    {"$first", "aerolith.document_first(coalesce({}, 'null'), {})", true},
    {"$last", "aerolith.document_last(coalesce({}, 'null'), {})", true},
    {"$push", "coalesce(aerolith.document_push({}, {}), '[]')", true},
    {"$addToSet", "coalesce(aerolith.document_push(DISTINCT {}, ''::bytea), '[]')"},
    {"$mergeObjects",
     "aerolith.document_evaluate(coalesce(aerolith.document_push({}, {}), '[]'),"
     " '{\"$mergeObjects\": \"$$ROOT\"}', 'null')",
     true},
    {"$stdDevPop", "coalesce(to_jsonb(stddev_pop({})), 'null')"},
    {"$stdDevSamp", "coalesce(to_jsonb(stddev_samp({})), 'null')"},
};

bool is_compound_id(const Json& id) {
    return !id.members.empty() && !id.members[0].first.starts_with('$');
}

}  // namespace

Status PipelineCompiler::group(const Json& operand, PipelineRows& rows) {
    const Json* id = find_member(operand, "_id");
    if (!id) return Error(SqlState::kInvalidParameterValue, "$group needs an object with \"_id\"");
    Sql keys;
    MemberSql fields;
    fields["_id"] = TRY(group_id(*id, rows, keys));
    const Sql order_key = column(rows.order_key(), rows);
    Sql list = keys;
    for (const auto& [name, source] : operand.members) {
        if (name == "_id") continue;
        TRY(pipelines::check_field_name(name));
        const Sql value = TRY(counted(TRY(accumulator(source, rows, order_key))));
        list.add(", ").add(value).add(" AS ").add(fields[name] = new_name());
    }
    rows.nest();
    // Even for a constant key, GROUP BY is needed: no documents must yield no group.
    rows = PipelineRows::of_query(rows.select(list).add(" GROUP BY ").add(keys), std::move(fields));
    rows.break_ties(compose("aerolith.document_value_key({}, 'null')", rows.field("_id")), false);
    if (!is_compound_id(*id)) return {};
    Json names = Json::array();
    for (const JsonMember& member : id->members) names.items.push_back(Json::string(member.first));
    rows.id_members = json_text(names);
    return {};
}

/// Adds the columns to group by to `keys`, and returns "_id" in terms of them.
Result<Sql> PipelineCompiler::group_id(const Json& id, PipelineRows& rows, Sql& keys) {
    // In MongoDB, missing and null are different keys only if "_id" has several members.
    const auto add_key = [&](const Json& source) -> Result<Sql> {
        Sql value = TRY(expression(source, rows));
        if (id.members.size() <= 1) value = compose("coalesce({}, 'null')", value);
        Sql name = column(std::move(value), rows);
        keys.separate(", ").add(name);
        return name;
    };
    if (!is_compound_id(id)) return add_key(id);
    MemberSql members;
    for (const auto& [name, source] : id.members) {
        TRY(pipelines::check_field_name(name));
        members[name] = TRY(add_key(source));
    }
    return with_members(Sql("'null'::jsonb"), members);
}

Result<Sql> PipelineCompiler::accumulator(const Json& source, PipelineRows& rows,
                                          const Sql& order_key) {
    if (source.members.size() != 1)
        return Error(SqlState::kInvalidParameterValue,
                     "a field of $group needs an object with one accumulator, such as $sum");
    const std::string_view name = source.members[0].first;
    const Json& operand = source.members[0].second;
    if (name == "$count" && json_text(operand) != "{}")
        return Error(SqlState::kInvalidParameterValue, "accumulator $count needs an empty object");
    if (name == "$count" || (name == "$sum" && json_text(operand) == "1"))
        return Sql("to_jsonb(count(*))");
    const auto* known = std::ranges::find(kAccumulators, name, &AccumulatorSql::name);
    if (known == std::end(kAccumulators))
        return error(SqlState::kFeatureNotSupported, "accumulator \"{}\" is not supported", name);
    if (operand.kind == JsonKind::kArray)
        return error(SqlState::kInvalidParameterValue, "accumulator {} takes one operand", name);
    Sql value = column(TRY(expression(operand, rows)), rows);
    if (name.starts_with("$stdDev"))
        value = compose("CASE WHEN jsonb_typeof({}) = 'number' THEN {}::float8 END", value, value);
    return known->needs_order ? compose(known->pattern, value, order_key)
                              : compose(known->pattern, value);
}

}  // namespace aerolith::api::collections
