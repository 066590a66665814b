#include "functions/families.h"
#include "functions/full_text/analyzer.h"
#include "functions/full_text/headline.h"
#include "functions/full_text/match.h"
#include "functions/json/populate.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/json/json_tape.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

enum JsonPart : unsigned { kKeys = 1, kStrings = 2, kNumbers = 4, kBooleans = 8, kAllParts = 15 };

Result<unsigned> part_called(JsonbView name) {
    const bool is_string = name.kind() == JsonKind::kString;
    for (auto [known, part] : {std::pair("key", kKeys),
                               {"string", kStrings},
                               {"numeric", kNumbers},
                               {"boolean", kBooleans},
                               {"all", kAllParts}})
        if (is_string && equals_ignoring_case(name.text(), known)) return unsigned{part};
    return Error(SqlState::kInvalidParameterValue,
                 is_string ? fmt::format("wrong flag in flag array: \"{}\"", name.text())
                           : "flag array element is not a string")
        .hint("Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".");
}

Result<unsigned> parts_called(JsonbView names) {
    if (names.is_object())
        return Error(SqlState::kInvalidParameterValue,
                     "wrong flag type, only arrays and scalars are allowed");
    if (names.is_scalar()) return part_called(names);
    unsigned parts = 0;
    for (std::size_t at = 0; at < names.size(); ++at) parts |= TRY(part_called(names.item(at)));
    return parts;
}

/// Called for every token. `part` is a JsonPart, or 0 for null and punctuation.
using TokenVisitor = std::function<Status(unsigned part, std::string_view text)>;

Status visit_tokens(const JsonTape& tape, std::uint32_t at, const TokenVisitor& visit) {
    const JsonTape::Node& node = tape.nodes[at];
    if (node.kind == JsonKind::kNull) return visit(0, "null");
    if (node.kind < JsonKind::kNumber)
        return visit(kBooleans, node.kind == JsonKind::kTrue ? "true" : "false");
    if (node.kind < JsonKind::kArray)
        return visit(node.kind == JsonKind::kNumber ? kNumbers : kStrings, node.text());
    const bool is_object = node.kind == JsonKind::kObject;
    TRY(visit(0, is_object ? "{" : "["));
    for (std::uint32_t part = at + 1; part < node.end; part = tape.nodes[part].end) {
        if (part > at + 1) TRY(visit(0, ","));
        if (is_object) {
            TRY(visit(kKeys, tape.nodes[part++].text()));
            TRY(visit(0, ":"));
        }
        TRY(visit_tokens(tape, part, visit));
    }
    return visit(0, is_object ? "}" : "]");
}

Status visit_tokens(AnyJson document, const TokenVisitor& visit) {
    const std::string text = document.json_text();
    JsonTape tape;
    TRY(read_json_tape(text, JsonNumbers::kAsWritten, tape));
    return visit_tokens(tape, 0, visit);
}

/// Returns the lexemes of a JSON document. `wanted` selects the items to index: "key", "string", "numeric", "boolean",
/// "all", or an array of these. The default is strings. Positions are spaced so that a phrase does not match across two
/// values.
Result<TsVector> analyze_json(AnyJson document, std::optional<JsonbView> wanted,
                              const Analyzer& analyzer) {
    const unsigned parts = wanted ? TRY(parts_called(*wanted)) : kStrings;
    TsVector vector;
    int position = 0;
    TRY(visit_tokens(document, [&](unsigned part, std::string_view text) -> Status {
        const std::size_t before = vector.lexemes.size();
        if (part & parts) TRY(analyzer.add(text, position, vector));
        position += vector.lexemes.size() > before;
        return {};
    }));
    return vector;
}

/// Appends `document` to `out` in its own type (json or jsonb), with each string value replaced by the result of
/// `change`.
Status change_json_strings(AnyJson document,
                           const std::function<Result<std::string>(std::string_view)>& change,
                           std::string& out) {
    std::string changed;
    TRY(visit_tokens(document, [&](unsigned part, std::string_view text) -> Status {
        if (part == kStrings)
            append_json_string(TRY(change(text)), changed);
        else if (part == kKeys)
            append_json_string(text, changed);
        else
            changed += text;
        return {};
    }));
    if (document.is_jsonb()) return parse_jsonb(changed, out);
    out += changed;
    return {};
}

using Bytes = std::string_view;

/// One call of a function that reads a text or document.
struct Call {
    EvalContext& context;
    const Analyzer& analyzer;
    std::span<const Vector> arguments;  // without the configuration
    std::size_t row;

    Bytes operator[](std::size_t at) const { return arguments[at].at(row).as<Bytes>(); }
    bool is_text(std::size_t at) const { return arguments[at].type().oid == type_oid::kText; }
    Result<AnyJson> json() const { return AnyJson::of(arguments[0].type().oid, (*this)[0]); }
};

Result<TsVector> analyze(const Call& call) {
    TsVector vector;
    if (int position = 0; call.is_text(0))
        TRY(call.analyzer.add(call[0], position, vector));
    else
        vector = TRY(analyze_json(
            TRY(call.json()),
            call.arguments.size() > 1 ? std::optional(JsonbView(call[1])) : std::nullopt,
            call.analyzer));
    vector.normalise(kMaxPositionsOfText);
    return vector;
}
Status to_vector(const Call& call, std::string& out) {
    return TRY(analyze(call)).encode(out);
}

Status finish_query(const TsQuery& query, const Call& call, std::string& out) {
    const char* message =
        call[0].empty()
            ? "text-search query doesn't contain lexemes: \"\""
            : "text-search query contains only stop words or doesn't contain lexemes, ignored";
    if (query.nodes.empty())
        call.context.notice({.severity = Severity::kNotice,
                             .state = SqlState::kSuccessfulCompletion,
                             .message = message});
    return query.encode(out);
}
Status to_query(const Call& call, std::string& out) {
    auto operand = [&](const QueryNode& node) { return call.analyzer.query_of(node, Op::kPhrase); };
    return finish_query(TRY(TsQuery::parse(call[0], operand)), call, out);
}
template <Op op>
Status words_to_query(const Call& call, std::string& out) {
    return finish_query(TRY(call.analyzer.query_of({.text = std::string(call[0])}, op)), call, out);
}
Status web_to_query(const Call& call, std::string& out) {
    return finish_query(TRY(call.analyzer.web_query(call[0])), call, out);
}

Status to_headline(const Call& call, std::string& out) {
    const TsQuery query = TRY(TsQuery::decode(call[1]));
    const HeadlineOptions options =
        TRY(HeadlineOptions::parse(call.arguments.size() > 2 ? call[2] : ""));
    auto of_text = [&](Bytes text) { return headline(text, query, options, call.analyzer); };
    if (!call.is_text(0)) return change_json_strings(TRY(call.json()), of_text, out);
    out = TRY(of_text(call[0]));
    return {};
}

Status text_matches(const Call& call, bool& out) {
    std::string query;
    if (call.is_text(1)) {
        const TsQuery words = TRY(call.analyzer.query_of({.text = std::string(call[1])}, Op::kAnd));
        TRY(words.encode(query));
    }
    const TsVector document = TRY(analyze(call));
    out = matches(document, TRY(TsQuery::decode(call.is_text(1) ? query : call[1])));
    return {};
}

/// The first argument may be a configuration.
template <auto fn, class Out = std::string>
Status configured(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                  Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const bool is_named = arguments[0].physical() == Physical::kInt32;
    std::optional<Analyzer> analyzer;
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        if (!analyzer || (is_named && !arguments[0].is_constant())) {
            const Oid oid = is_named ? static_cast<Oid>(arguments[0].at(row).as<std::int32_t>())
                                     : TRY(default_configuration(context));
            analyzer.emplace(TRY(context.text_search_configuration(oid)), context);
        }
        Out result{};
        TRY(fn({context, *analyzer, arguments.subspan(is_named), row}, result));
        out.set(row, Datum::of<std::conditional_t<std::is_same_v<Out, bool>, bool, Bytes>>(result));
    }
    return {};
}

