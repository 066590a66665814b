// The functions and operators of pg_trgm.
#include <set>

#include "extensions/extensions.h"
#include "extensions/pg_trgm/similarity.h"
#include "extensions/pg_trgm/trigrams.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "postgresql/extension_comments.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

template <auto measure>
float with_sides_swapped(std::string_view left, std::string_view right) {
    return measure(right, left);
}

template <auto measure>
float trigram_distance(std::string_view left, std::string_view right) {
    return 1 - measure(left, right);
}

template <auto measure, const std::string_view& setting>
Status reaches_threshold(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                         Vector& out) {
    const double threshold = std::stod(TRY(context.setting(setting, false)));
    Vector measures({type_oid::kFloat4}, count);
    TRY(vectorise<measure>(context, arguments, count, measures));
    for (std::size_t row = 0; row < count; ++row) {
        if (measures.is_null(row))
            out.set_null(row);
        else
            out.data<bool>()[row] = measures.at(row).as<float>() >= threshold;
    }
    return {};
}

void list_trigrams(std::string_view text, std::string& out) {
    std::set<std::string> trigrams;
    each_trigram(text, [&](std::string_view trigram) { trigrams.emplace(trigram); });
    ArrayBuilder array(type_oid::kText);
    for (const std::string& trigram : trigrams) array.add(Datum::of<std::string_view>(trigram));
    array.finish(out);
}

constexpr auto kWordMirrored = with_sides_swapped<word_similarity>;
constexpr auto kStrictWordMirrored = with_sides_swapped<strict_word_similarity>;

enum : Oid {
    kTrigramDistance = 15435,
    kWordDistance,
    kWordDistanceMirrored,
    kStrictWordDistance,
    kStrictWordDistanceMirrored
};

constexpr FunctionSpec kTrigramFunctions[] = {
    function(15400, "aerolith.trigram_similarity(text, text) -> real",
             vectorise<trigram_similarity>, "Trigram similarity of two strings, from 0 to 1: the fraction of their trigrams that they share.", {}),
    function(15440, "aerolith.trigram_word_similarity(text, text) -> real",
             vectorise<word_similarity>,
             "Greatest trigram similarity between the first string and any continuous extent of the second."),
    function(15441, "aerolith.trigram_strict_word_similarity(text, text) -> real",
             vectorise<strict_word_similarity>, "Greatest trigram similarity between the first string and any sequence of whole words in the second."),
    function(15442, "aerolith.trigram_list(text) -> text[]", vectorise<list_trigrams>,
             "Sorted array of the distinct trigrams of a string."),
    stable(internal(trigram_function::kSimilar, "aerolith.trigram_similar(text, text) -> boolean",
                    reaches_threshold<trigram_similarity, kSimilarityThreshold>)),
    stable(internal(trigram_function::kHasWord, "aerolith.trigram_word_in(text, text) -> boolean",
                    reaches_threshold<word_similarity, kWordThreshold>)),
    stable(internal(trigram_function::kHasWordMirrored,
                    "aerolith.trigram_has_word(text, text) -> boolean",
                    reaches_threshold<kWordMirrored, kWordThreshold>)),
    stable(internal(trigram_function::kHasStrictWord,
                    "aerolith.trigram_strict_word_in(text, text) -> boolean",
                    reaches_threshold<strict_word_similarity, kStrictWordThreshold>)),
    stable(internal(trigram_function::kHasStrictWordMirrored,
                    "aerolith.trigram_has_strict_word(text, text) -> boolean",
                    reaches_threshold<kStrictWordMirrored, kStrictWordThreshold>)),
    internal(kTrigramDistance, "aerolith.trigram_distance(text, text) -> real",
             vectorise<trigram_distance<trigram_similarity>>),
    internal(kWordDistance, "aerolith.trigram_word_distance(text, text) -> real",
             vectorise<trigram_distance<word_similarity>>),
    internal(kWordDistanceMirrored, "aerolith.trigram_distance_to_word(text, text) -> real",
             vectorise<trigram_distance<kWordMirrored>>),
    internal(kStrictWordDistance, "aerolith.trigram_strict_word_distance(text, text) -> real",
             vectorise<trigram_distance<strict_word_similarity>>),
    internal(kStrictWordDistanceMirrored,
             "aerolith.trigram_distance_to_strict_word(text, text) -> real",
             vectorise<trigram_distance<kStrictWordMirrored>>),
};

}  // namespace

std::span<const FunctionSpec> trigram_functions() {
    return kTrigramFunctions;
}

AvailableExtension pg_trgm_extension() {
    using type_oid::kBool, type_oid::kFloat4, type_oid::kText;
    constexpr Oid kTextArray = 1009;
    const auto binary = [](std::string_view name, Oid function, Oid result,
                           std::string_view commutator) {
        return AvailableExtension::Operator{name, kText, kText, function, result, {}, commutator};
    };
    return {.name = "pg_trgm",
            .version = "1.6",
            .comment = extension_comment::pg_trgm,
            .functions =
                {{"similarity", {kText, kText}, kFloat4, "aerolith.trigram_similarity($1, $2)"},
                 {"word_similarity",
                  {kText, kText},
                  kFloat4,
                  "aerolith.trigram_word_similarity($1, $2)"},
                 {"strict_word_similarity",
                  {kText, kText},
                  kFloat4,
                  "aerolith.trigram_strict_word_similarity($1, $2)"},
                 {"show_trgm", {kText}, kTextArray, "aerolith.trigram_list($1)"},
                 {"show_limit",
                  {},
                  kFloat4,
                  "pg_catalog.current_setting('pg_trgm.similarity_threshold')::real",
                  Volatility::kStable},
                 {"set_limit",
                  {kFloat4},
                  kFloat4,
                  "pg_catalog.set_config('pg_trgm.similarity_threshold', $1::pg_catalog.text, "
                  "false)::real",
                  Volatility::kVolatile,
                  false,
                  true}},
            .operators = {binary("%", trigram_function::kSimilar, kBool, "%"),
                          binary("<%", trigram_function::kHasWord, kBool, "%>"),
                          binary("%>", trigram_function::kHasWordMirrored, kBool, "<%"),
                          binary("<<%", trigram_function::kHasStrictWord, kBool, "%>>"),
                          binary("%>>", trigram_function::kHasStrictWordMirrored, kBool, "<<%"),
                          binary("<->", kTrigramDistance, kFloat4, "<->"),
                          binary("<<->", kWordDistance, kFloat4, "<->>"),
                          binary("<->>", kWordDistanceMirrored, kFloat4, "<<->"),
                          binary("<<<->", kStrictWordDistance, kFloat4, "<->>>"),
                          binary("<->>>", kStrictWordDistanceMirrored, kFloat4, "<<<->")}};
}

}  // namespace aerolith
