// The SQL functions that aggregation pipelines are compiled to (docs/api/pipelines.md). SQL's NULL is a missing field.
#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/json/pipelines/projection.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace pipelines {
namespace {

DocumentField field_in(const VectorView& column, std::size_t row) {
    if (column.is_null(row)) return std::nullopt;
    return JsonbView(column.get<std::string_view>(row));
}

/// Stores `compute(first argument, row)` for each row. A result within the first argument is not copied.
template <class Compute>
Status store_results(std::span<const Vector> arguments, std::size_t count, Vector& out,
                     const Compute& compute) {
    const VectorView inputs = arguments[0].view();
    out.keep_alive(arguments[0]);
    std::string_view* const slots = out.data<std::string_view>();
    WorkCounter work;
    for (std::size_t row = 0; row < count; ++row) {
        const DocumentField input = field_in(inputs, row), result = TRY(compute(input, row));
        if (!result) {
            out.set_null(row);
            continue;
        }
        const std::string_view bytes = result->bytes(), whole = input ? input->bytes() : "";
        const bool is_within = std::less_equal<>()(whole.data(), bytes.data()) &&
                               std::less<>()(bytes.data(), whole.data() + whole.size());
        slots[row] = is_within ? bytes : out.copy_bytes(bytes);
        work.add(whole.size() + bytes.size());
        if (!is_within && bytes.size() >= detail::kLargeValue)
            TRY(detail::check_vector_memory(out, count));
    }
    return {};
}

/// Takes a document, the source of an expression or projection, and optionally variables. Parses a constant source
/// once per batch.
template <class Parsed, class Parse, class Run>
Status run_on_documents(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                        Vector& out, const Parse& parse, const Run& run) {
    const VectorView sources = arguments[1].view(), last = arguments.back().view();
    Evaluator evaluator(context);
    Parsed parsed;
    const char* parsed_from = nullptr;
    const auto compute = [&](DocumentField document, std::size_t row) -> FieldResult {
        const DocumentField source = field_in(sources, row), variables = field_in(last, row);
        if (!document || !source || !variables) return std::nullopt;
        if (std::exchange(parsed_from, source->bytes().data()) != source->bytes().data()) {
            Dependencies unused;
            parsed = TRY(parse(*source, unused));
        }
        evaluator.start(*document, arguments.size() > 2 ? variables : std::nullopt);
        return run(parsed, *document, evaluator);
    };
    return store_results(arguments, count, out, compute);
}

Status evaluate_documents(EvalContext& context, std::span<const Vector> arguments,
                          std::size_t count, Vector& out) {
    return run_on_documents<Expression>(
        context, arguments, count, out, parse_expression,
        [](const Expression& expression, JsonbView, Evaluator& evaluator) {
            return evaluator.evaluate(expression);
        });
}

template <Projection::Syntax syntax>
Status project_documents(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                         Vector& out) {
    return run_on_documents<Projection>(
        context, arguments, count, out,
        [](JsonbView source, Dependencies& used) {
            return Projection::parse(source, syntax, used);
        },
        [](const Projection& projection, JsonbView document, Evaluator& evaluator) {
            return projection.apply(document, evaluator);
        });
}

Status set_members(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    std::vector<VectorView> columns;
    for (const Vector& argument : arguments.subspan(1)) {
        const Oid wanted = columns.size() % 2 == 0 ? type_oid::kText : type_oid::kJsonb;
        if (argument.type().oid != wanted || arguments.size() % 2 == 0)
            return Error(SqlState::kInvalidParameterValue,
                         "document_with() needs pairs of a text name and a jsonb value");
        columns.push_back(argument.view());
    }
    ValueArena values;
    Members members;
    const auto compute = [&](DocumentField object, std::size_t row) -> FieldResult {
        values.clear();
        members.clear();
        const std::size_t size = has_kind(object, JsonKind::kObject) ? object->size() : 0;
        std::size_t old = 0;
        for (std::size_t at = 0; at < columns.size(); at += 2) {
            if (columns[at].is_null(row))
                return Error(SqlState::kNullValueNotAllowed, "field name must not be null");
            const auto name = columns[at].get<std::string_view>(row);
            if (at > 0 && compare_jsonb_keys(columns[at - 2].get<std::string_view>(row), name) >= 0)
                return Error(SqlState::kInvalidParameterValue,
                             "document_with() needs names that are sorted as in jsonb");
            for (; old < size && compare_jsonb_keys(object->key(old), name) <= 0; ++old)
                if (object->key(old) != name)
                    members.emplace_back(object->key(old), object->member(old));
            if (const DocumentField value = field_in(columns[at + 1], row))
                members.emplace_back(name, *value);
        }
        for (; old < size; ++old) members.emplace_back(object->key(old), object->member(old));
        return values.object(members);
    };
    return store_results(arguments, count, out, compute);
}

Result<std::string_view> require_document(std::string_view value) {
    if (JsonbView(value).is_object()) return value;
    return error(SqlState::kInvalidParameterValue,
                 "the new root of a document must be an object, not {}",
                 bson_type_name(JsonbView(value)));
}

/// Unlike in a filter, an index selects only the element, and a missing field yields nothing.
void add_local_values(DocumentField value, FieldSteps path, Items& found) {
    for (; value && !path.empty() && (!value->is_array() || path[0].position);
         path = path.subspan(1))
        value = value->is_array() ? value->find(std::int64_t{*path[0].position})
                                  : value->find(path[0].name);
    if (!value) return;
    if (!value->is_array()) return found.push_back(*value);
    for (const JsonbView item : items_of(*value)) {
        if (path.empty())
            found.push_back(item);
        else
            add_local_values(item.find(path[0].name), path.subspan(1), found);
    }
}

Status lookup_values(std::string_view document, std::string_view field, bool is_foreign,
                     std::string& out) {
    const std::vector<FieldPathStep> path = TRY(parse_field_path(field));
    Items found;
    if (is_foreign) {
        any_field_element(JsonbView(document), path, [&](DocumentField value) {
            found.push_back(value.value_or(null_value()));
            return false;
        });
    } else {
        add_local_values(JsonbView(document), path, found);
        if (found.empty()) found.push_back(null_value());
    }
    sort_distinct(found);  // Equal values on both sides would multiply the rows of the join.
    std::size_t bytes = 0;
    for (const JsonbView value : found) bytes += value.bytes().size();
    TRY(check_value_size(bytes));
    encode_jsonb_array(found, out);
    return {};
}

Status whole_value_key(std::string_view bytes, std::string_view member_order, std::string& out) {
    const JsonbView value(bytes), names(member_order);
    Items listed = value.is_object() && names.is_array() ? items_of(names) : Items();
    std::erase_if(listed, [&](JsonbView name) { return !value.find(name.text()); });
    if (listed.empty() || listed.size() != value.size()) {
        append_document_key(value, out);
        return {};
    }
    out += document_type_rank(value);
    for (const JsonbView name : listed) {
        const DocumentField member = value.find(name.text());
        // MongoDB compares two members by type, then by name, and then by value.
        ((out += document_type_rank(member)) += name.text()) += '\0';
        append_document_key(member, out);
        TRY(check_value_size(out.size()));
    }
    out += '\0';
    return {};
}

Status concatenated_order_key(const ArgumentRow& call, std::string& out) {
    const auto invalid = [] {
        return Error(SqlState::kInvalidParameterValue,
                     "document_order_key() needs pairs of a bytea, text or bigint and a Boolean");
    };
    for (std::size_t at = 0; at < call.size(); at += 2) {
        if (at + 1 == call.size() || call.type(at + 1) != type_oid::kBool || call.is_null(at + 1))
            return invalid();
        if (call.is_null(at)) continue;
        const std::size_t start = out.size();
        if (call.type(at) == type_oid::kInt8)
            append_big(out, static_cast<std::uint64_t>(call.datum(at).as<std::int64_t>()) ^
                                (std::uint64_t{1} << 63));
        else if (call.type(at) == type_oid::kText)
            (out += call.bytes(at)) += '\0';
        else if (call.type(at) == type_oid::kBytea)
            out += call.bytes(at);  // No key of a value is a prefix of another.
        else
            return invalid();
        if (call.datum(at + 1).as<bool>())
            for (char& byte : std::span(out).subspan(start)) byte = static_cast<char>(~byte);
    }
    return {};
}

constexpr FunctionSpec kPipelineFunctions[] = {
    function(
        15504, "aerolith.document_project(jsonb, jsonb) -> jsonb",
        project_documents<Projection::Syntax::kQuery>,
        "Applies a MongoDB-style projection to a document.",
        {R"(SELECT aerolith.document_project('{"a": 1, "b": 2}', '{"a": 0}'))", R"({"b": 2})"}),
    function(
        15561, "aerolith.document_project(jsonb, jsonb, jsonb) -> jsonb",
        project_documents<Projection::Syntax::kProject>,
        "Applies the stage $project to a document, with the variables in the last argument.",
        {R"(SELECT aerolith.document_project('{"a": 1}', '{"b": "$a"}', '{}'))", R"({"b": 1})"}),
    function(15562, "aerolith.document_add_fields(jsonb, jsonb, jsonb) -> jsonb",
             project_documents<Projection::Syntax::kAddFields>,
             "Applies the stage $addFields to a document, with the variables in the last argument.",
             {R"(SELECT aerolith.document_add_fields('{"a": 1}', '{"b": 0}', '{}'))",
              R"({"a": 1, "b": 0})"}),
    function(
        15563, "aerolith.document_evaluate(jsonb, jsonb, jsonb) -> jsonb", evaluate_documents,
        "Evaluates an aggregation expression for a document, with the variables in the last "
        "argument.",
        {R"(SELECT aerolith.document_evaluate('{"a": 1}', '{"$add": ["$a", "$$b"]}', '{"b": 2}'))",
         "3"}),
    on_null(function(
        15564, "aerolith.document_with(jsonb, variadic \"any\") -> jsonb", set_members,
        "Sets members of an object, and removes those whose new value is NULL. Any other first "
        "argument counts as an empty object.",
        {R"(SELECT aerolith.document_with('{"a": 1}', 'a', NULL::jsonb, 'b', '2'::jsonb))",
         R"({"b": 2})"})),
    function(15566, "aerolith.document_root(jsonb) -> jsonb", vectorise<require_document>,
             "Returns its argument, which must be an object.",
             {"SELECT aerolith.document_root('{}')", "{}"}),
    function(
        15567, "aerolith.document_lookup_values(jsonb, text, boolean) -> jsonb",
        vectorise<lookup_values>,
        "Returns the distinct values by which $lookup joins on a local field, or on a foreign "
        "field if the last argument is true.",
        {R"(SELECT aerolith.document_lookup_values('{"a": [1, 1]}', 'a', true))", "[1, [1, 1]]"}),
    function(15568, "aerolith.document_value_key(jsonb, jsonb) -> bytea",
             vectorise<whole_value_key>,
             "Returns the key of a value. If the second argument is an array with the names of all "
             "members of an object, they are compared in that order.",
             {R"(SELECT aerolith.document_value_key('"b"', 'null'))", "\\x046200"}),
    on_null(function(15569, "aerolith.document_order_key(variadic \"any\") -> bytea",
                     row_by_row<concatenated_order_key>,
                     "Combines sort keys into one. Each is followed by whether it is descending.",
                     {"SELECT aerolith.document_order_key('a', false, 'a', true)", "\\x61009eff"})),
};

}  // namespace
}  // namespace pipelines

std::span<const FunctionSpec> pipeline_functions() {
    return pipelines::kPipelineFunctions;
}

}  // namespace aerolith