Result<std::int32_t> current_configuration(EvalContext& context) {
    return static_cast<std::int32_t>(TRY(default_configuration(context)));
}
Result<bool> lexize(EvalContext& context, std::int32_t oid, Bytes word, std::string& out) {
    const DictionaryPtr dictionary = TRY(context.text_search_dictionary(static_cast<Oid>(oid)));
    const std::optional<Stems> stems = TRY(dictionary->lexize(word, context));
    if (stems) append_stems(*stems, out);
    return stems.has_value();
}

constexpr FunctionSpec kTextFunctions[] = {
    function(3745, "to_tsvector(regconfig, text) -> tsvector", configured<to_vector>,
             "Converts text to a tsvector of normalized lexemes.",
             {"SELECT to_tsvector('english', 'The falling stones')", "'fall':2 'stone':3"}),
    stable(function(3749, "to_tsvector(text) -> tsvector", configured<to_vector>,
                    "Converts text to a tsvector of normalized lexemes.")),
    stable(function(4209, "to_tsvector(jsonb) -> tsvector", configured<to_vector>,
                    "Converts the string values of a JSON document to a tsvector.")),
    stable(function(4210, "to_tsvector(json) -> tsvector", configured<to_vector>,
                    "Converts the string values of a JSON document to a tsvector.")),
    function(4211, "to_tsvector(regconfig, jsonb) -> tsvector", configured<to_vector>,
             "Converts the string values of a JSON document to a tsvector."),
    function(4212, "to_tsvector(regconfig, json) -> tsvector", configured<to_vector>,
             "Converts the string values of a JSON document to a tsvector."),
    stable(function(4213, "jsonb_to_tsvector(jsonb, jsonb) -> tsvector", configured<to_vector>,
                    "Converts the items of a JSON document that a filter selects to a tsvector.")),
    function(4214, "jsonb_to_tsvector(regconfig, jsonb, jsonb) -> tsvector", configured<to_vector>,
             "Converts the items of a JSON document that a filter selects to a tsvector."),
    stable(function(4215, "json_to_tsvector(json, jsonb) -> tsvector", configured<to_vector>,
                    "Converts the items of a JSON document that a filter selects to a tsvector.")),
    function(4216, "json_to_tsvector(regconfig, json, jsonb) -> tsvector", configured<to_vector>,
             "Converts the items of a JSON document that a filter selects to a tsvector."),
    function(3746, "to_tsquery(regconfig, text) -> tsquery", configured<to_query>,
             "Converts words combined with tsquery operators to a normalized tsquery.",
             {"SELECT to_tsquery('english', 'stones & !falling')", "'stone' & !'fall'"}),
    stable(function(3750, "to_tsquery(text) -> tsquery", configured<to_query>,
                    "Converts words combined with tsquery operators to a normalized tsquery.")),
    function(3747, "plainto_tsquery(regconfig, text) -> tsquery",
             configured<words_to_query<Op::kAnd>>,
             "Converts text to a tsquery that matches all of its words.",
             {"SELECT plainto_tsquery('english', 'the falling stones')", "'fall' & 'stone'"}),
    stable(function(3751, "plainto_tsquery(text) -> tsquery", configured<words_to_query<Op::kAnd>>,
                    "Converts text to a tsquery that matches all of its words.")),
    function(5006, "phraseto_tsquery(regconfig, text) -> tsquery",
             configured<words_to_query<Op::kPhrase>>,
             "Converts text to a tsquery that matches its words as a phrase.",
             {"SELECT phraseto_tsquery('english', 'stones of iron')", "'stone' <2> 'iron'"}),
    stable(function(5001, "phraseto_tsquery(text) -> tsquery",
                    configured<words_to_query<Op::kPhrase>>,
                    "Converts text to a tsquery that matches its words as a phrase.")),
    function(5007, "websearch_to_tsquery(regconfig, text) -> tsquery", configured<web_to_query>,
             "Converts text in web search syntax (quoted phrases, or, -) to a tsquery.",
             {"SELECT websearch_to_tsquery('english', 'stones or -iron')", "'stone' | !'iron'"}),
    stable(function(5009, "websearch_to_tsquery(text) -> tsquery", configured<web_to_query>,
                    "Converts text in web search syntax (quoted phrases, or, -) to a tsquery.")),
    function(
        3744, "ts_headline(regconfig, text, tsquery) -> text", configured<to_headline>,
        "Returns an excerpt of a document with the query's matches highlighted.",
        {"SELECT ts_headline('english', 'two stones', 'stone'::tsquery)", "two <b>stones</b>"}),
    function(3743, "ts_headline(regconfig, text, tsquery, text) -> text", configured<to_headline>,
             "Returns an excerpt of a document with the query's matches highlighted."),
    stable(function(3754, "ts_headline(text, tsquery, text) -> text", configured<to_headline>,
                    "Returns an excerpt of a document with the query's matches highlighted.")),
    stable(function(3755, "ts_headline(text, tsquery) -> text", configured<to_headline>,
                    "Returns an excerpt of a document with the query's matches highlighted.")),
    function(4201, "ts_headline(regconfig, jsonb, tsquery, text) -> jsonb", configured<to_headline>,
             "Highlights the query's matches in the string values of a JSON document."),
    function(4202, "ts_headline(regconfig, jsonb, tsquery) -> jsonb", configured<to_headline>,
             "Highlights the query's matches in the string values of a JSON document."),
    stable(function(4203, "ts_headline(jsonb, tsquery, text) -> jsonb", configured<to_headline>,
                    "Highlights the query's matches in the string values of a JSON document.")),
    stable(function(4204, "ts_headline(jsonb, tsquery) -> jsonb", configured<to_headline>,
                    "Highlights the query's matches in the string values of a JSON document.")),
    function(4205, "ts_headline(regconfig, json, tsquery, text) -> json", configured<to_headline>,
             "Highlights the query's matches in the string values of a JSON document."),
    function(4206, "ts_headline(regconfig, json, tsquery) -> json", configured<to_headline>,
             "Highlights the query's matches in the string values of a JSON document."),
    stable(function(4207, "ts_headline(json, tsquery, text) -> json", configured<to_headline>,
                    "Highlights the query's matches in the string values of a JSON document.")),
    stable(function(4208, "ts_headline(json, tsquery) -> json", configured<to_headline>,
                    "Highlights the query's matches in the string values of a JSON document.")),
    stable(internal(3760, "ts_match_tt(text, text) -> boolean", configured<text_matches, bool>)),
    stable(internal(3761, "ts_match_tq(text, tsquery) -> boolean", configured<text_matches, bool>)),
    stable(function(3759, "get_current_ts_config() -> regconfig", vectorise<current_configuration>,
                    "Returns the current default text search configuration.")),
    function(3723, "ts_lexize(regdictionary, text) -> text[]", vectorise<lexize>,
             "Returns the lexemes that a dictionary produces for a word, or NULL if it does not "
             "know the word.",
             {"SELECT ts_lexize('english_stem', 'stones')", "{stone}"}),
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

std::span<const FunctionSpec> full_text_text_functions() {
    return fts::kTextFunctions;
}

}  // namespace aerolith
