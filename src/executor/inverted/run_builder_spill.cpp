// The postings of a run that do not fit in memory.
#include "executor/inverted/posting_block.h"
#include "executor/inverted/run_builder.h"

namespace aerolith {
namespace {

// A spilled posting is a key that sorts by term and then by row, and has no value:
//   00 00 00 00, the term with 00 FF for each 00, 00 00, the row
constexpr std::size_t kSpilledPostingPrefix = 4;

void encode_spilled_term(std::string_view term, std::string& key) {
    key.assign(kSpilledPostingPrefix, '\0');
    for (const char byte : term) {
        key += byte;
        if (byte == '\0') key += '\xFF';
    }
    key.append(2, '\0');
}

/// Returns the length of the key up to its row.
std::size_t decode_spilled_term(std::string_view key, std::string& term) {
    term.clear();
    for (std::size_t at = kSpilledPostingPrefix;; ++at) {
        if (key[at] != '\0')
            term += key[at];
        else if (key[++at] == '\0')
            return at + 1;
        else
            term += '\0';
    }
}

}  // namespace

Status RunBuilder::spill_pieces() {
    end_pieces();
    std::string key;
    TRY(overflow_->add([&](const SortedRun::Reader& add) {
        return read({}, {}, [&](std::string_view term, auto rows) -> Status {
            encode_spilled_term(term, key);
            const std::size_t term_end = key.size();
            for (const std::string_view row : rows) {
                key.resize(term_end);
                TRY(add(key += row, {}));
            }
            return {};
        });
    }));
    pieces_.clear();
    piece_bytes_ = 0;
    return {};
}

Status RunBuilder::read_spilled(const Visitor& visit) {
    constexpr std::size_t kRowsAtOnce = 4096;
    TRY(spill_pieces());
    std::string term, encoded_term;
    std::vector<std::string_view> rows;
    const auto pass_on = [&]() -> Status {
        if (!rows.empty()) TRY(visit(term, rows));
        rows.clear();
        arena_.clear();
        return {};
    };
    TRY(overflow_->read([&](std::string_view key, std::string_view) -> Status {
        const bool is_new_term = encoded_term.empty() || !key.starts_with(encoded_term);
        if (is_new_term || rows.size() == kRowsAtOnce) TRY(pass_on());
        if (is_new_term) encoded_term = key.substr(0, decode_spilled_term(key, term));
        rows.push_back(arena_.copy(key.substr(encoded_term.size())));
        return {};
    }));
    return pass_on();
}

Status RunBuilder::write_spilled_run(PostingPart part, ExecContext& context) {
    constexpr std::size_t kBytesAtOnce = 4u << 20;
    std::optional<PostingBlockWriter> writer(std::in_place);
    std::size_t bytes = 0;
    TRY(read_spilled([&](std::string_view term, std::span<const std::string_view> rows) -> Status {
        if (bytes >= kBytesAtOnce) {
            TRY(context.eval.check_interrupts());
            TRY(put_blocks(part, writer->finish(), context));
            writer.emplace();
            bytes = 0;
        }
        writer->add(term, rows);
        bytes += term.size() + rows.size() * rows.front().size();
        return {};
    }));
    return put_blocks(part, writer->finish(), context);
}

}  // namespace aerolith
