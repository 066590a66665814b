#include "executor/inverted/posting_block.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <set>

#include "common/bytes.h"
#include "executor/inverted/run_merge.h"

namespace aerolith {
namespace {

using TestPostings = std::vector<std::pair<std::string, std::string>>;

/// Rows are numbers near and far, and texts.
TestPostings random_postings(std::mt19937_64& random, int count) {
    std::set<std::pair<std::string, std::string>> postings;
    for (int i = 0; i < count; ++i) {
        std::string row;
        if (random() % 4 == 0)
            row.assign(1 + random() % 20, static_cast<char>(random()));
        else
            append_big(row, random() >> (random() % 8 * 8));
        postings.emplace("term" + std::to_string(random() % (1 + random() % 500)) + '\0', row);
    }
    return {postings.begin(), postings.end()};
}

std::vector<PostingBlock> blocks_of(const TestPostings& postings) {
    PostingBlockWriter writer;
    for (const auto& [term, row] : postings) writer.add(term, std::array{std::string_view(row)});
    return writer.finish();
}

Status read_postings(std::string_view block, TestPostings& out) {
    PostingBlockReader reader;
    for (reader.open(block); reader.next_term();)
        while (reader.next_row()) out.emplace_back(reader.term(), reader.row());
    return reader.status();
}

TEST_CASE("posting blocks give back what was put in") {
    std::mt19937_64 random(1);
    for (int count : {0, 1, 50, 20'000}) {
        const TestPostings postings = random_postings(random, count);
        TestPostings read;
        for (const PostingBlock& block : blocks_of(postings)) {
            CHECK(read_postings(block.bytes, read).ok());
            CHECK(block.last == read.back().first + read.back().second);
        }
        CHECK(read == postings);
    }
}

TEST_CASE("posting blocks skip to the first row that is not below another") {
    std::mt19937_64 random(3);
    for (int round = 0; round < 200; ++round) {
        TestPostings postings = random_postings(random, 60);
        for (auto& posting : postings) posting.first = "term";
        std::ranges::sort(postings);
        postings.erase(std::unique(postings.begin(), postings.end()), postings.end());
        const std::string bytes = blocks_of(postings).at(0).bytes;
        const auto wanted = random_postings(random, 1).at(0).second;
        const auto expected =
            std::ranges::lower_bound(postings, std::pair{std::string("term"), wanted});
        PostingBlockReader reader;
        reader.open(bytes);
        REQUIRE(reader.next_term());
        REQUIRE(reader.next_row_from(wanted) == (expected != postings.end()));
        if (expected != postings.end()) CHECK(reader.row() == expected->second);
    }
}

TEST_CASE("runs that are merged have each posting once") {
    std::mt19937_64 random(5);
    for (int round = 0; round < 30; ++round) {
        TestPostings all = random_postings(random, 3000), read;
        for (std::uint32_t row = 0; row < 5000; ++row)
            append_big(all.emplace_back("z", "").second, row);
        std::vector<TestPostings> runs(1 + random() % 6);
        for (std::size_t run = 0; const auto& posting : all) {
            if (random() % (1 + round * round) == 0) run = random() % runs.size();
            for (std::size_t each = 0; each < runs.size(); ++each)
                if (each == run || random() % (2 + round * round) == 0)
                    runs[each].push_back(posting);
        }
        std::vector<BlockSource> sources;
        for (const TestPostings& run : runs) sources.push_back(blocks_in_memory(blocks_of(run)));
        PostingBlockWriter writer;
        CHECK(merge_blocks(std::move(sources), writer).value() == all.size());
        for (const PostingBlock& block : writer.finish())
            CHECK(read_postings(block.bytes, read).ok());
        CHECK(read == all);
    }
}

TEST_CASE("posting blocks keep their bytes") {
    const auto blocks = blocks_of(
        {{"ab", "\x01\x05"}, {"ab", "\x01\x07"}, {"ac", "\x01\x04"}, {"ac", "\x01\x04z"}});
    const char expected[] =
        "\2\1\5"
        "\0\2ab\2\0\x08"
        "\1\1c\4\2\5\1z";
    CHECK(blocks.at(0).bytes == std::string_view(expected, sizeof expected - 1));
}

TEST_CASE("posting blocks pack steps of any size") {
    std::mt19937_64 random(4);
    for (int bits = 0; bits < 36; ++bits) {
        TestPostings postings, read;
        std::vector<std::uint64_t> numbers{random() >> 4}, decoded;
        while (numbers.size() < 3000)
            numbers.push_back(numbers.back() + 1 + (random() >> 1 >> (63 - bits)));
        for (std::uint64_t number : numbers)
            append_big(postings.emplace_back("term", "").second, number);
        std::size_t bytes = 0;
        for (const PostingBlock& block : blocks_of(postings)) {
            bytes += block.bytes.size();
            CHECK(read_postings(block.bytes, read).ok());
            PostingBlockReader reader;
            for (reader.open(block.bytes); reader.next_term();) reader.append_numbers(8, decoded);
            const std::string& last_but_one = read.end()[-2].second;
            reader.open(block.bytes);
            CHECK((reader.next_term() && reader.next_row_from(last_but_one + '\0')));
            CHECK(reader.row() == read.back().second);
        }
        CHECK(read == postings);
        CHECK(decoded == numbers);
        if (bits < 32) CHECK(bytes * 8 < numbers.size() * static_cast<std::size_t>(bits + 3));
    }
    TestPostings steps;
    for (char row : {1, 3, 6, 8, 13, 15, 17}) steps.emplace_back("t", std::string{row});
    const char expected[] = "\1\1\0\1t\7\0\0\6\0\2\x8D\3";
    CHECK(blocks_of(steps).at(0).bytes == std::string_view(expected, sizeof expected - 1));
}

TEST_CASE("posting blocks that are damaged are read within their bytes") {
    std::mt19937_64 random(2);
    const std::string sound = blocks_of(random_postings(random, 100)).at(0).bytes;
    int refused = 0;
    for (int round = 0; round < 5'000; ++round) {
        std::string bytes = sound.substr(0, 1 + random() % sound.size());
        bytes[random() % bytes.size()] = static_cast<char>(random());
        TestPostings read;
        refused += !read_postings(bytes, read).ok();
    }
    CHECK(refused > 0);
}

}  // namespace
}  // namespace aerolith
