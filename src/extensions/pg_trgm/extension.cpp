// The functions and operators of pg_trgm.
#include <set>

#include "extensions/pg_trgm/similarity.h"
#include "extensions/pg_trgm/trigram_ops.h"
#include "extensions/pg_trgm/trigrams.h"
#include "extensions/support/definitions.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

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

Result<float> show_limit(EvalContext& context) {
    return static_cast<float>(std::stod(TRY(context.setting(kSimilarityThreshold, false))));
}

Result<float> set_limit(EvalContext& context, float limit) {
    TRY(context.set_setting(kSimilarityThreshold, fmt::to_string(limit), false));
    return show_limit(context);
}

/// Adds a word similarity measure. The names of its operators have `arrows` additional < or > characters.
template <auto measure, const std::string_view& setting>
void add_word_measure(const std::string& name, std::size_t arrows, BuiltInExtension& extension) {
    constexpr ScalarKernel kReaches = reaches_threshold<measure, setting>,
                           kDistance = vectorise<trigram_distance<measure>>;
    const std::string left(arrows, '<'), right(arrows, '>');
    extension.functions.insert(
        extension.functions.end(),
        {{name + "(text, text) -> float4", vectorise<measure>},
         {name + "_op(text, text) -> bool",
          kReaches,
          {{left + "%", "%" + right}},
          NativeFunction::kStable},
         {name + "_commutator_op(text, text) -> bool",
          commuted<kReaches>,
          {{"%" + right, left + "%"}},
          NativeFunction::kStable},
         {name + "_dist_op(text, text) -> float4", kDistance, {{left + "<->", "<->" + right}}},
         {name + "_dist_commutator_op(text, text) -> float4",
          commuted<kDistance>,
          {{"<->" + right, left + "<->"}}}});
}

}  // namespace

BuiltInExtension pg_trgm_extension() {
    BuiltInExtension extension{"pg_trgm", "1.6", extension_comment::pg_trgm};
    extension.functions = {
        {"similarity(text, text) -> float4", vectorise<trigram_similarity>},
        {"similarity_op(text, text) -> bool",
         reaches_threshold<trigram_similarity, kSimilarityThreshold>,
         {{"%", "%"}},
         NativeFunction::kStable},
        {"similarity_dist(text, text) -> float4",
         vectorise<trigram_distance<trigram_similarity>>,
         {{"<->", "<->"}}},
        {"show_trgm(text) -> text[]", vectorise<list_trigrams>},
        {"show_limit() -> float4", vectorise<show_limit>, {}, NativeFunction::kStable},
        {"set_limit(float4) -> float4", vectorise<set_limit>, {}, NativeFunction::kVolatile},
    };
    add_word_measure<word_similarity, kWordThreshold>("word_similarity", 1, extension);
    add_word_measure<strict_word_similarity, kStrictWordThreshold>("strict_word_similarity", 2,
                                                                   extension);
    extension.operator_classes = {trigram_class("gin_trgm_ops", "gin"),
                                  trigram_class("gist_trgm_ops", "gist")};
    return extension;
}

}  // namespace aerolith
