// The bytes of an inverted index: any as a block, and blocks that are written of any postings.
#include <map>
#include <set>

#include "executor/inverted/posting_block.h"
#include "round_trip.h"

using namespace aerolith;
using namespace aerolith::testing;

namespace {

using Postings = std::map<std::string, std::set<std::string>>;

/// Each is two sizes in a byte, the term and the row.
Postings postings_in(std::string_view input) {
    Postings postings;
    while (input.size() > 32) {
        const auto sizes = static_cast<unsigned char>(input[0]);
        const std::size_t term = sizes >> 6, row = 1 + sizes % 20;
        postings[static_cast<char>(term) + std::string(input.substr(1, term))].emplace(
            input.substr(1 + term, row));
        input.remove_prefix(1 + term + row);
    }
    return postings;
}

void read_any_bytes(std::string_view block) {
    PostingBlockReader reader;
    for (reader.open(block); reader.next_term();)
        while (reader.next_row()) continue;
    const std::string_view row = block.substr(block.size() / 2, block.size() % 12);
    for (reader.open(block); reader.next_term();)
        while (reader.next_row_from(row)) require(reader.row() >= row);
    std::vector<std::uint64_t> numbers;
    for (reader.open(block); reader.next_term();)
        reader.append_numbers(1 + block.size() % 8, numbers);
}

/// To each row, and to just behind it, as a search does.
void require_skips(const std::string& block, const Postings& postings) {
    for (const auto& [term, rows] : postings) {
        for (const std::string& row : rows) {
            for (const std::string& wanted : {row, row + '\0'}) {
                PostingBlockReader reader;
                for (reader.open(block); reader.next_term() && reader.term() != term;) continue;
                const auto expected = rows.lower_bound(wanted);
                require(reader.next_row_from(wanted) == (expected != rows.end()));
                require(expected == rows.end() || reader.row() == *expected);
            }
        }
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    read_any_bytes(input);
    const Postings written = postings_in(input);
    PostingBlockWriter writer;
    for (const auto& [term, rows] : written) {
        const std::vector<std::string_view> all(rows.begin(), rows.end());
        writer.add(term, std::span(all).first(all.size() / 2));
        writer.add(term, std::span(all).subspan(all.size() / 2));
    }
    Postings read;
    for (const PostingBlock& block : writer.finish()) {
        Postings of_block;
        PostingBlockReader reader;
        for (reader.open(block.bytes); reader.next_term();)
            while (reader.next_row()) of_block[std::string(reader.term())].emplace(reader.row());
        require(reader.status().ok() && !of_block.empty());
        require(block.last == of_block.rbegin()->first + *of_block.rbegin()->second.rbegin());
        require_skips(block.bytes, of_block);
        for (auto& [term, rows] : of_block) read[term].merge(rows);
    }
    require(read == written);
    return 0;
}
