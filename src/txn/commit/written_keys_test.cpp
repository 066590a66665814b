#include "txn/commit/written_keys.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "txn/commit/read_spans.h"

namespace aerolith {
namespace {

bool meets(const WrittenKeys& written, std::string_view start, std::string_view end) {
    ReadSpans reads;
    reads.add(start, end);
    const bool before_settling = written.were_read_so_far(reads);
    reads.settle();
    CHECK(written.were_read(reads) == before_settling);
    return before_settling;
}

TEST_CASE("written keys: exactly those that were read, as long as they are few") {
    WrittenKeys written;
    for (const char* key : {"b", "d", "c"}) written.add(key);
    CHECK(meets(written, "a", "bb"));
    CHECK(meets(written, "d", "e"));
    CHECK_FALSE(meets(written, "bb", "c"));
    CHECK_FALSE(meets(written, "a", "b"));
    CHECK_FALSE(meets(written, "dd", "e"));
    CHECK_FALSE(meets(WrittenKeys(), "a", "z"));
}

TEST_CASE("written keys: of very many none is missed") {
    constexpr std::size_t kKeys = 5 * WrittenKeys::kMaxSpans / 2;
    auto key = [](std::size_t i) { return fmt::format("k{:07}", 10 * i); };
    WrittenKeys written;
    for (std::size_t i = 0; i < kKeys; ++i) written.add(key(i));
    for (std::size_t i = 0; i < kKeys; i += 97) CHECK(meets(written, key(i), key(i) + "x"));
    CHECK(meets(written, key(kKeys - 1), "l"));
    CHECK_FALSE(meets(written, key(kKeys - 1) + "x", "l"));
    CHECK_FALSE(meets(written, "a", "k"));
}

}  // namespace
}  // namespace aerolith
