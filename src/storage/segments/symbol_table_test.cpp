#include "storage/segments/symbol_table.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <random>
#include <vector>

namespace aerolith {
namespace {

/// How many codes it takes.
std::size_t round_trip(const SymbolTable& table, std::string_view text) {
    std::string codes, written;
    table.encode(text, codes);
    table.write(written);
    std::string_view bytes = written;
    std::string room(codes.size() * SymbolTable::kSymbolBytes, '?');
    CHECK(std::string_view(room.data(), SymbolTable(bytes).decode(codes, room.data())) == text);
    return codes.size();
}

}  // namespace

TEST_CASE("Texts like those of its training take less than half, and any come back") {
    std::mt19937 random(1);
    std::vector<std::string> texts;
    for (int i = 0; i < 3000; ++i)
        texts.push_back(fmt::format("https://example.org/{}/{}?page={}", i % 3 ? "news" : "shop",
                                    random() % 9999, i % 7));
    const SymbolTable table =
        SymbolTable::train(std::vector<std::string_view>(texts.begin(), texts.end()));
    std::size_t bytes = 0, codes = 0;
    for (const std::string& text : texts) {
        bytes += text.size();
        codes += round_trip(table, text);
    }
    CHECK(codes < bytes / 3);

    texts.clear();
    for (int i = 0; i < 3000; ++i) {
        std::string& text = texts.emplace_back(random() % 20, '\0');
        for (char& byte : text) byte = i % 2 ? "\0\xff"[random() % 2] : static_cast<char>(random());
    }
    const SymbolTable binary =
        SymbolTable::train(std::vector<std::string_view>(texts.begin(), texts.end()));
    for (const std::string& text : texts)
        for (const SymbolTable& each : {table, binary, SymbolTable::train({})})
            round_trip(each, text);
}

}  // namespace aerolith
