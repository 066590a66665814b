// The set-returning functions of full-text search.
#include <map>

#include "functions/families.h"
#include "functions/full_text/configuration.h"
#include "functions/set/value_rows.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/full_text/lexeme_text.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"
#include "types/oid/object_names.h"
#include "types/text/qualified_name.h"

namespace aerolith::fts {
namespace {

using Arguments = std::span<const Value>;
using Column = std::pair<std::string_view, Oid>;

/// Implements SetFunctionSpec::open for a function that computes all its rows at once.
template <auto make>
Result<std::unique_ptr<SetSource>> open_made_rows(EvalContext& context, Arguments arguments) {
    return listed_rows(TRY(make(context, arguments)));
}

Status check_parser(const Value& parser, EvalContext& context) {
    if (parser.type().oid == type_oid::kOid) {
        const auto oid = static_cast<Oid>(parser.as<std::int32_t>());
        if (oid == kDefaultParser || TRY(context.has_user_parser({parser}))) return {};
        return error(SqlState::kUndefinedObject, "text search parser {} does not exist", oid);
    }
    const std::vector<std::string> name = TRY(
        split_name(parser.as<std::string_view>(), NameKind::kInSchema, context.current_database()));
    const bool is_builtin = name.size() == 1 || name[0] == "pg_catalog";
    if (is_builtin && name.back() == "default") return {};
    const Value qualifier = Value::text(name.size() == 1 ? "" : name[0]);
    if (TRY(context.has_user_parser({qualifier, Value::text(name.back())}))) return {};
    if (ObjectNames* names = is_builtin ? nullptr : ObjectNames::of(context.format())) {
        std::string schema;
        quote_identifier(name[0], schema, true);
        TRY(names->find(type_oid::kRegnamespace, schema));
    }
    return error(SqlState::kUndefinedObject, "text search parser \"{}\" does not exist",
                 fmt::join(name, "."));
}

Result<PendingRows> token_types(EvalContext& context, Arguments arguments) {
    TRY(check_parser(arguments[0], context));
    PendingRows rows;
    for (const TokenType& type : kTokenTypes)
        rows.push_back({Value::int4(static_cast<int>(type.kind())), Value::text(type.alias),
                        Value::text(type.description)});
    return rows;
}

Result<PendingRows> parsed_tokens(EvalContext& context, Arguments arguments) {
    TRY(check_parser(arguments[0], context));
    PendingRows rows;
    for (const Token& token : tokenize(arguments[1].as<std::string_view>()))
        rows.push_back({Value::int4(static_cast<int>(token.kind)), Value::text(token.text)});
    return rows;
}

/// Implements ts_debug(): looks up each token separately, in the first dictionary that recognizes it.
Result<PendingRows> explained_tokens(EvalContext& context, Arguments arguments) {
    const ConfigurationPtr configuration = TRY(context.text_search_configuration(
        arguments.size() == 2 ? static_cast<Oid>(arguments[0].as<std::int32_t>())
                              : TRY(default_configuration(context))));
    PendingRows rows;
    for (const Token& token : tokenize(arguments.back().as<std::string_view>())) {
        ArrayBuilder asked(kRegdictionary);
        Value knowing = Value::null({kRegdictionary}),
              lexemes = Value::null({type_oid::kTextArray});
        for (const auto& [oid, dictionary] : configuration->dictionaries_for(token.kind)) {
            asked.add(Datum::of(static_cast<std::int32_t>(oid)));
            if (!knowing.is_null()) continue;
            const std::optional<Stems> stems = TRY(dictionary->lexize(token.text, context));
            if (!stems) continue;
            std::string bytes;
            append_stems(*stems, bytes);
            knowing = Value::of({kRegdictionary}, static_cast<std::int32_t>(oid));
            lexemes = Value::of<std::string_view>({type_oid::kTextArray}, bytes);
        }
        const TokenType& type = kTokenTypes[static_cast<int>(token.kind) - 1];
        rows.push_back({Value::text(type.alias), Value::text(type.description),
                        Value::text(token.text), asked.to_value({kRegdictionaryArray}), knowing,
                        lexemes});
    }
    return rows;
}

Result<PendingRows> each_lexeme(EvalContext&, Arguments arguments) {
    PendingRows rows;
    const TsVector vector = TRY(TsVector::decode(arguments[0].as<std::string_view>()));
    for (const Lexeme& lexeme : vector.lexemes) {
        ArrayBuilder positions(type_oid::kInt2), weights(type_oid::kText);
        for (auto [at, weight] : lexeme.positions) {
            positions.add(Datum::of(static_cast<std::int16_t>(at)));
            weights.add(Datum::of(std::string_view("DCBA").substr(weight, 1)));
        }
        auto unless_empty = [](const ArrayBuilder& array, Oid type) {
            return array.size() > 0 ? array.to_value({type}) : Value::null({type});
        };
        rows.push_back({Value::text(lexeme.text), unless_empty(positions, type_oid::kInt2Array),
                        unless_empty(weights, type_oid::kTextArray)});
    }
    return rows;
}

Result<PendingRows> word_counts(EvalContext& context, Arguments arguments) {
    QueryNode wanted;
    for (char letter : arguments.size() > 1 ? arguments[1].as<std::string_view>() : "")
        if (const std::optional<int> weight = TextReader({}, {&letter, 1}).weight())
            wanted.weights |= static_cast<std::uint8_t>(1 << *weight);
    struct Count {
        std::int32_t documents = 0, entries = 0;
    };
    std::map<std::string, Count, std::greater<>> counts;
    auto count = [&](const Chunk& documents) -> Status {
        for (std::size_t row = 0; row < documents.size; ++row) {
            if (documents.columns[0].is_null(row)) continue;
            TsVector vector =
                TRY(TsVector::decode(documents.columns[0].at(row).as<std::string_view>()));
            for (Lexeme& lexeme : vector.lexemes) {
                auto entries = std::ranges::count_if(lexeme.positions, [&](Position position) {
                    return wanted.takes(position.weight);
                });
                if (lexeme.positions.empty() && !wanted.weights) entries = 1;
                if (entries == 0) continue;
                Count& known = counts[std::move(lexeme.text)];
                ++known.documents;
                known.entries += static_cast<std::int32_t>(entries);
            }
        }
        return {};
    };
    if (!TRY(context.read_query(arguments[0].as<std::string_view>(), std::array{kTsVector}, count)))
        return Error(SqlState::kInvalidParameterValue,
                     "ts_stat query must return one tsvector column");
    PendingRows rows;
    for (const auto& [word, known] : counts)
        rows.push_back(
            {Value::text(word), Value::int4(known.documents), Value::int4(known.entries)});
    return rows;
}

using type_oid::kInt4, type_oid::kText, type_oid::kTextArray;
constexpr Column kTokenTypeColumns[] = {{"tokid", kInt4}, {"alias", kText}, {"description", kText}};
constexpr Column kTokenColumns[] = {{"tokid", kInt4}, {"token", kText}};
constexpr Column kDebugColumns[] = {{"alias", kText},
                                    {"description", kText},
                                    {"token", kText},
                                    {"dictionaries", kRegdictionaryArray},
                                    {"dictionary", kRegdictionary},
                                    {"lexemes", kTextArray}};
constexpr Column kLexemeColumns[] = {
    {"lexeme", kText}, {"positions", type_oid::kInt2Array}, {"weights", kTextArray}};
constexpr Column kCountColumns[] = {{"word", kText}, {"ndoc", kInt4}, {"nentry", kInt4}};

template <auto make>
constexpr SetFunctionSpec made_rows(Oid oid, std::string_view signature,
                                    std::span<const Column> columns, Volatility volatility,
                                    std::string_view summary) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .columns = columns,
            .volatility = volatility,
            .open = open_made_rows<make>};
}

