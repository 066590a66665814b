// A path, and behind a line's end the document that it is asked of. Bytes from 128 on stand for words
// of the language.
#include "functions/json/path/evaluator.h"
#include "functions/registry.h"
#include "functions/test_context.h"
#include "round_trip.h"

using namespace aerolith;
using namespace aerolith::testing;

namespace {

constexpr std::string_view kWords[] = {"strict ",
                                       "$.a",
                                       "[*]",
                                       ".**",
                                       "?(@",
                                       "exists(",
                                       " is unknown",
                                       " like_regex ",
                                       " flag ",
                                       " starts with ",
                                       "last",
                                       " to ",
                                       "&&",
                                       "==",
                                       "null",
                                       "true",
                                       "$a",
                                       "\"é\"",
                                       ".size()",
                                       ".type()",
                                       ".double()",
                                       ".abs()",
                                       ".floor()",
                                       ".keyvalue()",
                                       ".datetime(",
                                       ".bigint()",
                                       ".decimal(",
                                       ".string()",
                                       ".boolean()",
                                       ".date()",
                                       ".time_tz(",
                                       ".timestamp(",
                                       ".lower()",
                                       ".replace(",
                                       ".split_part(",
                                       "\"YYYY-MM-DD HH24:MI TZH\"",
                                       "\"2024-02-29 23:59:59.5+01\""};
constexpr std::string_view kDocument =
    R"({"a": [1, -2.50, "x", null, [true], {"b": "12:00:00"}], "b": "2024-02-29"})";

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    Registry::instance();  // brings the language of paths
    std::string input;
    for (std::uint8_t byte : std::span(data, size)) {
        if (byte < 128)
            input += static_cast<char>(byte);
        else
            input += kWords[byte % std::size(kWords)];
    }
    const std::size_t end = std::min(input.find('\n'), input.size());
    const auto path = read_and_send(type_info(type_oid::kJsonpath), input.substr(0, end), false);
    if (!path) return 0;
    const TypeInfo& jsonb = type_info(type_oid::kJsonb);
    static const std::string kUsual = *read_and_send(jsonb, kDocument, false);
    const std::string document = read_and_send(jsonb, input.substr(end), false).value_or(kUsual);
    const auto compiled = CompiledPath::of(*path);
    if (!compiled.ok()) return 0;
    const FormatSettings settings;
    TestContext context(settings);
    PathEvaluator evaluator(context, **compiled, {.with_zones = true, .variables = kUsual});
    (void)evaluator.exists(JsonbView(document));
    PathSequence found;
    if (!evaluator.query(JsonbView(document), found).ok()) return 0;
    std::string items, text;
    append_items(found, items);
    print_jsonb(JsonbView(items), text);
    require(check_json(text).ok());
    return 0;
}
