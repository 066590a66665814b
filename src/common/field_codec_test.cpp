#include "common/field_codec.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

struct PlainFieldWriter : BasicFieldWriter<PlainFieldWriter> {};
struct PlainFieldReader : BasicFieldReader<PlainFieldReader> {
    using BasicFieldReader::BasicFieldReader;
};

struct SampleRecord {
    std::uint16_t number = 0;
    std::vector<std::optional<std::string>> strings;
    std::set<std::uint8_t> members;

    void fields(auto& archive) { archive(number, strings, members); }
    bool operator==(const SampleRecord&) const = default;
};

TEST_CASE("field codec: the encoding is stable, and every truncation is rejected") {
    using namespace std::string_view_literals;
    constexpr auto kEncoded = "\2\1\2\0\0\0\1\2\0\0\0xy\0\1\0\0\0\7"sv;
    const SampleRecord record{0x0102, {"xy", std::nullopt}, {7}};
    PlainFieldWriter writer;
    writer(record);
    CHECK(writer.take() == kEncoded);
    for (std::size_t size = 0; size <= kEncoded.size(); ++size) {
        PlainFieldReader reader(kEncoded.substr(0, size));
        SampleRecord decoded;
        reader(decoded);
        CHECK(reader.is_complete() == (size == kEncoded.size()));
        if (reader.is_complete()) CHECK(decoded == record);
    }
}

}  // namespace

}  // namespace aerolith
