// A filter, projection or expression, and after a newline the document that it is applied to. Bytes from 128 on stand for
// fragments of filters, and open brackets are closed, so that the fuzzer needs no seed files.
#include "functions/json/documents/filter.h"
#include "functions/json/documents/value_order.h"
#include "functions/json/pipelines/projection.h"
#include "functions/test_context.h"
#include "round_trip.h"

using namespace aerolith;
using namespace aerolith::testing;

namespace {

constexpr std::string_view kKeys[] = {"a",     "b",     "a.b",  "a.4.0",  "_id",        "$and",
                                      "$or",   "$nor",  "$not", "$eq",    "$ne",        "$lt",
                                      "$gte",  "$in",   "$nin", "$all",   "$elemMatch", "$exists",
                                      "$type", "$size", "$mod", "$regex", "$options"};
constexpr std::string_view kValues[] = {
    "null", "true", "-0.50", "[-1,0]", "\"array\"", "\"(?i)\\\\b[^[:alpha:]].\"", "\"ms\""};
constexpr std::string_view kDocument =
    R"({"a": [-9223372036854775808, -2.50, "x", null, [true], {"b": []}], "b": "y"})";

std::optional<std::string> expand(std::string_view input) {
    std::string text, closers, bytes;
    for (const unsigned char byte : input) {
        const char first = byte < 128   ? static_cast<char>(byte)
                           : byte < 192 ? '{'
                           : byte < 224 ? ','
                                        : ' ';
        text += first;
        if (first == '{' || first == '[') closers += first == '{' ? '}' : ']';
        if (closers.ends_with(first)) closers.pop_back();
        if (byte >= 224)
            text += kValues[byte % std::size(kValues)];
        else if (byte >= 128)
            text += fmt::format("\"{}\":", kKeys[byte % std::size(kKeys)]);
    }
    text.append(closers.rbegin(), closers.rend());
    if (!check_utf8(text).ok() || !parse_jsonb(text, bytes).ok()) return std::nullopt;
    return bytes;
}

/// Indexes depend on keys that sort as their values do.
void check_key_order(JsonbView left, JsonbView right) {
    std::string left_key, right_key;
    append_document_key(left, left_key);
    append_document_key(right, right_key);
    require((left_key <=> right_key) == (compare_document_values(left, right) <=> 0));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data),
                                 std::min<std::size_t>(size, 512));
    const std::size_t end = std::min(input.find('\n'), input.size());
    const std::optional<std::string> first = expand(input.substr(0, end));
    if (!first) return 0;
    static const std::string kUsual = *expand(kDocument);
    const std::string second = expand(input.substr(end)).value_or(kUsual);
    const JsonbView query(*first), document(second);
    check_key_order(query, document);
    const FormatSettings settings;
    TestContext context(settings);
    pipelines::Evaluator evaluator(context);
    evaluator.start(document, std::nullopt);
    pipelines::Dependencies used;
    using pipelines::Projection;
    if (const auto projection = Projection::parse(query, Projection::Syntax::kQuery, used)) {
        const JsonbView once = *projection->apply(document, evaluator).value();
        require(once.bytes() == projection->apply(once, evaluator).value()->bytes());
    }
    if (const auto projection = Projection::parse(query, Projection::Syntax::kProject, used))
        (void)projection->apply(document, evaluator);
    if (const auto expression = pipelines::parse_expression(query, used))
        (void)evaluator.evaluate(*expression);
    const Result<DocumentFilter> filter = parse_document_filter(query);
    if (!filter.ok()) return 0;
    (void)matches_document_filter(*filter, document, context);
    for (const DocumentFilter& child : filter->children)
        require(document_sort_key(document, child.path, false) <=
                document_sort_key(document, child.path, true));
    return 0;
}
