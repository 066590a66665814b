#include "api/collections/arguments.h"
#include "api/collections/pipeline_compiler.h"
#include "common/scoped_value.h"

namespace aerolith::api::collections {

namespace {

/// The operands of {"$eq": ["$field", "$$variable"]}, with their dollar signs.
struct FieldEquality {
    std::string field, variable;
};

/// Returns an equality of a field and a user variable that holds whenever `condition` is true.
std::optional<FieldEquality> implied_equality(const Json& condition) {
    if (const Json* conjuncts = find_member(condition, "$and"))
        for (const Json& conjunct : conjuncts->items)
            if (auto equality = implied_equality(conjunct)) return equality;
    const Json* operands = find_member(condition, "$eq");
    if (!operands || operands->items.size() != 2) return std::nullopt;
    FieldEquality equality{operands->items[0].text, operands->items[1].text};
    if (equality.field.starts_with("$$")) std::swap(equality.field, equality.variable);
    if (equality.field.starts_with('$') && !equality.field.starts_with("$$") &&
        equality.variable.starts_with("$$") && equality.variable[2] >= 'a')
        return equality;
    return std::nullopt;
}

/// Searches the filters at the start of a pipeline.
std::optional<FieldEquality> leading_equality(const Json& pipeline) {
    for (const Json& stage : pipeline.items) {
        const Json* filter = find_member(stage, "$match");
        if (!filter) break;
        if (const Json* condition = find_member(*filter, "$expr"))
            if (auto equality = implied_equality(*condition)) return equality;
    }
    return std::nullopt;
}

/// Returns an array with the value of `path` as its only element, or with null if it is missing.
Sql value_in_array(const Sql& document, std::string_view path, const Sql& variables) {
    return compose("aerolith.document_evaluate({}, {}::jsonb, {})", document,
                   Sql().parameter('[' + json_text(Json::string(path)) + ']'), variables);
}

}  // namespace

/// A join finds the candidates of each document, and the inner pipeline then runs on that array. Without a join key, the
/// inner pipeline reads the whole collection: once, or for each document if it uses variables.
Status PipelineCompiler::lookup(const Json& operand, PipelineRows& rows) {
    const Arguments options = TRY(Arguments::of(
        operand, "$lookup", {"from", "localField", "foreignField", "let", "pipeline", "as"}));
    const std::string from = TRY(options.string("from")), as = TRY(options.string("as"));
    const std::string local = TRY(options.string("localField"));
    JoinKey key{Sql(), TRY(options.string("foreignField"))};
    const Json* pipeline = options.find("pipeline");
    if (from.empty() || as.empty() || local.empty() != key.foreign_field.empty() ||
        (!pipeline && (local.empty() || options.find("let"))))
        return Error(SqlState::kInvalidParameterValue, "$lookup lacks an option")
            .hint(
                "Give \"from\" and \"as\", with \"localField\" and \"foreignField\", with "
                "\"pipeline\" and an optional \"let\", or with all of them.");
    const std::vector<FieldPathStep> target = TRY(parse_target(as));
    const CollectionName name = TRY(resolve_name(gateway_, from));
    PipelineRows foreign = TRY(open(name));
    Variables inner = TRY(define_variables(options.find("let"), rows));
    if (!local.empty()) {
        TRY(parse_plain_field_path(key.foreign_field));
        const std::string top(TRY(parse_plain_field_path(local))[0].name);
        key.local_values = compose("aerolith.document_lookup_values({},{}, false)",
                                   rows.document({{top}}), Sql().literal(local));
    } else if (const std::optional<FieldEquality> equality = leading_equality(*pipeline)) {
        key = {value_in_array(Sql("'null'"), equality->variable, inner.values),
               equality->field.substr(1), true};
    }
    Sql found;
    if (!key.local_values.empty()) {
        found = join(key, name, rows);
        foreign = PipelineRows::of_array(found);
    }
    if (pipeline) {
        const ScopedValue scope(variables_, std::move(inner));
        TRY(run(*pipeline, foreign));
        found = foreign.array();
    }
    rows.set(target, std::move(found));
    rows.nest();
    return {};
}

Result<PipelineCompiler::Variables> PipelineCompiler::define_variables(const Json* definitions,
                                                                       PipelineRows& rows) {
    Variables inner = variables_;
    if (!definitions) return inner;
    if (definitions->kind != JsonKind::kObject)
        return Error(SqlState::kInvalidParameterValue, "\"let\" of $lookup must be an object");
    MemberSql values;
    for (const auto& [name, source] : definitions->members) {
        TRY(pipelines::check_variable_name(name));
        values[name] = TRY(expression(source, rows));
        inner.names.insert(name);
    }
    inner.values = column(with_members(variables_.values, values), rows);
    rows.nest();
    return inner;
}

/// Returns a column with the array of each row's matches. Both sides can have several values, so each becomes one row
/// per value, which leaves an equijoin. The joined rows are then grouped by the number of the original row.
/// REQUIRES: `from` was opened last.
Sql PipelineCompiler::join(const JoinKey& key, const CollectionName& from, PipelineRows& rows) {
    const Sql number = column(Sql("row_number() OVER ()"), rows), found = new_name();
    // In FROM, the planner would expect 1,000 values, and so prefer a hash join to an index for one document.
    const Sql value =
        column(compose("jsonb_array_elements(coalesce({}, '[null]'))", key.local_values), rows);
    rows.nest();
    const Sql field = Sql().literal(key.foreign_field);
    // Renaming the columns in a subquery would hide the statistics of the indexes from the planner.
    Sql aliases, on;
    for (const ColumnDescriptor& each : tables_.back()->columns)
        if (!each.dropped)
            aliases.separate(", ").add(each.name == "id" || each.name == "doc"
                                           ? Sql().name("found_" + each.name)
                                           : new_name());
    Sql table = compose("{} AS f({})", Sql().name(from.schema, from.table), aliases);
    if (key.foreign_field == "_id") {
        on = compose("found_id = CASE jsonb_typeof({}) WHEN 'string' THEN {} ->> 0 END", value,
                     value);
    } else if (IndexedFields(*tables_.back()).ordered.contains(key.foreign_field)) {
        on =
            compose("aerolith.document_key(found_doc,{}) = aerolith.document_value_key({}, 'null')",
                    field, value);
    } else {
        const Sql candidates =
            key.is_expression
                ? value_in_array(Sql("found_doc"), '$' + key.foreign_field, Sql("'null'"))
                : compose("aerolith.document_lookup_values(found_doc,{}, true)", field);
        table = compose("({} CROSS JOIN jsonb_array_elements({}) AS v(found_value))", table,
                        candidates);
        on = compose("found_value = {}", value);
    }
    rows.join(compose(" LEFT JOIN {} ON {}", table, on));
    rows.merge_by(number, compose("coalesce(aerolith.document_push("
                                  "aerolith.document_with(found_doc, '_id', to_jsonb(found_id)), "
                                  "aerolith.document_order_key(found_id, false)) "
                                  "FILTER (WHERE found_id IS NOT NULL), '[]') AS {}",
                                  found));
    return found;
}

}  // namespace aerolith::api::collections
