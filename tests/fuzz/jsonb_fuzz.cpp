// Whatever a client sends as jsonb, tsvector or tsquery. The first byte chooses which, and whether as
// text or in binary.
#include "round_trip.h"
#include "types/json/jsonb.h"
#include "types/numeric/numeric.h"

using namespace aerolith;
using namespace aerolith::testing;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    constexpr std::string_view kTypes[] = {"jsonb", "jsonb", "tsvector", "tsquery"};
    const TypeInfo& type = *find_type_by_name(kTypes[data[0] / 2 % std::size(kTypes)]);
    const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
    const bool is_binary = data[0] % 2;
    const std::optional<std::string> value = read_and_send(type, input, is_binary);
    if (!value) return 0;
    const Datum datum = Datum::of<std::string_view>(*value);
    require(type.compare(datum, datum) == 0);
    if (type.oid != type_oid::kJsonb) return 0;
    // There are two ways from a text to jsonb, and two to compare numbers.
    const JsonbView jsonb(*value);
    std::string by_tree;
    encode_jsonb(parse_json(input.substr(is_binary)).value(), by_tree);
    require(by_tree == *value && check_json(input.substr(is_binary)).ok() &&
            jsonb_contains(jsonb, jsonb));
    for (std::size_t at = 1; jsonb.is_array() && at < jsonb.size(); ++at) {
        const JsonbView a = jsonb.item(at - 1), b = jsonb.item(at);
        if (a.kind() != JsonKind::kNumber || b.kind() != JsonKind::kNumber) continue;
        require(compare_json_numbers(a, b) ==
                std::clamp(compare_numerics(jsonb_number(a), jsonb_number(b)), -1, 1));
    }
    return 0;
}