using enum Volatility;
constexpr SetFunctionSpec kFullTextSets[] = {
    made_rows<token_types>(3713, "ts_token_type(oid) -> setof record", kTokenTypeColumns,
                           kImmutable,
                           "Lists the token types that a text search parser recognizes."),
    made_rows<token_types>(3714, "ts_token_type(text) -> setof record", kTokenTypeColumns, kStable,
                           "Lists the token types that a text search parser recognizes."),
    made_rows<parsed_tokens>(3715, "ts_parse(oid, text) -> setof record", kTokenColumns, kImmutable,
                             "Splits text into tokens with a text search parser."),
    made_rows<parsed_tokens>(3716, "ts_parse(text, text) -> setof record", kTokenColumns, kStable,
                             "Splits text into tokens with a text search parser."),
    made_rows<explained_tokens>(
        6183, "ts_debug(regconfig, text) -> setof record", kDebugColumns, kStable,
        "Shows the tokens of a text and the lexemes that the dictionaries produce for each."),
    made_rows<explained_tokens>(
        6184, "ts_debug(text) -> setof record", kDebugColumns, kStable,
        "Shows the tokens of a text and the lexemes that the dictionaries produce for each."),
    made_rows<each_lexeme>(3322, "unnest(tsvector) -> setof record", kLexemeColumns, kImmutable,
                           "Expands a tsvector into one row per lexeme."),
    made_rows<word_counts>(3689, "ts_stat(text) -> setof record", kCountColumns, kVolatile,
                           "Counts the documents and occurrences of each lexeme in the tsvectors "
                           "that a query returns."),
    made_rows<word_counts>(3690, "ts_stat(text, text) -> setof record", kCountColumns, kVolatile,
                           "Counts the documents and occurrences of each lexeme in the tsvectors "
                           "that a query returns, for the given weights only."),
};

}  // namespace
}  // namespace aerolith::fts

namespace aerolith {

std::span<const SetFunctionSpec> full_text_set_functions() {
    return fts::kFullTextSets;
}

}  // namespace aerolith
