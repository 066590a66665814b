#include "executor/overflow/document_pieces.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <random>

#include "security/digest.h"

namespace aerolith {
namespace {

struct PiecesInMemory final : PieceSource {
    explicit PiecesInMemory(DocumentPieces pieces) : all(std::move(pieces)) {}
    Result<std::string_view> piece(std::string_view name) override {
        const auto found = all.by_name.find(name);
        if (found == all.by_name.end()) return Error(SqlState::kDataCorrupted, "no such piece");
        read += found->second.size();
        return std::string_view(found->second);
    }
    Result<std::string> join(const DocumentParts& parts = DocumentParts::whole()) {
        std::string out;
        TRY(join_document(all.top, parts, *this, out));
        return out;
    }

    DocumentPieces all;
    std::size_t read = 0;
};

std::string jsonb_of(const std::string& text) {
    std::string bytes;
    REQUIRE(parse_jsonb(text, bytes).ok());
    return bytes;
}

std::string listed(int count, const std::function<std::string(int)>& item) {
    std::string text;
    for (int i = 0; i < count; ++i) (text += i ? ", " : "") += item(i);
    return text;
}

std::size_t bytes_to_write(const std::string& before, const std::string& after) {
    const DocumentPieces had = split_document(JsonbView(jsonb_of(before)));
    std::size_t bytes = 0;
    for (const auto& [name, piece] : split_document(JsonbView(jsonb_of(after))).by_name)
        bytes += had.by_name.contains(name) ? 0 : piece.size();
    return bytes;
}

DocumentParts parts_at(std::initializer_list<std::vector<std::string>> paths) {
    DocumentParts parts;
    for (const std::vector<std::string>& path : paths) {
        std::vector<Value> steps;
        for (const std::string& step : path) steps.push_back(Value::text(step));
        parts.add(DocumentPath(steps.size()), steps);
    }
    return parts;
}

std::string key_and_number(int i) {
    return fmt::format("\"key {0}\": {0}", i);
}

TEST_CASE("Documents of any shape come back from their pieces") {
    const std::string long_text = '"' + std::string(9000, 'x');
    for (const std::string& text :
         {std::string("null"), std::string("{}"), long_text + '"',
          '{' + listed(20000, key_and_number) + '}',
          '[' + listed(30000, [](int) { return "0"; }) + ']',
          '{' + listed(40, [&](int i) { return fmt::format("{0}{1}\": {0}\"", long_text, i); }) +
              '}',
          '[' + listed(50, [](int i) { return '{' + listed(20 * i, key_and_number) + '}'; }) + ']',
          std::string(200, '[') + long_text + '"' + std::string(200, ']')}) {
        const std::string document = jsonb_of(text);
        CHECK(PiecesInMemory(split_document(JsonbView(document))).join().value() == document);
    }
}

TEST_CASE("A small change of a document of a megabyte makes few new pieces") {
    constexpr std::size_t kFew = 24'000;
    const std::string members = listed(50000, key_and_number);
    CHECK(bytes_to_write('{' + members + '}', '{' + members + ", \"key 777\": \"new\"}") < kFew);
    CHECK(bytes_to_write('{' + members + '}', "{\"a\": 1, " + members + '}') < kFew);
    std::mt19937 random(1);
    for (const unsigned values : {1u, 2u, 1'000'000u}) {
        const std::string elements =
            listed(150000, [&](int) { return std::to_string(random() % values); });
        CHECK(bytes_to_write('[' + elements + ']', "[\"first\", " + elements + ']') < kFew);
        CHECK(bytes_to_write('[' + elements + ']', '[' + elements + ", \"last\"]") < kFew);
    }
    const std::string beside = "{\"b\": \"" + std::string(1 << 20, 'x') + "\", ";
    CHECK(bytes_to_write(beside + "\"a\": 1, \"c\": 1}", beside + "\"a\": 2, \"c\": 2}") < 500);
}

TEST_CASE("Parts of a document are read alone") {
    const std::string document =
        jsonb_of("{\"list\": [" + listed(30000, [](int i) { return std::to_string(i); }) + "], " +
                 listed(30000, key_and_number) + '}');
    PiecesInMemory pieces(split_document(JsonbView(document)));
    const std::string some =
        pieces.join(parts_at({{"key 12345"}, {"nowhere"}, {"list", "7"}, {"list", "-1"}})).value();
    CHECK(pieces.read < document.size() / 20);
    CHECK(JsonbView(some).size() == 2);
    CHECK(JsonbView(some).find("key 12345")->text() == "12345");
    CHECK(JsonbView(some).find("list")->item(7).text() == "7");
    CHECK(JsonbView(some).find("list")->item(29999).text() == "29999");
    for (int i = 0; i < 30000; i += 89) {
        const std::string number = std::to_string(i), key = "key " + number;
        const std::string one = pieces.join(parts_at({{key}, {"list", number}})).value();
        CHECK(JsonbView(one).find(key)->text() == number);
        CHECK(JsonbView(one).find("list")->find(i)->text() == number);
    }
}

TEST_CASE("Pieces that are cut short or changed are refused, or give some bytes") {
    const DocumentPieces sound =
        split_document(JsonbView(jsonb_of('{' + listed(600, key_and_number) + '}')));
    const std::string& top = sound.by_name.at(sound.top);
    for (std::size_t at = 0; at < top.size(); ++at) {
        PiecesInMemory pieces(sound);
        pieces.all.by_name[sound.top].resize(at);
        CHECK(!pieces.join().ok());
        (pieces.all.by_name[sound.top] = top)[at] ^= '\x81';
        (void)pieces.join();
        (void)pieces.join(parts_at({{"key 7"}}));
    }
}

TEST_CASE("The bytes of pieces never change") {
    const DocumentPieces small = split_document(JsonbView(jsonb_of("7")));
    CHECK(to_hex(small.by_name.at(small.top)) == "0000020337");
    CHECK(
        to_hex(split_document(JsonbView(jsonb_of('{' + listed(600, key_and_number) + '}'))).top) ==
        "6ac84af4beaa17da99af2272f48be9e63fd2acb1");
}

}  // namespace
}  // namespace aerolith
