#include <doctest/doctest.h>

#include "extensions/extensions.h"
#include "functions/test_context.h"
#include "types/test_types.h"

namespace aerolith::fuzzystrmatch_test {
namespace {

/// Returns the distance from the empty string to `target` as text, or the SQLSTATE of the error.
std::string distance_to(std::string_view target, std::string_view cost) {
    const BuiltInExtension extension = fuzzystrmatch_extension();
    const auto function =
        std::ranges::find(extension.functions, "levenshtein(text, text, int4, int4, int4) -> int4",
                          &NativeFunction::declaration);
    REQUIRE((function != extension.functions.end()));
    const auto constant = [](Oid type, std::string_view text) {
        return Vector::constant(parse_value(type_info(type), -1, text).value());
    };
    std::vector<Vector> arguments;
    arguments.push_back(constant(type_oid::kText, ""));
    arguments.push_back(constant(type_oid::kText, target));
    while (arguments.size() < 5) arguments.push_back(constant(type_oid::kInt4, cost));
    TestContext context(test_settings());
    Vector out({type_oid::kInt4, -1}, 1);
    const Status status = function->kernel(context, arguments, 1, out);
    return status.ok() ? print_value(out.value(0))
                       : std::string(sqlstate_code(status.error().state()));
}

TEST_CASE("an edit distance must fit in an integer") {
    CHECK(distance_to("a", "2147483647") == "2147483647");
    CHECK(distance_to("ab", "2147483647") == "22003");
}

}  // namespace
}  // namespace aerolith::fuzzystrmatch_test
